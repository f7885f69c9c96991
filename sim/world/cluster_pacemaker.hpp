// Corosync and Pacemaker inside the world: they are told events, and what they ask for is done:
// actions of the agent are launched and killed, timers armed, nodes reset. It also says what the
// agent's own questions get for an answer.
//
//   tell(world, pacemaker::NodeLost{NodeId{2}}, scratch);
#pragma once

#include "fakes/pacemaker/step.hpp"
#include "model/node/membership.hpp"
#include "sim/world/capacity_view.hpp"
#include "sim/world/hold_harm.hpp"
#include "sim/world/methods.hpp"
#include "sim/world/new_hold.hpp"

namespace xvm::sim {

// Who is not proven dead, as crm_mon says on one side of the cluster: also whom it calls UNCLEAN,
// and who joins. Only what is offline and clean was fenced, or left.
template <PacemakerWorld W>
NodeSet not_proven_dead(const W& w, unsigned side) {
  NodeSet nodes = w.pacemaker.parts[side].members;
  for (unsigned i = 0; i < w.node_count; ++i) {
    if (pacemaker::is_unclean(w.pacemaker, node_at(i))) nodes = nodes.with(node_at(i));
  }
  return nodes;
}

template <PacemakerWorld W>
bool may_act(const W& w, unsigned side) {
  return w.pacemaker.parts[side].quorate ||
         w.pacemaker.cluster.no_quorum_policy == pacemaker::NoQuorumPolicy::ignore;
}

// As crm_mon says on the node's own side of the cluster. Nothing says why a stop is called.
template <PacemakerWorld W>
Facts facts_for(const W& w, std::uint8_t domain, NodeId self) {
  const auto& p = w.pacemaker;
  const pacemaker::ResourceId r = resource_at(domain);
  Facts f;
  f.readable = true;
  f.last_plugin_ok = !w.domains[domain].places[index(self)].notes.plugin_failed;
  f.members = NodeSet::of(self);
  const std::uint8_t side = p.nodes[index(self)].side;
  if (side == pacemaker::no_side) return f;
  f.online = pacemaker::started_on(p, r, side);
  for (const NodeId n : pacemaker::action_nodes(p, r)) {
    if (n == self || p.nodes[index(n)].side != side) continue;
    const pacemaker::Op op = p.cells[domain][index(n)].running;
    f.methods = f.methods.with(n);
    if (!is_probe(op)) f.online = f.online.with(n);
  }
  if (w.controls[domain].job.may_have_arrived()) f.methods = p.parts[side].members;
  f.online = f.online.without(self);
  const NodeSet alive = not_proven_dead(w, side);
  for (const NodeId n : NodeSet::first(w.node_count)) {
    const node::PeerStatus peer{.is_proven_dead = !alive.contains(n),
                                .is_online = pacemaker::is_online(p, n, side),
                                .has_guest = f.online.contains(n),
                                .is_unasked = w.domains[domain].policy.is_unconnected};
    if (counts_as_member(peer)) f.members = f.members.with(n);
  }
  return f;
}

// Timers of the cluster, not of one of its resources.
constexpr bool is_of_stack(pacemaker::TimerName name) {
  return name == pacemaker::TimerName::token || name == pacemaker::TimerName::join ||
         name == pacemaker::TimerName::fence_again;
}

template <std::size_t Capacity>
void disarm(std::array<ArmedPacemakerTimer, Capacity>& timers, std::uint8_t& count,
            const pacemaker::Timer& timer) {
  const auto end = timers.begin() + count;
  const auto kept =
      std::remove_if(timers.begin(), end, [&](const auto& t) { return t.timer == timer; });
  std::fill(kept, end, ArmedPacemakerTimer{});
  count = static_cast<std::uint8_t>(kept - timers.begin());
}

template <std::size_t Capacity>
void arm(std::array<ArmedPacemakerTimer, Capacity>& timers, std::uint8_t& count,
         const ArmedPacemakerTimer& timer) {
  disarm(timers, count, timer.timer);
  if (count == Capacity) std::abort();  // one of each name, node and side fits
  timers[count++] = timer;
}

// A node where Pacemaker has stopped counts as dead. A paused copy there is swept when it joins;
// one that executes although its stop was proven (S4) was started by a person.
template <PacemakerWorld W>
void note_left_behind(W& w, NodeId n, Deeds& deeds) {
  const auto& p = w.pacemaker;
  const bool had_quorum =
      !pacemaker::is_unclean(p, n) && 2 * p.parts[0].members.with(n).size() > w.node_count;
  for (unsigned domain = 0; domain < w.domain_count; ++domain) {
    auto& d = w.domains[domain];
    auto& place = d.places[index(n)];
    place.stray |= is_paused_copy(classify(fakes::observe(place.cell)));
    const bool is_known = w.pacemaker.cells[domain][index(n)].role == pacemaker::Role::started;
    if (!is_known && is_healthy_on(d, n) && is_ahead_on(w, domain, n)) {
      // Without quorum nobody can tell Pacemaker (docs/developers/limits.md).
      note_harm_unless(had_quorum ? excuse_for_leaving(w, domain, n) : HoldExcuse::no_quorum, deeds,
                       domain, {Violation::dependency_stopped, n});
    }
    if (fakes::executing(place.cell) && !is_known) place.by_hand.started = d.excused = true;
  }
}

// A method that Pacemaker has not ordered gives way to any other (agent/guest/control/method_lock).
template <PacemakerWorld W>
void end_unordered_method(const At<W>& at) {
  if (!is_of_service(at.run().method) && !is_of_job(at.run().method)) return;
  kill_run(at);
  at.run() = {};
}

template <PacemakerWorld W>
void launch_action(const At<W>& at, pacemaker::Op op) {
  if (!is_probe(op)) at.w.controls[at.domain].nodes[index(at.node)].job.end_lease();
  end_unordered_method(at);
  if (at.run().life != Life::none) std::abort();  // one action of a resource at a time
  launch(at, op);
}

// An action has waited for a job, and goes on.
template <PacemakerWorld W>
void refuse_lock(const At<W>& at, Scratch&) {
  launch_action(at, std::exchange(at.place().queue, {}).method);
  at.run().waited = true;
}

template <PacemakerWorld W>
struct PacemakerActions {
  W& w;
  Scratch& s;

