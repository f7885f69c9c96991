// L2: no guest is left down or unwatched. Once faults have ended, every enabled guest runs, is
// monitored and is managed within `longest_lapse_s()`, unless a person has seen to it that it is
// not.
//
//   if (lapse_of(world, 0).lapse != Lapse::none) ...        // at rest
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

// What a fault or a person has done. The agent's state may narrow one, but is never enough.
enum class LapseExcuse : std::uint8_t {
  none,
  unmanaged,
  not_fenced,
  behind_stop,       // of another guest: Pacemaker plans nothing new until that has ended
  blocked,           // by on-fail=block
  postponed,         // see has_postponed_action()
  stays_on_drained,  // a guest cannot leave without consent, and the drain waits for that
  no_node,
  slow_network,
  reboots_other,  // each retry would
  told_to_rest,   // paused by a person, or off with on_poweroff=stay
  no_hypervisor,
  sent_away,   // by a person, while it is ordered after a guest that cannot start
  claim_lost,  // see LostMigrationClaim
};

// The first lapse that has no excuse. Without one, the first excuse that was needed.
struct LapseFinding {
  Lapse lapse = Lapse::none;
  LapseExcuse excuse = LapseExcuse::none;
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
  LapseFinding revise(const LapseFinding& found) const {
    if (!is_lost_ || found.lapse != Lapse::paused) return found;
    return {.excuse = LapseExcuse::claim_lost};
  }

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

template <PacemakerWorld W>
class LapseJudge {
 public:
  LapseJudge(W& w, unsigned domain, bool has_slow_network)
      : w_(w),
        domain_(domain),
        has_slow_network_(has_slow_network),
        hold_(hold_of(w, domain)),
        recovery_(recovery_of(w, domain)) {}

  LapseFinding judge() const {
    using enum Lapse;
    LapseExcuse first = LapseExcuse::none;
    for (const Lapse lapse :
         {down, refused, job, restarting, paused, held, constrained, given_up, unmonitored}) {
      if (!has(lapse)) continue;
      const LapseExcuse excuse = excuse_of(lapse);
      if (excuse == LapseExcuse::none) return {.lapse = lapse};
      if (first == LapseExcuse::none) first = excuse;
    }
    return {.excuse = first};
  }

 private:
  bool is_down() const { return recovery_.executing == 0; }
  const auto& control() const { return w_.controls[domain_]; }
  pacemaker::Status status() const {
    return pacemaker::status_of(w_.pacemaker, 0, resource_at(domain_));
  }
  bool has_orphaned_hold() const { return has_dependency_holds(w_) && !has_holder(w_); }

  bool has(Lapse lapse) const {
    // Not a guest that was started behind Pacemaker's back.
    const auto lacks_monitor = [](const pacemaker::Cell& cell) {
      return cell.role == pacemaker::Role::started && !cell.monitored;
    };
    const bool is_wanted = is_enabled(w_, domain_);
    switch (lapse) {
      case Lapse::none: return false;
      case Lapse::down: return is_down() && recovery_.why == NoRecovery::none;
      case Lapse::refused: return control().has_refused;
      case Lapse::job: return control().job.exists();
      case Lapse::restarting: return control().is_restarting;
      case Lapse::paused: return is_wanted && is_down() && is_paused_by_us(w_, domain_);
      case Lapse::held:
        return is_wanted && (has_orphaned_hold() || hold_ == node::Hold::retry ||
                             (is_set_by_us(hold_) && is_down()));
      case Lapse::constrained: return is_wanted && is_ours(control().constraint);
      case Lapse::given_up:
        return is_wanted && is_down() && recovery_.why == NoRecovery::starts_failed_about;
      case Lapse::unmonitored:
        return is_wanted && !is_down() &&
               std::ranges::any_of(w_.pacemaker.cells[domain_], lacks_monitor);
    }
    return false;
  }

