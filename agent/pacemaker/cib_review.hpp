// Where a live cluster deviates from the policy, in words for people: the
// cluster's options, the guest's meta attributes and the times of its operations, as Pacemaker
// itself finds them: set at the resource, at its group or template, in the defaults, or built in.
//
//   for (const Deviation& d : review_cib(xml, "web")) warn(d.text);
#pragma once

#include "model/vocabulary/enum_text.hpp"

#include <cstdint>
#include <optional>
#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

// What counts for a resource in a CIB, wherever it is configured: at the resource, its template or
// group, in the defaults of the cluster. The document must outlive what is asked of it.
//
//   CibValues cib(configuration, primitive);
//   cib.meta("allow-migrate")          // "true", or empty: nobody says
//   cib.operation("stop").timeout_s    // 600

// "600s", "10min", "30" (seconds): nothing when it is no such time.
std::optional<std::uint32_t> seconds_of(std::string_view text);

// As Pacemaker reads a truth.
bool is_true(std::string_view value);

// An option of crm_config; empty: not set.
std::string cluster_option(pugi::xml_node configuration, std::string_view name);

struct CibOperation {
  bool is_there = false;  // configured for the resource, and enabled
  std::string timeout;    // as written, wherever; empty: nobody says
  std::string on_fail;
};

class CibValues {
 public:
  CibValues(pugi::xml_node configuration, pugi::xml_node primitive)
      : configuration_(configuration), primitive_(primitive) {}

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

struct Deviation {
  bool is_grave = false;  // two copies, or a guest that nobody restarts
  std::string text{};     // one line: what is so, what is recommended, why
  bool is_blind = false;  // nothing was compared: no answer, or no such resource yet
  bool prevents_failover = false;
  std::string cure{};  // a command; may be empty
};

bool is_fencing_enabled(pugi::xml_node configuration);

// What concerns all guests, and what concerns one.
std::vector<Deviation> review_cluster(pugi::xml_node configuration);
std::vector<Deviation> review_guest(pugi::xml_node configuration, pugi::xml_node primitive);

// `xml` as cibadmin --query prints it. One that cannot be read, or has no such resource, is one
// deviation that says so.
std::vector<Deviation> review_cib(std::string_view xml, std::string_view resource);

// The quorum section of corosync.conf.
std::vector<Deviation> review_corosync(std::string_view text);

// Asks this node's Pacemaker and Corosync for their configuration and holds it against the policy:
// for validate-all, which warns of what it finds and fails for none of it. Blocks for `bound_ms` at
// most.
//
//   for (const Deviation& d : review_live_cluster("web", 5'000)) if (!d.is_blind) warn(d.text);

// A cluster that does not answer is one deviation that says so.
std::vector<Deviation> review_live_cluster(
    const std::string& resource, std::uint32_t bound_ms,
    const std::string& corosync_conf = "/etc/corosync/corosync.conf");

}  // namespace xvm::agent::pacemaker
