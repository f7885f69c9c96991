// The part of Course that comes after the storm: the cluster is left alone until it is at rest and
// judged; then administrators undo what was ordered or gave up, and it is judged again (L1, S2, S8,
// S9). Included by sim/timed/run_body.hpp alone.
//
//   const RunResult r = course.go();
#pragma once

#include "sim/timed/run.hpp"

#include <bit>

namespace xvm::sim {

// The part of Course that lets faults strike: when, which, and where. Included by
// sim/timed/run_body.hpp alone.
//
//   course.strikes_now();        // one of the faults that wait for something to disturb
template <class W>
void Course<W>::draw_fault(std::size_t f) {
  const std::int64_t mean_us = std::int64_t{options_.mean_s[f]} * second;
  const std::uint64_t span = static_cast<std::uint64_t>(2 * mean_us) + 1;
  fault_due_us_[f] = mean_us == 0 ? AgendaList<1>::never
                                  : now_us_ + static_cast<std::int64_t>(storm_.roll() % span);
  const auto next = std::min_element(fault_due_us_.begin(), fault_due_us_.end());
  next_fault_ = static_cast<std::size_t>(next - fault_due_us_.begin());
}

template <class W>
void Course<W>::fall_due(std::size_t f) {
  const auto fault = static_cast<Fault>(f);
  const bool needs_a_method = fault == Fault::agent_kill || fault == Fault::lost_call ||
                              fault == Fault::data_cut || fault == Fault::hand_abort ||
                              fault == Fault::xvm_cancel;
  const bool waits =
      needs_a_method || (options_.eager && fault != Fault::command && fault != Fault::xvm_migrate &&
                         fault < Fault::hand_autostart);
  if (!waits) return strike(f);
  pending_.set(f);
  draw_fault(f);
}

// One of the faults that wait, at any event of what is under way.
template <class W>
bool Course<W>::strikes_now() {
  constexpr unsigned chance_percent = 6;
  if (pending_.none() || busy_ == 0) return false;
  if (!storm_.percent(chance_percent)) return false;
  std::size_t f = 0;
  for (std::size_t skip = storm_.below(pending_.count()); !pending_[f] || skip-- != 0;) ++f;
  const std::uint32_t before = result_.struck[f];
  strike(f);
  if (result_.struck[f] != before) pending_.reset(f);
  return true;
}

template <class W>
void Course<W>::strike(std::size_t f) {
  list_faults(world_, static_cast<Fault>(f), fault_list_);
  draw_fault(f);
  if (fault_list_.empty()) return;
  const Choice choice = fault_list_[storm_.below(fault_list_.size())];
  --world_.faults_left[f];
  ++result_.struck[f];
  happen(choice);
}

// Faults at random times hardly ever meet the seconds between a guest's arrival and the telling of
// Pacemaker. So in a run that has them, every other arrival is followed by a change of the guest's
// disks, and that by the loss of its node.
template <class W>
void Course<W>::aim_at_arrival(std::uint8_t domain) {
  if constexpr (PacemakerWorld<W>) {
    if (fault_due_us_[static_cast<std::size_t>(Fault::disk_change)] == AgendaList<1>::never) return;
    const NodeId target{world_.controls[domain].job.target};
    const bool is_ahead = index(target) < world_.node_count &&
                          is_ahead_on(world_, domain, target) &&
                          !has_journey(world_.domains[domain]) &&
                          fakes::executing(world_.domains[domain].places[index(target)].cell);
    const std::uint64_t bit = std::uint64_t{1} << domain;
    const bool has_arrived = is_ahead && (ahead_ & bit) == 0;
    ahead_ = is_ahead ? ahead_ | bit : ahead_ & ~bit;
    if (has_arrived && storm_.coin()) aim_ = {Fault::disk_change, domain, target, now_us_ + ms};
  }
}

template <class W>
void Course<W>::strike_arrival() {
  constexpr std::int64_t after_watcher_us = 350 * ms;
  const Aim aim = std::exchange(aim_, {});
  const auto f = static_cast<std::size_t>(aim.fault);
  if (fault_due_us_[f] == AgendaList<1>::never) return;
  list_faults(world_, aim.fault, fault_list_);
  const bool is_change = aim.fault == Fault::disk_change;
  std::optional<Choice> choice;
  for (std::size_t i = 0, found = 0; i < fault_list_.size(); ++i) {
    const Choice& c = fault_list_[i];
    const bool hits = c.node == aim.node && (!is_change || c.domain == aim.domain);
    if (hits && storm_.below(++found) == 0) choice = c;
  }
  if (!choice) return;
  --world_.faults_left[f];
  ++result_.struck[f];
  happen(*choice);
  if (is_change) aim_ = {Fault::host_crash, aim.domain, aim.node, now_us_ + after_watcher_us};
}

// What no command of an administrator to the cluster manager puts right.
constexpr bool is_beyond_commands(NoRecovery why) {
  return why == NoRecovery::affinity_forbids || why == NoRecovery::name_taken ||
         why == NoRecovery::definition_lost || why == NoRecovery::no_room;
}

template <class W>
void Course<W>::end_storm() {
  fault_due_us_.fill(AgendaList<1>::never);
  pending_.reset();
}

// The commands that undo what administrators ordered of a domain, and clear what gave up there.
// Calls order(verb, node).
template <RgmWorld W, class Order>
void repair_domain(const W& w, unsigned d, Order&& order) {
  const NodeId master = w.rgm.groups[d].master;
  if (master != NodeId::none) order(rgm::Verb::clear_stop_failed, master);
  order(rgm::Verb::enable, NodeId::none);
  // Faulted, or online without a monitor since a quiesce: only a restart helps.
  const NodeId there = w.rgm.groups[d].master;  // none since a cleared STOP_FAILED
  const bool stands =
      there != NodeId::none && !fakes::executing(w.domains[d].places[index(there)].cell);
  order(stands ? rgm::Verb::restart : rgm::Verb::online, NodeId::none);
}

// Nodes have no commands of their own: those are said once, with the first domain.
template <PacemakerWorld W, class Order>
void repair_domain(const W& w, unsigned d, Order&& order) {
  using pacemaker::Verb;
  for (unsigned i = 0; d == 0 && i < w.node_count; ++i) {
    const NodeId n = node_at(i);
    if (w.pacemaker.nodes[i].standby) order(Verb::unstandby, n);
    if (is_lost_unclean(w, n) && !w.hosts[i].up) order(Verb::confirm, n);
  }
  for (const Verb verb : {Verb::clear, Verb::manage, Verb::cleanup, Verb::enable}) {
    order(verb, NodeId::none);
  }
  // What is started and does not execute.
  const NodeId there = master_of(w, d);
  const bool stands =
      there != NodeId::none && !fakes::executing(w.domains[d].places[index(there)].cell);
  if (stands) order(Verb::restart, NodeId::none);
}

template <class W>
void Course<W>::repair() {
  if constexpr (PacemakerWorld<W>) {
    for (const NodeId n : NodeSet::first(world_.node_count)) {
      if (world_.jobs[index(n)].drain.exists() && !result_.verdict)
        happen({Kind::job_command, 0, n, 0, 0, told(JobCommand::undrain)});
    }
  }
  for (unsigned d = 0; d < world_.domain_count; ++d) {
    repair_domain(world_, d, [&](auto verb, NodeId n) {
      if (result_.verdict) return;
      happen({Kind::command, static_cast<std::uint8_t>(d), n, 0, 0, static_cast<std::uint8_t>(verb),
              0, 0});
    });
  }
}

// Probes change nothing: they go on at rest.
template <class W>
bool Course<W>::is_at_rest() const {
  for (unsigned d = 0; d < world_.domain_count; ++d) {
    const auto& domain = world_.domains[d];
    if (busy_ != 0 || !is_idle(world_, d)) return false;
    if (options_.repairs_itself && needs_mending(world_, d)) return false;
    for (const Late& late : domain.late) {
      if (late.asked != Asked::nothing) return false;
    }
    for (unsigned n = 0; n < world_.node_count; ++n) {
      if (domain.places[n].runs[0].life != Life::none) return false;
    }
  }
  return cluster_list_.empty();
}

template <class W>
bool Course<W>::pass(std::int64_t seconds) {
  const std::int64_t end_us = now_us_ + seconds * second;
  while (advance(end_us)) {
  }
  if (!result_.verdict) now_us_ = std::max(now_us_, end_us);
  return !result_.verdict;
}

// At least `least_s`, and then until nothing goes on, at most `most_s` in all.
template <class W>
void Course<W>::settle(std::int64_t least_s, std::int64_t most_s) {
  constexpr std::int64_t step_s = 10;
  if (!pass(least_s)) return;
  for (std::int64_t spent_s = least_s; spent_s < most_s && !is_at_rest(); spent_s += step_s) {
    if (!pass(step_s)) return;
  }
}

// Also of what a cleanup found off, where it may stay so.
template <class W>
bool Course<W>::waits_for_another_start() {
  for (unsigned d = 0; d < world_.domain_count; ++d) {
    const Recovery r = recovery_of(world_, d);
    const bool waits = r.why == NoRecovery::starts_failed_about ||
                       r.why == NoRecovery::start_failed || r.why == NoRecovery::stays_off;
    if (r.executing == 0 && waits) return true;
  }
  return false;
}

template <class W>
void Course<W>::judge_recovery(unsigned d, bool last) {
  const Recovery r = recovery_of(world_, d);
  if (r.executing == 1) return;
  const bool excused =
      r.executing == 0 && r.why != NoRecovery::none && (!last || is_beyond_commands(r.why));
  if (excused) {
    std::uint32_t* counts = last ? result_.unrecovered.data() : result_.left_alone.data();
    ++counts[static_cast<std::size_t>(r.why)];
    return;
  }
  result_.unfit = r.executing == 0 ? Unfit::nowhere : Unfit::twice;
  result_.unfit_domain = static_cast<std::uint8_t>(d);
  result_.unfit_reason = r.why;
}

template <class W>
void Course<W>::judge_rest(bool last) {
  if (!result_.ok()) return;
  if (!is_at_rest()) {
    result_.unfit = Unfit::stands_still;
    return;
  }
  for (unsigned d = 0; d < world_.domain_count; ++d) judge_recovery(d, last);
  if (result_.unfit == Unfit::none) result_.verdict = rest_.check(world_);
}

// L2, of a guest that is looked at again and again. Each repair starts its time anew.
template <class W>
void Course<W>::note_lapse(std::uint8_t d, OpenLapse& open) {
  if constexpr (PacemakerWorld<W>) {
    // That is a fault which does not end: the retries of one guest keep the cluster busy.
    const bool has_slow_network = options_.slow_copies > 1;
    const auto [lapse, excuse] = lost_claims_[d].revise(lapse_of(world_, d, has_slow_network));
    if (open.since_us < repaired_us_ || open.overdue_us == 0) {
      const bool is_same = (lapse == Lapse::down) == (open.lapse == Lapse::down);
      const bool goes_on = is_same && open.lapse != Lapse::none && open.since_us >= repaired_us_;
      open = {lapse, goes_on ? open.since_us : now_us_};
      const std::int64_t limit_s = longest_lapse_s(world_, d, lapse) * (has_slow_network ? 2 : 1);
      if (lapse != Lapse::none && now_us_ - open.since_us > limit_s * second)
        open.overdue_us = now_us_;
    }
    open.excuse = excuse;
  }
}

// The cluster is left alone, for longer than Pingpong_interval so that every node is eligible
// again. Only then is it known which repair was the last.
template <class W>
void Course<W>::judge_calm() {
  constexpr std::int64_t step_s = 30;
  const std::int64_t calm_s = options_.calm_s;
  std::array<OpenLapse, W::domain_capacity> lapses{};
  const auto is_open = [](const OpenLapse& one) {
    return one.lapse != Lapse::none && one.overdue_us == 0;
  };
  for (std::int64_t spent_s = 0; spent_s < 2 * calm_s; spent_s += step_s) {
    if (spent_s >= calm_s / 2 && std::ranges::none_of(lapses, is_open)) {
      settle(0, step_s);
      if (is_at_rest()) break;
    }
    if (!pass(step_s)) return;
    for (std::uint8_t d = 0; d < world_.domain_count; ++d) note_lapse(d, lapses[d]);
  }
  judge_rest(false);
  for (std::uint8_t d = 0; d < world_.domain_count && result_.ok(); ++d) {
    if (lapses[d].excuse != LapseExcuse::none)
      ++result_.lapses[static_cast<std::size_t>(lapses[d].excuse)];
    if (lapses[d].overdue_us == 0 || lapses[d].since_us < repaired_us_) continue;
    result_.unfit = Unfit::unwatched;
    result_.unfit_domain = d;
    result_.lapse = lapses[d].lapse;
    result_.simulated_us = lapses[d].overdue_us;
  }
}

template <class W>
RunResult Course<W>::go() {
  while (advance(std::int64_t{options_.storm_s} * second)) {
  }
  end_storm();
  if (!result_.verdict) judge_calm();
  const std::int64_t calm_s = options_.calm_s;
  // Commands that come while a group is busy are refused: twice.
  for (int i = 0; i < 2 && result_.ok(); ++i) {
    repair();
    if (!result_.verdict) settle(calm_s / 4, calm_s);
  }
  // A start that failed once more keeps its node from being tried until Pingpong_interval is over,
  // or until somebody asks again.
  if (result_.ok() && waits_for_another_start()) {
    settle(calm_s / 2, calm_s);
    repair();
    if (!result_.verdict) settle(calm_s / 4, calm_s);
  }
  judge_rest(true);
  if (result_.unfit != Unfit::unwatched) result_.simulated_us = now_us_;
  result_.overtaken_acts = judge_.overtaken_acts();
  result_.excused_overlaps = judge_.excused_overlaps();
  return result_;
}

}  // namespace xvm::sim
