// What the cluster calls this node. Claims and the questions to peers go by that name, the host may
// call itself otherwise. Pacemaker tells each action that it begins; to an agent that a person
// calls (crm_resource --force-start, pcs resource debug-start) it tells nothing.
//
//   const std::string self = own_name(call, 2'000);      // empty: nobody tells
#pragma once

#include "agent/cluster/ocf/agent_call.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent::pacemaker {

// From the call, else from the cluster (crm_node). Without Pacemaker a node is called as its host.
// Empty: Pacemaker is installed, and does not answer.
std::string own_name(const AgentCall& call, std::uint32_t bound_ms);

// For a node whose cluster does not answer: the host's name, if one of `nodes` is called so; as it
// is written there. Empty: none is.
std::string host_among(const std::vector<std::string>& nodes);

}  // namespace xvm::agent::pacemaker
