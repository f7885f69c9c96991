// Stop, and hand-over which is a stop that must not fall back to a shutdown (2008 design, section
// 5; R1, R8, R10, R14, R15, R23).
//
// The method looks, judges (methods/stop_judgement.hpp), does one thing and looks again; it keeps
// nothing in mind that a second call after a kill would miss (R12).
#pragma once

#include "model/methods/migration_judgement.hpp"
#include "model/methods/stale_copy.hpp"
#include "model/methods/stop_judgement.hpp"
#include "model/tables/row.hpp"

namespace xvm {

// What the last look of a stop means.
enum class StopEnd : std::uint8_t {
  release,      // proven inactive: link released
  owe_release,  // proven inactive, but ADMIN is away: a debt
  keep_claim,   // proven inactive, and the claim is not ours to release
  again,        // active after all: a call landed late (R14)
  ask_witness,
  fail,
};

struct StopTable : TableOf<StopTable> {
  struct Idle : State {};
  struct ReadingFacts : State {};
  struct ReadingClaim : State {};
  struct Observing : State {};
  struct Witnessing : State {};
  struct Settling : State {};
  struct Migrating : State {};
  struct AskingElsewhere : State {};  // before a sound guest is shut down for planned work
  struct Surveying : State {};        // before a refusal: does the guest execute elsewhere too?
  struct Refusing : State {};
  struct ObservingOwner : State {};  // before a shutdown: is the copy here stale?
  struct Destroying : State {};
  struct Exporting : State {};
  struct ShuttingDown : State {};
  struct Draining : State {};  // R14: wait for every call issued for the domain there
  struct Undefining : State {};
  struct LastLook : State {};  // after the undefine: the proof that counts
  struct LastWitness : State {};
  struct Releasing : State {};
  struct Done : State {};
  using initial_state = Idle;

  // --- looking and judging -----------------------------------------------------------------------
  static Elsewhere elsewhere_of(const Context& c) {
    if (!c.elsewhere_asked) return Elsewhere::not_asked;
    if (!c.elsewhere.may_stay) return Elsewhere::somebody;
    if (c.elsewhere.called_off) return Elsewhere::called_off;
    return c.elsewhere.homes.empty() ? Elsewhere::nobody : Elsewhere::somebody;
  }
  static NodeSet listed_elsewhere(const Context& c) { return c.facts.online & c.setting.nodes; }
  static StopView view_of(const Context& c, const Observation& seen = {}) {
    return {.setting = c.setting,
            .facts = c.facts,
            .claim = c.claim,
            .admin_readable = c.admin_readable,
            .here = c.survey.at(c.setting.self),
            .migration_spent = c.migration_spent,
            .settle_spent = c.settle_spent,
            .shutdown_begun = c.shutdown_begun,
            .elsewhere = elsewhere_of(c),
            .suspended = is_paused_by_user(seen),
            .waits_for_disk = c.setting.migrates_on_io_error && is_paused_by_io_error(seen),
            .may_refuse = c.setting.may_refuse && c.refusals < most_refusals,
            .has_run_here = has_run_before_pause(seen)};
  }
  static void decide(Context& c, const Observation& seen) {
    const StopView view = view_of(c, seen);
    const StopVerdict verdict = judge_stop(view);
    // At the target only a new error tells ON_IO_ERROR that the pause is not an administrator's.
    const bool stays_paused = view.suspended || (view.waits_for_disk && !c.setting.retries_io);
    // libvirt resumes a guest that is in transit, and a person one that is paused for any reason.
    // One that is off may have a boot waiting in its hypervisor (R14).
    const bool is_idle = verdict.move == StopMove::bring_down
                             ? is_paused_copy(view.here)
                             : verdict.move == StopMove::clean && !view.shutdown_begun;
    const bool may_come_to_life = is_idle && view.may_refuse;
    c.suspended = (stays_paused && verdict.move == StopMove::migrate) || may_come_to_life;
    c.move = static_cast<std::uint8_t>(verdict.move);
    c.reason = verdict.reason;
    c.subject = verdict.node;
    c.next = Next::judged;
  }
  static void judge(Context& c, Outbox&) { decide(c, {}); }
  static void judge_seen(Context& c, Outbox&, const Observed& e) { decide(c, e.seen); }
  static void ask_witness(Context& c, Outbox& out) { out.push(AskWitness{c.setting.self}); }
  static void ask_elsewhere(Context& c, Outbox& out) {
    out.push(AskElsewhere{c.setting.self, !c.admin_readable});
  }
  static void note_elsewhere(Context& c, Outbox&, const ElsewhereTold& e) {
    c.elsewhere = e;
    c.elsewhere_asked = true;
  }
  // The second witness proves that nothing is active; whether it is defined nobody can say, so the
  // definition is taken for present and an undefine tried or owed.
  static void note_gone(Context& c, Outbox&, const Witnessed& e) {
    c.survey.note(e.node, {.activity = Activity::inactive, .defined = true});
  }
  static void judge_healthy(Context& c, Outbox&) {
    c.move = static_cast<std::uint8_t>(StopMove::refuse);
    c.next = Next::judged;
  }
  static void survey_online(Context& c, Outbox& out) {
    const NodeSet listed = listed_elsewhere(c);
    ask_about(c, out, c.reason == Reason::unsettled ? listed.with(c.claim.other) : listed);
    end_survey(c, out);
  }
  static void end_survey(Context& c, Outbox&) {
    if (c.survey.complete()) c.next = Next::judged;
  }
  static void refuse(Context& c, Outbox& out) {
    const NodeSet silent = c.survey.where([](Seen seen) { return seen == Seen::unknown; });
    // What a migration has left there does not execute.
    const NodeId left_on = c.claim.involves(c.setting.self) ? c.claim.other : NodeId::none;
    out.push(RefuseStop{(listed_elsewhere(c) & silent).without(left_on)});
  }
  static void spend_refusals(Context& c, Outbox&) { c.refusals = most_refusals; }
  // The guest may have arrived since it was seen running on the source.
  static void renew_refusals(Context& c, Outbox&) { c.refusals = 0; }
  static void note_refusal(Context& c, Outbox&, const StopRefused& e) {
    c.refusals = e.outcome == CallOutcome::unknown ? c.refusals + 1 : most_refusals;
  }
  static void spend_settle(Context& c, Outbox&) { c.settle_spent = true; }