  At<W> at(pacemaker::ResourceId r, NodeId n, pacemaker::Op op) const {
    const auto domain = static_cast<std::uint8_t>(pacemaker::index(r));
    s.deeds.touch(domain);
    return {w, domain, n, static_cast<std::uint8_t>(is_probe(op) ? 1 : 0)};
  }
  void operator()(const pacemaker::Launch& a) const {
    const At<W> there = at(a.resource, a.node, a.op);
    if (is_of_service(there.run().method)) end_unordered_method(there);
    if (w.has_service) note_circumstances(w, there.domain);
    if (w.has_service && a.op == pacemaker::Op::stop)
      note_guest_stop(w, there.domain, a.node, s.deeds);
    if (!is_probe(a.op) && action_waits(action_view(w, there.domain, a.node, a.op))) {
      there.place().queue.method = a.op;
    } else {
      const bool has_job = lease_on(w, there.domain, a.node).in_force() != jobs::Lease::none;
      launch_action(there, a.op);
      there.run().awaits_room =
          a.op == pacemaker::Op::migrate_to && !has_job && has_timed_service(w) &&
          w.pacemaker.cluster.placement != pacemaker::PlacementStrategy::by_count;
    }
    if (w.has_service && a.op == pacemaker::Op::migrate_to) {
      note_news(w, a.node, News::attention, s.deeds);
      note_news(w, a.target, News::attention, s.deeds);
    }
    w.began_s[there.domain][index(a.node)] = w.now_s;
  }
  void operator()(const pacemaker::Kill& a) const {
    const At<W> there = at(a.resource, a.node, a.op);
    if (there.place().queue.method == a.op) refuse_lock(there, s);
    kill_run(there);
  }
  void operator()(const pacemaker::Arm& a) const {
    const ArmedPacemakerTimer armed{a.timer, a.ms};
    if (is_of_stack(a.timer.name)) {
      s.deeds.cluster = true;
      return arm(w.stack_timers, w.stack_timer_count, armed);
    }
    auto& d = domain_of(a.timer);
    arm(d.timers, d.timer_count, armed);
  }
  void operator()(const pacemaker::Cancel& a) const {
    if (is_of_stack(a.timer.name)) {
      s.deeds.cluster = true;
      return disarm(w.stack_timers, w.stack_timer_count, a.timer);
    }
    auto& d = domain_of(a.timer);
    disarm(d.timers, d.timer_count, a.timer);
  }
  // The call of the fence agent is under way; its end is a choice (Kind::fence).
  void operator()(const pacemaker::Fence& a) const {
    note_fence_order(w, a.node, s.deeds);
    w.fencing = w.fencing.with(a.node);
    s.deeds.cluster = true;
  }
  void operator()(const pacemaker::Answer&) const {}
  void operator()(const pacemaker::Log& a) const {
    if (a.line == pacemaker::Line::storage_stopped) note_storage_stop(w, a.node, s.deeds);
    if (a.line == pacemaker::Line::transition_invalid) w.transition_loop.since_s = w.now_s;
    if (a.line != pacemaker::Line::node_left) return;
    kill_processes(w, a.node);
    note_left_behind(w, a.node, s.deeds);
    w.no_corosync = w.no_corosync.with(a.node);
    s.deeds.touch_all();
  }

