// S11: a healthy guest is not rebooted, unless its node was lost or shut down, it lost quorum, or a
// person asked for it or configured it so. The product does not keep this yet: the causes that are
// known are counted (docs/verification.md), and any other one is a violation.
//
//   if (cause_of({.is_disabled = true}) == RebootCause::unexplained) ...
#pragma once

#include <cstdint>

namespace xvm {

enum class RebootCause : std::uint8_t {
  none,
  // What S11 allows.
  guest_failed,  // when it was last monitored
  node_lost,
  node_shut_down,
  no_quorum,
  requested,
  configured,  // it may not migrate, may be rebooted if that fails, or constraints leave it no node
  // Known counterexamples.
  interrupted_migration,  // Pacemaker planned anew between migrate_to and the stop of the source
  failed_action,          // one that was killed; a monitor, probe or start without an answer
  multiple_active,        // Pacemaker took it for active on another node as well
  controller_restart,     // of pacemaker-controld
  fenced,                 // its node, after a stop had failed there
  unreachable_offline,    // Pacemaker was stopped on its node, whose hypervisor did not answer
  // A violation.
  unexplained,
};

// Pacemaker stops a guest that executes on this node alone, and is well.
struct HealthyStop {
  bool is_disabled = false;
  bool is_quorate = true;
  bool node_was_lost = false;               // it is back unfenced, and not probed yet
  RebootCause failure = RebootCause::none;  // of an action on this node, if Pacemaker has one
  bool was_found_after_restart = false;
  bool was_migrating = false;
  bool was_disturbed = false;  // our constraint was removed in mid-migration
  bool is_active_elsewhere = false;
  bool node_shuts_down = false;
  bool can_migrate = true;  // it may, and has a node to go to
};

constexpr RebootCause cause_of(const HealthyStop& s) {
  if (s.is_disabled) return RebootCause::requested;
  if (!s.is_quorate) return RebootCause::no_quorum;
  if (s.node_was_lost) return RebootCause::node_lost;
  if (s.node_shuts_down) return RebootCause::node_shut_down;
  if (s.failure != RebootCause::none) return s.failure;
  if (s.was_found_after_restart) return RebootCause::controller_restart;
  if (!s.can_migrate) return RebootCause::configured;
  if (s.was_migrating && !s.was_disturbed) return RebootCause::interrupted_migration;
  if (s.is_active_elsewhere && !s.was_migrating) return RebootCause::multiple_active;
  return RebootCause::unexplained;
}

}  // namespace xvm