  // --- acting ------------------------------------------------------------------------------------
  static void migrate_to_subject(Context& c, Outbox& out) {
    c.source = c.setting.self;
    c.target = c.subject;
    c.migration_spent = true;
    call<Table::migration>(c, out);
  }
  static void note_shutdown(Context& c, Outbox&) {
    c.shutdown_begun = c.shutdown_begun || c.subject == c.setting.self;
  }
  static void export_subject(Context& c, Outbox& out) { out.push(Export{c.subject}); }
  static void shut_down_here(Context& c, Outbox& out) {
    c.subject = c.setting.self;
    c.exported = ExportOutcome::failed;
    note_shutdown(c, out);
    call<Table::shutdown>(c, out);
  }
  static void await_idle(Context& c, Outbox& out) { out.push(AwaitIdle{c.subject}); }
  static void drain(Context& c, Outbox& out) {
    arm<Timer::immediate>(c, out);
    await_idle(c, out);
  }
  static void owe_undefine(Context& c, Outbox& out) {
    out.push(RecordDebt{Debt::undefine, c.subject});
  }
  static void owe_release(Context& c, Outbox& out) {
    out.push(RecordDebt{Debt::release, c.setting.self});
  }
  static void ask_last_witness(Context& c, Outbox& out) { out.push(AskWitness{c.subject}); }
  static void shut_down_again(Context& c, Outbox& out) {
    ++c.looks;
    call<Table::shutdown>(c, out);
  }
  static StopEnd end_of_proven(const Context& c) {
    const bool ours = c.claim.owner == c.setting.self || c.subject != c.setting.self;
    const bool can_end = c.claim.state != ClaimState::none && !c.claim.unsettled() &&
                         c.claim.state != ClaimState::released;
    // A managed save is the guest's memory: the claim goes on naming its node (R8).
    const bool is_saved = c.survey.saved.contains(c.subject);
    if (!ours || !can_end || is_saved || claim_marks_stale_copy(view_of(c)))
      return StopEnd::keep_claim;
    return c.admin_readable ? StopEnd::release : StopEnd::owe_release;
  }
  // Unknown is not stopped, and it is not active either: the administrator is told which it was.
  static void finish_unproven(Context& c, Outbox& out) {
    const bool own = c.subject == c.setting.self;
    const Reason silent = own ? Reason::self_unknown : Reason::peer_not_proven;
    c.reason = is_active(c.survey.at(c.subject)) ? Reason::still_active : silent;
    finish_for_reason<Result::failed>(c, out);
  }
  static void judge_end(Context& c, Outbox&) {
    const Seen seen = c.survey.at(c.subject);
    StopEnd end = end_of_proven(c);
    if (seen == Seen::unknown) end = StopEnd::ask_witness;
    if (is_active(seen)) end = has_looks_left(c) ? StopEnd::again : StopEnd::fail;
    c.move = static_cast<std::uint8_t>(end);
    c.next = Next::judged;
  }