 private:
  auto& domain_of(const pacemaker::Timer& timer) const {
    s.deeds.touch(pacemaker::index(timer.resource));
    return w.domains[pacemaker::index(timer.resource)];
  }
};

inline bool changes_configuration(const pacemaker::Event& event) {
  const auto* order = std::get_if<pacemaker::Command>(&event);
  if (order == nullptr) return std::holds_alternative<pacemaker::Reconfigured>(event);
  return order->verb != pacemaker::Verb::cleanup && order->verb != pacemaker::Verb::confirm;
}

inline bool changes_status(const pacemaker::Event& event) {
  const auto* end = std::get_if<pacemaker::OpEnded>(&event);
  if (end != nullptr) return end->op != pacemaker::Op::monitor || end->exit_code != 0;
  const auto* expired = std::get_if<pacemaker::TimerExpired>(&event);
  return expired == nullptr || expired->timer.name != pacemaker::TimerName::monitor_due;
}

// What the services hear of it, and which of their decisions it outdates.
template <PacemakerWorld W>
void notify_services(W& w, const pacemaker::Event& event, bool has_other_members, Deeds& deeds) {
  if (!w.has_service || !(has_other_members || changes_status(event))) return;
  if (w.version != 0 && changes_configuration(event)) ++w.version;
  for (const NodeId n : NodeSet::first(w.node_count)) {
    const bool is_outdated =
        changes_configuration(event) ||
        (has_other_members && std::ranges::count(w.loops[index(n)].changes_hold, true) != 0);
    // One side gets another DC then, which wakes a service as a change of the configuration does.
    const bool has_merged = std::holds_alternative<pacemaker::Healed>(event);
    note_news(w, n, is_outdated || has_merged ? News::configuration : News::status, deeds);
    if (!is_outdated || !w.jobs[index(n)].has_decided) continue;
    drop_decision(w, n);
    deeds.touch(0);
  }
}

template <PacemakerWorld W>
void tell(W& w, const pacemaker::Event& event, Scratch& s) {
  const NodeSet members = w.pacemaker.parts[0].members;
  note_transition_loop(w, s.deeds);
  if (changes_status(event)) w.transition_loop.since_s = 0;
  s.pacemaker.clear();
  pacemaker::step(w.pacemaker, event, s.pacemaker);
  notify_services(w, event, members != w.pacemaker.parts[0].members, s.deeds);
  for (const pacemaker::Action& action : s.pacemaker) {
    std::visit(PacemakerActions<W>{w, s}, action);
  }
}

// A timer of the resource ran out.
template <PacemakerWorld W>
void expire_timer(W& w, std::uint8_t domain, NodeId n, std::uint8_t name, std::uint8_t slot,
                  Scratch& s) {
  const pacemaker::Timer timer{static_cast<pacemaker::TimerName>(name), resource_at(domain), n,
                               slot};
  auto& d = w.domains[domain];
  disarm(d.timers, d.timer_count, timer);
  tell(w, pacemaker::TimerExpired{timer}, s);
}

// A timer of the cluster ran out.
template <PacemakerWorld W>
void expire_stack_timer(W& w, NodeId n, std::uint8_t name, std::uint8_t slot, Scratch& s) {
  const pacemaker::Timer timer{static_cast<pacemaker::TimerName>(name), pacemaker::ResourceId::none,
                               n, slot};
  disarm(w.stack_timers, w.stack_timer_count, timer);
  tell(w, pacemaker::TimerExpired{timer}, s);
}

// The host's power is gone. Corosync notices at once that it is silent, and says so in time.
template <PacemakerWorld W>
void crash_host(W& w, NodeId n, Scratch& s) {
  cut_power(w, n, s);
  w.pacemaker.storage.left_mounted = w.pacemaker.storage.left_mounted.without(n);
  w.no_corosync = w.no_corosync.without(n);  // it starts with the host
}

// stonith_admin --confirm of a node that goes on: what comes of it counts apart.
template <PacemakerWorld W>
void note_confirmation(W& w, NodeId n) {
  if (!is_lost_unclean(w, n) || !w.hosts[index(n)].up) return;
  w.presumed_dead = w.presumed_dead.with(n);
  for (auto& d : w.domains_in_use()) {
    d.places[index(n)].by_hand.presumed_dead = d.excused = d.contested = true;
  }
}

template <PacemakerWorld W>
void send_command(W& w, std::uint8_t domain, pacemaker::Verb verb, NodeId node, Scratch& s,
                  pacemaker::Score score = 0) {
  w.last_command = static_cast<std::uint16_t>(w.last_command + 1);
  if (w.last_command == 0) w.last_command = 1;
  if (verb == pacemaker::Verb::confirm) note_confirmation(w, node);
  pacemaker::Command order{w.last_command, verb, resource_at(domain), node};
  order.score = score;
  tell(w, order, s);
}

// What an administrator sets replaces what is ours.
template <PacemakerWorld W>
void command(W& w, std::uint8_t domain, pacemaker::Verb verb, NodeId node, Scratch& s,
             pacemaker::Score score = 0) {
  auto& control = w.controls[domain];
  if (verb == pacemaker::Verb::manage || verb == pacemaker::Verb::unmanage) {
    control.was_released_by_hand |=
        hold_of(w, domain) != node::Hold::none && has_dependency_holds(w);
    control.hold = node::Hold::none;
    control.fencing = RebootCause::none;
  }
  if (verb == pacemaker::Verb::enable || verb == pacemaker::Verb::disable) {
    control.is_restarting = false;
  }
  send_command(w, domain, verb, node, s, score);
  const NodeId preferred = w.pacemaker.resources[domain].preferred;
  if (preferred == NodeId::none || (verb == pacemaker::Verb::move && preferred == node)) {
    control.constraint = node::Constraint::none;
  }
}

template <PacemakerWorld W>
void write_holds(W& w, HoldGraph<W>& holds) {
  holds.write_holds(w.pacemaker);
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const node::Hold hold = holds.guest(d).hold;
    w.controls[d].hold = is_set_by_us(hold) ? hold : node::Hold::none;
    w.controls[d].was_released_by_hand &= hold == node::Hold::foreign;
  }
}

