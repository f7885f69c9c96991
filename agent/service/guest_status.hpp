// What Pacemaker says of a guest, in the terms of model/node. Pure.
//
//   if (const auto view = view_of(guest, status, read_marks(configuration))) ...
#pragma once

#include "agent/crm/schedule.hpp"
#include "agent/service/known_guests.hpp"

#include <pugixml.hpp>

#include <map>
#include <optional>
#include <set>
#include <string>

namespace xvm::agent {

// What the agent has put into the configuration, by resource.
struct Marks {
  std::map<std::string, node::Hold> holds{};
  std::set<std::string> constraints{};
};
Marks marks_in(pugi::xml_node configuration);

// Nothing: this node takes no part in the cluster, or the resource is not ours.
std::optional<node::GuestView> view_of(const KnownGuest& guest, const CrmStatus& status,
                                       const Marks& marks);

// `target` empty: the node of the guest's constraint.
node::ResourceStatus resource_status(pugi::xml_node cib, const Schedule& schedule,
                                     const std::string& resource, std::string target);

}  // namespace xvm::agent