  // --- guards ------------------------------------------------------------------------------------
  static bool is_stop(const Context& c) { return c.setting.method == Method::stop; }
  static bool is_hand_over(const Context& c) { return c.setting.method == Method::hand_over; }
  // Only a migration that failed stays. A target that the check refuses is no failed migration: the
  // node is to be left all the same, so the guest is shut down in phases. So is one that died.
  static bool stays(const Context& c) {
    return is_stop(c) && c.setting.on_migrate_fail == OnMigrateFail::stay && !c.source_died &&
           c.returned == Return::on_source;
  }
  // How it ended nobody knows yet: a guest that must not be shut down runs on, wherever it is.
  static bool stays_unsettled(const Context& c) {
    return is_stop(c) && c.setting.on_migrate_fail == OnMigrateFail::stay && !c.source_died &&
           c.returned == Return::unsettled;
  }
  static bool looks_again(const Context& c) {
    return is_stop(c) && !stays(c) && is_not_unsettled(c);
  }
  static bool is_unsettled(const Context& c) {
    return c.returned == Return::unsettled || is_unpaid(c);
  }
  static bool is_not_unsettled(const Context& c) { return !is_unsettled(c); }
  static bool gives_up_settling(const Context& c) {
    return is_stop(c) && !stays(c) && !stays_unsettled(c) && is_unsettled(c);
  }
  static bool is_at_home(const Context& c) {
    return (c.returned == Return::on_source || c.returned == Return::refused) && !is_unpaid(c);
  }
  static bool came_to_nothing(const Context& c) {
    return !is_at_home(c) && c.returned != Return::on_target && c.returned != Return::nowhere &&
           c.returned != Return::overtaken;
  }
  static bool has_no_home(const Context&, const ElsewhereTold& e) { return e.homes.empty(); }
  static bool may_be_healthy(const Context& c, const Witnessed& e) {
    return refuses_unseen(view_of(c), e.witness);
  }
  static bool must_be_ended(const Context& c, const Witnessed& e) {
    return is_not_witnessed_gone(c, e) && !may_be_healthy(c, e);
  }
  static bool runs_twice(const Context& c) {
    return !(listed_elsewhere(c) & c.survey.executing()).empty();
  }
  // No other copy was in the way of its resume, so only a restart helps.
  static bool cannot_resume(const Context& c) {
    return c.reason == Reason::unsettled && proves_inactive(c.survey.at(c.claim.other));
  }
  static bool must_stop(const Context& c) { return runs_twice(c) || cannot_resume(c); }
  static bool may_run_on(const Context& c) { return !must_stop(c); }
  static bool is_refused(const Context&, const StopRefused& e) {
    return e.outcome == CallOutcome::ok;
  }
  static bool is_not_refused(const Context& c, const StopRefused& e) { return !is_refused(c, e); }
  static bool reads_admin(const Context& c) { return c.admin_readable; }
  static bool lacks_admin(const Context& c) { return !c.admin_readable; }
  static bool has_a_home(const Context& c, const ElsewhereTold& e) { return !has_no_home(c, e); }
  static bool brings_down(const Context& c) {
    return c.move == static_cast<std::uint8_t>(StopMove::bring_down);
  }
  static bool is_disputed(const Context& c) {
    return c.survey.at(c.setting.self) == Seen::executing && c.admin_readable &&
           may_be_stale(c.setting, c.facts, c.claim);
  }
  static bool is_not_disputed(const Context& c) { return !is_disputed(c); }
  static bool cleans(const Context& c) { return !brings_down(c); }
  static bool is_busy(const Context&, const JobIdle& e) {
    return e.outcome == CallOutcome::refused;
  }
  static bool is_silent(const Context& c, const JobIdle& e) {
    return !is_job_idle(c, e) && !is_busy(c, e);
  }
  // A transient domain left nothing: what is not there can be neither undefined nor owed.
  static bool is_absent(const Context& c) { return c.survey.at(c.subject) == Seen::absent; }
  static bool is_defined(const Context& c) { return !is_absent(c); }
  // R7, R8: only with an export read back intact, and never while a migration of ours is
  // unsettled: the definition on the source is evidence. Another node may still read a claim that
  // the store has lost.
  static bool may_undefine(const Context& c) {
    const bool may_be_lost = c.setting.doubts_claim && is_behind(c.claim, c.setting);
    return c.exported != ExportOutcome::failed && !may_be_lost &&
           !(c.claim.unsettled() && c.claim.involves(c.subject));
  }
  static bool must_not_undefine(const Context& c) { return !may_undefine(c); }
  static bool must_owe(const Context& c) {
    return c.returned == Return::refused || c.returned == Return::unknown ||
           c.returned == Return::blind;
  }
  static bool is_seen_again(const Context& c, const ClaimLinked& e) {
    return link_is<LinkOutcome::won>(c, e) || link_is<LinkOutcome::lost>(c, e);
  }
  static bool is_owed_now(const Context& c, const ClaimLinked& e) { return !is_seen_again(c, e); }

