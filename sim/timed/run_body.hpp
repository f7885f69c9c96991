// The functions of Course, for the files that compile it for one capacity each (capacity.cpp.in).
// Nobody else includes it.
//
//   template class Course<World33>;
#pragma once

#include "sim/timed/controller_times.hpp"
#include "sim/timed/run_calm.hpp"
#include "sim/timed/run_measure.hpp"

namespace xvm::sim {

// What the cluster manager leaves a method, and whether it may migrate.
template <RgmWorld W>
TimeSettings time_of(const W& w, std::uint8_t domain, rgm::Method m) {
  const rgm::GroupConfig& c = w.rgm.groups[domain].config;
  const auto seconds = [&]() -> std::uint16_t {
    switch (m) {
      case rgm::Method::start: return c.start_timeout_s;
      case rgm::Method::stop: return rgm::stop_command_share_s(c);
      case rgm::Method::probe: return c.probe_timeout_s;
      case rgm::Method::boot: return c.boot_timeout_s;
      default: return c.validate_timeout_s;
    }
  }();
  const bool migrates =
      m == rgm::Method::stop && w.domains[domain].policy.failover != FailoverType::normal;
  return {.budget_ms = std::int64_t{seconds} * 1000, .migrates = migrates};
}

// A stop under Pacemaker never migrates: migrate_to is an action of its own.
template <PacemakerWorld W>
TimeSettings time_of(const W& w, std::uint8_t domain, pacemaker::Op op) {
  const pacemaker::ResourceConfig& c = w.pacemaker.resources[domain].config;
  const auto seconds = [&]() -> std::uint16_t {
    switch (op) {
      case pacemaker::Op::start: return c.start_timeout_s;
      case pacemaker::Op::job_stop:
      case pacemaker::Op::stop: return c.stop_timeout_s;
      case pacemaker::Op::job_migrate:
      case pacemaker::Op::migrate_to: return c.migrate_to_timeout_s;
      case pacemaker::Op::migrate_from: return c.migrate_from_timeout_s;
      case pacemaker::Op::reconcile:
      case pacemaker::Op::adopt: return 300;  // agent/command/operations/manual_actions.cpp
      default: return c.monitor_timeout_s;
    }
  }();
  const bool migrates = method_for(op) == Method::hand_over;
  return {
      .budget_ms = std::int64_t{seconds} * 1000, .migrates = migrates, .is_migrate_to = migrates};
}

// The graceful phase of a stop on a host that shuts down.
template <class W>
void shorten_stop(const W& w, NodeId n, std::int64_t now_us, TimeSettings& time) {
  if constexpr (PacemakerWorld<W>) {
    if (!goes_down(w, n)) return;
    time.graceful_ms = 1'000 * shutdown_at(w, n, now_us / second).grace_s(time.budget_ms / 1'000);
  }
}

// S6: the host needs its last five minutes for what stops after the guests.
template <class W>
bool is_near_deadline(const W& w, NodeId n, std::int64_t now_us) {
  if constexpr (PacemakerWorld<W>)
    return goes_down(w, n) && shutdown_at(w, n, now_us / second).left_s <= 301;
  return false;
}

// A timer of the cluster manager that is about no domain.
template <RgmWorld W>
std::int64_t stack_timer_us(const W& w, const Choice& c) {
  return std::int64_t{w.evacuated_s[index(c.node)]} * second;
}
template <PacemakerWorld W>
std::int64_t stack_timer_us(const W& w, const Choice& c) {
  for (unsigned i = 0; i < w.stack_timer_count; ++i) {
    const pacemaker::Timer& t = w.stack_timers[i].timer;
    const bool same =
        static_cast<std::uint8_t>(t.name) == c.detail && t.node == c.node && t.slot == c.slot;
    if (same) return w.stack_timers[i].length_us();
  }
  return 0;
}

