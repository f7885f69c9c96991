// An administrator has Pacemaker restart a healthy guest, by `crm_resource --fail` or by changing a
// parameter that cannot be reloaded. Its stop must not be refused.
//
//   demand_restart(at, Demand::failed_by_hand, scratch);
#pragma once

#include "sim/world/cluster_pacemaker.hpp"

namespace xvm::sim {

template <RgmWorld W>
void demand_restart(const At<W>&, Demand, Scratch&) {
  std::abort();  // only Pacemaker does that
}
template <PacemakerWorld W>
void demand_restart(const At<W>& at, Demand demand, Scratch& s) {
  if (!can_demand_restart(at.w, at.domain, at.node)) return;
  pacemaker::Cell& cell = at.w.pacemaker.cells[at.domain][index(at.node)];
  at.w.controls[at.domain].nodes[index(at.node)].job.demand = demand;
  s.deeds.touch_all();
  if (demand == Demand::changed_parameter) {
    // The digest of its parameters no longer matches, as after a respawn of the controller.
    cell.found = true;
    return tell(at.w, pacemaker::Reconfigured{}, s);
  }
  // It is recorded like a monitor that has failed.
  cell.running = pacemaker::Op::monitor;
  cell.killed = false;
  tell(at.w,
       pacemaker::OpEnded{.began_s = at.w.now_s,
                          .resource = resource_at(at.domain),
                          .node = at.node,
                          .op = pacemaker::Op::monitor,
                          .exit_code = 1},
       s);
}

}  // namespace xvm::sim