  static constexpr auto undefine = act_on_subject<Verb::undefine>;
  static constexpr auto destroy = act_here<Verb::destroy>;
  using M = StopMove;
  using R = Return;
  using End = StopEnd;

  // clang-format off
  using transition_table = Rows<
    // Section 5: "Determine if the resource is being disabled or switched to another node."
    Row<Idle,         Begin,       ReadingFacts, Do<ask_facts>>,
    Row<ReadingFacts, FactsRead,   ReadingClaim, Do<note_facts, ask_claim>>,
    // R1: an unreadable claim does not keep a stop from stopping; the last seen one has to do.
    Row<ReadingClaim, ClaimRead,   Observing,    Do<note_claim, observe_here>, When<has_looks_left>>,
    Row<ReadingClaim, ClaimRead,   Done,         Do<finish<Result::failed, Reason::looked_too_often>>, When<has_no_looks_left>>,
    Row<Observing,    Observed,    Stay,         Do<note_seen, judge_seen>>,

    // Section 5: a stop that finds nothing, or that follows a migration, is a NO-OP.
    Row<Observing,    Judged,      Done,         Do<finish_for_reason<Result::success>>, When<M::finish>>,
    Row<Observing,    Judged,      Done,         Do<finish_for_reason<Result::failed>>, When<M::fail>>,
    // R1: a silent hypervisor is not a stopped domain.
    Row<Observing,    Judged,      Witnessing,   Do<ask_witness>, When<M::ask_witness>>,
    Row<Witnessing,   Witnessed,   Observing,    Do<note_gone, judge>, When<is_witnessed_gone>>,
    Row<Witnessing,   Witnessed,   ShuttingDown, Do<shut_down_here>, When<must_be_ended>>,
    // R12: a stop that was killed in a migration finds the claim moving and continues.
    Row<Observing,    Judged,      Settling,     Do<call<Table::settling>>, When<M::settle>>,
    Row<Settling,     Returned,    ReadingClaim, Do<renew_refusals, look_again>, When<is_not_unsettled>>,
    Row<Settling,     Returned,    ReadingClaim, Do<spend_settle, look_again>, When<is_unsettled>>,

