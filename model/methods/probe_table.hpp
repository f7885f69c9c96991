// The probe (2008 design, section 6). It only ever resumes a guest after an I/O error or destroys a
// stale copy (R13), needs ADMIN for nothing else (R1), and takes unknown for unknown (R2).
#pragma once

#include "model/methods/examination.hpp"
#include "model/methods/migration_judgement.hpp"
#include "model/methods/stale_copy.hpp"
#include "model/tables/row.hpp"

namespace xvm {

struct ProbeTable : TableOf<ProbeTable> {
  struct Idle : State {};
  struct Observing : State {};
  struct Waiting : State {};       // for a reboot to be over
  struct ReadingClaim : State {};  // whose is what is here?
  struct Witnessing : State {};
  struct Probing : State {};  // the plugin runs
  struct Examining : State {};
  struct CheckingOwner : State {};  // before a resume
  struct Resuming : State {};
  struct Retrying : State {};  // the hypervisor repeats the request that failed
  struct Confirming : State {};
  struct ReadingFacts : State {};    // does Pacemaker have the guest on another node?
  struct FindingOwner : State {};    // ... and does the claim agree?
  struct ObservingOwner : State {};  // ... and does it execute there?
  struct Destroying : State {};
  struct Proving : State {};
  struct Done : State {};
  using initial_state = Idle;

  static void keep(Context& c, const ProbeVerdict& verdict) {
    c.move = static_cast<std::uint8_t>(verdict.move);
    c.result = verdict.result;
    c.reason = verdict.reason;
    c.plugin = verdict.plugin;
    c.subject = c.setting.self;
    c.next = Next::judged;
  }
  static void keep_for_examination(Context& c, ProbeVerdict verdict) {
    if (needs_examination(c.setting, verdict, c.waits_for_disk)) verdict.move = ProbeMove::examine;
    keep(c, verdict);
  }
  static void judge(Context& c, Outbox&, const Observed& e) {
    c.waits_for_disk = c.setting.examines && is_paused_by_io_error(e.seen);
    keep_for_examination(
        c, judge_health(c.setting, e.seen, c.tried ? ProbeLook::second : ProbeLook::first));
  }
  static void look_for_the_last_time(Context& c, Outbox& out) {
    c.tried = true;
    observe_here(c, out);
  }
  static void ask_witness(Context& c, Outbox& out) { out.push(AskWitness{c.setting.self}); }
  static void run_plugin(Context&, Outbox& out) { out.push(RunPlugin{}); }
  static void judge_by_claim(Context& c, Outbox&, const ClaimRead& e) {
    keep_for_examination(c, judge_claimed(c.setting, c.survey.at(c.setting.self), e));
  }
  static void judge_by_witness(Context& c, Outbox&, const Witnessed& e) {
    keep_for_examination(c, judge_witness(c.setting, e.witness));
  }
  static void judge_by_plugin(Context& c, Outbox&, const PluginReturned& e) {
    keep_for_examination(c, judge_plugin(c.setting, e));
  }
  static void examine(Context& c, Outbox& out) {
    out.push(Examine{c.waits_for_disk, c.result == Result::success});
  }
  static void judge_by_examination(Context& c, Outbox&, const Examined& e) {
    const ProbeVerdict found{.result = c.result, .reason = c.reason, .plugin = c.plugin};
    keep(c, judge_examined(c.setting, found, c.waits_for_disk, e));
  }

  // Pacemaker would otherwise choose between two copies, and may keep the stale one. The loss of
  // its disks may have paused that.
  static bool finds_copy(const Context& c, const Observed& e) {
    return c.setting.is_initial && (is_seen_executing(c, e) || is_paused_by_io_error(e.seen));
  }
  static bool finds_no_copy(const Context& c, const Observed& e) { return !finds_copy(c, e); }
  static void defer_verdict(Context& c, Outbox&) { c.next = Next::wait; }
  static void follow_verdict(Context& c, Outbox&) { c.next = Next::judged; }
  static bool is_listed_elsewhere(const Context&, const FactsRead& e) {
    return !e.facts.online.empty();
  }
  static bool is_not_listed_elsewhere(const Context& c, const FactsRead& e) {
    return !is_listed_elsewhere(c, e);
  }
  static bool is_disputed(const Context& c, const ClaimRead& e) {
    return is_readable(c, e) && may_be_stale(c.setting, c.facts, e.newest);
  }
  static bool is_not_disputed(const Context& c, const ClaimRead& e) { return !is_disputed(c, e); }

  // A paused copy may be half of a migration, or another node's by now.
  static bool is_ours_alone(const Context& c, const ClaimRead& e) {
    return is_readable(c, e) && e.newest.held_by(c.setting.self) && !e.newest.unsettled();
  }
  static bool is_not_ours_alone(const Context& c, const ClaimRead& e) {
    return !is_ours_alone(c, e);
  }
  static bool is_resumed(const Context& c) { return c.returned == Return::ok; }
  static bool is_not_resumed(const Context& c) { return !is_resumed(c); }

