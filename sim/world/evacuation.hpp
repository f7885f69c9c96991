// The watcher's evacuation of a simulated node (model/node/evacuation.hpp): the counterpart of
// agent/guest/storage/evacuation.cpp. It looks while a guest with on_io_error=move has hanging
// storage.
//
//   if (watches_storage(world, 0, NodeId{1})) look_at_storage(world, NodeId{1}, deeds);
#pragma once

#include "sim/world/job_lease.hpp"
#include "sim/world/landing.hpp"
#include "sim/world/node_health.hpp"

namespace xvm::sim {

// A watcher that dies or has nothing to watch forgets it.
template <PacemakerWorld W>
void forget_evacuation(W& w, NodeId n) {
  w.evacuations[index(n)] = {};
  for (auto& control : w.controls) control.nodes[index(n)].evacuation_tries = 0;
}

template <PacemakerWorld W>
void end_idle_evacuations(W& w) {
  for (const NodeId n : NodeSet::first(w.node_count)) {
    bool is_idle = w.evacuations[index(n)] != EvacuationOnNode{};
    for (unsigned domain = 0; domain < w.domain_count && is_idle; ++domain) {
      is_idle = !watches_storage(w, domain, n);
    }
    if (is_idle) forget_evacuation(w, n);
  }
}

template <PacemakerWorld W>
node::EvacuationGuest evacuation_guest(const At<W>& at) {
  const auto& d = at.d();
  if (!fakes::active(at.place().cell)) return {};
  return {.reach = reach_of_storage(at),
          .has_trouble = at.place().hindrance != Reason::none,
          .wants_move = d.policy.on_io_error == OnIoError::move,
          .migrates_live = d.policy.failover == FailoverType::migrate_live,
          .other_nodes = static_cast<std::size_t>(d.node_list.without(at.node).size()),
          .tries = at.w.controls[at.domain].nodes[index(at.node)].evacuation_tries};
}

// While an administrator's command runs for that guest, this try fails.
template <PacemakerWorld W>
void begin_evacuation_migration(W& w, const node::EvacuationStep& step, NodeId n) {
  auto& control = w.controls[step.guest];
  control.nodes[index(n)].evacuation_tries |= step.as_try();
  if (control.command.is_running()) return;
  auto target = w.domains[step.guest].node_list.without(n).begin();
  for (unsigned i = 0; i < step.target; ++i) ++target;
  control.command = {.command = jobs::Command::migrate,
                     .host = n,
                     .target = *target,
                     .evacuates = true,
                     .consent = {.stop = step.may_displace},
                     .deadline_s = w.now_s + std::uint32_t{node::longest_evacuation_ms / 1'000}};
}

template <PacemakerWorld W>
void look_at_storage(W& w, NodeId n, Deeds& deeds) {
  std::array<node::EvacuationGuest, W::domain_capacity> guests{};
  node::EvacuationView view{.guests = guests};
  for (std::uint8_t domain = 0; domain < w.domain_count; ++domain) {
    const CommandProcess& command = w.controls[domain].command;
    guests[domain] = evacuation_guest(At<W>{w, domain, n, 0});
    view.is_migrating |= command.evacuates && command.host == n;
  }
  EvacuationOnNode& evacuation = w.evacuations[index(n)];
  if (!w.no_service.contains(n) && !pacemaker_stops(w, n)) {
    view.service = evacuation.has_service_finished ? node::EvacuatingService::finished
                                                   : node::EvacuatingService::at_work;
  }
  const node::EvacuationStep step =
      step_evacuation(evacuation.state, view, std::int64_t{w.now_s} * 1'000);
  if (std::exchange(evacuation.move, step.move) != step.move)
    note_news(w, n, News::attention, deeds);
  if (step.move == node::EvacuationMove::none) forget_evacuation(w, n);
  if (step.move != node::EvacuationMove::migrate) return;
  begin_evacuation_migration(w, step, n);
  deeds.touch(step.guest);
}

}  // namespace xvm::sim