// False: it would do more harm than a reboot.
template <PacemakerWorld W>
bool take_hold(W& w, const NewHold& hold, Scratch& s) {
  const node::Hold before = hold_of(w, hold.domain);
  const unsigned side = w.pacemaker.nodes[index(hold.host)].side;
  auto& control = w.controls[hold.domain];
  const auto is_colocated = [](const auto& r) { return r.config.colocation_count != 0; };
  const bool is_alone = !has_dependencies(w, hold.domain) &&
                        std::ranges::none_of(w.pacemaker.resources, is_colocated) &&
                        w.pacemaker.cluster.placement == pacemaker::PlacementStrategy::by_count;
  if (!w.has_service || is_alone) {
    if (w.has_service && before != node::Hold::none) return true;
    if (w.has_service) control.hold = hold_for(hold.cause);
    send_command(w, hold.domain, pacemaker::Verb::unmanage, NodeId::none, s);
    return true;
  }
  if (!node::needs_new_hold(before, hold.cause) || side == pacemaker::no_side) return true;
  const JudgedHold judged = needs_judgement(before) ? judge_hold(w, side, hold) : JudgedHold{};
  if (judged.verdict == node::HoldVerdict::probe_target &&
      pacemaker::is_online(w.pacemaker, hold.failed_target, side)) {
    tell(w,
         pacemaker::Erase{pacemaker::Erasure::node_refresh, resource_at(hold.domain),
                          hold.failed_target},
         s);
  }
  if (!is_hold(judged.verdict)) return false;
  HoldGraph<W> holds(w, side);
  holds.read_status(w.pacemaker);
  node::begin_hold(holds.graph(), hold.domain, hold.cause);
  for (unsigned d = 0; d < w.domain_count; ++d) {
    if ((judged.bystanders >> d & 1U) != 0) node::hold_bystander(holds.graph(), d);
  }
  if (control.constraint == node::Constraint::temporary || judged.pin != NodeId::none) {
    w.pacemaker.resources[hold.domain].preferred = judged.pin;
    control.constraint =
        judged.pin == NodeId::none ? node::Constraint::none : node::Constraint::temporary;
  }
  write_holds(w, holds);
  reserve_capacity(w, side, hold.domain, hold.home);
  s.deeds.touch_all();
  tell(w, pacemaker::Reconfigured{}, s);
  return true;
}

