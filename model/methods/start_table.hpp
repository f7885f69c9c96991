// Start, and take-over which is a start that never boots (2008 design, section 4; R3, R5, R8, R9,
// R14, R20).
//
// The method looks at every node, judges (methods/start_judgement.hpp), does one thing and looks
// again; only a look that leaves nothing else to do leads to a create.
#pragma once

#include "model/methods/start_judgement.hpp"
#include "model/tables/row.hpp"

namespace xvm {

struct StartTable : TableOf<StartTable> {
  struct Idle : State {};
  struct SilencingMonitor : State {};
  struct Inspecting : State {};
  struct ReadingFacts : State {};
  struct ReadingClaim : State {};
  struct Surveying : State {};
  struct Pausing : State {};  // this node's hypervisor gave no answer: before it is asked once more
  struct Settling : State {};
  struct Pulling : State {};
  struct Claiming : State {};
  struct Keeping : State {};  // a transient guest that is to go: it may have the only definition
  struct BringingDown : State {};
  struct Calming : State {};     // a copy is to go: no job may be on its way to it
  struct Confirming : State {};  // ... and the domain executes here, now
  struct Clearing : State {};
  struct Quarantining : State {};
  struct Retiring : State {};
  struct Defining : State {};
  struct Fetching : State {};  // the only definition is on another node: save it
  struct ExportingBefore : State {};
  struct Creating : State {};
  struct AwaitingStorage : State {};
  struct ProvingRun : State {};
  struct ProvingMove : State {};  // here since a migration whose claim could not be settled
  struct ExportingAfter : State {};
  struct Persisting : State {};  // a transient guest that somebody started by hand
  struct Consuming : State {};   // the NO-OP flag is used up by the next epoch
  struct Done : State {};
  using initial_state = Idle;

  // --- looking and judging -----------------------------------------------------------------------
  static void silence_process_monitor(Context&, Outbox& out) { out.push(SilenceProcessMonitor{}); }
  static void inspect_domain(Context&, Outbox& out) { out.push(Inspect{Subject::domain}); }
  static void note_findings(Context& c, Outbox&, const Inspected& e) { c.findings = e.findings; }
  static void survey_all(Context& c, Outbox& out) { ask_about(c, out, c.setting.nodes); }
  static void judge(Context& c, Outbox&) {
    if (!c.survey.complete()) return;
    const StartVerdict verdict =
        judge_start({.setting = c.setting,
                     .facts = c.facts,
                     .claim = c.claim,
                     .survey = c.survey,
                     .may_pull = !c.migration_spent,
                     .unretired = c.unretired,
                     .suspects = c.suspects,
                     .cleared = c.cleared,
                     .has_linked = c.has_linked,
                     .is_invalid = judge_findings(c.findings) == Reason::invalid_domain});
    c.move = static_cast<std::uint8_t>(verdict.move);
    c.reason = verdict.reason;
    c.subject = verdict.node;
    c.suspects = c.suspects | c.survey.active();
    c.next = Next::judged;
  }

  // --- acting ------------------------------------------------------------------------------------
  static void link_taken(Context& c, Outbox& out) {
    const NodeId self = c.setting.self;
    out.push(LinkClaim{c.claim.held_by(self) ? renewed(c.claim) : held(c.claim, self)});
  }
  static void note_link(Context& c, Outbox&) { c.has_linked = true; }
  static void link_condemned(Context& c, Outbox& out) {
    out.push(LinkClaim{condemned(c.claim, c.subject)});
  }
  static void pull_from_subject(Context& c, Outbox& out) {
    c.source = c.subject;
    c.target = c.setting.self;
    c.migration_spent = true;
    call<Table::migration>(c, out);
  }
  static void export_subject(Context& c, Outbox& out) { out.push(Export{c.subject}); }
  static void quarantine(Context& c, Outbox& out) { out.push(Quarantine{c.subject}); }
  // One try each: what stays behind is off; it is owed, and its own node sweeps it.
  static void note_try(Context& c, Outbox&) { c.unretired = c.unretired.with(c.subject); }
  static void note_clearing(Context& c, Outbox&) { c.cleared = c.cleared.with(c.subject); }
  static void untry(Context& c, Outbox&) {
    c.unretired = c.unretired.without(c.subject);
    c.cleared = c.cleared.without(c.subject);
  }
  static void await_idle_here(Context& c, Outbox& out) { out.push(AwaitIdle{c.setting.self}); }
  static void owe_undefine(Context& c, Outbox& out) {
    out.push(RecordDebt{Debt::undefine, c.subject});
  }
  static void settle_debts(Context& c, Outbox& out) {
    const NodeSet others = c.setting.nodes.without(c.setting.self);
    if (leaves_nothing(c.survey, others)) out.push(SettleDebts{});
  }
  static void define_here(Context& c, Outbox& out) { out.push(Define{c.setting.self}); }
  // R8: a quarantine fails where nothing was ever exported, and then there is nothing to define
  // from.
  static void note_unsaved(Context& c, Outbox&) { c.unsaved = c.unsaved.with(c.subject); }
  static NodeId unsaved_leftover(const Context& c) {
    for (NodeId n : c.unsaved& c.survey.defined) return n;
    return NodeId::none;
  }
  static void fetch_definition(Context& c, Outbox& out) {
    c.export_spent = true;
    c.subject = unsaved_leftover(c);
    c.unretired = c.unretired.without(c.subject);
    out.push(Export{c.subject});
  }
  static void note_veto(Context& c, Outbox&, const Defined& e) { c.reason = e.veto; }
  static void note_started(Context& c, Outbox&) { c.reason = Reason::started; }
  static void note_migrated(Context& c, Outbox&) { c.reason = Reason::migrated_here; }
  static void note_named(Context& c, Outbox&) { c.suspects = c.suspects | c.claim.named(); }
  static void survey_after_link(Context& c, Outbox& out) {
    ++c.looks;
    survey_all(c, out);
  }

