// Two-phase migration from source to target, the commit being ours (2008 design, sections 3 and 5;
// R6, R7, R8, R17; docs/developers/migration.md).
//
//   callers set source and target and call; they get on_target, on_source, nowhere, unsettled,
//   refused (nothing was begun) or overtaken
#pragma once

#include "model/methods/settling.hpp"
#include "model/tables/row.hpp"

namespace xvm {

struct MigrationTable : TableOf<MigrationTable> {
  struct Idle : State {};
  struct Exporting : State {};
  struct Persisting : State {};  // a transient guest leaves no evidence when it ends
  struct Checking : State {};    // is the target an appropriate one?
  struct Claiming : State {};    // link moving(source to target)
  struct Rereading : State {};   // R4, before the copy starts
  struct Copying : State {};
  struct Aborting : State {};  // through the hypervisor, and wait for the call's end
  struct Settling : State {};
  struct Done : State {};
  using initial_state = Idle;

  static void export_source(Context& c, Outbox& out) { out.push(Export{c.source}); }
  static void define_source(Context& c, Outbox& out) { out.push(Define{c.source}); }
  static void check_target(Context& c, Outbox& out) { out.push(CheckTarget{c.source, c.target}); }
  static void link_moving(Context& c, Outbox& out) {
    out.push(LinkClaim{(c.post_copy ? moving_by_post_copy : moving)(c.claim, c.source, c.target)});
  }
  static void start_copy(Context& c, Outbox& out) {
    const bool live = c.setting.failover == FailoverType::migrate_live;
    out.push(StartMigration{c.source, c.target, live, c.post_copy});
  }
  // Whoever had paused the guest has changed their mind. libvirt pauses only a running guest for
  // its copy.
  static void note_resume(Context& c, Outbox&, const Observed& e) {
    if (classify(e.seen) == Seen::executing || e.seen.pause == PauseReason::migration)
      c.suspended = false;
  }
  static void note_end(Context& c, Outbox&, const Migrated& e) {
    c.just_copied = c.setting.resumes_first && !c.suspended && e.outcome == CallOutcome::ok;
    c.outpaced = e.outpaced;
  }
  static void forget_end(Context& c, Outbox&) { c.just_copied = c.outpaced = false; }
  static void turn_to_post_copy(Context& c, Outbox&) { c.post_copy = true; }
  // Where the second copy cannot begin, the first one has failed all the same.
  static void refuse(Context& c, Outbox& out) {
    c.returned = c.post_copy ? Return::on_source : Return::refused;
    pass_on(c, out);
  }
  static void watch_source(Context& c, Outbox& out) {
    c.source_died = false;
    out.push(Watch{c.source});
  }
  static void unwatch_source(Context& c, Outbox& out) { out.push(Unwatch{c.source}); }
  static void note_death(Context& c, Outbox&) { c.source_died = true; }
  static void abort_job(Context& c, Outbox& out) { out.push(AbortJob{c.source}); }

  // The guest crashed: its copy would be a corpse that reads "running" (facts of the lab). "Dying"
  // says nothing: on Xen a source dies once its guest has left.
  static bool is_dead(const Context&, const Observed& e) {
    return e.seen.activity == Activity::crashed || e.seen.pause == PauseReason::crashed;
  }
  static bool is_not_dead(const Context& c, const Observed& e) { return !is_dead(c, e); }

  static bool is_persistent(const Context& c) { return c.survey.defined.contains(c.source); }
  static bool is_transient(const Context& c) { return !is_persistent(c); }
  static bool is_defined(const Context&, const Defined& e) { return e.outcome == CallOutcome::ok; }
  static bool is_not_defined(const Context& c, const Defined& e) { return !is_defined(c, e); }
  static bool is_fit(const Context&, const TargetChecked& e) { return !first_fault(e.report); }
  static bool is_unfit(const Context& c, const TargetChecked& e) { return !is_fit(c, e); }
  static bool is_not_newest(const Context& c, const ClaimRead& e) { return !is_still_newest(c, e); }
  static bool needs_post_copy(const Context& c) {
    return c.setting.post_copy && c.outpaced && !c.post_copy && c.returned == Return::on_source &&
           !is_unpaid(c) && c.survey.at(c.source) == Seen::executing;
  }
  static bool is_through(const Context& c) { return !needs_post_copy(c); }