template <PacemakerWorld W>
void pin(W& w, unsigned domain, NodeId n, Scratch& s) {
  if (w.pacemaker.resources[domain].preferred != NodeId::none) return;
  w.pacemaker.resources[domain].preferred = n;
  w.controls[domain].constraint = node::Constraint::temporary;
  s.deeds.touch(domain);
  tell(w, pacemaker::Reconfigured{}, s);
}

template <PacemakerWorld W>
bool holds_guest(const At<W>& at) {
  const auto& run = at.run();
  const Policy& policy = at.d().policy;
  const bool stays =
      at.w.has_service && node::stays_on_failure(policy.failover, policy.on_migrate_fail);
  const bool migrates = run.method == pacemaker::Op::migrate_to ||
                        (stays && run.method == pacemaker::Op::migrate_from);
  return migrates && !run.killed &&
         node::takes_hold({.result = run.exit_code == 0 ? Result::success : Result::failed,
                           .reason = run.machine.context.reason,
                           .stays = stays,
                           .node_stops = pacemaker_stops(at.w, at.node)});
}

// The agent compares two readings of the CIB; here the transition itself tells of a change.
template <PacemakerWorld W>
void secure_arrival(const At<W>& at, Scratch& s) {
  const auto& p = at.w.pacemaker;
  const pacemaker::Cell& cell = p.cells[at.domain][index(at.node)];
  const unsigned side = p.nodes[index(at.node)].side;
  if (!at.w.has_service || side == pacemaker::no_side) return;
  const auto retries = [](const auto& control) { return control.hold == node::Hold::retry; };
  const node::TransitionView seen{.has_changed = !cell.in_graph || p.parts[side].aborted,
                                  .has_held_guest = std::ranges::any_of(at.w.controls, retries)};
  const node::Hold hold = hold_of(at.w, at.domain);
  if (!may_plan_anew(seen) || is_ours(hold) || hold == node::Hold::foreign) return;
  auto pinned = p;
  NodeId& preferred = pinned.resources[at.domain].preferred;
  if (preferred == NodeId::none) preferred = cell.target;
  const Policy& policy = at.d().policy;
  const pacemaker::Plan plan = plan_for(pinned, side, resource_at(at.domain));
  switch (
      node::judge_arrival({.keeps_target = plan.live && plan.chosen == cell.target,
                           .is_disabled = !p.resources[at.domain].enabled,
                           .stays = node::stays_on_failure(policy.failover, policy.on_migrate_fail),
                           .node_stops = p.nodes[index(cell.target)].shuts_down ||
                                         p.nodes[index(at.node)].shuts_down})) {
    case node::ArrivalMove::pin: return pin(at.w, at.domain, cell.target, s);
    case node::ArrivalMove::hold:
      take_hold(at.w, {at.domain, node::HoldCause::arrival, at.node, cell.target}, s);
      return;
    case node::ArrivalMove::none: return;
  }
}

// The end of an action, as the executor tells it.
template <PacemakerWorld W>
void tell_end(const At<W>& at, Scratch& s) {
  auto& run = at.run();
  const bool has_failed = run.killed || run.exit_code != 0;
  if (is_of_job(run.method)) {
    note_news(at.w, at.node, News::configuration, s.deeds);
    run = {};
    return;
  }
  if (is_of_service(run.method)) {
    GuestInProcess& guest = at.w.controls[at.domain].nodes[index(at.node)].service;
    guest.has_succeeded = guest.has_launched && !has_failed;
    run = {};
    return;
  }
  if (holds_guest(at)) {
    const NodeId target = at.w.pacemaker.cells[at.domain][index(at.node)].target;
    take_hold(at.w,
              {at.domain, node::HoldCause::failed_migration, at.node, at.node, target,
               run.machine.context.reason},
              s);
  }
  if (!has_failed && run.method == pacemaker::Op::migrate_to) secure_arrival(at, s);
  if (at.w.has_service) note_action_end(at.w, at.domain, at.node, run, s.deeds);
  const pacemaker::OpEnded end{.began_s = at.w.began_s[at.domain][index(at.node)],
                               .resource = resource_at(at.domain),
                               .node = at.node,
                               .op = run.method,
                               .killed = run.killed,
                               .exit_code = run.exit_code};
  run = {};
  tell(at.w, end, s);
}

// Nobody but the cluster manager watches the process.
template <PacemakerWorld W>
void withdraw_tag(const At<W>&, Scratch&) {}

}  // namespace xvm::sim