// Pacemaker notes in which second an action began.
template <RgmWorld W>
void tell_time(W&, std::int64_t) {}
template <PacemakerWorld W>
void tell_time(W& w, std::int64_t now_us) {
  w.now_s = static_cast<std::uint32_t>(now_us / second);
}

inline bool is_copy(const Choice& turn) {
  return static_cast<fakes::Turn>(turn.detail) == fakes::Turn::proceed &&
         static_cast<fakes::Phase>(turn.slot) == fakes::Phase::perform;
}

inline std::uint64_t mixed(std::uint64_t hash, std::uint64_t value) {
  hash ^= value + 0x9e3779b97f4a7c15u + (hash << 6) + (hash >> 2);
  return hash * 0xff51afd7ed558ccdu;
}

// --- when ----------------------------------------------------------------------------------------

template <class W>
std::int64_t Course<W>::call_due_us(const Choice& c, MethodClock& clock) {
  const auto asked = static_cast<Asked>(c.more);
  const auto& run = world_.domains[c.domain].places[index(c.node)].runs[c.probe];
  const Call& call = run.calls[c.slot];
  const bool far = index(call.node) < W::node_capacity && call.node != c.node;
  switch (c.kind) {
    case Kind::land: return now_us_ + latency_.of_call(asked, c.detail, far);
    case Kind::deliver: return now_us_ + latency_.of_answer(far);
    case Kind::impatient: return now_us_ + clock.call_us(clock.bounds().question_ms, now_us_);
    default: break;  // give up
  }
  if (has_no_address(At<W>{world_, c.domain, c.node, c.probe}, call)) return now_us_ + ms;
  Callee callee{.until_abort_ms = clock.until_abort_ms(now_us_)};
  if (asked == Asked::observe) {
    const Facts& facts = run.machine.context.facts;
    callee.is_member = !facts.readable || facts.members.contains(call.node);
    callee.was_silent = run.silent.contains(call.node);
  }
  return now_us_ + clock.call_us(bound_ms(action_of(call), clock.bounds(), callee), now_us_);
}

template <class W>
std::int64_t Course<W>::due_us(const Choice& c) {
  if (is_repair(c)) {
    return options_.repairs_itself ? now_us_ + repairs_.of_repair(c.kind) : AgendaList<1>::never;
  }
  if (is_of_controller(c.kind)) return controller_due_us(world_, c, latency_, now_us_);
  switch (c.kind) {
    case Kind::begin: return now_us_ + latency_.between(20 * ms, 200 * ms);
    case Kind::tell_end: return now_us_ + latency_.between(ms, 20 * ms);
    case Kind::lock_refused: return lock_due_us(c);
    case Kind::land:
    case Kind::deliver:
    case Kind::impatient:
    case Kind::give_up: return call_due_us(c, clock_of(c));
    case Kind::expire: return expire_due_us(c);
    case Kind::time_over: return clock_of(c).end_us();
    case Kind::admin_answers: return now_us_ + latency_.of_call(Asked::read_claim, 0, false);
    case Kind::admin_timeout: return std::max(now_us_, clock_of(c).admin_timeout_us(W::engine));
    case Kind::backup_look: {
      const std::int64_t left_ms = clock_of(c).until_abort_ms(now_us_);
      const std::int64_t wait_ms = c.detail != 0 ? left_ms - copy_reserve_ms(left_ms, 0, 0) : 0;
      return now_us_ + std::max<std::int64_t>(wait_ms, 500) * ms;
    }
    case Kind::audit: return now_us_ + latency_.between(20 * ms, second);
    case Kind::life: return now_us_ + latency_.of_guest(static_cast<fakes::Ask>(c.detail));
    case Kind::grace_over: return now_us_ + 120 * second;
    case Kind::unknown_grace_over: return now_us_ + 180 * second;
    case Kind::turn: return turn_due_us(c);
    case Kind::pulse_look: return pulse_due_us(c);
    case Kind::room_look: return now_us_ + latency_.between(100 * ms, second);
    case Kind::reservation_expires: return now_us_ + jobs::reservation_wait_s * second;
    case Kind::progress_look: return now_us_ + copies_[c.domain].look_every_us();
    // No dice: these two must not shift the latencies that a saved scenario draws.
    case Kind::change_saved: return now_us_ + 20 * ms + now_us_ % (280 * ms);
    case Kind::guard_stops: return now_us_ + 50 * ms + now_us_ % (250 * ms);
    case Kind::late: return now_us_ + latency_.of_late();
    case Kind::vanish: return now_us_ + latency_.between(ms, 60 * second);
    case Kind::evacuated:
    case Kind::stack_timer: return now_us_ + stack_timer_us(world_, c);
    case Kind::rgm_timer: {
      const auto& d = world_.domains[c.domain];
      for (unsigned i = 0; i < d.timer_count; ++i) {
        const auto& t = d.timers[i].timer;
        const bool same =
            static_cast<std::uint8_t>(t.name) == c.detail && t.node == c.node && t.slot == c.slot;
        if (same) return now_us_ + length_us(world_, d.timers[i]);
      }
      return now_us_;
    }
    default: return now_us_ + latency_.of_repair(c.kind);
  }
}

