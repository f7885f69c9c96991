// What the simulated Pacemaker would do without a guest's hold, for the judges.
#pragma once

#include "sim/world/hold_graph.hpp"

namespace xvm::sim {

template <PacemakerWorld W>
pacemaker::Plan plan_if_managed(const W& w, unsigned side, unsigned domain) {
  return pacemaker::plan_for(without_hold(w, side, domain), side, resource_at(domain));
}

template <PacemakerWorld W>
bool release_shuts_down_other(const W& w, unsigned side, unsigned domain) {
  auto p = without_hold(w, side, domain);
  pacemaker::plan_all(p, side);
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const pacemaker::Plan& plan = p.plans[side][d];
    if (w.pacemaker.resources[d].managed && !plan.stops.empty() && !plan.live) return true;
  }
  return false;
}

}  // namespace xvm::sim
