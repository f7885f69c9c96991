// S11: a healthy guest is not rebooted, unless its node was lost or shut down, it lost quorum, or a
// person asked for it or configured it so. A node also counts as lost once it could not stop a
// guest: only its fencing proves that guest off.
//
//   if (cause_of({.is_disabled = true}) == RebootCause::unexplained) ...
#pragma once

#include <cstdint>

namespace xvm {

enum class RebootCause : std::uint8_t {
  none,
  guest_failed,  // when it was last monitored
  node_lost,
  node_shut_down,
  no_quorum,
  requested,
  configured,  // it may not migrate, may be rebooted if that fails, or constraints leave it no node
  failed_stop,  // its node is fenced: a stop there was killed, or could not prove its guest off
  // R24. Each follows from faults and from what people did, not from the agent's judgement.
  unseen_copy,        // a probe has found it on a second node, whose libvirt is silent
  refusal_lost,       // every attempt to refuse the stop was lost
  dependency_leaves,  // it is tied to another resource, and Pacemaker stops on a node
  sent_away,          // ... or a person has sent a guest away from its node
  other_guest_down,   // ... or another guest is down, which is the worse harm
  rule_broken,        // it must run with a guest that has left, or apart from one that has come
  capacity,           // Pacemaker places guests by their memory
  unexplained,        // a violation
};

// Pacemaker stops a guest that executes on this node alone, and is well.
struct HealthyStop {
  bool is_disabled = false;
  bool is_quorate = true;
  bool node_was_lost = false;  // it is back unfenced, and not probed yet
  bool node_shuts_down = false;
  bool has_failed = false;  // it really was ill when an action here last failed
  bool may_survive = true;  // it may stay on this node, or has to migrate and must not be rebooted
};

constexpr RebootCause cause_of(const HealthyStop& s) {
  if (s.is_disabled) return RebootCause::requested;
  if (!s.is_quorate) return RebootCause::no_quorum;
  if (s.node_was_lost) return RebootCause::node_lost;
  if (s.node_shuts_down) return RebootCause::node_shut_down;
  if (s.has_failed) return RebootCause::guest_failed;
  return s.may_survive ? RebootCause::unexplained : RebootCause::configured;
}

}  // namespace xvm