  static void note_silence(Context& c, Outbox&) { c.asked_twice = true; }

  using M = StartMove;
  using R = Return;

  // --- guards ------------------------------------------------------------------------------------
  static bool inspects(const Context& c) {
    return c.setting.inspects_domain && c.setting.method == Method::start;
  }
  static bool does_not_inspect(const Context& c) { return !inspects(c); }
  // One lost answer is no reason to fail a start, whose stop would bring a sound guest down.
  static bool asks_again(const Context& c) {
    return c.reason == Reason::self_unknown && !c.asked_twice;
  }
  static bool gives_up(const Context& c) { return !asks_again(c); }
  static bool is_defined_here(const Context& c) {
    return c.survey.defined.contains(c.setting.self);
  }
  static bool is_not_defined_here(const Context& c) { return !is_defined_here(c); }
  // What ran last. A copy that waits since a migration has no newer definition than its source.
  static bool is_transient(const Context& c) {
    const Seen seen = c.survey.at(c.subject);
    const bool ran = seen == Seen::executing || seen == Seen::dead;
    return ran && !c.survey.defined.contains(c.subject);
  }
  static bool is_not_transient(const Context& c) { return !is_transient(c); }
  static bool is_kept_elsewhere(const Context& c) {
    return !c.export_spent && unsaved_leftover(c) != NodeId::none;
  }
  static bool is_kept_nowhere(const Context& c) { return !is_kept_elsewhere(c); }
  template <CallOutcome Value>
  static bool define_is(const Context&, const Defined& e) {
    return e.outcome == Value && e.veto == Reason::none;
  }
  static bool is_vetoed(const Context&, const Defined& e) { return e.veto != Reason::none; }
  static bool is_for_boot(const Context&, const Exported& e) { return !e.not_for_boot; }
  static bool is_not_for_boot(const Context&, const Exported& e) { return e.not_for_boot; }
  static bool has_acted(const Context& c) {
    return c.returned == Return::ok || c.returned == Return::refused ||
           c.returned == Return::unknown;
  }
  static bool is_held_here(const Context& c) { return c.claim.held_by(c.setting.self); }
  static bool is_renewed(const Context& c) {
    return c.move == static_cast<std::uint8_t>(M::take) && is_held_here(c);
  }
  static bool is_not_renewed(const Context& c) { return !is_renewed(c); }
  static bool is_unpaid_here(const Context& c) { return is_unpaid(c) && is_held_here(c); }
  static bool is_unpaid_elsewhere(const Context& c) { return is_unpaid(c) && !is_unpaid_here(c); }
  static bool is_settled(const Context& c) {
    return c.returned != Return::unsettled && !is_unpaid(c);
  }
  // Proven inactive, or fenced.
  static bool has_nothing(const Context& c, NodeId n) {
    const Seen there = c.survey.at(n);
    const bool fenced = !members_of(c.setting, c.facts).contains(n) && !is_active(there);
    return fenced || proves_inactive(there);
  }
  // The guest executes here, and no copy is seen on the other end of its migration: only the claim
  // stays open.
  static bool runs_here_alone(const Context& c) {
    const NodeId self = c.setting.self;
    const NodeId other = c.source == self ? c.target : c.source;
    return c.returned == Return::unsettled && c.claim.involves(self) &&
           c.survey.at(self) == Seen::executing && !is_active(c.survey.at(other));
  }
  static bool is_open(const Context& c) {
    return c.returned == Return::unsettled && !runs_here_alone(c);
  }
  static bool is_not_overtaken(const Context& c) { return c.returned != Return::overtaken; }
  static bool is_retired(const Context& c) { return c.returned == Return::ok; }
  static bool is_left(const Context& c) { return is_not_overtaken(c) && !is_retired(c); }
  static bool is_not_failed(const Context& c) { return c.returned != Return::failed; }
  static bool must_persist(const Context& c, const Exported& e) {
    return is_not_defined_here(c) && is_saved(c, e);
  }
  static bool need_not_persist(const Context& c, const Exported& e) { return !must_persist(c, e); }
  // The next claim consumes the flag of a migration. But while the other node
  // may have a copy the claim is what names it: the next start, or reconcile, clears it. So it does
  // while a migration is not settled, whose copy may be on its way.
  static bool must_consume(const Context& c) {
    return c.claim.other != NodeId::none && !c.claim.is_moving() && has_nothing(c, c.claim.other);
  }
  static bool need_not_consume(const Context& c) { return !must_consume(c); }

