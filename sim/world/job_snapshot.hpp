// The simulated Pacemaker as model/jobs/snapshot.hpp sees it: the counterpart of
// agent/cluster/controller/cib_snapshot.cpp. The guests come first, then the storage. Unlike the
// rest of the world it allocates.
#pragma once

#include "model/jobs/snapshot.hpp"
#include "sim/world/capacity_view.hpp"
#include "sim/world/job_lease.hpp"
#include "sim/world/node_health.hpp"
#include "sim/world/stop_refusal.hpp"

namespace xvm::sim {

template <class State>
void configure(State& p, const jobs::Snapshot& s, const jobs::Configuration& next) {
  write_amounts(p, next.edits);
  write_rules(p, next.edits);
  p.storage.reserved = p.storage.guarded = {};
  for (const NodeId n : NodeSet::first(p.cluster.node_count)) {
    p.nodes[index(n)].standby = next.nodes[index(n)].is_in_standby;
    if (next.nodes[index(n)].is_reserved) p.storage.reserved = p.storage.reserved.with(n);
    if (next.nodes[index(n)].is_guarded) p.storage.guarded = p.storage.guarded.with(n);
  }
  for (std::size_t d = 0; d + 1 < next.resources.size(); ++d) {
    const jobs::ResourceSettings& settings = next.resources[d];
    const jobs::Job& job = settings.job;
    pacemaker::Resource& r = p.resources[d];
    r.enabled = settings.role == jobs::TargetRole::started;
    r.preferred = NodeId{settings.preferred};
    if (settings.has_new_move(s.configuration.resources[d]) && settings.lifts_ban())
      r.bans = r.bans.without(r.preferred);
    r.job_target = job.points_to_target() ? NodeId{job.target} : NodeId::none;
    r.job_bans = r.health_bans = {};
    for (const NodeId n : NodeSet::first(p.cluster.node_count)) {
      if (jobs::has(settings.effective_health_bans(), static_cast<jobs::Node>(n)))
        r.health_bans = r.health_bans.with(n);
      const bool is_source = n == NodeId{job.source};
      if ((is_source ? job.points_to_target() : job.confines_to_source()) ||
          s.is_banned_by_drain(next, d, static_cast<jobs::Node>(n))) {
        r.job_bans = r.job_bans.with(n);
      }
    }
  }
}

// Its forecasts refer to the world and to itself.
template <PacemakerWorld W>
class JobSnapshot : public jobs::Snapshot {
 public:
  // `absent`: the nodes that `host` takes for having no service.
  JobSnapshot(const W& w, NodeId host, NodeSet absent)
      : w_(w), side_(w.pacemaker.nodes[index(host)].side) {
    const auto& p = w.pacemaker;
    version = w.version;
    nodes.reserve(w.node_count);
    configuration.nodes.reserve(w.node_count);
    resources.reserve(w.domain_count + 1U);
    configuration.resources.reserve(w.domain_count + 1U);
    for (const NodeId n : NodeSet::first(w.node_count)) {
      configuration.nodes.push_back({w.jobs[index(n)].drain, p.nodes[index(n)].standby,
                                     p.storage.reserved.contains(n),
                                     p.storage.guarded.contains(n)});
      const bool is_online = pacemaker::is_online(p, n, side_);
      const auto has_failed_stop = [n](const auto& cells) {
        return cells[index(n)].failure == pacemaker::Failure::fence;
      };
      const bool is_unclean = pacemaker::is_unclean(p, n) ||
                              (is_online && std::ranges::any_of(p.cells, has_failed_stop));
      nodes.push_back(
          {.is_member = is_online && !is_unclean,
           .is_stopping = p.nodes[index(n)].shuts_down,
           .service = absent.contains(n) ? jobs::Service::absent : jobs::Service::running,
           .is_unclean = is_unclean,
           .is_pending = p.nodes[index(n)].is_pending});
    }
    for (unsigned d = 0; d < w.domain_count; ++d) add_guest(d);
    configuration.resources.emplace_back();
    resources.push_back({.kind = jobs::ResourceKind::clone,
                         .nodes = p.storage.started.bits(),
                         .is_managed = p.storage.managed,
                         .takes_jobs = false});
    list_dependencies(w, [&](node::Dependency d) {
      d.needed = std::min<std::size_t>(d.needed, w.domain_count);
      if (d.dependent < w.domain_count) dependencies.push_back(d);
    });
    has_capacity = p.cluster.placement != pacemaker::PlacementStrategy::by_count;
    for (unsigned d = 0; d < w.domain_count && has_capacity; ++d) {
      const pacemaker::ResourceConfig& config = p.resources[d].config;
      for (unsigned i = 0; i < config.colocation_count; ++i) {
        const pacemaker::Colocation& rule = config.colocations[i];
        if (std::abs(rule.score) < pacemaker::infinity)
          resources[d].has_optional_rule = resources[index(rule.with)].has_optional_rule = true;
      }
    }
    if (has_capacity && w.node_memory != 0) set_memory_reports(w, *this);
    is_quorate = may_act(w, side_);
    if (p.cluster.migration_limit != 0) migration_limit = p.cluster.migration_limit;
    auto planned = p;
    plan = plan_in(planned);
    for (unsigned d = 0; d < w.domain_count; ++d) read_plan(d, planned.plans[side_][d]);
    has_dependency_holds = sim::has_dependency_holds(w);
    for (const NodeId n : pacemaker::members(p, side_))
      nodes[index(n)].reservation = reservation_of(n, p.storage, planned.storage);
    forecast = [this](const jobs::Configuration& next) {
      auto changed = w_.pacemaker;
      configure(changed, *this, next);
      for (unsigned d = 0; d < w_.domain_count; ++d)
        release(changed, d, NodeId{next.resources[d].released_on});
      return plan_in(changed);
    };
    try_forecast = [this](const jobs::Configuration& next) { return forecast(next); };
    hold_graph = [this](jobs::Node leaving) { return read_holds(NodeId{leaving}); };
    migration_targets = [this](jobs::Resource r) {
      const auto d = static_cast<unsigned>(r);
      return sim::migration_targets(without_hold(w_, side_, d), side_, d).bits();
    };
  }
  JobSnapshot(const JobSnapshot&) = delete;
  JobSnapshot& operator=(const JobSnapshot&) = delete;

