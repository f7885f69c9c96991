// The capacity of the simulated cluster as the controller keeps it: the counterpart of
// agent/cluster/controller/capacity_view.cpp. Nodes and guests are named by their positions. There
// is one kind of memory, and no derived priority.
#pragma once

#include "model/jobs/snapshot.hpp"
#include "sim/world/resource_history.hpp"
#include "sim/world/rules.hpp"

#include <algorithm>
#include <string>

namespace xvm::sim {

inline std::string movable_name() {
  return std::string(placement::movable_prefix) + placement::memory_name;
}

template <class State>
void write_amounts(State& p, const placement::Edits& edits) {
  for (const placement::Attribute& edit : edits.attributes) {
    if (edit.section == placement::Section::option) {
      p.cluster.placement = edit.value.empty() ? pacemaker::PlacementStrategy::by_count
                                               : pacemaker::PlacementStrategy::utilization;
      continue;
    }
    const std::size_t owner = std::stoul(edit.owner);
    const auto amount =
        static_cast<std::uint16_t>(edit.value.empty() ? 0 : std::max(0L, std::stol(edit.value)));
    if (edit.section == placement::Section::need) {
      p.resources[owner].config.is_movable = amount != 0;
    } else if (edit.section == placement::Section::meta) {
      p.resources[owner].config.priority = amount;
    } else if (edit.section == placement::Section::fallback) {
      p.resources[owner].fallback = edit.value.empty() ? NodeId::none : node_at(amount);
    } else if (edit.name == placement::memory_name) {
      p.nodes[owner].memory = amount;
    } else {
      p.nodes[owner].has_movable_memory = !edit.value.empty();
      p.nodes[owner].movable_memory = amount;
    }
  }
}

template <PacemakerWorld W>
placement::Capacity capacity_of(const W& w) {
  placement::Capacity capacity{.settings = placement::CapacitySettings{},
                               .strategy = "utilization"};
  for (unsigned n = 0; n < w.node_count; ++n) {
    const pacemaker::Node& node = w.pacemaker.nodes[n];
    placement::Amounts& amounts = capacity.nodes[std::to_string(n)];
    amounts[placement::memory_name] = node.memory;
    if (node.has_movable_memory) amounts[movable_name()] = node.movable_memory;
  }
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const std::string guest = std::to_string(d);
    capacity.guests.insert(guest);
    const pacemaker::ResourceConfig& config = w.pacemaker.resources[d].config;
    capacity.needs[guest][placement::memory_name] = config.memory;
    if (config.is_movable) capacity.needs[guest][movable_name()] = config.memory;
    if (const NodeId n = w.pacemaker.resources[d].fallback; n != NodeId::none)
      capacity.fallbacks[guest] = std::to_string(index(n));
  }
  return capacity;
}

template <PacemakerWorld W>
jobs::CapacityView capacity_view(const W& w, const jobs::Snapshot& s) {
  jobs::CapacityView view{.present = capacity_of(w)};
  for (jobs::Node n = 0; n < w.node_count; ++n) {
    const std::string name = std::to_string(n);
    if (s.nodes[n].reports_memory)
      view.facts.reports[name] = {placement::unlimited, w.jobs[n].lacks_memory ? 1 : w.node_memory};
    if (s.nodes[n].reports_memory && s.is_open(n)) view.facts.open_nodes.insert(name);
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if (jobs::has(s.resources[d].nodes, n)) view.facts.places[std::to_string(d)].insert(name);
    }
  }
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const std::string guest = std::to_string(d);
    if (!s.resources[d].is_managed) view.facts.unmanaged_guests.insert(guest);
    view.names.push_back(guest);
    view.facts.priorities[guest] = s.resources[d].priority;
    if (w.pacemaker.resources[d].config.stickiness > placement::partner_score)
      view.facts.sticky_guests.insert(guest);
  }
  view.facts.rules = rules_of(w);
  return view;
}

