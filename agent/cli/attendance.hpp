// What this node owes its guests while Pacemaker runs and nobody asks for it (`xvm attend`, the
// service ha-xvm). It observes and executes; model/attendance/errand.hpp decides. attend() is a
// process of its own and ends by a signal.
//
//   attend(options, {}, 0, tell);
#pragma once

#include "agent/cli/host_service.hpp"
#include "agent/cli/tending.hpp"
#include "model/attendance/errand.hpp"

#include <cstdint>
#include <optional>

namespace xvm::agent {

// Nothing: this node takes no part in the cluster, or the resource is not ours.
std::optional<attendance::GuestView> view_of(const KnownGuest& guest, const PacemakerSight& sight,
                                             const Marks& marks);

// Looks every few seconds; `rounds` 0: until it is ended.
void attend(const Options& common, const HostPrograms& programs, std::int64_t rounds,
            const Tell& tell);

// Before Pacemaker is told to stop (`xvm leave --holds`): it would leave the guests behind that the
// agent holds on this node.
void release_holds(const Options& common, const HostPrograms& programs, std::int64_t timeout_s,
                   const Tell& tell);

}  // namespace xvm::agent