 private:
  void add_guest(unsigned d) {
    using jobs::TargetRole;
    const auto& p = w_.pacemaker;
    const pacemaker::Resource& r = p.resources[d];
    const pacemaker::Status status = pacemaker::status_of(p, side_, resource_at(d));
    const Policy& policy = w_.domains[d].policy;
    const TargetRole off =
        w_.controls[d].is_restarting ? TargetRole::restarting : TargetRole::stopped;
    configuration.resources.push_back({w_.controls[d].job, r.enabled ? TargetRole::started : off,
                                       constraint_of(w_, d), static_cast<jobs::Node>(r.preferred),
                                       !r.enabled && off == TargetRole::stopped});
    configuration.resources.back().health_bans = w_.pacemaker.resources[d].health_bans.bits();
    configuration.resources.back().request = w_.controls[d].request;
    resources.push_back(
        {.nodes = status.active.bits(),
         .is_managed = r.managed && !status.blocked,
         .hold = hold_of(w_, d),
         .is_failed = !status.failed.empty(),
         .is_pending = is_pending(w_, side_, d),
         .is_stopping = has_history(
             p, side_, d,
             [](const pacemaker::Cell& cell) { return cell.running == pacemaker::Op::stop; }),
         .is_migrating = is_migrating(p, side_, d),
         .is_unprobed = is_unprobed(p, side_, d),
         .can_migrate = r.config.allow_migrate && policy.failover != FailoverType::normal,
         .stays_on_failure = node::stays_on_failure(policy.failover, policy.on_migrate_fail),
         .priority = r.config.priority});
    jobs::ResourceState& state = resources.back();
    node::GuestFacts facts = node_facts(w_, side_, status.active);
    state.banned_from = facts.banned = r.bans.bits();
    state.place = facts.place();
    state.is_drained = facts.is_drained();
    state.is_blocked = status.blocked;
    state.has_traces = has_traces(p, side_, d);
    state.awaits_recovery = state.is_managed && state.is_failed;
    state.has_refused = w_.controls[d].has_refused;
    state.has_unfinished_stop = has_unfinished_stop(w_, d);
    state.has_dependencies = is_ours(state.hold) && has_dependencies(w_, d);
    for (const NodeId source : NodeSet::first(w_.node_count)) {
      const auto& sent = p.cells[d][index(source)].migrate_to;
      if (sent.result == pacemaker::Result::none || !status.active.contains(sent.peer)) continue;
      const pacemaker::Cell& target = p.cells[d][index(sent.peer)];
      const bool acts =
          target.running != pacemaker::Op::none && target.running != pacemaker::Op::monitor;
      if (acts || target.role == pacemaker::Role::started) continue;
      state.unconfirmed |= NodeSet::of(sent.peer).bits();
      state.senders |= NodeSet::of(source).bits();
    }
    for (const NodeId n : pacemaker::members(p, side_)) {
      if (const node::FaultSet faults = faults_of(w_, n); faults != 0) {
        resources.back().faults.resize(w_.node_count);
        resources.back().faults[index(n)] = faults;
      }
      const pacemaker::Cell& cell = p.cells[d][index(n)];
      if (cell.running == pacemaker::Op::migrate_to)
        resources.back().sent_to = static_cast<jobs::Node>(cell.target);
    }
  }