template <class W>
std::int64_t Course<W>::turn_due_us(const Choice& c) {
  const std::int64_t length_us =
      options_.formation.domains[c.domain].has_long_copy && is_copy(c)
          ? latency_.between(120 * second, 240 * second)
          : latency_.of_turn(static_cast<fakes::Turn>(c.detail), static_cast<fakes::Phase>(c.slot));
  if (is_copy(c)) copies_[c.domain].expect_end_in(length_us);
  return now_us_ + length_us;
}

// It is listed together with the end of the graceful phase.
template <class W>
std::int64_t Course<W>::pulse_due_us(const Choice& c) {
  const std::int64_t end_us = clock_of(c).deadline_us(Timer::graceful, now_us_);
  const auto due_ms = early_question_ms(now_us_ / ms, end_us / ms, node::lifeless_graceful_ms);
  return due_ms ? *due_ms * ms : AgendaList<1>::never;
}

// The graceful phase of a shutdown begins when its timer is armed.
template <class W>
std::int64_t Course<W>::expire_due_us(const Choice& c) {
  const auto timer = static_cast<Timer>(c.detail);
  if (timer == Timer::graceful) times_of(c).shutdown_begins(now_us_);
  return clock_of(c).deadline_us(timer, now_us_);
}

// A process waits for the lock from its launch on, and its budget runs meanwhile.
template <class W>
std::int64_t Course<W>::lock_due_us(const Choice& c) {
  constexpr std::int64_t patience_us = 5 * second;
  if (c.detail != 0) return now_us_ + 20 * ms;  // killed
  queued_us_[c.domain][index(c.node)] = now_us_;
  if constexpr (PacemakerWorld<W>) {
    const auto op = static_cast<pacemaker::Op>(c.more);
    return now_us_ + ms * longest_wait_ms(action_view(world_, c.domain, c.node, op),
                                          time_of(world_, c.domain, op).budget_ms);
  }
  return now_us_ + patience_us;
}

template <class W>
void Course<W>::begin_clock(const Choice& c) {
  const auto method = static_cast<typename W::EngineMethod>(c.more);
  TimeSettings time = time_of(world_, c.domain, method);
  if (method_for(method) == Method::stop) shorten_stop(world_, c.node, now_us_, time);
  const auto& run = world_.domains[c.domain].places[index(c.node)].runs[c.probe];
  const std::int64_t began_us = run.waited ? queued_us_[c.domain][index(c.node)] : now_us_;
  clock_of(c) = MethodClock(
      began_us, time,
      is_probe(method) ? MethodClock::probe_whole_from_ms : MethodClock::usual_whole_from_ms);
  times_of(c) = MethodTimes(began_us, time.budget_ms);
}

