#include "fakes/node/migration.hpp"
#include "model/definitions/ruling.hpp"
#include "model/machine/runner.hpp"
#include "model/methods/reconcile_judgement.hpp"
#include "model/methods/settling.hpp"
#include "model/methods/start_judgement.hpp"
#include "model/methods/stop_judgement.hpp"
#include "sim/definitions/scene.hpp"
#include "sim/flaws/flaw.hpp"

namespace xvm {

// --- misjudged -----------------------------------------------------------------------------------

// The decisions of the flawed machine: the shipped ones, asked with a view that leaves something
// out, or not listened to.

// The shipped ones, compiled once more under these names (CMakeLists.txt).
StartVerdict sound_judge_start(const StartView& view);
StopVerdict sound_judge_stop(const StopView& view);
Settlement sound_settle(const SettlingView& view);
Enforcement sound_enforce(const EnforcementView& view);
ReconcileVerdict sound_judge_reconcile(const ReconcileView& view);
std::optional<Event> sound_silence_of(const Action& request);

using sim::Flaw;
using sim::planted;

StartVerdict judge_start(const StartView& v) {
  const NodeId self = v.setting.self;
  const Seen here = v.survey.at(self);
  const bool came_here = v.claim.held_by(self) && v.claim.other != NodeId::none;
  if (planted(Flaw::no_op_believed) && came_here) {
    return {StartMove::done, Reason::migrated_here, self};
  }
  if (planted(Flaw::refuses_running_guest) && here == Seen::executing) {
    return {StartMove::refuse, Reason::still_active, self};
  }
  Setting setting = v.setting;
  if (planted(Flaw::stale_read_believed)) setting.last_seen = {};
  StartView seen{setting,     v.facts,    v.claim,   v.survey,    v.may_pull,
                 v.unretired, v.suspects, v.cleared, v.has_linked};
  if (planted(Flaw::leftovers_stay)) seen.unretired = v.setting.nodes;
  if (planted(Flaw::old_claim_believed)) seen.has_linked = true;
  const StartVerdict verdict = sound_judge_start(seen);
  const bool takes_off = verdict.move == StartMove::take && proves_inactive(here);
  if (planted(Flaw::boots_unclaimed) && takes_off) return {StartMove::create, Reason::none, self};
  return verdict;
}

namespace {

// With what forbids a migration left out.
StopVerdict judge_lightly(const StopView& v) {
  Setting s = v.setting;
  Facts f = v.facts;
  if (planted(Flaw::sick_guest_migrates)) f.status_ok = f.last_plugin_ok = true;
  if (planted(Flaw::failover_type_ignored)) s.failover = FailoverType::migrate_live;
  if (planted(Flaw::giveover_migrates)) f.giveover = false;
  return sound_judge_stop({s, f, v.claim, v.admin_readable, v.here, v.migration_spent,
                           v.settle_spent, v.shutdown_begun, v.elsewhere, v.suspended});
}

}  // namespace

StopVerdict judge_stop(const StopView& v) {
  if (const StopVerdict light = judge_lightly(v); light.move == StopMove::migrate) return light;
  const StopVerdict verdict = sound_judge_stop(v);
  const NodeId self = v.setting.self;
  if (planted(Flaw::moving_claim_ignored) && verdict.move == StopMove::settle) {
    const StopMove move = proves_inactive(v.here) ? StopMove::finish : StopMove::bring_down;
    return {move, Reason::not_here, self};
  }
  const bool is_evidence = verdict.reason == Reason::unsettled && v.here == Seen::defined;
  if (planted(Flaw::undefines_while_moving) && is_evidence) {
    return {StopMove::clean, Reason::none, self};
  }
  if (planted(Flaw::stop_never_refused) && verdict.move == StopMove::refuse) {
    return {StopMove::bring_down, Reason::none, self};
  }
  const bool of_target = verdict.move == StopMove::bring_down && verdict.node != self;
  if (planted(Flaw::target_left_running) && of_target) {
    return {StopMove::finish, Reason::migrated_away, verdict.node};
  }
  return verdict;
}

Settlement settle(const SettlingView& view) {
  SettlingView v = view;
  if (planted(Flaw::dead_guest_committed)) v.copy_is_stale = false;
  if (planted(Flaw::post_copy_taken_back)) v.post_copy = false;
  const Settlement settlement = sound_settle(v);
  const bool stale = settlement == Settlement::condemn && v.target == Seen::paused;
  return planted(Flaw::stale_copy_committed) && stale ? Settlement::target_owns : settlement;
}

Enforcement enforce(const EnforcementView& view) {
  EnforcementView v = view;
  if (planted(Flaw::resumes_without_proof) && is_paused_copy(v.owner) && v.other == Seen::unknown) {
    v.other = Seen::absent;
  }
  const Enforcement next = sound_enforce(v);
  if (planted(Flaw::copy_left_paused) && next == Enforcement::resume_owner) return Enforcement::pay;
  const bool destroys = planted(Flaw::running_copy_destroyed) && next == Enforcement::swap_owner;
  return destroys ? Enforcement::clear_other : next;
}

ReconcileVerdict judge_reconcile(const ReconcileView& v) {
  const ReconcileVerdict verdict = sound_judge_reconcile(v);
  const NodeId self = v.setting.self;
  if (planted(Flaw::no_sweep) && verdict.move == ReconcileMove::retire) {
    return {ReconcileMove::finish, Reason::nothing_to_do, NodeId::none};
  }
  const bool keeps =
      verdict.reason == Reason::claimed_elsewhere || verdict.reason == Reason::overlap;
  if (planted(Flaw::sweeps_without_proof) && keeps && !v.tried) {
    return {ReconcileMove::destroy_copy, Reason::swept, self};
  }
  return verdict;
}

std::optional<Event> silence_of(const Action& request) {
  const auto* look = std::get_if<Observe>(&request);
  if (look == nullptr || !planted(Flaw::given_up_is_off)) return sound_silence_of(request);
  return Observed{look->node, {.activity = Activity::inactive}};
}

}  // namespace xvm

