// L2: no guest is left down or unwatched. Once faults have ended, every enabled guest runs, is
// monitored and is managed within `longest_lapse_s()`, unless a person has seen to it that it is
// not.
//
//   if (lapse_of(world, 0) != Lapse::none) ...        // at rest
#pragma once

#include "sim/world/cluster_pacemaker.hpp"
#include "sim/world/hold_forecast.hpp"
#include "sim/world/recovery.hpp"

namespace xvm::sim {

enum class Lapse : std::uint8_t {
  none,
  held,
  constrained,
  unmonitored,
  given_up,
  restarting,
  refused,
  paused,  // by a migration of ours
  job,     // it does not end
  down,    // and nothing keeps it from running
};

// A failure is noticed, the guest is stopped, and it is started. The other lapses also wait for the
// longest pause between two retries.
template <PacemakerWorld W>
std::int64_t longest_lapse_s(const W& w, unsigned domain, Lapse lapse) {
  constexpr std::int64_t longest_pause_s = 900;
  const pacemaker::ResourceConfig& c = w.pacemaker.resources[domain].config;
  const std::int64_t recovery_s =
      c.monitor_interval_s + c.monitor_timeout_s + c.stop_timeout_s + c.start_timeout_s;
  return recovery_s + (lapse == Lapse::down ? 0 : longest_pause_s);
}

// Not by a person, by a migration that a person began, or by its disk.
template <PacemakerWorld W>
bool is_paused_by_us(const W& w, unsigned domain) {
  // A copy that is left of a guest which has no node to start on.
  if (pacemaker::status_of(w.pacemaker, 0, resource_at(domain)).active.empty()) return false;
  const auto& d = w.domains[domain];
  bool is_paused = false;
  for (const NodeId n : d.node_list) {
    if (why_not_here(w, domain, n) != NoRecovery::paused) continue;
    const auto& place = d.places[index(n)];
    if (place.by_hand.suspended || place.by_hand.started ||
        place.cell.pause == PauseReason::io_error)
      return false;
    is_paused = true;
  }
  return is_paused;
}

// A migration's claim is all that tells its copy from a guest that a person has paused
// (docs/developers/limits.md). This follows one guest, and excuses it until it executes alone.
class LostMigrationClaim {
 public:
  template <class D>
  void follow(const D& d) {
    if (unsettled_ != 0 && (d.torn || d.newest.epoch < unsettled_)) is_lost_ = true;
    const NodeId other = d.newest.other;
    const bool names_copy = other != NodeId::none && fakes::active(d.places[index(other)].cell);
    unsettled_ = d.newest.unsettled() || names_copy ? d.newest.epoch : 0;
    if (!is_lost_) return;
    const auto executes = [](const auto& place) { return fakes::executing(place.cell); };
    const auto runs_method = [](const auto& place) { return place.runs[0].life != Life::none; };
    const auto is_active = [](const auto& place) { return fakes::active(place.cell); };
    is_lost_ = has_journey(d) || std::ranges::none_of(d.places, executes) ||
               std::ranges::count_if(d.places, is_active) > 1 ||
               std::ranges::any_of(d.places, runs_method);
  }
  bool excuses(Lapse lapse) const { return is_lost_ && lapse == Lapse::paused; }

