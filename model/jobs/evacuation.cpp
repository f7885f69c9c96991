#include "model/jobs/evacuation.hpp"

#include "model/jobs/change.hpp"
#include "model/jobs/placement.hpp"

namespace xvm::jobs {
namespace {

// Returns whether it is leaving, or has a node left to try.
bool evacuate_guest(GuestLook& g, bool may_displace) {
  if (g.state.kind != ResourceKind::guest || !g.is_here() || !g.state.can_migrate ||
      g.local.has_storage_trouble)
    return false;
  if (is_busy(g.s, g.r) || g.memory.review.is_open() || g.look.has_edited()) return true;
  const auto round = may_displace ? &EvacuationTries::displacing : &EvacuationTries::plain;
  for (const Node target : targets_for_drain(g.s, g.r)) {
    if (target == g.look.host.self || has(g.memory.tries.*round, target)) continue;
    const PlannedChange plan =
        plan_change(g.s, {Command::migrate, {g.r}, target, {.stop = may_displace}});
    if (!plan.is_refused() && plan.submission == Submission::later) return true;
    g.memory.tries_if_committed.*round |= only(target);
    g.look.decision.next = plan.next;
    if (g.look.has_edited()) return true;
    g.memory.tries = g.memory.tries_if_committed;
  }
  return false;
}

}  // namespace

void evacuate(Look& look) {
  const bool is_due = look.host.must_evacuate && look.host.runs_jobs;
  for (LocalGuest& guest : look.host.guests) {
    GuestMemory& memory = guest.memory;
    if (look.host.has_committed) memory.tries = memory.tries_if_committed;
    if (!is_due) memory.tries = {};
    memory.tries_if_committed = memory.tries;
  }
  if (!is_due) return;
  look.decision.wake_at(look.host.now_s + 1);
  // This node's fencing would be worse than the shutdown of a guest elsewhere, or than a sick
  // target. But every guest tries every node without that first.
  for (const bool may_displace : {false, true}) {
    bool goes_on = false;
    for (Resource r = 0; r < look.s.resources.size(); ++r) {
      GuestLook guest(look, r);
      goes_on |= evacuate_guest(guest, may_displace);
    }
    if (goes_on) return;
  }
  look.decision.has_evacuated = true;
}

}  // namespace xvm::jobs