  static constexpr auto undefine = act_on_subject<Verb::undefine>;
  static constexpr auto destroy = act_on_subject<Verb::destroy>;
  static constexpr auto create = act_here<Verb::create>;

  // clang-format off
  using transition_table = Rows<
    // Section 4: "Ensure that the Process Monitor Facility (PMF) is turned off."
    Row<Idle,             Begin,       SilencingMonitor, Do<silence_process_monitor>>,
    Row<SilencingMonitor, ProcessMonitorSilenced, ReadingClaim, Do<ask_claim>, When<does_not_inspect>>,
    // Section 3: what validate refuses in the domain is not booted.
    Row<SilencingMonitor, ProcessMonitorSilenced, Inspecting, Do<inspect_domain>, When<inspects>>,
    Row<Inspecting,       Inspected,   ReadingClaim,     Do<note_findings, ask_claim>>,
    // R3: "if ADMIN cannot be read start fails".
    Row<ReadingClaim,     ClaimRead,   Done,             Do<finish<Result::failed, Reason::admin_unreadable>>, When<is_unreadable>>,
    Row<ReadingClaim,     ClaimRead,   ReadingFacts,     Do<note_claim, ask_facts>, When<is_readable, has_looks_left>>,
    Row<ReadingClaim,     ClaimRead,   Done,             Do<finish<Result::failed, Reason::looked_too_often>>, When<is_readable, has_no_looks_left>>,
    // At every look, and after the claim: whose node was declared dead meanwhile hears no facts any more, and
    // leaves the copy alone that the claim's new owner has started (R3).
    Row<ReadingFacts,     FactsRead,   Surveying,        Do<note_facts, survey_all>>,
    // R3: every node is asked, in parallel, before anything is touched.
    Row<Surveying,        Observed,    Stay,             Do<note_seen, judge>>,
    Row<Surveying,        Judged,      Done,             Do<finish_for_reason<Result::failed>>, When<M::refuse, gives_up>>,
    // R2: no answer is no verdict; it is asked for once more.
    Row<Surveying,        Judged,      Pausing,          Do<note_silence, arm<Timer::repeat>>, When<M::refuse, asks_again>>,
    Row<Pausing,          Expired,     ReadingClaim,     Do<look_again>, When<is<Timer::repeat>>>,

    // R5: a NO-OP is believed only when observed; an unfinished migration is settled first (R6).
    Row<Surveying,        Judged,      Settling,         Do<call<Table::settling>>, When<M::settle>>,
    Row<Settling,         Returned,    ReadingClaim,     Do<look_again>, When<is_settled>>,
    // S8b: nor is a good migrated copy refused because what is owed on paper cannot be paid.
    Row<Settling,         Returned,    ProvingMove,      Do<observe_here>, When<is_unpaid_here>>,
    Row<ProvingMove,      Observed,    ExportingAfter,   Do<note_seen, note_migrated, export_here>, When<is_seen_executing>>,
    Row<ProvingMove,      Observed,    Done,             Do<finish<Result::failed, Reason::admin_unwritable>>, When<is_not_seen_executing>>,
    Row<Settling,         Returned,    Done,             Do<finish<Result::failed, Reason::admin_unwritable>>, When<is_unpaid_elsewhere>>,
    Row<Settling,         Returned,    ProvingMove,      Do<observe_here>, When<runs_here_alone>>,
    Row<Settling,         Returned,    Done,             Do<finish<Result::failed, Reason::unsettled>>, When<is_open>>,
    // R3: a copy where the engine says offline is pulled here: hand-over if the failover type allows.
    Row<Surveying,        Judged,      Pulling,          Do<pull_from_subject>, When<M::pull>>,
    Row<Pulling,          Returned,    ReadingClaim,     Do<look_again>>,

