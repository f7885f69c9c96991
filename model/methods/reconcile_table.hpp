// Reconcile, the janitor (R13): at boot, at join and every minute it settles, resumes what is owed,
// pays debts, sweeps and reports; it never starts a domain. The 2008 design has no such function;
// its hole ("two definitions after a crash") is why this one exists.
#pragma once

#include "model/methods/reconcile_judgement.hpp"
#include "model/methods/start_judgement.hpp"
#include "model/tables/row.hpp"

namespace xvm {

struct ReconcileTable : TableOf<ReconcileTable> {
  struct Idle : State {};
  struct ReadingFacts : State {};
  struct ReadingClaim : State {};
  struct Surveying : State {};
  struct AskingAgain : State {};  // is a method still on its way with the claim that was read?
  struct Settling : State {};
  struct AwaitingIdle : State {};  // a copy is to go: no migration may be on its way to it
  struct Confirming : State {};    // ... and the owner executes the domain, now
  struct Destroying : State {};
  struct Quarantining : State {};
  struct Retiring : State {};
  struct Exporting : State {};
  struct Releasing : State {};
  struct Done : State {};
  using initial_state = Idle;

  // All of them: a debt is forgotten only where nothing was seen of it.
  static void survey_all(Context& c, Outbox& out) { ask_about(c, out, c.setting.nodes); }
  static void judge(Context& c, Outbox&) {
    if (!c.survey.complete()) return;
    const ReconcileVerdict verdict = judge_reconcile({.setting = c.setting,
                                                      .facts = c.facts,
                                                      .claim = c.claim,
                                                      .survey = c.survey,
                                                      .settle_spent = c.settle_spent,
                                                      .exported = c.export_spent,
                                                      .tried = c.tried});
    c.move = static_cast<std::uint8_t>(verdict.move);
    c.reason = verdict.reason;
    c.subject = verdict.node;
    c.next = Next::judged;
  }
  static bool is_overlap(const Context& c) {
    return c.reason == Reason::overlap || c.reason == Reason::claimed_elsewhere;
  }
  static bool is_unfinished(const Context& c) {
    return c.reason == Reason::debts_left || c.reason == Reason::unsettled ||
           c.reason == Reason::self_unknown;
  }
  static bool is_clean(const Context& c) { return !is_overlap(c) && !is_unfinished(c); }
  static void report(Context& c, Outbox& out) { out.push(Report{c.reason, c.subject}); }
  static void settle_debts(Context& c, Outbox& out) {
    const NodeSet holder =
        c.claim.state == ClaimState::held ? NodeSet::of(c.claim.owner) : NodeSet{};
    const NodeSet others = members_of(c.setting, c.facts).without(c.setting.self).without(holder);
    const bool is_paid = c.reason == Reason::nothing_to_do && leaves_nothing(c.survey, others);
    if (is_paid) out.push(SettleDebts{});
  }
  static bool is_alone(const Context&, const FactsRead& e) {
    return e.facts.readable && e.facts.methods.empty();
  }
  static bool is_not_alone(const Context& c, const FactsRead& e) { return !is_alone(c, e); }
  static bool confirms(const Context& c) {
    return c.setting.doubts_claim && c.claim.state != ClaimState::condemned;
  }
  static bool does_not_confirm(const Context& c) { return !confirms(c); }
  static void report_if_stale(Context& c, Outbox& out) {
    if (c.reason == Reason::overlap) report_overlap(c, out);
  }
  static void spend_settle(Context& c, Outbox&) { c.settle_spent = true; }
  static void spend_export(Context& c, Outbox&) { c.export_spent = true; }
  static void quarantine(Context& c, Outbox& out) { out.push(Quarantine{c.subject}); }
  static void try_again(Context& c, Outbox& out) {
    look_again(c, out);
    c.tried = true;
  }
  static bool is_unsettled(const Context& c) {
    return c.returned == Return::unsettled || is_unpaid(c);
  }
  static bool is_not_unsettled(const Context& c) { return !is_unsettled(c); }

  static constexpr auto destroy = act_on_subject<Verb::destroy>;
  static constexpr auto undefine = act_on_subject<Verb::undefine>;
  using M = ReconcileMove;

