#include "model/jobs/cleanup.hpp"

namespace xvm::jobs {
namespace {

// The pin of HoldVerdict::hold_and_pin stays until the guest is settled and has tried that node.
bool keeps_constraint(GuestLook& g) {
  if (!g.state.has_dependencies) return false;
  if (g.state.is_failed) return true;
  if (g.settings.constraint != node::Constraint::temporary || g.state.hold != node::Hold::retry)
    return false;
  return g.state.is_busy || g.state.has_traces || !g.look.holds.is_known() ||
         !g.look.holds.revision().empty();
}

bool has_leftover(GuestLook& g) {
  if (g.settings.role == TargetRole::restarting) return g.state.place == node::Place::nowhere;
  return is_ours(g.settings.constraint) && !keeps_constraint(g);
}

// The guest's node goes first, so that not all nodes ask the scheduler and write the same.
bool is_services_turn(GuestLook& g) {
  if (!g.look.supervises()) return false;
  if (g.settings.role == TargetRole::restarting) return true;
  if (is_ours(g.state.hold)) return g.is_here() && g.state.place == node::Place::member;
  if (has_pending_action(g.s)) return false;
  return g.is_here() || !g.is_elsewhere() || g.look.is_due(g.memory.marked_s + waiting_look_s);
}

void remove_leftover(GuestLook& g) {
  Configuration& next = g.look.decision.next;
  ResourceSettings& guest = next.resources[g.r];
  if (guest.role == TargetRole::restarting) {
    if (!g.state.is_busy) guest.role = TargetRole::started;
    return;
  }
  if (g.state.is_under_way()) return;
  guest.remove_constraint();
  const Node target = g.settings.preferred;
  if (g.settings.constraint != node::Constraint::ours || g.state.nodes != only(target)) return;
  const std::optional<Plan> plan = g.s.try_forecast(next);
  if (!plan || ((*plan)[g.r].starts_on & ~only(target)) == 0) return;
  // The guest would go back. The constraint stays, as if an administrator had set it.
  guest.constraint = node::Constraint::foreign;
  guest.preferred = target;
}

}  // namespace

bool needs_cleanup(GuestLook& g) { return !g.has_job() && has_leftover(g); }

void clean_up(Look& look) {
  const bool have_jobs_edited = look.has_edited();
  for (Resource r = 0; r < look.s.resources.size(); ++r) {
    GuestLook g(look, r);
    const bool restarts = g.settings.role == TargetRole::restarting;
    if (g.state.kind == ResourceKind::foreign_guest ||
        !(restarts || is_ours(g.settings.constraint)))
      continue;
    look.decision.look_within(restarts ? alert_look_s : waiting_look_s);
    if (!look.s.is_quorate || g.local.is_calling || g.step.call != Call::none) continue;
    const Job& job = g.settings.job;
    const bool ends_job = job.goal == Goal::migrate && job.state == JobState::moving &&
                          !look.decision.next.resources[r].job.exists() &&
                          look.s.rests_on(r, job.target);
    const bool is_awaited = g.memory.progress.is_served && !g.settings.request.is_urgent();
    const bool is_turn = !have_jobs_edited && !g.has_job() && (is_awaited || is_services_turn(g));
    if ((ends_job || is_turn) && has_leftover(g)) remove_leftover(g);
  }
}

}  // namespace xvm::jobs
