// `xvm forget`: removes what is stored of a deleted resource, since definitions can hold passwords.
// Only a person orders that: to the agent, a configuration that is being rebuilt looks the same as
// a deleted resource. Under Pacemaker the other nodes get a cleanup order. Main thread; every wait
// is bounded. It may be repeated.
//
//   const HandEnd end = forget_resource(options, 2'000);
#pragma once

#include "agent/cluster/survey/situation.hpp"
#include "agent/command/operations/manual_actions.hpp"
#include "agent/guest/definitions/places.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

// The resource that has the same guest now; empty: none of `others` does. Pure, like the next.
std::string heir_of(const Situation& deleted, const std::vector<Situation>& others);

// Why nothing may be removed; empty: it may.
std::string obstacle_to_forgetting(const Situation& deleted, bool has_heir);

// From ADMIN, each node's libvirt and this node's state directory. What goes by the guest's UUID
// stays for an heir. Returns a line for each failure.
std::vector<std::string> remove_stored(const DefinitionPlaces& places, bool has_heir);

HandEnd forget_resource(const Options& options, std::int64_t patience_ms, bool is_dry_run = false);

}  // namespace xvm::agent