    // Section 5: "should perform a migration or live migration if the failover type has requested this".
    Row<Observing,    Judged,      Migrating,    Do<migrate_to_subject>, When<M::migrate>>,
    // Section 5: "If the stop function successfully performs a migration then a NO-OP stop": look, find nothing.
    // Section 5: "that migration is not successful, then ... a phased shutdown": look, find it here.
    Row<Migrating,    Returned,    ReadingClaim, Do<look_again>, When<looks_again>>,
    Row<Migrating,    Returned,    ReadingClaim, Do<spend_settle, look_again>, When<gives_up_settling>>,
    // ON_MIGRATE_FAIL=stay: the guest runs on, the stop fails honestly.
    Row<Migrating,    Returned,    Done,         Do<finish<Result::failed, Reason::stayed_put>>, When<stays>>,
    // ON_MIGRATE_FAIL=stay: the claim stays moving; the next stop or reconcile settles it (R12).
    Row<Migrating,    Returned,    Done,         Do<finish<Result::failed, Reason::unsettled>>, When<stays_unsettled>>,
    // R16, R21: a hand-over never falls back to a shutdown.
    Row<Migrating,    Returned,    Done,         Do<finish<Result::success, Reason::migrated_away>>, When<is_hand_over, R::on_target>>,
    Row<Migrating,    Returned,    Done,         Do<finish<Result::failed, Reason::nowhere>>, When<is_hand_over, R::nowhere>>,
    Row<Migrating,    Returned,    Done,         Do<finish<Result::failed, Reason::migration_failed>>, When<is_hand_over, came_to_nothing>>,
    // R16: whether anybody gains by the shutdown that Pacemaker orders next.
    Row<Migrating,       Returned,      AskingElsewhere, Do<ask_elsewhere>, When<is_hand_over, is_at_home>>,
    Row<AskingElsewhere, ElsewhereTold, Done,            Do<finish<Result::failed, Reason::nowhere_else>>, When<is_hand_over, has_no_home, reads_admin>>,
    Row<AskingElsewhere, ElsewhereTold, Done,            Do<finish<Result::failed, Reason::admin_unreadable>>, When<is_hand_over, has_no_home, lacks_admin>>,
    Row<AskingElsewhere, ElsewhereTold, Done,            Do<finish<Result::failed, Reason::migration_failed>>, When<is_hand_over, has_a_home>>,
    // R4: a janitor settled it first. What came of it the claim says, and what is seen here.
    Row<Migrating,    Returned,    ReadingClaim, Do<look_again>, When<is_hand_over, R::overtaken>>,

    // R16: a sound guest is not shut down for planned work where nobody could boot it then.
    Row<Observing,       Judged,        AskingElsewhere, Do<ask_elsewhere>, When<M::ask_elsewhere>>,
    Row<AskingElsewhere, ElsewhereTold, ReadingClaim,    Do<note_elsewhere, look_again>, When<is_stop>>,

    // R23: a healthy guest is not shut down because something else has failed.
    Row<Witnessing,   Witnessed,   Observing,    Do<judge_healthy>, When<may_be_healthy>>,
    Row<Observing,    Judged,      Surveying,    Do<survey_online>, When<M::refuse>>,
    Row<Surveying,    Observed,    Stay,         Do<note_seen, end_survey>>,
    Row<Surveying,    Judged,      ReadingClaim, Do<spend_refusals, look_again>, When<must_stop>>,
    Row<Surveying,    Judged,      Refusing,     Do<refuse>, When<may_run_on>>,
    Row<Refusing,     StopRefused, Done,         Do<finish<Result::failed, Reason::stop_refused>>, When<is_refused>>,
    Row<Refusing,     StopRefused, ReadingClaim, Do<note_refusal, look_again>, When<is_not_refused>>,

    // R4: a stale copy is not shut down, which would write its old caches to the guest's disks.
    Row<Observing,      Judged,   ObservingOwner, Do<observe_owner>, When<M::bring_down, is_disputed>>,
    Row<ObservingOwner, Observed, Destroying,     Do<note_seen, report_overlap, note_shutdown, destroy>, When<is_seen_executing>>,
    Row<ObservingOwner, Observed, Exporting,      Do<note_seen, export_subject>, When<is_not_seen_executing>>,
    Row<Destroying,     Returned, ReadingClaim,   Do<look_again>>,

