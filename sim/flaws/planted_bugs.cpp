#include "sim/flaws/planted_bugs.hpp"
#include "model/machine/testing/walk.hpp"
#include "sim/explore/exploration.hpp"
#include "sim/program/simulator.hpp"
#include "sim/replay/shrink.hpp"
#include "sim/scenario/parse.hpp"

#include <algorithm>
#include <array>
#include <fstream>
#include <iterator>
#include <memory>

namespace xvm::sim {

// --- catching ------------------------------------------------------------------------------------

namespace {

using explore::Exploration;
using explore::Explored;
using explore::Outcome;

void allow(Exploration& e, std::string_view faults) {
  while (!faults.empty()) {
    const std::string_view kind = faults.substr(0, faults.find(','));
    if (kind == "all") {
      e.faults.fill(1);
    } else {
      e.faults[static_cast<std::size_t>(from_text<Fault>(kind).value())] = 1;
    }
    faults.remove_prefix(std::min(faults.size(), kind.size() + 1));
  }
}

}  // namespace

Catch catch_by_seeds(const Campaign& campaign, std::string_view trips) {
  Catch result;
  result.repeat =
      fmt::format("run --seeds {}..{} {}", campaign.first, campaign.last, repeat_words(campaign));
  for (std::uint64_t seed = campaign.first; seed <= campaign.last; ++seed) {
    const RunResult r =
        with_course(options_for(campaign, seed), [](auto& run) { return run.go(); });
    result.events += r.events;
    if (r.ok()) continue;
    result.by = what_kind(r);
    if (!result.by.starts_with(trips)) continue;
    result.is_caught = true;
    result.repeat = fmt::format("run --seed {} {}", seed, repeat_words(campaign));
    break;
  }
  return result;
}

Catch catch_by_scenario(const std::string& file, std::string_view trips) {
  Catch result;
  result.repeat = "replay " + file;
  std::ifstream stream(file, std::ios::binary);
  const Parsed parsed = parse(std::string{std::istreambuf_iterator<char>(stream), {}});
  if (!stream || !parsed) {
    result.by = "no scenario can be read there";
    return result;
  }
  const Failure failure = failure_of(*parsed);
  result.by = failure.kind;
  result.events = failure.events;
  result.is_caught = !failure.kind.empty() && failure.kind.starts_with(trips);
  return result;
}

Catch catch_by_search(const Bounds& bounds, std::string_view trips) {
  Exploration e{.formation = alike({.nodes = bounds.nodes, .domains = 1}), .cold = bounds.is_cold};
  e.formation.engine = bounds.engine;
  if (bounds.on_nodes) e.formation.pacemaker.cluster.claims = pacemaker::Claims::nodes;
  e.formation.domains[0].policy.resumes_first = true;
  e.formation.domains[0].policy.post_copy = bounds.post_copy;
  allow(e, bounds.faults);
  e.any_faults = static_cast<std::uint8_t>(bounds.most);
  e.limits.memory_bytes = bounds.megabytes << 20;
  const Explored found = explore::explore(e);
  Catch result;
  result.repeat = fmt::format("explore --nodes {} --engine {}{}{}{}", bounds.nodes,
                              to_text(bounds.engine), bounds.is_cold ? " --cold" : "",
                              bounds.faults.empty() ? "" : " --faults ", bounds.faults);
  if (bounds.most < 9) result.repeat += fmt::format(" --any-faults {}", bounds.most);
  if (bounds.on_nodes) result.repeat += " --on-nodes";
  if (bounds.post_copy) result.repeat += " --post-copy";
  result.events = found.tally.transitions;
  result.states = found.tally.states;
  result.is_complete = found.outcome == Outcome::complete;
  if (found.outcome == Outcome::violated) result.by = what_kind(found.failure);
  result.is_caught = !result.by.empty() && result.by.starts_with(trips);
  return result;
}

Catch catch_by_walks(std::uint64_t last, std::string_view trips) {
  Catch result;
  result.repeat = fmt::format("walk --last {}", last);
  for (std::uint64_t seed = 0; seed <= last; ++seed) {
    Walk walk(seed);
    const WalkEnd end = walk.run();
    result.events += walk.steps();
    if (end == WalkEnd::finished) continue;
    result.by = walk.what();
    if (!result.by.starts_with(trips)) continue;
    result.is_caught = true;
    result.repeat = fmt::format("walk --last {}", seed);
    break;
  }
  return result;
}

// --- planted bugs --------------------------------------------------------------------------------

namespace {

// The machine that stands in the 2008 design: flags instead of claims that are settled, no look at
// other nodes, and the answers of libvirt taken as they come.
constexpr FlawSet design_2008 = FlawSet{}
                                    .with(Flaw::plain_migration)
                                    .with(Flaw::outcome_believed)
                                    .with(Flaw::no_op_believed)
                                    .with(Flaw::no_peer_check)
                                    .with(Flaw::no_reread)
                                    .with(Flaw::silence_is_stopped)
                                    .with(Flaw::stragglers_forgotten)
                                    .with(Flaw::exports_late)
                                    .with(Flaw::leftovers_stay)
                                    .with(Flaw::no_sweep);

constexpr ClusterSize two_nodes{.nodes = 2, .domains = 1};

// Every single fault, and an order of an administrator with one of those that leave most behind.
constexpr std::array harmless_within{
    Bounds{.faults = "all", .most = 1},      Bounds{.faults = "command,agent-kill"},
    Bounds{.faults = "command,lost-call"},   Bounds{.faults = "command,daemon-kill"},
    Bounds{.faults = "command,guest-crash"}, Bounds{.faults = "command,admin-lost-here"}};

Campaign campaign_of(const BySeeds& s) {
  Campaign campaign;
  campaign.last = s.last;
  campaign.setup = s.setup;
  campaign.size = s.size;
  campaign.fault = s.fault;
  return campaign;
}

constexpr PlantedBug bug(Flaw f, std::string_view rule, std::string_view mistake,
                         const Finds& finds) {
  return {to_text(f), FlawSet{}.with(f), rule, mistake, finds, {}};
}

// It does no harm in a cluster, because of what stands behind it.
constexpr PlantedBug harmless(Flaw f, std::string_view rule, std::string_view mistake,
                              std::string_view walks_trip, std::string_view behind) {
  return {to_text(f), FlawSet{}.with(f), rule, mistake, {.walks = {walks_trip}}, behind};
}

using F = Flaw;

constexpr std::string_view s10 = "S10-superseded-boot";

constexpr std::string_view s11 = "S11-healthy-rebooted";
constexpr std::string_view l2 = "L2: left unwatched";

constexpr BySeeds protected_seeds(std::string_view trips) {
  return {.trips = trips, .setup = Setup::protect, .last = 200};
}

constexpr std::array leave_calls_behind{Fault::daemon_freeze, Fault::agent_kill};
constexpr std::array lose_exports{Fault::admin_emptied, Fault::state_lost};

constexpr std::array bugs{
    PlantedBug{"design-2008",
               design_2008,
               "all",
               "is built as the 2008 design reads",
               {.seeds = {.trips = "S2-defined-twice", .last = 40},
                .scenario = {"S1-two-execute", "migration/finish-reply-lost.scn"},
                .search = {"S1b-paused-beside-another", {.faults = "all", .most = 1}},
                .walks = {"S4: stop"},
                .properties = {"S4-unproven-stop"}},
               {}},
    // --- claims ----------------------------------------------------------------------------------
    bug(F::no_reread, "R4", "acts on the claim that it once read, without reading it again",
        {.seeds = {.trips = "S7-act-of-old-epoch", .size = two_nodes, .last = 40},
         .search = {"S7-act-of-old-epoch", {.faults = "command,lost-call"}},
         .walks = {"R4: act without"},
         .properties = {"S7-act-of-old-epoch", Engine::pacemaker}}),
    bug(F::boots_unclaimed, "R3", "boots the guest without a claim that says whose it is",
        {.seeds = {.trips = "S2-defined-twice", .setup = Setup::pacemaker, .last = 400},
         .scenario = {"expect web is online on n2",
                      "cluster/frozen-daemon-is-stopped-by-its-emulator.scn"},
         .walks = {"R4: create"},
         .properties = {"S2-defined-twice", Engine::pacemaker}}),
    bug(F::old_claim_believed, "R14", "boots under a claim that an earlier method linked",
        {.scenario = {"S1-two-execute", "rules/a-claim-of-a-killed-stop-is-not-booted-past.scn"}}),
    bug(F::resumes_before_claim, "R7", "resumes either copy ahead of its claim, whoever made it",
        {.scenario = {"expect web runs nowhere", "migration/admin-full-at-the-commit.scn"},
         .walks = {"R4: act without"}}),
    bug(F::lost_write_believed, "R4", "goes by a claim that it wrote and that the cluster has lost",
        {.seeds = {.trips = "S7-act-of-old-epoch",
                   .setup = Setup::pacemaker,
                   .fault = "claim-rolled-back"},
         .scenario = {"S7-act-of-old-epoch", "rules/a-claim-that-was-lost-is-written-again.scn"},
         .search = {"S7-act-of-old-epoch",
                    {.faults = "guest-crash,claim-rolled-back",
                     .engine = Engine::pacemaker,
                     .on_nodes = true}}}),
    bug(F::stale_read_believed, "R3", "believes a claim that is older than one that it has read",
        {.scenario = {"expect start of web on n1 ended failed peer-not-proven",
                      "rules/an-older-claim-makes-a-start-ask-everybody.scn"}}),
    harmless(F::claim_overwritten, "R4", "writes its claim over one that it lost the race against",
             "R4: linked epoch",
             "every act reads the claim again, so the actor that was written over stops"),
    // --- start -----------------------------------------------------------------------------------
    bug(F::no_peer_check, "R3", "boots the guest without a look at the other nodes",
        {.seeds = {.trips = "S1-two-execute", .last = 60},
         .scenario = {"S1-two-execute", "threads/move-is-taken-back-in-mid-copy.scn"},
         .search = {"S2-defined-twice", {.faults = "all", .most = 1}},
         .walks = {"R3: taken over"},
         .properties = {"S2-defined-twice", Engine::pacemaker}}),
    bug(F::silent_peer_is_off, "R2, R3",
        "takes a peer that does not answer for one without the guest",
        {.scenario = {"expect start of web on n2 ended failed peer-not-proven",
                      "faults/strict-peers-wait-for-a-silent-peer.scn"},
         .walks = {"R3: taken over"}}),
    bug(F::no_op_believed, "R5", "believes the NO-OP flag of a migration without a look",
        {.seeds = {.trips = "S4-unproven-start", .last = 400},
         .scenario = {"S4-unproven-start", "rules/no-op-start-looks-first.scn"},
         .search = {"S4-unproven-start", {.faults = "command,guest-crash"}},
         .walks = {"S4: start"},
         .properties = {"S4-unproven-start"}}),
    bug(F::refuses_running_guest, "S8b", "fails to start a guest that runs already",
        {.seeds = {.trips = "S8b-good-copy-refused", .last = 20},
         .scenario = {"S8b-good-copy-refused", "design-2008/no-op-start-follows-a-no-op-stop.scn"},
         .search = {"S8b-good-copy-refused", {.faults = "command,data-cut"}},
         .properties = {"S8b-good-copy-refused"}}),
    bug(F::create_believed, "S4", "says started because the hypervisor took the call",
        {.seeds = {.trips = "S4-unproven-start", .last = 10},
         .scenario = {"S4-unproven-start", "design-2008/cluster-forms-and-web-boots.scn"},
         .search = {"S4-unproven-start", {.is_cold = true}},
         .walks = {"S4: start"},
         .properties = {"S4-unproven-start"}}),
    bug(F::exports_late, "R8", "exports the definition only after the guest has started",
        {.scenario = {"S3-definition-lost",
                      "rules/definition-is-exported-before-the-first-boot.scn"},
         .walks = {"R8: create"}}),
    bug(F::leftovers_stay, "R9", "leaves definitions on other nodes when it starts the guest",
        {.seeds = {.trips = "S2-defined-twice", .last = 60},
         .scenario = {"S2-defined-twice", "migration/agent-killed-at-the-destroy.scn"},
         .search = {"S2-defined-twice", {.faults = "all", .most = 1}},
         .properties = {"S2-defined-twice"}}),
    // --- stop ------------------------------------------------------------------------------------
    bug(F::silence_is_stopped, "R1, R2",
        "takes a hypervisor that does not answer for a stopped guest",
        {.seeds = {.trips = "S4-unproven-stop", .last = 20},
         .scenario = {"S4-unproven-stop", "faults/stop-with-a-silent-daemon.scn"},
         .search = {"S4-unproven-stop", {.faults = "command,lost-call"}},
         .walks = {"S4: stop"},
         .properties = {"S4-unproven-stop"}}),
    bug(F::destroy_believed, "R1", "says stopped because the hypervisor took the destroy",
        {.seeds = {.trips = "S4-unproven-stop", .last = 10},
         .scenario = {"S4-unproven-stop",
                      "design-2008/phased-stop-destroys-a-hung-guest-at-420-s.scn"},
         .search = {"S4-unproven-stop", {.faults = "command,agent-kill"}},
         .walks = {"S4: stop"},
         .properties = {"S4-unproven-stop"}}),
    bug(F::stragglers_forgotten, "R14",
        "says stopped while a create of the killed start still waits",
        {.scenario = {"S1-two-execute", "rules/a-create-that-waits-is-not-forgotten.scn"},
         .walks = {"R14: undefine"},
         .properties = {"S1-two-execute", Engine::pacemaker, leave_calls_behind}}),
    bug(F::undefines_unsaved, "R8", "removes the definition without an export",
        {.scenario = {"expect web runs on n2",
                      "rules/definition-is-exported-before-it-is-undefined.scn"},
         .walks = {"R8: undefine"},
         .properties = {"S3-definition-lost", Engine::gds, lose_exports}}),
    bug(F::undefines_while_moving, "R8",
        "tidies the source up while the claim is moving from there",
        {.scenario = {"S1b-stale-executes", "rules/evidence-is-not-undefined.scn"},
         .walks = {"R7: undefine"}}),
    bug(F::moving_claim_ignored, "R12", "stops without settling the migration it was killed in",
        {.scenario = {"expect stop of web on n1 ended success migrated-away",
                      "migration/answer-of-the-paid-claim-lost.scn"},
         .walks = {"R16: hand-over"}}),
    bug(F::target_left_running, "R15",
        "leaves the guest running where its last stop had migrated it, though disabled",
        {.scenario = {"expect web runs nowhere",
                      "rules/off-means-off-where-the-guest-was-migrated.scn"},
         .walks = {"R15: disabled"}}),
    bug(F::destroys_at_once, "S6", "destroys the guest without waiting for its shutdown",
        {.seeds = {.trips = "S6-destroyed-early", .last = 10},
         .scenario = {"S6-destroyed-early", "design-2008/restart-of-the-group-is-a-shutdown.scn"},
         .properties = {"S6-destroyed-early"}}),
    bug(F::never_destroys, "R11", "waits for a guest that ignores its shutdown until time is over",
        {.seeds = {.trips = "S6-overran", .last = 40},
         .scenario = {"S6-overran", "threads/shutdown-call-blocks-destroy-is-still-sent.scn"},
         .properties = {"S6-overran"}}),
    // --- migration -------------------------------------------------------------------------------
    bug(F::plain_migration, "R7", "lets libvirt set the copy going: the commit is not ours",
        {.seeds = {.trips = "S1b-stale-executes",
                   .setup = Setup::pacemaker,
                   .fault = "daemon-freeze",
                   .last = 1'000},
         .scenario = {"S1-two-execute", "migration/finish-reply-lost.scn"},
         .search = {"S1-two-execute", {.faults = "command,cut-one-way"}}}),
    bug(F::outcome_believed, "R6", "takes what the migration call returned for what happened",
        {.seeds = {.trips = "S1b-paused-beside-another", .size = two_nodes, .last = 130},
         .scenario = {"S1b-paused-beside-another", "migration/finish-reply-lost.scn"},
         .search = {"S1b-paused-beside-another", {.faults = "command,guest-crash"}},
         .walks = {"S4: hand-over"},
         .properties = {"S1b-paused-beside-another"}}),
    bug(F::stale_copy_committed, "R7", "commits a copy that its crashed source had run past",
        {.scenario = {"S1b-stale-executes", "rules/a-copy-that-was-run-past-is-condemned.scn"},
         .search = {"S1b-stale-executes", {.faults = "command,cut-one-way"}},
         .walks = {"R7: committed"}}),
    bug(F::dead_guest_committed, "R10", "commits a copy whose guest died or ran on at the source",
        {.scenario = {"expect web booted 2 times", "rules/a-dead-guest-is-not-carried-along.scn"},
         .walks = {"R7: committed", 60'000}}),
    bug(F::silent_source_is_gone, "R2", "commits the copy because the source does not answer",
        {.scenario = {"S1-two-execute", "rules/a-silent-source-may-run.scn"},
         .walks = {"R7: committed"}}),
    bug(F::resumes_without_proof, "R7", "resumes its copy while the other side gives no answer",
        {.scenario = {"expect web is paused on n2",
                      "rules/resumed-only-when-the-source-is-proven-gone.scn"},
         .walks = {"R7: resumed"}}),
    bug(F::running_copy_destroyed, "R4", "destroys the other copy although it is the one that runs",
        {.scenario = {"expect web kept its memory", "rules/the-copy-that-runs-is-kept.scn"},
         .walks = {"R4: destroyed"}}),
    bug(F::running_job_ignored, "R6", "settles while the migration still runs",
        {.scenario = {"expect never start of web asks destroy on n2",
                      "rules/settled-only-when-the-job-is-over.scn"},
         .search = {"S1b-paused-beside-another", {.faults = "command,daemon-freeze"}},
         .walks = {"R6: settled"}}),
    bug(F::unchecked_target, "section 5", "migrates to a node that nobody checked",
        {.scenario = {"expect never claim of web moving",
                      "rules/nothing-is-claimed-for-an-unfit-target.scn"},
         .walks = {"section 5: migration"}}),
    harmless(F::abandoned_call_ignored, "R14",
             "migrates to a node where a call of its own still waits", "section 5: migration",
             "a resume that lands on an incoming copy needs three faults in one stop"),
    bug(F::copy_never_aborted, "R11", "never aborts a copy that does not end",
        {.scenario = {"expect stop of web asks abort on n1",
                      "rules/a-copy-without-end-is-aborted-in-time.scn"},
         .walks = {"R11: a copy"}}),
    bug(F::sick_guest_migrates, "R10", "migrates a guest whose probe failed",
        {.seeds = {.trips = "S5-forbidden-migration", .size = two_nodes, .last = 500},
         .scenario = {"S5-forbidden-migration", "design-2008/plugin-probe-asks-for-a-failover.scn"},
         .search = {"S5-forbidden-migration", {.faults = "command,guest-power-off"}},
         .walks = {"R10: migration"},
         .properties = {"S5-forbidden-migration"}}),
    harmless(F::giveover_migrates, "R10", "migrates when the monitor gives the resource over",
             "R10: migration",
             "no cluster manager tells a giveover from a switch; that the guest is sick is found"),
    bug(F::failover_type_ignored, "section 3", "migrates a guest of FAILOVER=normal",
        {.seeds = {.trips = "S5-forbidden-migration", .size = two_nodes, .last = 40},
         .scenario = {"S5-forbidden-migration",
                      "design-2008/failover-type-normal-shuts-down-and-boots.scn"},
         .properties = {"S5-forbidden-migration"}}),
    bug(F::post_copy_taken_back, "R17", "resumes the source of a post-copy that broke",
        {.scenario = {"S1b-stale-executes", "migration/post-copy-has-no-way-back.scn"},
         .search = {"S1b-stale-executes",
                    {.faults = "command,guest-outpaces,data-cut", .post_copy = true}}}),
    // --- reconcile -------------------------------------------------------------------------------
    bug(F::no_sweep, "R9, R13", "keeps its old definition when it rejoins the cluster",
        {.seeds = {.trips = "S2-defined-twice", .last = 200},
         .scenario = {"S2-defined-twice", "cluster/node-death-is-fenced-before-the-start.scn"},
         .search = {"S2-defined-twice", {.faults = "all", .most = 1}},
         .properties = {"S2-defined-twice"}}),
    bug(F::settles_under_a_method, "R13", "settles a migration that a running stop looks after",
        {.scenario = {"expect boot of web on n2 ended success method-running",
                      "rules/a-migration-is-left-to-the-stop-that-runs-it.scn"},
         .walks = {"R13: reconcile settles"}}),
    bug(F::sweeps_without_proof, "R4", "destroys its guest because the claim names another node",
        {.scenario = {"expect boot of web on n1 ended degraded overlap",
                      "faults/false-confirmation-of-an-isolated-node.scn"},
         .walks = {"R4: swept"}}),
    // --- the runner ------------------------------------------------------------------------------
    bug(F::given_up_is_off, "R2", "takes a look that it gave up for one at a guest that is off",
        {.seeds = {.trips = "S1-two-execute", .size = two_nodes, .last = 1'000},
         .scenario = {"S1-two-execute", "cluster/frozen-daemon-is-stopped-by-its-emulator.scn"},
         .search = {"S1-two-execute", {.faults = "all", .most = 1}}}),
    // --- definitions -----------------------------------------------------------------------------
    bug(F::local_definition_wins, "R18", "boots whatever definition its own node has",
        {.seeds = {.trips = s10, .last = 200},
         .scenario = {s10, "disks/a-leftover-definition-does-not-win.scn"},
         .properties = {s10}}),
    bug(F::no_storage_check, "R18", "boots after an unclean end without a look at the storage",
        {.scenario = {s10, "disks/power-loss-right-after-a-snapshot.scn"},
         .search = {s10, {.faults = "disk-change,host-crash"}}}),
    bug(F::notice_ignored, "R18", "boots its own version although the cluster knows of a newer one",
        {.scenario = {s10, "disks/a-node-that-missed-a-change-refuses.scn"}}),
    bug(F::version_not_sent, "R18", "keeps a new version of the definition to itself",
        {.seeds = {.trips = s10, .setup = Setup::pacemaker, .last = 400},
         .scenario = {s10, "disks/a-pivot-reaches-the-other-nodes.scn"}}),
    bug(F::no_save_before_undefine, "R18", "undefines a guest that changed during its shutdown",
        {.scenario = {s10, "disks/a-pivot-during-the-shutdown-is-saved.scn"},
         .search = {"L1-needless-veto", {.faults = "disk-change,command"}}}),
    bug(F::edit_not_reported, "R18", "silently removes an edit that does not apply",
        {.seeds = {.trips = s10},
         .scenario = {s10, "disks/an-edit-on-another-node-is-reported.scn"}}),
    bug(F::unclean_end_vetoes, "R18", "refuses every boot after an unclean end",
        {.seeds = {.trips = "L1-needless-veto"}}),
    bug(F::watch_waits_for_pacemaker, "R18",
        "saves no change of a migrated guest until Pacemaker has been told",
        {.seeds =
             {.trips = s10, .setup = Setup::jobs, .size = {.nodes = 3, .domains = 2}, .last = 400},
         .scenario = {s10, "disks/a-pivot-before-pacemaker-knows-is-saved.scn"}}),
    bug(F::boots_unrecorded, "R18", "boots a guest while the directory goes on calling it stopped",
        {.scenario = {s10, "disks/no-boot-that-the-directory-misses.scn"}}),
    // --- the node controller ---------------------------------------------------------------------
    bug(F::stop_never_refused, "R23", "reboots a healthy guest whose monitor was killed",
        {.seeds = protected_seeds(s11),
         .scenario = {s11, "service/a-guest-outlives-its-monitor.scn"}}),
    bug(F::refusal_never_cleared, "R23", "leaves on-fail=block, so that no failed stop is fenced",
        {.seeds = protected_seeds(l2),
         .scenario = {"expect web is online on n1", "service/a-guest-outlives-its-monitor.scn"}}),
    bug(F::refusal_without_block, "R23", "refuses a stop without on-fail=block, and is fenced",
        {.seeds = protected_seeds(s11),
         .scenario = {s11, "service/a-guest-outlives-its-monitor.scn"}}),
    bug(F::guest_held_alone, "R24", "holds a guest, and lets Pacemaker unmount its storage",
        {.seeds = protected_seeds("S13-dependency-stopped"),
         .scenario = {"S13-dependency-stopped",
                      "dependencies/a-held-guest-keeps-its-storage.scn"}}),
    bug(F::stopped_dependents_not_held, "R24", "lets Pacemaker plan a start that can never run",
        {.seeds = {.trips = "L3-transition-loop",
                   .setup = Setup::protect,
                   .size = {.nodes = 3, .domains = 3},
                   .last = 400}}),
    bug(F::instance_not_forgotten, "R24", "gets a node fenced that has left with held storage",
        {.scenario = {"S14-fenced-for-hold", "dependencies/a-node-that-left-is-not-fenced.scn"}}),
    bug(F::hold_at_any_cost, "R24", "holds a guest where its address cannot run",
        {.scenario = {"expect web is online on n2",
                      "dependencies/a-guest-is-not-held-without-its-address.scn"}}),
    bug(F::retry_of_one_target, "R21", "only ever retries the node that Pacemaker chooses",
        {.scenario = {"expect web is online on n3", "service/a-drain-tries-the-other-nodes.scn"}}),
    bug(F::told_before_work, "R25", "leaves a copy or a shutdown to Pacemaker's transition",
        {.seeds = {.trips = "L4-told-before-work", .setup = Setup::jobs}}),
    bug(F::drain_of_one_target, "R25", "gives a drain up after its first target",
        {.scenario = {"expect job of web ran 2 times",
                      "jobs/a-failed-copy-is-no-failed-action.scn"}}),
    bug(F::arrival_not_watched, "R25",
        "lets Pacemaker unmount the storage under a guest that it does not know of",
        {.scenario = {"S13-dependency-stopped", "jobs/a-standby-waits-for-an-unknown-guest.scn"}}),
    bug(F::lease_hides_crash, "R25", "vouches for an arrived guest without asking its node",
        {.scenario = {"L5-hidden-outage", "jobs/a-crash-after-the-arrival-is-recovered.scn"}}),
    bug(F::lease_hides_restart, "R25", "keeps a restarting guest off while another one migrates",
        {.scenario = {"L5-hidden-outage", "jobs/a-migration-gives-way-to-a-restart.scn"}}),
    bug(F::restored_job_repeated, "R29", "takes a job in a restored configuration for a new one",
        {.scenario = {"S15-request-repeated", "jobs/a-restored-job-is-not-repeated.scn"}}),
    bug(F::monitor_sleeps_on_lease, "R25", "waits for libvirt's events while it vouches for a job",
        {.scenario = {"expect monitor of web", "jobs/a-monitor-sees-the-end-of-a-job.scn"}}),
    bug(F::wanted_stop_refused, "R23", "refuses a restart that an administrator has asked for",
        {.scenario = {"expect web booted", "service/a-demanded-restart-is-not-refused.scn"}}),
    bug(F::own_on_fail_ignored, "R23", "refuses a stop whose on-fail it cannot set, and is fenced",
        {.scenario = {s11, "service/a-stop-that-would-fence-is-not-refused.scn"}}),
    bug(F::full_target_ignored, "R28", "migrates a guest to a node that another has yet to leave",
        {.scenario = {"expect never", "service/a-migration-waits-for-capacity.scn"}}),
    bug(F::busy_guest_is_hung, "R2", "takes a guest for hung that is too busy to answer",
        {.scenario = {"S17-taken-for-hung", "health/a-busy-guest-is-not-hung.scn"}}),
    bug(F::hang_never_noticed, "R21", "leaves a guest alone whose kernel has locked up",
        {.scenario = {"L6-hidden-hang", "health/a-hung-guest-is-restarted-soon.scn"}}),
    bug(F::stall_never_noticed, "R11", "waits for the timeout of a copy that stands still",
        {.scenario = {"S6-stall-ignored", "migration/a-stalled-copy-is-aborted.scn"}}),
    bug(F::slow_copy_is_stalled, "R11", "aborts a copy that is only slow",
        {.scenario = {"S6-aborted-early", "migration/a-slow-copy-is-not-aborted.scn"}}),
    bug(F::copy_left_paused, "R7", "never resumes the copy that a migration has paused",
        {.scenario = {"expect web is protected",
                      "service/a-migrated-guest-is-not-left-paused.scn"}}),
    bug(F::hold_never_reviewed, "R21", "leaves a guest unmanaged although it could move by now",
        {.seeds = protected_seeds(l2),
         .scenario = {"expect web is online on n2",
                      "service/a-hold-ends-when-the-guest-can-move.scn"}}),
    bug(F::only_the_holder_rescues, "R21", "leaves a held guest down when its node has died",
        {.scenario = {"expect web runs", "service/a-held-guest-fails-over.scn"}}),
    bug(F::foreign_hold_released, "R21",
        "manages a guest again that an administrator has unmanaged",
        {.seeds = protected_seeds("S12-setting-overridden")}),
    bug(F::constraint_left_behind, "R21",
        "leaves the constraint of a killed `xvm migrate` for ever",
        {.seeds = protected_seeds(l2),
         .scenario = {"expect web is protected",
                      "service/the-service-finishes-a-killed-xvm-migrate.scn"}}),
    bug(F::cancel_without_hold, "R16", "aborts a migration while Pacemaker manages the guest",
        {.scenario = {"expect web is unmanaged",
                      "service/a-cancelled-migration-keeps-the-guest.scn"}}),
    bug(F::start_never_retried, "R21", "leaves a guest banned whose storage is back",
        {.scenario = {"expect web runs", "service/a-start-is-allowed-again.scn"}}),
    bug(F::adoption_boots, "R21", "boots a guest that has ended while it was adopted",
        {.scenario = {"S12-booted-by-adoption", "service/an-adoption-boots-nothing.scn"}}),
    bug(F::host_autostarts, "R22", "lets a host that returns start a guest that has failed over",
        {.scenario = {"S1-two-execute", "service/autostart-does-not-start-a-protected-guest.scn"}}),
    bug(F::restart_left_stopped, "R21", "leaves a guest disabled whose xvm restart was killed",
        {.scenario = {"expect web runs", "service/the-service-finishes-a-killed-xvm-restart.scn"}}),
    bug(F::migration_never_yields, "R21", "lets a crashed guest wait for an endless migration",
        {.scenario = {"expect db runs", "service/a-migration-gives-way-to-a-recovery.scn"}}),
    bug(F::neighbours_stay, "R20", "lets a node with hanging storage be fenced with all its guests",
        {.scenario = {"expect web", "service/healthy-guests-leave-hanging-storage-first.scn"}}),
    bug(F::evacuation_never_ends, "R20", "keeps a guest down while another one cannot leave",
        {.scenario = {"expect stop of db", "service/an-evacuation-has-a-timeout.scn"}})};

}  // namespace

std::span<const PlantedBug> planted_bugs() { return bugs; }

const PlantedBug* find_bug(std::string_view name) {
  const auto found =
      std::find_if(bugs.begin(), bugs.end(), [&](const PlantedBug& b) { return b.name == name; });
  return found == bugs.end() ? nullptr : &*found;
}

std::vector<Claimed> claims_of(const PlantedBug& bug) {
  const Finds& f = bug.finds;
  const std::array all{
      Claimed{Finder::seeds, f.seeds.trips}, Claimed{Finder::scenario, f.scenario.trips},
      Claimed{Finder::search, f.search.trips}, Claimed{Finder::walks, f.walks.trips},
      Claimed{Finder::properties, f.properties.trips}};
  std::vector<Claimed> claims;
  std::copy_if(all.begin(), all.end(), std::back_inserter(claims),
               [](const Claimed& c) { return !c.trips.empty(); });
  return claims;
}

Catch prove(const PlantedBug& bug, Finder engine, const std::string& scenarios) {
  plant(bug.flaws);
  const Finds& f = bug.finds;
  Catch found;
  switch (engine) {
    case Finder::seeds: found = catch_by_seeds(campaign_of(f.seeds), f.seeds.trips); break;
    case Finder::scenario:
      found = catch_by_scenario(scenarios + "/" + std::string(f.scenario.file), f.scenario.trips);
      break;
    case Finder::search: found = catch_by_search(f.search.bounds, f.search.trips); break;
    case Finder::walks: found = catch_by_walks(f.walks.last, f.walks.trips); break;
    case Finder::properties: found.by = "who asks RapidCheck"; break;
  }
  plant({});
  return found;
}

std::span<const Bounds> harmless_bounds() { return harmless_within; }

Catch search_for(const PlantedBug& bug, const Bounds& bounds) {
  plant(bug.flaws);
  Catch found = catch_by_search(bounds, "");
  plant({});
  return found;
}

}  // namespace xvm::sim
