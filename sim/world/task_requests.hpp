// Carries out the requests of model/node/task.hpp in the simulated cluster: the counterpart of
// agent/service/task_executor.cpp. Each request is one event; whatever else happens comes between.
//
//   if (const auto reply = TaskRequest<W>{world, 0, task, scratch}.carry_out()) step_task(...);
#pragma once

#include "sim/world/by_hand.hpp"
#include "sim/world/controller_view.hpp"
#include "sim/world/hold_harm.hpp"

namespace xvm::sim {

template <PacemakerWorld W>
struct TaskRequest {
  using Request = node::Request;
  using Reply = std::optional<node::Reply>;  // nothing: it is still waited for
  static constexpr node::Reply done{};
  static constexpr node::Reply failed{.ok = false};

  W& w;
  std::uint8_t domain;
  TaskProcess& task;
  Scratch& s;

  Reply carry_out() const {
    const Request request = task.run.request;
    if (request == Request::pause) return done;
    if (task.has_launched) return node::Reply{.ok = task.has_succeeded};
    if (!in_touch(w, task.host)) return failed;
    switch (request) {
      case Request::read_status:
        task.is_outdated = task.has_old_status = false;
        return node::Reply{.status = resource_status(w, domain, task)};
      case Request::forecast_managed: return forecast_managed();
      case Request::forecast_unconstrained:
        return node::Reply{.moves = would_go_back(w, side(), domain)};
      case Request::observe_home: return observe_home();
      case Request::await_idle:
        return w.pacemaker.parts[side()].busy && resource().managed ? Reply{} : done;
      case Request::take_hold:
        return node::Reply{
            .ok = take_hold(w, {domain, task.run.hold_cause(), task.host, task.source}, s)};
      case Request::revise_holds:
        if (task.is_outdated) return failed;
        commit_holds(w, revised_holds(w, task.host), s);
        return done;
      case Request::pin_here: return pin_one_of(active(), 1);
      case Request::pin_alternative: {
        const NodeSet all =
            alternatives_to(plan_if_managed(w, side(), domain).chosen, w, side(), domain);
        return pin_one_of(all, static_cast<unsigned>(all.size() + 1 - task.run.alternative));
      }
      case Request::mark_restart: return mark_restart();
      case Request::restore_on_fail: restore_on_fail(w, domain, s); return done;
      case Request::refresh: return erase(pacemaker::Erasure::refresh);
      case Request::forget_node: return erase(pacemaker::Erasure::offline_history);
      case Request::clear_fail_count: return erase(pacemaker::Erasure::fail_count);
      case Request::add_constraint: return add_constraint();
      case Request::clear_constraint:
        if (resource().preferred == task.target) change_constraint(NodeId::none);
        return done;
      case Request::abort_migration: return abort_migration();
      case Request::send_shutdown: return send_shutdown();
      case Request::adopt: return may_adopt() ? begin(pacemaker::Op::adopt) : failed;
      case Request::reconcile: return begin(pacemaker::Op::reconcile);
      default: break;
    }
    write(request);
    return done;
  }

 private:
  auto& control() const { return w.controls[domain]; }
  auto& d() const { return w.domains[domain]; }
  pacemaker::Resource& resource() const { return w.pacemaker.resources[domain]; }
  unsigned side() const { return w.pacemaker.nodes[index(task.host)].side; }
  NodeSet active() const {
    return pacemaker::status_of(w.pacemaker, side(), resource_at(domain)).active;
  }
  bool reaches(NodeId n) const { return reaches_libvirt(w, domain, task.host, n); }
  Seen seen_on(NodeId n) const { return seen_from(w, domain, task.host, n); }

  Reply erase(pacemaker::Erasure what) const {
    tell(w, pacemaker::Erase{what, resource_at(domain), task.host}, s);
    return done;
  }
  Reply observe_home() const {
    node::Copies copies;
    for (const NodeId n : active()) copies.add(place_of(w, side(), NodeSet::of(n)), seen_on(n));
    task.met_silence = copies.seen() == Seen::unknown;
    return node::Reply{.seen = copies.seen(), .stale = copies.stale()};
  }

