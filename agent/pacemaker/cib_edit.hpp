// Reading a CIB, as `cibadmin --query` prints it, and writing the next one. Pure.
//
//   pugi::xml_document cib;
//   if (load_cib(cib, present)) add_pair(bootstrap_options(configuration_of(cib)), "a", "b");
//   return NextCib{.configuration = next_epoch(cib), .present = present};
#pragma once

#include <pugixml.hpp>

#include <map>
#include <set>
#include <string>
#include <string_view>

namespace xvm::agent::pacemaker {

// The nodes where resources are active. A stopped resource has no entry, or an empty one.
using Places = std::map<std::string, std::set<std::string>>;

// Comments are kept.
bool load_cib(pugi::xml_document& cib, std::string_view xml);
pugi::xml_node configuration_of(const pugi::xml_document& cib);
std::string to_raw_xml(const pugi::xml_node& node);
// Pacemaker only accepts a configuration with a higher epoch.
std::string next_epoch(pugi::xml_document& cib);

std::string_view attribute_of(pugi::xml_node node, const char* name);
void set_attribute(pugi::xml_node node, const char* name, std::string_view text);
using Attributes = std::initializer_list<std::pair<const char*, std::string>>;
pugi::xml_node with_attributes(pugi::xml_node element, Attributes attributes);
void add_pair(pugi::xml_node set_of_pairs, const std::string& name, std::string_view text);

// In whichever of the owner's `sets` has it, or else in the one of that id. An empty value removes
// it.
void set_pair(pugi::xml_node owner, const char* sets, const std::string& set_id,
              const std::string& name, const std::string& value);

// Of the primitive itself; empty: it has none.
std::string own_meta(pugi::xml_node primitive, const std::string& name);
// An empty value removes it.
void set_meta(pugi::xml_node primitive, const std::string& name, const std::string& value);

// Whether any resource is ordered after another one, by a constraint or a group.
bool has_orders(pugi::xml_node configuration);

// As set_standby() writes it.
bool has_standby(pugi::xml_node cib, const std::string& node);
// Returns why not: the cluster has no such node.
std::string set_standby(pugi::xml_node cib, const std::string& node, bool is_on);
std::string set_node_attribute(pugi::xml_node cib, const std::string& node, const std::string& name,
                               const std::string& value);

// The property set that takes precedence over all others. It is created if missing.
inline constexpr const char* bootstrap_options_id = "cib-bootstrap-options";
pugi::xml_node bootstrap_options(pugi::xml_node configuration);

// The element that names a primitive's agent: its template, or itself.
pugi::xml_node agent_of(pugi::xml_node configuration, pugi::xml_node primitive);
bool is_our_guest(pugi::xml_node configuration, pugi::xml_node primitive);

// For the scheduler only, never to be committed: these resources without any history, and as they
// will be once Pacemaker has probed them on the `online` nodes and found them in their places.
std::string without_history(std::string_view cib, const Places& resources);
std::string as_probed(std::string_view cib, const Places& resources,
                      const std::set<std::string>& online);

}  // namespace xvm::agent::pacemaker