// --- what can happen -----------------------------------------------------------------------------

template <class W>
bool Course<W>::is_busy(std::uint8_t domain) const {
  const auto& d = world_.domains[domain];
  if (has_journey(d) || is_attended(world_, domain)) return true;
  for (unsigned n = 0; n < world_.node_count; ++n) {
    if (d.places[n].runs[0].life == Life::running) return true;
  }
  return false;
}

template <class W>
void Course<W>::refresh(std::uint8_t domain) {
  follow_time(domain);
  list_domain(world_, domain, domain_list_);
  domains_[domain].refresh(domain_list_, [this](const Choice& c) { return due_us(c); });
  note_agenda(domain);
}

template <class W>
void Course<W>::refresh_run(const Choice& step) {
  list_run(world_, step, domain_list_);
  domains_[step.domain].refresh_run(domain_list_, [this](const Choice& c) { return due_us(c); });
  note_agenda(step.domain);
}

template <class W>
void Course<W>::note_agenda(std::uint8_t domain) {
  domain_due_us_[domain] = domains_[domain].due_us();
  const std::uint64_t bit = std::uint64_t{1} << domain;
  busy_ = is_busy(domain) ? busy_ | bit : busy_ & ~bit;
  aim_at_arrival(domain);
}

template <class W>
void Course<W>::refresh_cluster() {
  list_cluster(world_, cluster_list_);
  cluster_.refresh(cluster_list_, [this](const Choice& c) { return due_us(c); });
}

template <class W>
void Course<W>::refresh_all() {
  for (unsigned d = 0; d < world_.domain_count; ++d) refresh(static_cast<std::uint8_t>(d));
  refresh_cluster();
}

template <class W>
void Course<W>::refresh_touched() {
  const std::uint64_t in_use = ~std::uint64_t{0} >> (64u - world_.domain_count);
  for (std::uint64_t rest = scratch_.deeds.touched & in_use; rest != 0; rest &= rest - 1) {
    refresh(static_cast<std::uint8_t>(std::countr_zero(rest)));
  }
  if (scratch_.deeds.cluster) refresh_cluster();
}

// --- the run -------------------------------------------------------------------------------------

template <class W>
void Course<W>::note_end() {
  const Deeds& deeds = scratch_.deeds;
  if (deeds.stays_in_run) return;
  for (std::size_t i = 0; i < result_.boots.size(); ++i) result_.boots[i] += deeds.booted.boots[i];
  for (std::size_t i = 0; i < result_.reboots.size(); ++i)
    result_.reboots[i] += deeds.harm.reboots[i];
  for (std::size_t i = 0; i < result_.unasked.size(); ++i)
    result_.unasked[i] += deeds.harm.unasked[i];
  if (deeds.harm.excuse != HoldExcuse::none)
    ++result_.hold_harms[static_cast<std::size_t>(deeds.harm.excuse)];
  waits_.note(world_, now_us_, result_.recovery_waits);
  if (deeds.harm.refusal_was_killed) ++result_.killed_refusals;
  if (deeds.migrates) ++result_.migrations;
  if (!deeds.ended) return;
  const auto method = static_cast<std::size_t>(deeds.end.setting.method);
  ++result_.ended[method];
  if (deeds.end.result == Result::failed) ++result_.failed[method];
  if (deeds.end.reason == Reason::migrated_away) ++result_.migrated;
}