  static constexpr auto resume = act_here<Verb::resume>;
  static constexpr auto destroy = act_here<Verb::destroy>;
  using M = ProbeMove;

  // clang-format off
  using transition_table = Rows<
    // Section 6: "Check the guest domain state ... from Domain-0".
    Row<Idle,         Begin,          Observing,    Do<observe_here>>,
    Row<Observing,    Observed,       Stay,         Do<note_seen, judge>, When<finds_no_copy>>,
    // R4: a stale copy is destroyed before Pacemaker hears of it.
    Row<Observing,      Observed,  ReadingFacts,   Do<note_seen, judge, defer_verdict, ask_facts>, When<finds_copy>>,
    Row<ReadingFacts,   FactsRead, Observing,      Do<follow_verdict>, When<is_not_listed_elsewhere>>,
    Row<ReadingFacts,   FactsRead, FindingOwner,   Do<note_facts, ask_claim>, When<is_listed_elsewhere>>,
    Row<FindingOwner,   ClaimRead, Observing,      Do<follow_verdict>, When<is_not_disputed>>,
    Row<FindingOwner,   ClaimRead, ObservingOwner, Do<note_claim, observe_owner>, When<is_disputed>>,
    Row<ObservingOwner, Observed,  Observing,      Do<note_seen, follow_verdict>, When<is_not_seen_executing>>,
    Row<ObservingOwner, Observed,  Destroying,     Do<note_seen, report_overlap, destroy>, When<is_seen_executing>>,
    Row<Destroying,     Returned,  Proving,        Do<observe_here>>,
    Row<Proving,        Observed,  Done,           Do<note_seen, finish<Result::not_running, Reason::swept>>, When<is_seen_inactive>>,
    Row<Proving,        Observed,  Done,           Do<note_seen, finish<Result::unhealthy, Reason::overlap>>, When<is_not_seen_inactive>>,
    // Section 6: acceptable run states are healthy, "restartable" ones unhealthy.
    Row<Observing,    Judged,         Done,         Do<finish_as_judged>, When<M::finish>>,
    // Section 6, "shut off or crashed": a guest that reboots is neither, but on Xen no domain for
    // a moment.
    Row<Observing,    Judged,         Waiting,      Do<arm<Timer::reboot_gap>>, When<M::look_again>>,
    Row<Waiting,      Expired,        Observing,    Do<look_for_the_last_time>, When<is<Timer::reboot_gap>>>,
    // R12: a guest that waits for the end of a migration whose method died waits for ever, unless the
    // cluster starts it anew. Section 6: paused by a person is acceptable.
    Row<Observing,    Judged,         ReadingClaim, Do<ask_claim>, When<M::ask_claim>>,
    Row<ReadingClaim, ClaimRead,      Observing,    Do<judge_by_claim>>,
    // R2: no answer is no verdict; the second witness is asked, then the grace counts.
    Row<Observing,    Judged,         Witnessing,   Do<ask_witness>, When<M::ask_witness>>,
    Row<Witnessing,   Witnessed,      Observing,    Do<judge_by_witness>>,
    // Section 6: "The agent probe will call the plugin probe."
    Row<Observing,    Judged,         Probing,      Do<run_plugin>, When<M::run_plugin>>,
    Row<Probing,      PluginReturned, Observing,    Do<judge_by_plugin>>,
    // R20: the hypervisor calls a guest running whose storage hangs, or whose kernel does.
    Row<Observing,     Judged,        Examining,     Do<examine>, When<M::examine>>,
    Row<Examining,     Examined,      Observing,     Do<judge_by_examination>>,
    // R13: the disk is tried by a resume; if the request fails again, the guest is paused anew.
    Row<Observing,     Judged,        CheckingOwner, Do<ask_claim>, When<M::resume>>,
    Row<CheckingOwner, ClaimRead,     Resuming,      Do<note_claim, resume>, When<is_ours_alone>>,
    Row<CheckingOwner, ClaimRead,     Done,          Do<finish_as_judged>, When<is_not_ours_alone>>,
    Row<Resuming,      Returned,      Retrying,      Do<arm<Timer::repeat>>, When<is_resumed>>,
    Row<Resuming,      Returned,      Done,          Do<finish_as_judged>, When<is_not_resumed>>,
    Row<Retrying,      Expired,       Confirming,    Do<observe_here>, When<is<Timer::repeat>>>,
    Row<Confirming,    Observed,      Done,          Do<finish<Result::success, Reason::healthy>>, When<is_seen_executing>>,
    Row<Confirming,    Observed,      Done,          Do<finish_as_judged>, When<is_not_seen_executing>>
  >;
  // clang-format on
};

}  // namespace xvm
