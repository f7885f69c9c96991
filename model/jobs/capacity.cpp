#include "model/jobs/capacity.hpp"

#include "model/jobs/reservation.hpp"

#include <algorithm>
#include <limits>
#include <map>

namespace xvm::jobs {
namespace {

constexpr std::int64_t update_every_s = 5;

// Other than one that makes way for a higher priority.
bool shuts_down_guest(const Snapshot& s, const Plan& plan) {
  long highest = std::numeric_limits<long>::min();
  for (Resource r = 0; r < plan.size(); ++r) {
    if (plan[r].starts_on != 0 && plan[r].stops_on == 0)
      highest = std::max(highest, s.resources[r].priority);
  }
  for (Resource r = 0; r < plan.size(); ++r) {
    const ResourceState& guest = s.resources[r];
    const bool survives = plan[r].stops_on == 0 || (plan[r].is_live && guest.can_migrate);
    if (guest.is_any_guest() && !survives && guest.priority >= highest) return true;
  }
  return false;
}

// A waiting guest starts, and each that is shut down for it boots again.
bool is_worth_reboots(const Snapshot& s, const Plan& plan) {
  bool recovers = false;
  for (Resource r = 0; r < plan.size(); ++r) {
    if (!s.resources[r].is_any_guest()) continue;
    if (plan[r].stops_on != 0 && plan[r].starts_on == 0) return false;
    recovers |= s.resources[r].nodes == 0 && plan[r].starts_on != 0 && s.plan[r].starts_on == 0;
  }
  return recovers;
}

// They shut no guest down, unless that lets a waiting one start. Only one of a higher priority may
// keep it down. Otherwise it gives the present configuration.
Configuration with_harmless(const Snapshot& s, const placement::Edits& edits) {
  Configuration next = s.configuration;
  next.edits = edits;
  if (next == s.configuration) return next;
  const Plan plan = s.forecast(next);
  return shuts_down_guest(s, plan) && !is_worth_reboots(s, plan) ? s.configuration : next;
}

// Two nodes may disagree for a moment. Then only one commit succeeds.
Node keeper_of_capacity(const Snapshot& s) {
  for (const bool must_report : {true, false}) {
    for (Node n = 0; n < s.node_count(); ++n) {
      const NodeState& one = s.nodes[n];
      if (s.has_service(n) && !one.is_stopping && (one.reports_memory || !must_report)) return n;
    }
  }
  return no_node;
}

void update_amounts(const Snapshot& s, const CapacityView& view, Decision& decision) {
  const bool is_on = view.present.settings.has_value();
  placement::Edits edits = update_capacity(view.present, view.facts);
  std::ranges::copy(view.corrections, std::back_inserter(edits.attributes));
  decision.next = with_harmless(s, edits);
  if (is_half_removed(view.present)) decision.capacity = CapacityNews::half_removed;
  if (decision.next.edits != edits) decision.capacity = CapacityNews::harmful;
  // By themselves, so that a priority which would stop a guest in vain holds up no amounts.
  if (decision.next == s.configuration)
    decision.next = with_harmless(s, derive_priorities(view.ranks, is_on));
}

}  // namespace

void keep_capacity(Look& look) {
  const Snapshot& s = look.s;
  NodeMemory& memory = look.host.memory;
  if (!s.capacity || !look.supervises() || keeper_of_capacity(s) != look.host.self) {
    memory.capacity_version = memory.capacity_reports = 0;
    return;
  }
  if (memory.capacity_version == s.version && memory.capacity_reports == s.memory_reports) return;
  look.decision.look_within(waiting_look_s);
  if (look.has_edited() || !s.is_quorate || s.is_busy() || !takes_change(s) ||
      !look.is_due(memory.capacity_s))
    return;
  memory.capacity_s = look.host.now_s + update_every_s;
  // A guest that a job restarts must find its room again.
  const std::optional<CapacityView> view = is_quiet(s) ? std::optional(s.capacity()) : std::nullopt;
  if (view) update_amounts(s, *view, look.decision);
  if (!look.has_edited()) look.decision.next = with_start_despite_rules(s, s.configuration);
  if (look.has_edited() || !view) return;
  if (view->copies) look.decision.copied_amounts = copy_amounts(view->present, *view->copies);
  // Only the next snapshot tells whether they were written.
  if (!look.decision.copied_amounts.attributes.empty())
    return look.decision.wake_at(memory.capacity_s);
  memory.capacity_version = s.version;
  memory.capacity_reports = s.memory_reports;
}

placement::Edits capacity_after(const Snapshot& s, const std::vector<HoldChange>& holds) {
  if (!s.has_capacity || !s.capacity) return {};
  CapacityView view = s.capacity();
  for (const auto& [position, hold] : holds) {
    if (hold == node::Hold::none && position < view.names.size())
      view.facts.unmanaged_guests.erase(view.names[position]);
  }
  return reserve_unmanaged(view.present, view.facts);
}

Configuration with_start_despite_rules(const Snapshot& s, Configuration given) {
  for (Resource r = 0; r < s.resources.size(); ++r) {
    if (!s.resources[r].has_optional_rule) continue;
    const ResourceSettings& guest = given.resources[r];
    if (s.resources[r].nodes != 0 || guest.role != TargetRole::started || guest.job.exists() ||
        s.forecast(given)[r].exists())
      continue;
    std::map<std::pair<bool, std::ptrdiff_t>, Configuration> by_harm;
    for (std::size_t i = 0; i < s.nodes.size(); ++i) {
      const auto n = static_cast<Node>(i);
      Configuration next = given;
      if (!s.is_open(n) || !next.resources[r].pin_to(n)) continue;
      const Plan plan = s.forecast(next);
      if (plan[r].starts_on != only(n) || shuts_down_guest(s, plan)) continue;
      by_harm.try_emplace({s.faults_on(r, n) != 0, std::ranges::count_if(plan, &Effect::exists)},
                          std::move(next));
    }
    if (!by_harm.empty()) given = by_harm.begin()->second;
  }
  return given;
}

}  // namespace xvm::jobs