  LapseExcuse excuse_of(Lapse lapse) const {
    using enum LapseExcuse;
    if (hold_ == node::Hold::foreign) return unmanaged;
    if (recovery_.why == NoRecovery::not_fenced) return not_fenced;
    if (lapse == Lapse::down) return waits_for_other_stop() ? behind_stop : none;
    if (lapse == Lapse::refused) return none;
    // Pacemaker waits for a person.
    if (status().blocked && !is_ours(hold_)) return blocked;
    if (is_unfenced() && (hold_ == node::Hold::none || lapse == Lapse::job)) return not_fenced;
    if (waits_for_other_migration()) return postponed;
    if (lapse == Lapse::restarting || lapse == Lapse::paused) return none;
    if (lapse == Lapse::job) return waits_for_consent() ? stays_on_drained : none;
    if (lapse == Lapse::held && has_orphaned_hold()) return none;
    if (is_down() && is_set_by_us(hold_)) return excuse_of_held_and_down();
    if (lapse == Lapse::held) return excuse_of_retry();
    // The pin of a guest that has left a node stays until that drain ends.
    if (lapse == Lapse::constrained && waits_for_consent()) return stays_on_drained;
    if (lapse == Lapse::constrained) return has_postponed_action(w_, domain_) ? postponed : none;
    if (lapse == Lapse::given_up) return has_no_hypervisor(w_, domain_) ? no_hypervisor : none;
    // Pacemaker neither migrates such a guest nor begins a monitor where it is.
    const bool is_ordered = w_.pacemaker.resources[domain_].config.order_count != 0;
    return is_ordered && plan_for(w_.pacemaker, 0, resource_at(domain_)).live ? sent_away : none;
  }

  bool is_unfenced() const {
    for (const NodeId n : NodeSet::first(w_.node_count)) {
      if (waits_for_fencing_at(w_, n)) return true;
    }
    return false;
  }

  bool waits_for_other_stop() const {
    for (unsigned d = 0; d < w_.domain_count; ++d) {
      if (d != domain_ && std::ranges::any_of(w_.pacemaker.cells[d], has_stop)) return true;
    }
    return false;
  }

  // The job of a guest that has arrived is not removed while any migration is planned.
  bool waits_for_other_migration() const {
    if (control().job.state != jobs::JobState::moving || recovery_.executing != 1) return false;
    for (unsigned d = 0; d < w_.domain_count; ++d) {
      if (d != domain_ && has_postponed_action(w_, d)) return true;
    }
    return false;
  }

  bool waits_for_consent() const {
    const jobs::Job& job = control().job;
    if (!job.exists() || job.goal != jobs::Goal::evacuate ||
        w_.jobs[job.source].drain.stage != jobs::DrainStage::blocked)
      return false;
    for (unsigned d = 0; d < w_.domain_count; ++d) {
      if (fakes::active(w_.domains[d].places[job.source].cell)) return true;
    }
    return false;
  }

  LapseExcuse excuse_of_held_and_down() const {
    const auto& d = w_.domains[domain_];
    bool rests = d.policy.on_poweroff == OnPoweroff::stay && status().failed.empty();
    for (const NodeId n : d.node_list) rests |= why_not_here(w_, domain_, n) == NoRecovery::paused;
    if (rests) return LapseExcuse::told_to_rest;
    const bool has_no_node =
        hold_ == node::Hold::dependency && plan_if_managed(w_, 0, domain_).chosen == NodeId::none;
    return has_no_node ? LapseExcuse::no_node : LapseExcuse::none;
  }

  LapseExcuse excuse_of_retry() const {
    using enum LapseExcuse;
    if (is_drained(w_, 0, domain_) && plan_if_managed(w_, 0, domain_).chosen == NodeId::none)
      return no_node;
    const auto has_retried = [](const GuestOnNode& guest) {
      return guest.service.memory.attempts >= 3;
    };
    if (std::ranges::none_of(control().nodes, has_retried)) return none;
    if (has_slow_network_) return slow_network;
    // A hold under the service's watch is a lesser harm than another guest's reboot.
    return release_shuts_down_other(w_, 0, domain_) ? reboots_other : none;
  }

  W& w_;
  unsigned domain_;
  bool has_slow_network_;
  node::Hold hold_;
  Recovery recovery_;
};

// `has_slow_network`: migrations may time out however often they are tried.
template <class W>
LapseFinding lapse_of(W& w, unsigned domain, bool has_slow_network = false) {
  if constexpr (PacemakerWorld<W>) {
    if (w.has_service) return LapseJudge<W>(w, domain, has_slow_network).judge();
  }
  return {};
}

}  // namespace xvm::sim