// As set_balance_facts() of the agent. Without capacity, all guests are alike and fit on each node.
template <PacemakerWorld W>
jobs::CapacityView balance_facts(const W& w, const jobs::Snapshot& s) {
  jobs::CapacityView view = capacity_view(w, s);
  view.member_rules = view.facts.rules;
  for (jobs::Node n = 0; n < w.node_count; ++n) {
    const std::string& name = view.node_names.emplace_back(std::to_string(n));
    if (!s.has_service(n)) continue;
    placement::NodeMemory& report = view.facts.reports[name];
    report.total = w.node_memory != 0 ? w.node_memory : w.domain_count;
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if (!fakes::active(w.domains[d].places[n].cell)) continue;
      const std::uint32_t memory = w.pacemaker.resources[d].config.memory;
      report.domains.push_back({.resource = view.names[d], .amount = std::max(memory, 1U)});
    }
  }
  return view;
}

// With a new hold, as HoldGraph::reserve_room() of the agent.
template <PacemakerWorld W>
void reserve_capacity(W& w, unsigned side, unsigned domain, NodeId home) {
  if (w.pacemaker.cluster.placement == pacemaker::PlacementStrategy::by_count) return;
  placement::MemoryFacts facts;
  for (unsigned d = 0; d < w.domain_count; ++d) {
    const std::string guest = std::to_string(d);
    const NodeSet nodes = d == domain && home != NodeId::none
                              ? NodeSet::of(home)
                              : status_of(w.pacemaker, side, resource_at(d)).active;
    for (const NodeId n : nodes) facts.places[guest].insert(std::to_string(index(n)));
    if (!w.pacemaker.resources[d].managed) facts.unmanaged_guests.insert(guest);
  }
  write_amounts(w.pacemaker, reserve_unmanaged(capacity_of(w), facts));
}

template <PacemakerWorld W>
void keep_amounts(W& w, NodeId n, const placement::Edits& edits) {
  if (edits.attributes.empty()) return;
  auto p = w.pacemaker;
  write_amounts(p, edits);
  w.loops[index(n)].changes_amounts = true;
  for (unsigned i = 0; i < w.node_count; ++i) {
    const pacemaker::Node& node = p.nodes[i];
    w.jobs[index(n)].decided_amounts[i] = {node.memory, node.movable_memory,
                                           node.has_movable_memory};
  }
  for (unsigned d = 0; d < w.domain_count; ++d) {
    w.loops[index(n)].is_movable[d] = p.resources[d].config.is_movable;
    w.loops[index(n)].fallbacks[d] = p.resources[d].fallback;
  }
}

// What keep_amounts() has kept.
template <PacemakerWorld W>
placement::Edits decided_amounts(const W& w, NodeId n) {
  using placement::Section;
  placement::Edits edits;
  const auto& loop = w.loops[index(n)];
  for (unsigned i = 0; loop.changes_amounts && i < w.node_count; ++i) {
    const DecidedAmounts& node = w.jobs[index(n)].decided_amounts[i];
    edits.attributes.push_back({Section::capacity, std::to_string(i), placement::memory_name,
                                std::to_string(node.memory)});
    edits.attributes.push_back({Section::capacity, std::to_string(i), movable_name(),
                                node.has_movable != 0 ? std::to_string(node.movable) : ""});
  }
  for (unsigned d = 0; loop.changes_amounts && d < w.domain_count; ++d) {
    const std::string need = std::to_string(w.pacemaker.resources[d].config.memory);
    edits.attributes.push_back(
        {Section::need, std::to_string(d), movable_name(), loop.is_movable[d] ? need : ""});
    const NodeId fallback = loop.fallbacks[d];
    edits.attributes.push_back({Section::fallback, std::to_string(d), "",
                                fallback == NodeId::none ? "" : std::to_string(index(fallback))});
  }
  return edits;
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