// S6: what the choice is about to do, as far as only a clock can judge it.
template <class W>
Timing Course<W>::timing_of(const Choice& c) {
  if (c.kind == Kind::freeze_host) {
    for (unsigned d = 0; d < world_.domain_count; ++d) {
      for (MethodTimes& times : times_[d][index(c.node)]) times.stood_still();
    }
  }
  if (c.kind == Kind::time_over && !times_of(c).is_excused()) return Timing::overran;
  if (c.kind != Kind::land) return Timing::kept;
  const auto& domain = world_.domains[c.domain];
  const auto& run = domain.places[index(c.node)].runs[c.probe];
  const Call& call = run.calls[c.slot];
  // A silent daemon tells nothing of the guest that runs behind it.
  if (call.asked == Asked::observe && world_.hosts[index(call.node)].answers()) {
    times_of(c).looked(call.node, fakes::executing(domain.places[index(call.node)].cell));
  }
  if (call.asked != Asked::act || verb_of(call) != Verb::destroy) return Timing::kept;
  const bool by_shutdown =
      run.machine.depth > 1 && run.machine.frames[run.machine.depth - 2].table == Table::shutdown;
  const auto& there = domain.places[index(call.node)];
  const bool hits_nobody = !fakes::executing(there.cell);
  // Whom an administrator starts while a stop takes the domain down is taken down as well.
  const bool allowed = !by_shutdown || hits_nobody || there.by_hand.started ||
                       times_of(c).may_destroy(call.node, now_us_) ||
                       is_near_deadline(world_, call.node, now_us_);
  return allowed ? Timing::kept : Timing::destroyed_early;
}

template <class W>
void Course<W>::carry_out(Choice choice) {
  if (choice.kind == Kind::begin) begin_clock(choice);
  if (is_repair(choice)) repaired_us_ = now_us_;
  if (watch_ != nullptr) watch_->before(now_us_, choice, world_);
  const Timing measured = measure(choice);
  const Timing timing = measured == Timing::kept ? timing_of(choice) : measured;
  tell_time(world_, now_us_);
  apply(world_, choice, scratch_);
  ring_[result_.events % ring_size] = {now_us_, choice};
  ++result_.events;
  result_.hash = mixed(mixed(result_.hash, static_cast<std::uint64_t>(now_us_)), choice.bits());
  note_end();
  if constexpr (PacemakerWorld<W>) {
    for (unsigned d = 0; d < world_.domain_count; ++d) lost_claims_[d].follow(world_.domains[d]);
  }
  Verdict v = judge_.check(world_, scratch_.deeds);
  if (!v && timing != Timing::kept) v = {{}, choice.domain, false, timing};
  const auto hidden = outages_.note(world_, scratch_.deeds, now_us_, result_.hidden_outages);
  if (!v && hidden) v = {{}, *hidden, false, Timing::hidden_outage};
  if (v) result_.verdict = v;
  if (watch_ != nullptr) watch_->after(now_us_, choice, world_, scratch_.deeds, v);
}

template <class W>
void Course<W>::happen(const Choice& choice) {
  carry_out(choice);
  refresh_touched();
}

template <class W>
bool Course<W>::advance(std::int64_t end_us) {
  if (strikes_now()) return !result_.verdict;
  std::int64_t due = cluster_.due_us();
  std::size_t who = world_.domain_count;
  for (std::size_t d = 0; d < world_.domain_count; ++d) {
    if (domain_due_us_[d] < due) {
      due = domain_due_us_[d];
      who = d;
    }
  }
  if (aim_.due_us <= std::min({due, end_us, fault_due_us_[next_fault_]})) {
    now_us_ = std::max(now_us_, aim_.due_us);
    strike_arrival();
    return !result_.verdict;
  }
  if (const std::int64_t fault_us = fault_due_us_[next_fault_]; fault_us <= due) {
    if (fault_us > end_us) return false;
    now_us_ = fault_us;
    fall_due(next_fault_);
    return !result_.verdict;
  }
  if (due > end_us) return false;
  now_us_ = std::max(now_us_, due);
  Choice choice;
  if (who == world_.domain_count) {
    choice = cluster_.first();
    cluster_.drop_first();
  } else {
    choice = domains_[who].first();
    domains_[who].drop_first();
  }
  carry_out(choice);
  if (scratch_.deeds.stays_in_run) {
    refresh_run(choice);
  } else {
    refresh_touched();
  }
  return !result_.verdict;
}

}  // namespace xvm::sim