    // R8: export before stop; without ADMIN a node-local copy is kept (R1).
    Row<Observing,    Judged,      Exporting,    Do<export_subject>, When<M::bring_down, is_not_disputed>>,
    Row<Observing,    Judged,      Exporting,    Do<export_subject>, When<M::clean>>,
    // Section 5: "Adopt a phased shutdown of the guest domain"; evacuation and disable always do.
    Row<Exporting,    Exported,    ShuttingDown, Do<note_export, note_shutdown, call<Table::shutdown>>, When<brings_down>>,
    Row<Exporting,    Exported,    Draining,     Do<note_export, drain>, When<cleans>>,
    Row<ShuttingDown, Returned,    Draining,     Do<drain>, When<R::stopped>>,
    Row<ShuttingDown, Returned,    Done,         Do<finish_unproven>, When<R::failed>>,
    Row<ShuttingDown, Returned,    ReadingClaim, Do<look_again>, When<R::overtaken>>,

    // Section 5: "the domain will be deleted from the node ... only ever defined on one node at any time".
    Row<Draining,     JobIdle,     Undefining,   Do<disarm, undefine>, When<is_job_idle, is_defined, may_undefine>>,
    Row<Draining,     JobIdle,     LastLook,     Do<disarm, owe_undefine, observe_subject>, When<is_job_idle, is_defined, must_not_undefine>>,
    Row<Draining,     JobIdle,     LastLook,     Do<disarm, observe_subject>, When<is_job_idle, is_absent>>,
    // R14: the call of a start that was killed may take as long as its daemon likes.
    Row<Draining,     JobIdle,     Stay,         Do<await_idle>, When<is_busy, is_not_over<Timer::immediate>>>,
    Row<Draining,     JobIdle,     Done,         Do<disarm, finish<Result::failed, Reason::job_busy>>, When<is_busy, is_over<Timer::immediate>>>,
    Row<Draining,     JobIdle,     Done,         Do<disarm, finish<Result::failed, Reason::job_busy>>, When<is_silent>>,
    Row<Undefining,   Returned,    LastLook,     Do<observe_subject>, When<R::ok>>,
    Row<Undefining,   Returned,    LastLook,     Do<owe_undefine, observe_subject>, When<must_owe>>,
    Row<Undefining,   Returned,    ReadingClaim, Do<look_again>, When<R::overtaken>>,

    // R14: the last observation comes after the undefine; R1: success only on this proof.
    Row<LastLook,     Observed,    Stay,         Do<note_seen, judge_end>>,
    Row<LastLook,     Judged,      LastWitness,  Do<ask_last_witness>, When<End::ask_witness>>,
    Row<LastWitness,  Witnessed,   LastLook,     Do<note_gone, judge_end>, When<is_witnessed_gone>>,
    Row<LastWitness,  Witnessed,   Done,         Do<finish_unproven>, When<is_not_witnessed_gone>>,
    Row<LastLook,     Judged,      ShuttingDown, Do<shut_down_again>, When<End::again>>,
    Row<LastLook,     Judged,      Done,         Do<finish<Result::failed, Reason::still_active>>, When<End::fail>>,
    Row<LastLook,     Judged,      Done,         Do<finish<Result::success, Reason::stopped>>, When<End::keep_claim>>,
    Row<LastLook,     Judged,      Done,         Do<owe_release, finish<Result::success, Reason::stopped>>, When<End::owe_release>>,
    // Section 4: the claim is the flag that lets the next start go on anywhere.
    Row<LastLook,     Judged,      Releasing,    Do<link_released>, When<End::release>>,
    Row<Observing,    Judged,      Releasing,    Do<link_released>, When<M::release>>,
    Row<Releasing,    ClaimLinked, Done,         Do<finish<Result::success, Reason::stopped>>, When<is_seen_again>>,
    Row<Releasing,    ClaimLinked, Done,         Do<owe_release, finish<Result::success, Reason::stopped>>, When<is_owed_now>>
  >;
  // clang-format on
};

}  // namespace xvm