 private:
  std::uint32_t unsettled_ = 0;  // the epoch of such a claim
  bool is_lost_ = false;
};

// A fault that has not ended: libvirt answers on no node that takes guests.
template <PacemakerWorld W>
bool has_no_hypervisor(const W& w, unsigned domain) {
  for (const NodeId n : w.domains[domain].node_list) {
    if (w.hosts[index(n)].answers() && !w.pacemaker.nodes[index(n)].standby) return false;
  }
  return true;
}

// What is held with a guest may wait for as long as that guest, if it runs.
template <PacemakerWorld W>
bool has_holder(const W& w) {
  for (unsigned d = 0; d < w.domain_count; ++d) {
    if (w.controls[d].has_refused) return true;
    if (!is_steered(w, d) && hold_of(w, d) != node::Hold::dependency) return true;
  }
  return false;
}

// The scheduler has an action that Pacemaker does not run: it follows an unmanaged guest, or
// waits for the next cluster-recheck-interval, which is not simulated.
template <PacemakerWorld W>
bool has_postponed_action(const W& w, unsigned domain) {
  const pacemaker::Plan plan = pacemaker::plan_for(w.pacemaker, 0, resource_at(domain));
  // The service ends a stalled migration itself.
  const bool is_stalled = plan.live && plan.migrate_to == pacemaker::Progress::none;
  return !w.pacemaker.parts[0].busy && has_action(plan) && !is_stalled;
}

// `has_slow_network`: migrations may time out however often they are tried.
template <RgmWorld W>
Lapse lapse_of(W&, unsigned, bool /*has_slow_network*/ = false) {
  return Lapse::none;
}
template <PacemakerWorld W>
Lapse lapse_of(W& w, unsigned domain, bool has_slow_network = false) {
  const node::Hold hold = hold_of(w, domain);
  if (!w.has_service || hold == node::Hold::foreign) return Lapse::none;
  const Recovery r = recovery_of(w, domain);
  if (r.why == NoRecovery::not_fenced) return Lapse::none;
  if (r.executing == 0 && r.why == NoRecovery::none) return Lapse::down;
  if (w.controls[domain].has_refused) return Lapse::refused;
  // Pacemaker waits for a person: after on-fail=block, or when it has given up fencing.
  const bool is_blocked = pacemaker::status_of(w.pacemaker, 0, resource_at(domain)).blocked;
  bool is_unfenced = false;
  for (const NodeId n : NodeSet::first(w.node_count)) is_unfenced |= waits_for_fencing_at(w, n);
  if (hold == node::Hold::none && (is_blocked || is_unfenced)) return Lapse::none;
  if (hold == node::Hold::dependency && is_blocked) return Lapse::none;
  const jobs::Job& job = w.controls[domain].job;
  const bool is_of_blocked_drain = job.goal == jobs::Goal::evacuate &&
                                   w.jobs[job.source].drain.stage == jobs::DrainStage::blocked;
  // The job of a guest that has arrived is not removed while any migration is planned.
  const bool has_arrived = job.state == jobs::JobState::moving && r.executing == 1;
  for (unsigned d = 0; d < w.domain_count && has_arrived; ++d) {
    if (d != domain && has_postponed_action(w, d)) return Lapse::none;
  }
  if (job.exists() && !is_of_blocked_drain && !is_unfenced) return Lapse::job;
  if (w.controls[domain].is_restarting) return Lapse::restarting;
  if (!is_enabled(w, domain)) return Lapse::none;
  if (r.executing == 0 && is_paused_by_us(w, domain)) return Lapse::paused;
  if (has_dependency_holds(w) && !has_holder(w)) return Lapse::held;
  // People have left it no node, and it waits for one.
  const bool has_no_node =
      is_drained(w, 0, domain) && plan_if_managed(w, 0, domain).chosen == NodeId::none;
  const auto has_retried = [](const GuestOnNode& guest) {
    return guest.service.memory.attempts >= 3;
  };
  // A hold under the service's watch is a lesser harm than another guest's reboot at each retry.
  const bool may_wait =
      has_no_node || (std::ranges::any_of(w.controls[domain].nodes, has_retried) &&
                      (has_slow_network || release_shuts_down_other(w, 0, domain)));
  // A held guest that a person has paused, or that may stay off, is as it was told to be.
  const bool stays_off = w.domains[domain].policy.on_poweroff == OnPoweroff::stay &&
                         pacemaker::status_of(w.pacemaker, 0, resource_at(domain)).failed.empty();
  bool is_paused = false;
  for (const NodeId n : w.domains[domain].node_list) {
    is_paused = is_paused || why_not_here(w, domain, n) == NoRecovery::paused;
  }
  if (r.executing == 0 && (stays_off || is_paused) && is_set_by_us(hold)) return Lapse::none;
  const bool has_nowhere_to_start =
      hold == node::Hold::dependency && plan_if_managed(w, 0, domain).chosen == NodeId::none;
  if (r.executing == 0 && has_nowhere_to_start) return Lapse::none;
  if (is_set_by_us(hold) && (r.executing == 0 || (hold == node::Hold::retry && !may_wait))) {
    return Lapse::held;
  }
  // The pin of a guest that has left a node stays until that drain ends.
  if (is_ours(w.controls[domain].constraint) && !(job.exists() && is_of_blocked_drain) &&
      !has_postponed_action(w, domain))
    return Lapse::constrained;
  if (r.executing == 0) {
    const bool is_given_up =
        r.why == NoRecovery::starts_failed_about && !has_no_hypervisor(w, domain);
    return is_given_up ? Lapse::given_up : Lapse::none;
  }
  // A person has sent it away, and it is ordered after a guest that cannot start. Pacemaker neither
  // migrates it nor begins a monitor where it is.
  const bool is_ordered = w.pacemaker.resources[domain].config.order_count != 0;
  if (is_ordered && pacemaker::plan_for(w.pacemaker, 0, resource_at(domain)).live)
    return Lapse::none;
  // Not a guest that was started behind Pacemaker's back.
  for (const pacemaker::Cell& cell : w.pacemaker.cells[domain]) {
    const bool is_started = cell.role == pacemaker::Role::started;
    if (is_started && !cell.monitored) return Lapse::unmonitored;
  }
  return Lapse::none;
}

}  // namespace xvm::sim