  // clang-format off
  using transition_table = Rows<
    // R13: decided from facts, claim and observation alone, like every method (R12).
    Row<Idle,         Begin,       ReadingFacts, Do<ask_facts>>,
    Row<ReadingFacts, FactsRead,   ReadingClaim, Do<note_facts, ask_claim>>,
    // R2: without the claim nothing is known, so nothing is done.
    Row<ReadingClaim, ClaimRead,   Done,         Do<finish<Result::failed, Reason::admin_unreadable>>, When<is_unreadable>>,
    Row<ReadingClaim, ClaimRead,   Surveying,    Do<note_claim, survey_all>, When<is_readable, has_looks_left>>,
    Row<ReadingClaim, ClaimRead,   Done,         Do<finish<Result::failed, Reason::looked_too_often>>, When<is_readable, has_no_looks_left>>,
    Row<Surveying,    Observed,    Stay,         Do<note_seen, judge>>,

    // R13: "settles moving claims, resumes what is owed"; R14: not while a method of the resource runs.
    // Whoever linked the claim may have begun after the facts were read: its migration is still to come.
    Row<Surveying,    Judged,      AskingAgain,  Do<ask_facts>, When<M::settle>>,
    Row<AskingAgain,  FactsRead,   Settling,     Do<note_facts, call<Table::settling>>, When<is_alone>>,
    Row<AskingAgain,  FactsRead,   Done,         Do<finish<Result::success, Reason::method_running>>, When<is_not_alone>>,
    Row<Settling,     Returned,    ReadingClaim, Do<look_again>, When<is_not_unsettled>>,
    Row<Settling,     Returned,    ReadingClaim, Do<spend_settle, look_again>, When<is_unsettled>>,
    // R4: a copy is destroyed only while the claim's owner is seen executing, or when condemned.
    Row<Surveying,    Judged,      Destroying,   Do<destroy>, When<M::destroy_copy, does_not_confirm>>,
    // R14: a survey is as old as its slowest answer, and no claim tells of a migration that was begun
    // manually or whose claim was lost. The copy may have become the guest meanwhile.
    Row<Surveying,    Judged,      AwaitingIdle, Do<await_idle_owner>, When<M::destroy_copy, confirms>>,
    Row<AwaitingIdle, JobIdle,     Confirming,   Do<observe_owner>, When<is_job_idle>>,
    Row<AwaitingIdle, JobIdle,     ReadingClaim, Do<try_again>, When<is_job_not_idle>>,
    Row<Confirming,   Observed,    Destroying,   Do<note_seen, report_if_stale, destroy>, When<is_seen_executing>>,
    Row<Confirming,   Observed,    ReadingClaim, Do<note_seen, try_again>, When<is_not_seen_executing>>,
    Row<Destroying,   Returned,    ReadingClaim, Do<try_again>>,
    // R9: a node that rejoins sweeps what it does not hold (2008 design, section 5: defined on one node only).
    Row<Surveying,    Judged,      Quarantining, Do<quarantine>, When<M::retire>>,
    Row<Quarantining, Quarantined, Retiring,     Do<undefine>, When<is_saved<Quarantined>>>,
    Row<Quarantining, Quarantined, ReadingClaim, Do<try_again>, When<is_not_saved<Quarantined>>>,
    Row<Retiring,     Returned,    ReadingClaim, Do<try_again>>,
    // R8: export "whenever reconcile sees a changed definition".
    Row<Surveying,    Judged,      Exporting,    Do<export_here>, When<M::export_it>>,
    Row<Exporting,    Exported,    ReadingClaim, Do<spend_export, look_again>>,
    // R1: the debt of a stop without ADMIN.
    Row<Surveying,    Judged,      Releasing,    Do<link_released>, When<M::release>>,
    Row<Releasing,    ClaimLinked, ReadingClaim, Do<try_again>>,

    // R13: overlaps must be reported.
    Row<Surveying,    Judged,      Done,         Do<report, finish_for_reason<Result::degraded>>, When<M::finish, is_overlap>>,
    Row<Surveying,    Judged,      Done,         Do<finish_for_reason<Result::failed>>, When<M::finish, is_unfinished>>,
    Row<Surveying,    Judged,      Done,         Do<settle_debts, finish_for_reason<Result::success>>, When<M::finish, is_clean>>
  >;
  // clang-format on
};

}  // namespace xvm
