// A migrate_to of Pacemaker's own that waits for capacity on its target: the counterpart of
// agent/resource/ocf/departure.cpp.
//
//   if (at.run().awaits_room) look_for_room(at);
#pragma once

#include "model/placement/overfill.hpp"
#include "sim/world/capacity_view.hpp"
#include "sim/world/cluster_pacemaker.hpp"

namespace xvm::sim {

template <PacemakerWorld W>
placement::Departure departure_of(const At<W>& at) {
  const auto& p = at.w.pacemaker;
  const auto name_of = [](NodeId n) { return std::to_string(index(n)); };
  const std::int64_t waited_s = at.w.now_s - at.w.began_s[at.domain][index(at.node)];
  placement::Departure departure{
      .guest = std::to_string(at.domain),
      .target = name_of(p.cells[at.domain][index(at.node)].target),
      .waited_ms = waited_s * 1'000,
      .timeout_ms = std::int64_t{p.resources[at.domain].config.migrate_to_timeout_s} * 1'000};
  const unsigned side = p.nodes[index(at.node)].side;
  for (unsigned d = 0; d < at.w.domain_count && side != pacemaker::no_side; ++d) {
    const std::string guest = std::to_string(d);
    for (const NodeId n : status_of(p, side, resource_at(d)).active) {
      const pacemaker::Cell& cell = p.cells[d][index(n)];
      departure.places[guest].insert(name_of(n));
      if (cell.running == pacemaker::Op::migrate_to)
        departure.places[guest].insert(name_of(cell.target));
      if (cell.running == pacemaker::Op::stop) departure.stopping.insert(guest);
    }
  }
  return departure;
}

template <RgmWorld W>
void look_for_room(const At<W>&) {
  std::abort();  // it has no capacity
}
template <PacemakerWorld W>
void look_for_room(const At<W>& at) {
  using placement::DepartureMove;
  const placement::Capacity capacity = capacity_of(at.w);
  const DepartureMove move = can_be_overfilled(capacity)
                                 ? judge_departure(capacity, departure_of(at))
                                 : DepartureMove::migrate;
  auto& run = at.run();
  run.awaits_room = move == DepartureMove::wait;
  run.waited = true;
  if (move != DepartureMove::fail) return;
  run.life = Life::ended;
  run.exit_code = exit_code_for(run.method, {Result::failed, Reason::none, at.node});
}

}  // namespace xvm::sim