    // R3: "Start links its claim first and only then touches other nodes"; R14: then it looks again.
    Row<Surveying,        Judged,      Claiming,         Do<note_named, link_taken>, When<M::take>>,
    Row<Surveying,        Judged,      Claiming,         Do<note_named, link_condemned>, When<M::condemn>>,
    Row<Claiming,         ClaimLinked, Surveying,        Do<keep_linked, note_link, survey_after_link>, When<link_is<LinkOutcome::won>>>,
    Row<Claiming,         ClaimLinked, ReadingClaim,     Do<look_again>, When<link_is_doubtful>>,
    Row<Claiming,         ClaimLinked, Done,             Do<finish<Result::failed, Reason::admin_unwritable>>, When<link_is<LinkOutcome::failed>, is_not_renewed>>,
    // S8b: where nobody can link a claim, the one that this node holds goes on counting.
    Row<Claiming,         ClaimLinked, ReadingClaim,     Do<note_link, look_again>, When<link_is<LinkOutcome::failed>, is_renewed>>,
    // R3: "else phased shutdown through that peer's hypervisor".
    Row<Surveying,        Judged,      BringingDown,     Do<call<Table::shutdown>>, When<M::bring_down, is_not_transient>>,
    // S3: what somebody started from a file of his own goes with its emulator, where nothing was exported.
    Row<Surveying,        Judged,      Keeping,          Do<export_subject>, When<M::bring_down, is_transient>>,
    Row<Keeping,          Exported,    BringingDown,     Do<call<Table::shutdown>>>,
    Row<BringingDown,     Returned,    ReadingClaim,     Do<look_again>, When<is_not_failed>>,
    Row<BringingDown,     Returned,    Done,             Do<finish<Result::failed, Reason::still_active>>, When<R::failed>>,

    // Migration, step 4: the debt of a migration that failed, while this node is seen executing (R4). A
    // job that runs may be that migration after all (R14).
    Row<Surveying,        Judged,      Calming,          Do<note_clearing, await_idle_here>, When<M::clear>>,
    Row<Calming,          JobIdle,     Confirming,       Do<observe_here>, When<is_job_idle>>,
    Row<Calming,          JobIdle,     Surveying,        Do<survey_all>, When<is_job_not_idle>>,
    Row<Confirming,       Observed,    Clearing,         Do<note_seen, destroy>, When<is_seen_executing>>,
    Row<Confirming,       Observed,    Surveying,        Do<survey_all>, When<is_not_seen_executing>>,
    Row<Clearing,         Returned,    Surveying,        Do<survey_all>, When<is_not_overtaken>>,
    Row<Clearing,         Returned,    ReadingClaim,     Do<untry, look_again>, When<R::overtaken>>,
    // R9: shut-off definitions elsewhere are exported, quarantined and undefined before the create.
    Row<Surveying,        Judged,      Quarantining,     Do<note_try, quarantine>, When<M::retire>>,
    Row<Quarantining,     Quarantined, Retiring,         Do<undefine>, When<is_saved<Quarantined>>>,
    Row<Quarantining,     Quarantined, Surveying,        Do<note_unsaved, owe_undefine, survey_all>, When<is_not_saved<Quarantined>>>,
    Row<Retiring,         Returned,    Surveying,        Do<survey_all>, When<is_retired>>,
    Row<Retiring,         Returned,    Surveying,        Do<owe_undefine, survey_all>, When<is_left>>,
    // Nothing was asked of that node: another look comes to the same, and it is tried then.
    Row<Retiring,         Returned,    ReadingClaim,     Do<untry, look_again>, When<R::overtaken>>,

