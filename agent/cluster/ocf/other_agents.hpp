// Guests that the cluster runs by another agent (VirtualDomain, Xen). One that is ours as well
// would run twice as soon as either resource moves: that agent asks nobody before it starts.
// definitions_in() is pure; ask_other_agents() blocks until its bound.
//
//   for (const OtherGuest& g : ask_other_agents(of_other_agents(status), 4'000)) compare(g.file);
#pragma once

#include "agent/guest/control/cluster.hpp"
#include "agent/pacemaker/crm_mon.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

// crm_mon's name of the agent.
bool runs_guests(std::string_view resource_agent);

// The resources that the cluster is to run by such an agent.
std::vector<std::string> of_other_agents(const CrmStatus& status);

// `cib_resources`: <resources> as cibadmin prints them.
std::vector<OtherGuest> definitions_in(std::string_view cib_resources,
                                       const std::vector<std::string>& resources);

std::vector<OtherGuest> ask_other_agents(const std::vector<std::string>& resources,
                                         std::uint32_t bound_ms);

}  // namespace xvm::agent::pacemaker