  // clang-format off
  using transition_table = Rows<
    // R8: export before migrate.
    Row<Idle,      Called,        Exporting, Do<export_source>>,
    Row<Exporting, Exported,      Checking,  Do<check_target>, When<is_saved<Exported>, is_persistent>>,
    Row<Exporting, Exported,      Done,      Do<give<Return::refused>>, When<is_not_saved<Exported>>>,
    // S1b: only a definition tells later that the source ran on past its copy and is off now.
    Row<Exporting, Exported,      Persisting, Do<define_source>, When<is_saved<Exported>, is_transient>>,
    Row<Persisting, Defined,      Checking,  Do<check_target>, When<is_defined>>,
    Row<Persisting, Defined,      Done,      Do<give<Return::refused>>, When<is_not_defined>>,
    // Section 5: "determine the target host and validate it is an appropriate target host".
    Row<Checking,  TargetChecked, Claiming,  Do<link_moving>, When<is_fit>>,
    Row<Checking,  TargetChecked, Done,      Do<refuse>, When<is_unfit>>,
    // Section 4, NO-OP: the flag of the 2008 design is the claim; it is written before the first byte moves.
    Row<Claiming,  ClaimLinked,   Rereading, Do<keep_linked, ask_claim>, When<link_is<LinkOutcome::won>>>,
    Row<Claiming,  ClaimLinked,   Done,      Do<give<Return::overtaken>>, When<link_is_doubtful>>,
    Row<Claiming,  ClaimLinked,   Done,      Do<refuse>, When<link_is<LinkOutcome::failed>>>,
    // Section 3: migrate suspends the domain and copies its memory, migrate -live copies iteratively first.
    Row<Rereading, ClaimRead,     Copying,   Do<arm<Timer::migration_limit>, watch_source, start_copy>, When<is_still_newest>>,
    Row<Rereading, ClaimRead,     Done,      Do<give<Return::overtaken>>, When<is_not_newest>>,
    // R6: after every attempt, whatever it returned, both sides are observed and settled.
    Row<Copying,   Migrated,      Settling,  Do<note_end, unwatch_source, disarm, call<Table::settling>>>,
    // R11: abort at the time limit, through the hypervisor; a killed client would not stop the copy.
    Row<Copying,   Expired,       Aborting,  Do<abort_job>, When<is<Timer::migration_limit>>>,
    // R10: a guest that dies in mid-copy is not carried along; settling then knows that it is dead.
    Row<Copying,   Observed,      Aborting,  Do<note_death, abort_job>, When<is_dead>>,
    Row<Copying,   Observed,      Stay,      Do<note_resume>, When<is_not_dead>>,
    Row<Aborting,  Observed,      Stay,      Do<note_death>, When<is_dead>>,
    Row<Aborting,  Observed,      Stay,      none, When<is_not_dead>>,
    Row<Aborting,  JobAborted,    Stay>,
    Row<Aborting,  Expired,       Stay,      Do<abort_job>, When<is<Timer::migration_limit>>>,
    Row<Aborting,  Migrated,      Settling,  Do<unwatch_source, disarm, call<Table::settling>>>,
    Row<Settling,  Returned,      Done,      Do<forget_end, pass_on>, When<is_through>>,
    // R17: libvirt cannot let a post-copy arrive paused. So it is a migration of its own, after one that was
    // outpaced and settled, under a claim that says so before the first byte moves.
    Row<Settling,  Returned,      Checking,  Do<forget_end, turn_to_post_copy, check_target>, When<needs_post_copy>>
  >;
  // clang-format on
};

}  // namespace xvm