  void read_plan(unsigned d, const pacemaker::Plan& one) {
    const bool is_futile =
        one.live && one.migrate_to == pacemaker::Progress::none && !w_.pacemaker.parts[side_].busy;
    resources[d].is_busy = !one.probes.empty() || sim::has_pending_action(w_.pacemaker, side_, d);
    resources[d].has_action = has_action(one) && !is_futile;
  }

  jobs::HoldGraph read_holds(NodeId leaving) const {
    sim::HoldGraph<W> holds(w_, side_);
    holds.read_status(w_.pacemaker, leaving == NodeId::none ? NodeSet{} : NodeSet::of(leaving));
    holds.forecast_release(w_.pacemaker);
    if (node::nodes_left_behind(holds.graph()) != 0) holds.forecast_hold(w_.pacemaker);
    const node::DependencyGraph graph = holds.graph();
    return {{graph.resources.begin(), graph.resources.end()},
            {graph.dependencies.begin(), graph.dependencies.end()},
            graph.standby_members};
  }

  static jobs::Reservation reservation_of(NodeId n, const pacemaker::Storage& now,
                                          const pacemaker::Storage& planned) {
    using enum jobs::Reservation;
    if (now.reservation_stopping.contains(n)) return stopping;
    const bool will_run =
        planned.reservation_started.without(planned.reservation_stopping).contains(n);
    if (now.reservation_started.contains(n)) return will_run ? active : to_stop;
    return will_run ? starting : none;
  }

  void release(decltype(W::pacemaker)& p, unsigned d, NodeId home) const {
    if (home == NodeId::none) return;
    if (resources[d].is_failed || node_of(d) == jobs::no_node)
      erase_failures(p, d, NodeSet::of(home));
    if (!is_set_by_us(hold_of(w_, d))) return;
    const auto released = without_hold(w_, side_, d);
    p.storage.managed |= released.storage.managed;
    p.storage.started = released.storage.started;
    for (unsigned other = 0; other < w_.domain_count; ++other) {
      p.resources[other].managed |= released.resources[other].managed;
      p.resources[other].address_managed |= released.resources[other].address_managed;
    }
  }

  jobs::Plan plan_in(decltype(W::pacemaker)& p) const {
    pacemaker::plan_all(p, side_);
    jobs::Plan effects(w_.domain_count);
    for (unsigned d = 0; d < w_.domain_count; ++d) {
      const pacemaker::Plan& one = p.plans[side_][d];
      effects[d].cannot_start = one.has_start && resources[d].nodes == 0 && p.resources[d].managed;
      if (!has_action(one)) continue;
      const bool starts = one.live || one.start != pacemaker::Progress::none;
      effects[d] = {(one.stops | one.stops_implied).bits(),
                    starts ? jobs::only(static_cast<jobs::Node>(one.chosen)) : 0, one.live};
    }
    effects.push_back({p.parts[side_].storage_stops.bits(), p.parts[side_].storage_starts.bits()});
    return mark_stalled(std::move(effects));
  }

  const W& w_;
  unsigned side_;
};

}  // namespace xvm::sim
