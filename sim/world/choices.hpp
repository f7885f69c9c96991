// What can happen next in a world: about one domain, about the cluster, and which faults can
// strike. Strategies only pick. Nothing is allocated.
//
//   DomainChoices<3> list;
//   list_domain(world, 0, list);             // without faults
//   list_faults(world, Fault::host_crash, faults);
#pragma once

#include "sim/world/by_hand.hpp"
#include "sim/world/choice.hpp"
#include "sim/world/cluster.hpp"
#include "sim/world/controller.hpp"
#include "sim/world/landing.hpp"
#include "sim/world/storage_guard.hpp"

#include <optional>

namespace xvm::sim {

// --- choices -------------------------------------------------------------------------------------

// The method whose timeout it is: that of another one is another choice.
template <RgmWorld W>
unsigned method_timed_by(const W& w, std::uint8_t domain, const rgm::Timer& t) {
  const bool of_method = t.name == rgm::TimerName::method;
  const auto& cells = w.rgm.cells[domain];
  return static_cast<unsigned>(of_method ? cells[index(t.node)].running : rgm::Method::none);
}
template <PacemakerWorld W>
unsigned method_timed_by(const W& w, std::uint8_t domain, const pacemaker::Timer& t) {
  const bool of_method = t.name == pacemaker::TimerName::operation;
  const auto& cells = w.pacemaker.cells[domain];
  return static_cast<unsigned>(of_method ? cells[index(t.node)].running : pacemaker::Op::none);
}

template <class W>
struct Lister {
  W& w;  // not const: At is shared with those who change it
  DomainChoices<W::node_capacity>& list;
  std::uint8_t domain;

  auto& d() const { return w.domains[domain]; }

  void push(Kind kind, NodeId n, std::uint8_t probe = 0, unsigned slot = 0, unsigned detail = 0,
            unsigned more = 0) const {
    list.push({kind, domain, n, probe, static_cast<std::uint8_t>(slot),
               static_cast<std::uint8_t>(detail), static_cast<std::uint8_t>(more), 0});
  }

  bool can_deliver(const At<W>& at, const Call& call) const {
    if (call.stage != Stage::landed) return false;
    if (is_for_cluster(call.asked)) return in_touch(w, at.node);
    if (index(call.node) >= W::node_capacity) return true;
    return path(w, call.node, at.node) && !w.frozen.contains(call.node);
  }
  void call_choices(const At<W>& at, unsigned slot) const {
    const Call& call = at.run().calls[slot];
    const auto more = static_cast<unsigned>(call.asked);
    if (can_land(at, call)) {
      const bool waits = call.asked == Asked::await_idle && is_busy(d(), at.node, call.node) &&
                         w.hosts[index(call.node)].answers();
      push(waits ? Kind::impatient : Kind::land, at.node, at.probe, slot, call.detail, more);
    }
    if (call.stage == Stage::waiting)
      push(Kind::backup_look, at.node, at.probe, slot, judge_backup(at, false) == DrainStep::wait);
    if (call.stage == Stage::working && w.has_clock && !at.run().has_aborted_copy &&
        copying_of(call) != Copying::post_copy)
      push(Kind::progress_look, at.node, at.probe, slot);
    if (can_deliver(at, call)) push(Kind::deliver, at.node, at.probe, slot, call.detail, more);
    push(Kind::give_up, at.node, at.probe, slot, call.detail, more);
  }
  void running_choices(const At<W>& at) const {
    const auto& run = at.run();
    for (unsigned i = 0; i < run.calls.size(); ++i) {
      if (is_open(run.calls[i])) call_choices(at, i);
    }
    for (unsigned t = 0; t < enum_count<Timer> && run.armed != TimerSet{}; ++t) {
      if (run.armed.contains(static_cast<Timer>(t))) push(Kind::expire, at.node, at.probe, 0, t);
    }
    if (run.doubts_life && run.armed.contains(Timer::graceful)) push(Kind::pulse_look, at.node);
    for (NodeId n : run.watched) {
      if (!is_looked_at(at, n)) push(Kind::audit, at.node, at.probe, index(n));
    }
    if (run.awaits_admin) {
      if (admin_service(w, at.node) != Service::none) push(Kind::admin_answers, at.node);
      push(Kind::admin_timeout, at.node);
    }
    push(Kind::time_over, at.node, at.probe, 0, 0, static_cast<unsigned>(run.method));
  }
  void run_choices(const At<W>& at) const {
    const auto method = static_cast<unsigned>(at.run().method);
    switch (at.run().life) {
      case Life::none: return;
      case Life::launched:
        if (!runs_methods(w, at.node)) return;
        return push(at.run().awaits_room ? Kind::room_look : Kind::begin, at.node, at.probe, 0, 0,
                    method);
      case Life::running: return running_choices(at);
      case Life::ended:
        if (runs_methods(w, at.node)) push(Kind::tell_end, at.node, at.probe, 0, 0, method);
        return;
    }
  }

