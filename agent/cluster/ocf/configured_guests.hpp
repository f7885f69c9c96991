// The resources of ocf:ha-xvm:guest in Pacemaker's configuration, with their parameters. Pure.
//
//   configured_guests(document.child("configuration")).at("web").values.at("domain")
#pragma once

#include <map>
#include <pugixml.hpp>
#include <string>

namespace xvm::agent {

struct ConfiguredGuest {
  // Its own, its template's and its group's. Without those that depend on a rule.
  std::map<std::string, std::string> values{};
  // A rule decides which guest it is, or where its records or hypervisors are.
  bool depends_on_rule = false;
  bool is_enabled = true;
};

// By resource name.
using ConfiguredGuests = std::map<std::string, ConfiguredGuest>;

ConfiguredGuests configured_guests(pugi::xml_node configuration);

}  // namespace xvm::agent
