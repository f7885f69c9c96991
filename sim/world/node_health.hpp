// What the service of a simulated node reports of its health: the counterpart of agent/service.
#pragma once

#include "model/node/health.hpp"
#include "sim/world/nodes.hpp"

namespace xvm::sim {

template <PacemakerWorld W>
bool watches_storage(const W& w, unsigned domain, NodeId n) {
  const auto& d = w.domains[domain];
  return hangs_in_kernel(d, n) && awake(w, n) && d.definitions.nodes[index(n)].has_watcher;
}

template <PacemakerWorld W>
node::FaultSet faults_of(const W& w, NodeId n) {
  node::FaultSet faults = w.jobs[index(n)].is_uplink_down ? as_set(node::NodeFault::uplink) : 0;
  for (unsigned d = 0; d < w.domain_count; ++d) {
    if (watches_storage(w, d, n)) faults |= as_set(node::NodeFault::storage);
  }
  return faults;
}

}  // namespace xvm::sim