  void place_choices(NodeId n) const {
    for (std::uint8_t probe = 0; probe < 2; ++probe) run_choices({w, domain, n, probe});
    const auto& place = d().places[index(n)];
    if (place.queue.method != W::EngineMethod::none && in_touch(w, n)) {
      push(Kind::lock_refused, n, 0, 0, place.queue.killed,
           static_cast<unsigned>(place.queue.method));
    }
    if (place.notes.booting) push(Kind::grace_over, n, 0, 0, place.notes.starts);
    if (place.notes.unknown && !place.notes.grace_over) push(Kind::unknown_grace_over, n);
    if (!fakes::active(place.cell) || fakes::is_steady(place.cell)) return;
    if (place.cell.guest.boot > fakes::Boot::ready)
      push(Kind::vitality, n, 0, 0, told(fakes::Boot::ready));
    for (const auto ask :
         {fakes::Ask::boot_done, fakes::Ask::guest_obeys, fakes::Ask::teardown_done}) {
      // libvirt keeps the emulator of a guest that has powered off until its daemon ends it.
      const bool by_daemon = ask == fakes::Ask::teardown_done && !w.hosts[index(n)].answers();
      if (by_daemon || !fakes::happen(place.cell, ask)) continue;
      push(Kind::life, n, 0, 0, static_cast<unsigned>(ask));
    }
  }
  void name_choices() const {
    for (unsigned i = 0; i < w.node_count; ++i) {
      const bool taken = d().places[i].cell.name_taken && can_type(w, node_at(i));
      if (taken) push(Kind::name_freed, node_at(i));
    }
  }
  // What administrators put right after a while.
  void mending_choices() const {
    bool registers = must_be_registered(d());
    for (unsigned i = 0; i < w.node_count; ++i) {
      const NodeId n = node_at(i);
      if ((!registers && !is_odd(d().places[i])) || !can_type(w, n)) continue;
      const auto ask = mending_hand(w, d(), n);
      if (ask) push(Kind::by_hand, n, 0, 1, static_cast<unsigned>(*ask));
      const bool best = d().places[i].cell.defined || !is_defined_beside(d(), n);
      if (!registers || !best) continue;
      push(Kind::register_again, n);
      registers = false;
    }
    name_choices();
    for (unsigned i = 0; i < w.node_count; ++i) {
      if (d().places[i].hindrance != Reason::none) push(Kind::hindrance, node_at(i));
      if (d().places[i].resumes_fail) push(Kind::resumes_fail, node_at(i));
    }
    if (d().obstacle != fakes::Obstacle::none) push(Kind::obstacle, NodeId::none);
    if (d().outpaces) push(Kind::keeps_pace, NodeId::none);
    if (d().has_backup) push(Kind::backup_ends, NodeId::none);
    if (d().plugin != Plugin::well) push(Kind::plugin, NodeId::none);
    if (!d().torn) return;
    push(Kind::claim_mended, NodeId::none, 0, 0, static_cast<unsigned>(Mending::restore));
  }
  void definition_choices() const {
    for (const NodeId n : d().node_list) {
      const NodeDefinitions& node = d().definitions.nodes[index(n)];
      if ((node.has_watcher && !node.wakes_watcher && !node.is_announced) || !can_type(w, n))
        continue;
      if (!node.has_watcher) push(Kind::start_watcher, n);
      if (node.has_watcher && node.wakes_watcher) push(Kind::change_saved, n);
      if (node.is_announced) push(Kind::change_confirmed, n);
    }
    const NodeId chooser = chooser_of(w, domain);
    if (chooser == NodeId::none) return;
    for (std::uint8_t chosen = 0; chosen < enum_count<Chosen>; ++chosen) {
      const Choice c{
          .kind = Kind::definition_chosen, .domain = domain, .node = chooser, .detail = chosen};
      if (can_befall(w, c)) list.push(c);
    }
  }
  void journey_choices() const {
    const fakes::Crossing now = crossing(w, d());
    for (const auto turn :
         {fakes::Turn::proceed, fakes::Turn::source_gives_up, fakes::Turn::target_gives_up}) {
      if (fakes::advance(now, turn)) {
        push(Kind::turn, d().journey.source, 0, static_cast<unsigned>(now.migration.phase),
             static_cast<unsigned>(turn), static_cast<unsigned>(now.migration.finish));
      }
    }
    if (!d().journey.data) push(Kind::data_back, d().journey.source);
  }
  void all() const {
    for (unsigned n = 0; n < w.node_count; ++n) {
      if (awake(w, node_at(n))) place_choices(node_at(n));
    }
    if (has_journey(d())) journey_choices();
    mending_choices();
    if (w.has_versions) definition_choices();
    for (unsigned i = 0; i < d().late.size(); ++i) {
      const Late& late = d().late[i];
      if (late.asked == Asked::nothing) continue;
      const auto more = static_cast<unsigned>(late.asked);
      if (can_land_late(w, late)) push(Kind::late, late.node, 0, i, late.detail, more);
      push(Kind::vanish, late.node, 0, i, late.detail, more);
    }
    for (unsigned i = 0; i < d().timer_count; ++i) {
      const auto& t = d().timers[i].timer;
      push(Kind::rgm_timer, t.node, 0, t.slot, static_cast<unsigned>(t.name),
           method_timed_by(w, domain, t));
    }
    if constexpr (PacemakerWorld<W>) {
      const pacemaker::Storage& storage = w.pacemaker.storage;
      for (const NodeId n : storage.reservation_stopping | storage.guard_stopping) {
        if (domain != 0 || !awake(w, n)) continue;
        if (w.has_clock) push(Kind::reservation_expires, n);
        if (storage.guard_stopping.contains(n) && !guard_waits(w, n)) push(Kind::guard_stops, n);
      }
    }
    list_controller(w, domain, [this](Kind kind, NodeId n, unsigned slot, unsigned detail) {
      push(kind, n, 0, slot, detail);
    });
  }
};

// Everything about one domain but faults.
template <class W>
void list_domain(W& w, std::uint8_t domain, DomainChoices<W::node_capacity>& list) {
  list.clear();
  Lister<W>{w, list, domain}.all();
}

// The part of that which is about the run of this step.
template <class W>
void list_run(W& w, const Choice& step, DomainChoices<W::node_capacity>& list) {
  list.clear();
  Lister<W>{w, list, step.domain}.run_choices({w, step.domain, step.node, step.probe});
}

// What the cluster manager waits for, of no domain. Calls push(kind, node, slot, detail).
template <RgmWorld W, class Push>
void list_waits(const W& w, Push&& push) {
  for (unsigned i = 0; i < w.node_count; ++i) {
    if (w.evacuated_s[i] != 0) push(Kind::evacuated, node_at(i), 0u, 0u);
  }
}
template <PacemakerWorld W, class Push>
void list_waits(const W& w, Push&& push) {
  for (unsigned i = 0; i < w.stack_timer_count; ++i) {
    const pacemaker::Timer& t = w.stack_timers[i].timer;
    push(Kind::stack_timer, t.node, t.slot, static_cast<unsigned>(t.name));
  }
  for (const NodeId n : w.no_corosync) {
    if (awake(w, n) && !goes_down(w, n)) push(Kind::start_corosync, n, 0u, 0u);
  }
  list_units(w, push);
}

// What repairs itself, or is repaired, after a while.
template <class W>
void list_cluster(const W& w, ClusterChoices<W::node_capacity>& list) {
  list.clear();
  const auto push = [&list](Kind kind, NodeId n, unsigned slot = 0, unsigned detail = 0) {
    list.push({kind, Choice::no_domain, n, 0, static_cast<std::uint8_t>(slot),
               static_cast<std::uint8_t>(detail), 0, 0});
  };
  for (unsigned i = 0; i < w.node_count; ++i) {
    const NodeId n = node_at(i);
    const fakes::Host& host = w.hosts[i];
    if (can_fence(w, n)) push(Kind::fence, n);
    if (!host.up && !is_member(w, n)) push(Kind::boot_host, n);
    if (can_join(w, n)) push(Kind::join, n);
    if (host.up && host.daemon == fakes::Daemon::down) push(Kind::start_daemon, n);
    if (host.up && host.daemon == fakes::Daemon::frozen) push(Kind::thaw_daemon, n);
    if (w.frozen.contains(n)) push(Kind::thaw_host, n);
    for (NodeId to : w.cut[i]) push(Kind::heal, n, index(to));
    if (w.no_admin.contains(n)) push(Kind::admin_back_here, n);
    if (w.unfenceable.contains(n)) push(Kind::fencing_works, n);
    if (w.stale_admin.contains(n)) push(Kind::admin_fresh, n);
  }
  list_waits(w, push);
  if (w.admin != Admin::served) push(Kind::admin_back, NodeId::none);
}

// --- find call -----------------------------------------------------------------------------------

// Names an open request of a running method, so that a scenario can strike "when the stop of web is
// about to create it on n1" or "when the answer of that travels". Nothing is allocated.
//
//   const Wanted create{.asked = Asked::act, .detail = detail_of(Verb::create)};
//   if (const auto slot = find_call(world, 0, NodeId{1}, 0, create)) ...
//   is_about_to_land(world, 0, NodeId{1}, 0, create)      // asked, and it can be carried out now
//   has_landed(world, 0, NodeId{1}, 0, create)            // carried out: its answer travels

// probe of a run: 1 for probes, 0 for all other methods.
constexpr std::uint8_t run_of(rgm::Method m) { return m == rgm::Method::probe ? 1 : 0; }

constexpr std::uint8_t detail_of(Verb verb) { return static_cast<std::uint8_t>(verb); }

struct Wanted {
  Asked asked = Asked::act;
  std::optional<std::uint8_t> detail = {};  // nullopt: any; of an act: detail_of(verb)
  NodeId at = NodeId::none;                 // whose hypervisor is asked; none: any
  rgm::Method method = rgm::Method::none;   // none: any
};

constexpr bool matches(const Call& call, const Wanted& wanted) {
  return call.asked == wanted.asked && (!wanted.detail || call.detail == *wanted.detail) &&
         (wanted.at == NodeId::none || call.node == wanted.at);
}

// The slot of the first such request of the method of `domain` on `node` that `is_so`.
template <class W, class IsSo>
std::optional<unsigned> find_call_that(W& w, std::uint8_t domain, NodeId node, std::uint8_t probe,
                                       const Wanted& wanted, IsSo&& is_so) {
  const At<W> at{w, domain, node, probe};
  const auto& run = at.run();
  const bool other = wanted.method != rgm::Method::none && run.method != wanted.method;
  if (run.life != Life::running || other) return std::nullopt;
  for (unsigned i = 0; i < run.calls.size(); ++i) {
    if (matches(run.calls[i], wanted) && is_so(at, run.calls[i])) return i;
  }
  return std::nullopt;
}

template <class W>
std::optional<unsigned> find_call(W& w, std::uint8_t domain, NodeId node, std::uint8_t probe,
                                  const Wanted& wanted) {
  return find_call_that(w, domain, node, probe, wanted,
                        [](const At<W>&, const Call&) { return true; });
}

template <class W>
bool is_about_to_land(W& w, std::uint8_t domain, NodeId node, std::uint8_t probe,
                      const Wanted& wanted) {
  const auto can = [](const At<W>& at, const Call& call) { return can_land(at, call); };
  return find_call_that(w, domain, node, probe, wanted, can).has_value();
}

// Of a migration: the memory flows. Its call lands when the migration is over.
template <class W>
bool has_begun(W& w, std::uint8_t domain, NodeId node, std::uint8_t probe, const Wanted& wanted) {
  const auto works = [](const At<W>&, const Call& call) { return call.stage == Stage::working; };
  return find_call_that(w, domain, node, probe, wanted, works).has_value();
}

template <class W>
bool has_landed(W& w, std::uint8_t domain, NodeId node, std::uint8_t probe, const Wanted& wanted) {
  const auto landed = [](const At<W>&, const Call& call) { return call.stage == Stage::landed; };
  return find_call_that(w, domain, node, probe, wanted, landed).has_value();
}

}  // namespace xvm::sim
