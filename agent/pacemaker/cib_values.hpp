// What counts for a resource in a CIB, wherever it is configured: at the resource, its template or
// group, in the defaults of the cluster. The document must outlive what is asked of it.
//
//   CibValues cib(configuration, primitive);
//   cib.meta("allow-migrate")          // "true", or empty: nobody says
//   cib.operation("stop").timeout_s    // 600
#pragma once

#include "agent/pacemaker/attribute_sets.hpp"

#include <pugixml.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace xvm::agent::pacemaker {

// "600s", "10min", "30" (seconds): nothing when it is no such time.
std::optional<std::uint32_t> seconds_of(std::string_view text);

// By a POSIX extended regular expression; an empty or invalid one matches nothing.
bool matches_pattern(const std::string& pattern, const std::string& name);

// As Pacemaker reads a truth.
bool is_true(std::string_view value);

// An option of crm_config; empty: not set.
std::string cluster_option(pugi::xml_node configuration, std::string_view name);

// Whether the cluster has any means of fencing.
bool can_fence(pugi::xml_node configuration);
// sbd runs, which alone fences nothing.
bool has_sbd(pugi::xml_node configuration);
// That needs no resource: each node resets itself, and the others wait for
// stonith-watchdog-timeout, which Pacemaker 3.0.2 reads as fencing-watchdog-timeout first.
bool fences_by_watchdog(pugi::xml_node configuration);

// The cluster has quorum, or needs none.
bool may_act(pugi::xml_node cib);

// No node has joined yet, one is joining, or the quorum waits for one that was never seen. The
// scheduler then takes healthy nodes for lost.
bool is_forming(pugi::xml_node cib);

struct CibOperation {
  bool is_there = false;  // configured for the resource, and enabled
  std::string timeout;    // as written, wherever; empty: nobody says
  std::string on_fail;
};

class CibValues {
 public:
  CibValues(pugi::xml_node configuration, pugi::xml_node primitive)
      : configuration_(configuration), primitive_(primitive) {}

  std::string id() const { return primitive_.attribute("id").value(); }
  // What has its class, provider and type: the primitive, or its template.
  pugi::xml_node agent() const;
  std::map<std::string, std::string> parameters() const;
  // Of the primitive or a group around it; those of a template first.
  std::vector<AttributeSet> parameter_sets(pugi::xml_node owner) const;
  std::string parameter(std::string_view name) const;
  std::string meta(std::string_view name) const;
  CibOperation operation(std::string_view name) const;

 private:
  pugi::xml_node resource_template() const;

  pugi::xml_node configuration_;
  pugi::xml_node primitive_;
};

bool allows_migration(pugi::xml_node configuration, const std::string& resource);

// Whether the guest never migrates, and starts only after other resources, such as a Filesystem.
bool follows_other_resources(pugi::xml_node configuration, const std::string& resource);

}  // namespace xvm::agent::pacemaker
