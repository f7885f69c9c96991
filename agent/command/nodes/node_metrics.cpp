#include "agent/command/nodes/node_metrics.hpp"

#include "agent/command/status/metric.hpp"

namespace xvm::agent {

std::string to_metrics(const NodeList& list) {
  using prometheus::Label;
  using prometheus::Metric;
  constexpr std::uint64_t mib = std::uint64_t{1024} * 1024;
  Metric quorate("xvm_cluster_quorate", "gauge", "1 while this node's partition has quorum.");
  Metric state("xvm_node_state", "gauge", "1 for the node's state, as xvm nodes shows it.");
  Metric guests("xvm_node_guests", "gauge", "Number of guests that the node runs.");
  Metric used("xvm_node_guest_memory_bytes", "gauge", "Memory of those guests.");
  Metric memory("xvm_node_memory_bytes", "gauge", "Memory of the node.");
  Metric safe("xvm_node_safe_to_reboot", "gauge", "1 while a reboot of the node harms no guest.");
  Metric drained("xvm_node_drained_timestamp_seconds", "gauge",
                 "When the node was drained, by whom and why.");
  quorate.add({}, list.is_quorate ? 1 : 0);
  for (const ListedNode& one : list.nodes) {
    const Label node{"node", one.name};
    state.add({node, {"state", one.state}}, 1);
    guests.add({node}, one.guests.size());
    used.add({node}, one.guest_memory_mib * mib);
    if (one.memory_mib) memory.add({node}, *one.memory_mib * mib);
    safe.add({node}, one.is_safe_to_reboot ? 1 : 0);
    if (one.drained_ms != 0)
      drained.add({node, {"user", one.drained_by}, {"reason", one.reason}}, one.drained_ms / 1'000);
  }
  return quorate.text() + state.text() + guests.text() + used.text() + memory.text() + safe.text() +
         drained.text();
}

}  // namespace xvm::agent
