// L2: no guest is left unwatched. Once faults have ended, every enabled guest runs, is monitored
// and is managed within `protected_within_s`, unless a person has seen to it that it is not.
//
//   if (lapse_of(world, 0) != Lapse::none) ...        // at rest
#pragma once

#include "sim/world/controller_view.hpp"
#include "sim/world/recovery.hpp"

namespace xvm::sim {

// The longest wait is that for the failure-timeout, then for the review of a hold.
inline constexpr std::int64_t protected_within_s = 3'600 + 900;

enum class Lapse : std::uint8_t { none, held, constrained, unmonitored, given_up };

// Without a failure-timeout, only those that the service lifts.
template <PacemakerWorld W>
bool bans_end(const W& w, unsigned domain) {
  for (const NodeId n : NodeSet::first(w.node_count)) {
    const bool may_pass = w.controls[domain].nodes[index(n)].history.failure_may_pass;
    if (may_pass && w.pacemaker.cells[domain][index(n)].start_failed) return true;
  }
  return w.pacemaker.resources[domain].config.failure_timeout_s != 0;
}

template <RgmWorld W>
Lapse lapse_of(W&, unsigned) {
  return Lapse::none;
}
template <PacemakerWorld W>
Lapse lapse_of(W& w, unsigned domain) {
  const node::Hold hold = hold_of(w, domain);
  if (!w.has_service || hold == node::Hold::foreign || !is_enabled(w, domain)) return Lapse::none;
  const Recovery r = recovery_of(w, domain);
  if (hold == node::Hold::retry || (hold == node::Hold::stay && r.executing == 0))
    return Lapse::held;
  if (w.controls[domain].owns_constraint) return Lapse::constrained;
  if (r.executing == 0) {
    const bool is_banned = r.why == NoRecovery::starts_failed_about;
    return is_banned && bans_end(w, domain) ? Lapse::given_up : Lapse::none;
  }
  // Not a guest that is blocked by on-fail=block, or was started behind Pacemaker's back.
  if (pacemaker::status_of(w.pacemaker, 0, resource_at(domain)).blocked) return Lapse::none;
  for (const pacemaker::Cell& cell : w.pacemaker.cells[domain]) {
    const bool is_started = cell.role == pacemaker::Role::started;
    if (is_started && !cell.monitored) return Lapse::unmonitored;
  }
  return Lapse::none;
}

}  // namespace xvm::sim
