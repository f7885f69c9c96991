// The service ha-xvm (`xvm attend`): what this node owes its guests while Pacemaker runs and nobody
// asks for it. It observes and executes; model/node decides. A process of its own, which ends by a
// signal.
//
//   run_service(options, {}, 0, observe, tell);
#pragma once

#include "agent/control/options.hpp"
#include "agent/service/host_programs.hpp"
#include "model/vocabulary/observation.hpp"

#include <cstdint>
#include <functional>
#include <string>

namespace xvm::agent {

// What the hypervisor of that node says of the resource's guest.
using ObserveGuest = std::function<Seen(const Options& resource, const std::string& node)>;

// Looks every few seconds; `rounds` 0: until it is ended.
void run_service(const Options& common, const HostPrograms& programs, std::int64_t rounds,
                 const ObserveGuest& observe, const Tell& tell);

// Before Pacemaker is told to stop (`xvm leave --holds`): it would leave the guests behind that the
// agent holds on this node.
void release_holds(const Options& common, const HostPrograms& programs, std::int64_t timeout_s,
                   const Tell& tell);

}  // namespace xvm::agent