namespace xvm::definitions {

// --- definitions ---------------------------------------------------------------------------------

Ruling sound_rule(const Census& census);
NodeSet sound_recipients(const Census& census, const Version& version, bool is_in_directory);

Ruling rule(const Census& census) {
  Census c = census;
  Found& here = c.found[index(c.node)];
  const bool boots = c.occasion == Occasion::boot;
  if (planted(Flaw::local_definition_wins) && boots && here.seen == Seen::defined) {
    return rule_by_choice(c, here.mark);
  }
  if (planted(Flaw::notice_ignored)) c.notice = {};
  if (planted(Flaw::no_save_before_undefine) && c.occasion == Occasion::undefine) here = {};
  Ruling r = sound_rule(c);
  if (planted(Flaw::no_storage_check)) r.inspects_storage = false;
  if (planted(Flaw::unclean_end_vetoes) && r.inspects_storage) r.veto = Reason::disk_in_doubt;
  if (planted(Flaw::edit_not_reported) && r.standing == Standing::edit) {
    r.standing = Standing::leftover;
  }
  return r;
}

NodeSet recipients(const Census& census, const Version& version, bool is_in_directory) {
  const NodeSet nodes = sound_recipients(census, version, is_in_directory);
  return planted(Flaw::version_not_sent) ? nodes & NodeSet::of(census.self) : nodes;
}

Reason sound_veto_after_storing(const Census& census, ExportOutcome outcome);

Reason veto_after_storing(const Census& census, ExportOutcome outcome) {
  return planted(Flaw::boots_unrecorded) ? Reason::none : sound_veto_after_storing(census, outcome);
}

}  // namespace xvm::definitions

namespace xvm::sim {

bool sound_save_before_undefine(const Scene& s, NodeId n);

// The executor of an undefine would make up for the export that the stop has left out.
bool save_before_undefine(const Scene& s, NodeId n) {
  return planted(Flaw::undefines_unsaved) || sound_save_before_undefine(s, n);
}

void sound_wake_watcher(const Scene& s);

void wake_watcher(const Scene& s) {
  if (!planted(Flaw::watch_waits_for_pacemaker) || !s.ahead.contains(s.self)) sound_wake_watcher(s);
}

}  // namespace xvm::sim

namespace xvm::fakes {

// --- plain migration -----------------------------------------------------------------------------

// libvirt's plain protocol, in which the target sets the guest going: the commit is not ours.

// The shipped fake, compiled once more under this name (CMakeLists.txt).
std::optional<Crossing> sound_advance(const Crossing& now, Turn turn);

std::optional<Crossing> advance(const Crossing& now, Turn turn) {
  if (!sim::planted(sim::Flaw::plain_migration)) return sound_advance(now, turn);
  Crossing crossing = now;
  crossing.migration.plan.paused = false;
  return sound_advance(crossing, turn);
}

}  // namespace xvm::fakes
