// The capacity of the simulated cluster as the controller keeps it: the counterpart of
// agent/cluster/controller/capacity_view.cpp. Nodes and guests are named by their positions. There
// is one pool, and no fallback or derived priority.
#pragma once

#include "model/jobs/snapshot.hpp"
#include "sim/world/world.hpp"

#include <string>

namespace xvm::sim {

inline placement::Attribute edit_of_amount(unsigned node, unsigned amount) {
  return {placement::Section::capacity, std::to_string(node), placement::memory_name,
          std::to_string(amount)};
}

inline std::uint16_t amount_of(const placement::Attribute& edit) {
  return static_cast<std::uint16_t>(std::stoul(edit.value));
}

template <PacemakerWorld W>
jobs::CapacityView capacity_view(const W& w, const jobs::Snapshot& s) {
  jobs::CapacityView view{
      .present = {.settings = placement::CapacitySettings{}, .strategy = "utilization"}};
  for (jobs::Node n = 0; n < w.node_count; ++n) {
    const std::string name = std::to_string(n);
    view.present.nodes[name][placement::memory_name] = w.pacemaker.nodes[n].memory;
    if (s.nodes[n].reports_memory)
      view.facts.reports[name] = {placement::unlimited, w.jobs[n].lacks_memory ? 1 : w.node_memory};
    for (unsigned d = 0; d < w.domain_count; ++d) {
      const std::string guest = std::to_string(d);
      view.present.guests.insert(guest);
      view.present.needs[guest][placement::memory_name] = w.pacemaker.resources[d].config.memory;
      if (jobs::has(s.resources[d].nodes, n)) view.facts.places[guest].insert(name);
    }
  }
  return view;
}

template <PacemakerWorld W>
void set_memory_reports(const W& w, jobs::Snapshot& s) {
  s.memory_reports = 1;
  for (jobs::Node n = 0; n < w.node_count; ++n) {
    s.nodes[n].reports_memory = s.has_service(n);
    const unsigned report = !s.has_service(n) ? 0 : w.jobs[n].lacks_memory ? 1 : 2;
    s.memory_reports = 3 * s.memory_reports + report;
  }
  s.capacity = [&w, &s] { return capacity_view(w, s); };
}

}  // namespace xvm::sim