  Reply forecast_managed() const {
    const pacemaker::Plan plan = plan_if_managed(w, side(), domain);
    if (!has_action(plan)) return node::Reply{.moves = would_move_without_pins(w, side(), domain)};
    const bool retries = task.run.purpose == node::HoldPurpose::retry;
    const NodeSet others = retries ? alternatives_to(plan.chosen, w, side(), domain) : NodeSet{};
    return node::Reply{.moves = true,
                       .stops = plan.chosen == NodeId::none,
                       .shuts_down_other = retries && release_shuts_down_other(w, side(), domain),
                       .alternatives = static_cast<std::uint8_t>(others.size())};
  }
  Reply pin_one_of(NodeSet nodes, unsigned number) const {
    for (const NodeId n : nodes) {
      if (--number == 0) pin(w, domain, n, s);
    }
    return done;
  }
  Reply mark_restart() const {
    if (!resource().enabled && !control().is_restarting) return failed;
    control().is_restarting = true;
    send_command(w, domain, pacemaker::Verb::disable, NodeId::none, s);
    return done;
  }
  void unmark_restart() const {
    if (task.is_outdated) return;
    if (!std::exchange(control().is_restarting, false)) {
      return note_harm(s.deeds, domain, {Violation::setting_overridden, task.host});
    }
    send_command(w, domain, pacemaker::Verb::enable, NodeId::none, s);
  }

  void change_constraint(NodeId preferred) const {
    control().constraint =
        preferred == NodeId::none ? node::Constraint::none : node::Constraint::ours;
    resource().preferred = preferred;
    tell(w, pacemaker::Reconfigured{}, s);
  }
  Reply add_constraint() const {
    resource().bans = resource().bans.without(task.target);
    change_constraint(task.target);
    return done;
  }

  void write(Request request) const {
    if (request == Request::unmark_restart) return unmark_restart();
    const bool is_of_hold = request == Request::keep_hold || request == Request::release_hold;
    // crm_resource --restart restores target-role without an event: that is a change, too.
    const bool is_outdated =
        task.is_outdated || (task.run.status.is_disabled && resource().enabled);
    if (is_of_hold ? is_outdated : task.has_old_status) return;
    if (is_of_hold ? !is_set_by_us(hold_of(w, domain)) : !is_ours(control().constraint)) {
      return note_harm(s.deeds, domain, {Violation::setting_overridden, task.host});
    }
    if (request == Request::remove_constraint) return change_constraint(NodeId::none);
    if (request == Request::release_hold) return release_hold();
    if (request == Request::keep_hold) control().hold = node::Hold::stay;
    if (request == Request::keep_constraint) control().constraint = node::Constraint::none;
    tell(w, pacemaker::Reconfigured{}, s);
  }
  void release_hold() const {
    const bool is_left =
        place_of(w, side(), active().without(pacemaker::members(w.pacemaker, side()))) ==
        node::Place::left;
    const RebootCause cause = task.met_silence ? RebootCause::node_lost : RebootCause::unexplained;
    control().fencing = is_left ? cause : RebootCause::none;
    if (has_dependency_holds(w)) return commit_holds(w, revised_holds(w, task.host, domain), s);
    control().hold = node::Hold::none;
    send_command(w, domain, pacemaker::Verb::manage, NodeId::none, s);
  }

  // Again and again, until the migration's method has settled.
  Reply abort_migration() const {
    if (!d().newest.unsettled()) return node::Reply{.moves = !d().newest.held_by(task.source)};
    if (d().newest.moving_from(task.source) && reaches(task.source)) {
      ask_node(w, d(), task.source, fakes::Ask::abort_job);
    }
    return {};
  }

  Reply send_shutdown() const {
    for (const NodeId n : active()) {
      if (place_of(w, side(), NodeSet::of(n)) != node::Place::left) continue;
      if (!reaches(n)) return failed;
      note_dependents_of_stop(w, domain, NodeSet::first(w.node_count), s.deeds);
      ask_node(w, d(), n, fakes::Ask::send_shutdown);
    }
    return done;
  }

  bool may_adopt() const {
    for (const NodeId n : d().node_list.without(task.host)) {
      if (node::bars_adoption(seen_on(task.host), seen_on(n))) return false;
    }
    return node::may_adopt(seen_on(task.host), d().newest.state != ClaimState::none);
  }
  Reply begin(pacemaker::Op op) const {
    const At<W> at{w, domain, task.host, 0};
    if (at.run().life != Life::none) return failed;  // the lock
    launch(at, op);
    task.has_launched = true;
    return {};
  }
};

}  // namespace xvm::sim
