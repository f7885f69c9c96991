// `xvm rule`, `set` and `capacity`, without any consent: the counterpart of
// ClusterOperation::configure(). The migrations that an edit calls for come first, as jobs, and the
// edit is made only if all of them have succeeded.
#pragma once

#include "model/jobs/guest_request.hpp"
#include "sim/world/jobs.hpp"

namespace xvm::sim {

template <PacemakerWorld W>
bool can_reconfigure(const W& w, unsigned domain, Reconfiguration edit) {
  if (edit >= Reconfiguration::capacity_on) return domain == 0 && w.node_memory != 0;
  if (edit >= Reconfiguration::high_priority) return true;
  // After a guest and apart from it, the scheduler can plan invalid transitions by itself.
  const bool is_ordered = w.pacemaker.resources[domain].config.order_count != 0;
  return domain != 0 && !(edit == Reconfiguration::must_be_apart && is_ordered);
}

template <PacemakerWorld W>
placement::Edits edits_for(const W& w, jobs::Snapshot& s, unsigned domain, Reconfiguration edit) {
  using enum Reconfiguration;
  using placement::Section;
  if (edit == capacity_off)
    return {.attributes = {{Section::option, "", placement::strategy_option}}};
  if (edit == capacity_on) {
    set_memory_reports(w, s);
    jobs::CapacityView view = s.capacity();
    view.present.strategy.clear();
    return update_capacity(view.present, view.facts);
  }
  if (edit >= high_priority) {
    return {.attributes = {{Section::meta, std::to_string(domain), "priority",
                            edit == high_priority ? "10" : ""}}};
  }
  const placement::Rule rule =
      rule_between(domain, domain - 1, edit == should_be_apart || edit == must_be_apart,
                   edit == must_be_apart || edit == must_be_together);
  placement::Edits edits{.removed_rules = {rule.id}};
  if (edit != no_rule) edits.added_rules = {rule};
  return edits;
}

// Returns whether the command goes on.
template <PacemakerWorld W>
bool step_reconfiguration(W& w, unsigned domain, JobSnapshot<W>& snapshot, Scratch& s) {
  CommandProcess& command = w.controls[domain].command;
  for (unsigned d = 0; d < w.domain_count; ++d) {
    if ((command.moving >> d & 1U) == 0) continue;
    if (is_unfinished(snapshot, d)) return true;
    if ((snapshot.resources[d].nodes & command.targets.bits()) == 0) return false;
  }
  const jobs::PlannedChange plan = plan_change(
      snapshot,
      {.command = command.command, .edits = edits_for(w, snapshot, domain, command.edit)});
  if (plan.is_refused()) return false;
  if (plan.submission == jobs::Submission::later) return true;
  for (const jobs::Resource r : plan.guests) {
    command.moving |= std::uint64_t{1} << r;
    command.targets = command.targets.with(NodeId{plan.next.resources[r].job.target});
  }
  command.command = jobs::Command::configure;
  commit(w, snapshot, plan.next, command.host, s);
  return plan.submission == jobs::Submission::queued;
}

}  // namespace xvm::sim