    // Section 4: "Ensure that the guest domain to be started has been defined to the node."
    Row<Surveying,        Judged,      ExportingBefore,  Do<export_here>, When<M::create, is_defined_here>>,
    // Section 4: "If the guest domain does not exist, ... define it if the domain definitions were previously exported".
    Row<Surveying,        Judged,      Defining,         Do<define_here>, When<M::create, is_not_defined_here>>,
    Row<Defining,         Defined,     Creating,         Do<create>, When<define_is<CallOutcome::ok>>>,
    Row<Defining,         Defined,     Done,             Do<finish<Result::failed, Reason::no_definition>>, When<define_is<CallOutcome::refused>, is_kept_nowhere>>,
    // S3: nothing is exported, and a member has the definition, shut off: it is exported from there, retired,
    // and the start goes on as ever.
    Row<Defining,         Defined,     Fetching,         Do<fetch_definition>, When<define_is<CallOutcome::refused>, is_kept_elsewhere>>,
    Row<Fetching,         Exported,    Surveying,        Do<survey_all>, When<is_saved<Exported>>>,
    Row<Fetching,         Exported,    Done,             Do<finish<Result::failed, Reason::no_definition>>, When<is_not_saved<Exported>>>,
    Row<Defining,         Defined,     Done,             Do<finish<Result::failed, Reason::self_unknown>>, When<define_is<CallOutcome::unknown>>>,
    // R8: export before create; a crash in between must not leave the only definition on a dead node.
    Row<ExportingBefore,  Exported,    Creating,         Do<create>, When<is_saved<Exported>, is_for_boot>>,
    Row<ExportingBefore,  Exported,    Done,             Do<finish<Result::failed, Reason::export_failed>>, When<is_not_saved<Exported>>>,
    // R18: only the current definition boots, and none where that is in doubt.
    Row<ExportingBefore,  Exported,    Defining,         Do<define_here>, When<is_saved<Exported>, is_not_for_boot>>,
    Row<Defining,         Defined,     Done,             Do<note_veto, finish_for_reason<Result::failed>>, When<is_vetoed>>,
    // Section 4: "Start the guest domain using xm or virsh commands."
    Row<Creating,         Returned,    ProvingRun,       Do<observe_here>, When<has_acted>>,
    Row<Creating,         Returned,    ReadingClaim,     Do<look_again>, When<R::overtaken>>,
    Row<Creating,         Returned,    Done,             Do<finish<Result::failed, Reason::admin_unreadable>>, When<R::blind>>,
    // R20: what passes by itself is waited for, and never removed. R3: every try begins with a new look,
    // which is not counted: the time bounds them.
    Row<Creating,         Returned,    AwaitingStorage,  Do<arm<Timer::storage_limit>, arm<Timer::settle_poll>>, When<R::hindered>>,
    Row<AwaitingStorage,  Expired,     ReadingClaim,     Do<disarm, ask_claim>, When<is<Timer::settle_poll>>>,
    Row<AwaitingStorage,  Expired,     Done,             Do<finish_for_reason<Result::failed>>, When<is<Timer::storage_limit>>>,
    // R20: nobody waits for what another member has already.
    Row<Creating,         Returned,    Done,             Do<finish_for_reason<Result::failed>>, When<R::failed>>,
    // S4: success is observed, not reported.
    Row<ProvingRun,       Observed,    ExportingAfter,   Do<note_seen, note_started, export_here>, When<is_seen_executing>>,
    Row<ProvingRun,       Observed,    Done,             Do<finish<Result::failed, Reason::not_executing>>, When<is_not_seen_executing>>,

    // Section 4: "tolerate a manually started guest domain"; "adhere to a NO-OP request".
    Row<Surveying,        Judged,      ExportingAfter,   Do<export_here>, When<M::done>>,
    // Section 4: "If ... successfully started, the start function should dump the domain's definitions to an XML file."
    // R9: adopting a manually started transient guest makes it persistent.
    Row<ExportingAfter,   Exported,    Persisting,       Do<define_here>, When<must_persist>>,
    Row<ExportingAfter,   Exported,    Consuming,        Do<link_held_here>, When<need_not_persist, must_consume>>,
    Row<ExportingAfter,   Exported,    Done,             Do<settle_debts, finish_for_reason<Result::success>>, When<need_not_persist, need_not_consume>>,
    Row<Persisting,       Defined,     Consuming,        Do<link_held_here>, When<must_consume>>,
    Row<Persisting,       Defined,     Done,             Do<settle_debts, finish_for_reason<Result::success>>, When<need_not_consume>>,
    // S8b: a good migrated copy is not refused because a flag could not be used up.
    Row<Consuming,        ClaimLinked, Done,             Do<settle_debts, finish_for_reason<Result::success>>>
  >;
  // clang-format on
};

}  // namespace xvm
