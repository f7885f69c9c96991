// Methods, engines and what an administrator configured: everything that is fixed for the time of
// one method call.
//
//   Setting s{.method = Method::stop, .engine = Engine::gds, .self = NodeId{0},
//             .nodes = NodeSet::first(2), .failover = FailoverType::migrate_live};
#pragma once

#include "model/vocabulary/claim.hpp"
#include "model/vocabulary/enum_text.hpp"

namespace xvm {

// --- method --------------------------------------------------------------------------------------

// The named timers. The machines never know milliseconds; the driver and the timed world turn names
// into deadlines (methods/time_plan.hpp), the explorer into choices.
enum class Timer : std::uint8_t {
  graceful,         // end of the graceful phase of a shutdown (R11: 70 %)
  repeat,           // send the graceful request again, or look again
  immediate,        // end of the immediate phase (R11: 25 %)
  migration_limit,  // abort the copy (R11)
  settle_poll,      // look at both sides again
  settle_limit,     // settled or given up (R11: 50 % of B)
  reboot_gap,       // probe on Xen: a guest that reboots is back by then, as a new domain
  storage_limit,    // start: the end of the wait for the guest's storage (R20)
};

enum class Method : std::uint8_t { validate, start, stop, probe, hand_over, take_over, reconcile };

// The cluster manager that calls us (docs/developers/methods.md).
enum class Engine : std::uint8_t { gds, pacemaker };

// FAILOVER of the configuration file (2008 design, sections 3 and 8).
enum class FailoverType : std::uint8_t { normal, migrate, migrate_live };
template <>
struct EnumText<FailoverType> {
  static constexpr std::array text{"normal"sv, "migrate"sv, "migrate -live"sv};
};

// ON_MIGRATE_FAIL: what becomes of a guest whose migration has failed (2008 design, section 5:
// shutdown).
enum class OnMigrateFail : std::uint8_t { shutdown, stay };

// ON_POWEROFF: what a probe says of a guest that powered itself off (2008 design, section 6: shut
// off is restartable).
enum class OnPoweroff : std::uint8_t { restart, stay };

// ON_IO_ERROR: what a probe makes of a guest that the hypervisor paused because its disk failed.
enum class OnIoError : std::uint8_t { leave, resume, restart, move };

// What a stop means, decided from cluster facts.
enum class StopIntent : std::uint8_t { disable, restart, evacuate, giveover, switch_over };
template <>
struct EnumText<StopIntent> {
  static constexpr std::array text{"disable"sv, "restart"sv, "evacuate"sv, "giveover"sv,
                                   "switch"sv};
};

// What a method call is told before its first step; constant until it finishes.
struct Setting {
  Method method = Method::probe;
  Engine engine = Engine::gds;
  NodeId self = NodeId::none;
  NodeSet nodes = {};  // the resource's node list, self included
  FailoverType failover = FailoverType::normal;
  OnMigrateFail on_migrate_fail = OnMigrateFail::shutdown;
  NodeId hand_over_to = NodeId::none;  // Pacemaker's migrate_target; hand-over only
  bool strict_peers = false;           // R3: a silent member refuses a start
  bool has_plugin = false;             // PLUGIN_PROBE is configured
  bool allow_201 = false;              // a plugin may ask for an immediate failover
  bool booting = false;                // probe: PROBE_GRACE since the start is not over
  bool starting = false;               // probe: a start still runs on this node, or the last failed
  OnPoweroff on_poweroff = OnPoweroff::restart;
  bool reboots_in_gap = false;      // probe: a guest that reboots is gone for 1-2 s (Xen)
  bool unknown_grace_over = false;  // probe: UNKNOWN_GRACE passed since the first unknown (R2)
  bool release_owed = false;        // node-local debt: a stop could not link its release (R1)
  Claim last_seen = {};             // node-local: the newest claim this node ever read
  bool resumes_first = false;  // R7: a copy that is evidently the guest runs on before its claim
  bool post_copy = false;      // R17: a guest that outpaces its copy moves ahead of its memory
  bool migrates_on_io_error = false;  // R10: a guest that its disk paused migrates as it is
  bool retries_io = false;  // ... and then tries its disk again: ON_IO_ERROR is not "leave"
  bool examines = false;    // probe: storage and heartbeat count too
  bool is_initial = false;  // probe: Pacemaker's first one, which asks whether the guest is here
  OnIoError on_io_error = OnIoError::leave;
  bool inspects_domain = false;  // start: it boots no domain that validate refuses
  bool doubts_claim = false;     // stop, reconcile: there may be a migration that it does not show
  bool may_refuse = false;       // stop: Pacemaker asks, and no monitor has found the guest failed
  bool destroy_owed = false;     // stop, node-local debt: a failed migration may have left a copy
  bool was_absent = false;       // start: Pacemaker orders it, so it had found no guest here
  std::uint8_t plugin_retries = 0;   // probe: failures of the plugin in a row that restart nothing
  std::uint8_t plugin_failures = 0;  // probe, node-local: those in a row before this probe

  friend constexpr bool operator==(const Setting&, const Setting&) = default;
};

// A store that has less than this node once read has lost claims, or shows old ones.
constexpr bool is_behind(const Claim& read, const Setting& setting) {
  return read.epoch < setting.last_seen.epoch;
}

// How a method ended and why, in bounded words that logs, metrics and tests share. Texts for people
// are made from these by the programs.

// The result of a method, before an engine turns it into an exit code.
enum class Result : std::uint8_t {
  success,      // postcondition observed (S4)
  failed,       // postcondition not reached
  unhealthy,    // probe: restart the domain (GDS 100)
  not_running,  // probe: proven not active here (GDS 100, Pacemaker 7)
  degraded,     // probe: healthy but somebody should look (GDS 0 + status DEGRADED)
  plugin,       // probe: pass the plugin's exit status through
};

enum class Reason : std::uint8_t {
  none,
  // start
  started,
  already_running,   // manually started or started before: tolerated
  migrated_here,     // NO-OP start: the domain arrived by migration
  paused_tolerated,  // complete, paused by somebody, ours
  admin_unreadable,
  admin_unwritable,
  peer_not_proven,   // R3: a node that must be proven inactive gave no proof
  online_elsewhere,  // R3: a copy on a member where the engine says online or pending
  self_unknown,      // the local hypervisor gave no answer
  no_definition,     // neither defined here nor exported
  export_failed,
  not_executing,     // created, yet not seen executing
  nothing_arrived,   // take-over: no migrated copy here
  managed_save,      // R8: a member keeps the guest's memory, saved by hand: people decide
  looked_too_often,  // the world changed at every look
  // stop
  stopped,
  not_here,       // NO-OP stop: nothing here and the claim is not ours
  migrated_away,  // NO-OP stop after a migration
  still_active,
  job_busy,      // R14: a call for this domain has not ended
  stayed_put,    // ON_MIGRATE_FAIL=stay: the guest runs on at the source
  nowhere_else,  // no other member could boot the guest: it runs on at the source
  called_off,    // an administrator called the move off: the guest runs on at the source
  unsettled,     // a migration could not be settled in time
  migration_failed,
  nowhere,  // hand-over: the domain runs on neither side
  // probe
  healthy,
  healthy_paused,
  unknown_within_grace,
  unknown_too_long,
  emulator_alive,  // hypervisor silent, second witness says alive
  emulator_gone,   // hypervisor silent, second witness says gone
  shut_off,
  guest_crashed,
  absent_here,
  powered_off,        // ON_POWEROFF=stay: the guest switched itself off and is left so
  claimed_elsewhere,  // runs here although the newest claim names another node
  plugin_said,
  plugin_timed_out,
  plugin_broken,
  still_booting,
  // validate
  valid,
  invalid_host,
  invalid_domain,
  invalid_admin,
  invalid_policy,
  // reconcile
  nothing_to_do,
  settled,
  swept,
  debts_left,
  method_running,
  overlap,  // executing here and at the claim's owner
  // start, R18
  definition_outdated,  // a newer definition exists, and cannot be fetched
  change_unconfirmed,   // a change was announced, and its node died before it was confirmed
  disk_in_doubt,        // another image may hold the guest's last writes
  // start, R20
  disk_locked,          // another process holds the lock of an image, or a dead node's lease does
  storage_unavailable,  // a disk is missing or does not answer; probe: a read hangs or fails
  mirror_in_use,        // a DRBD peer is still Primary
  mirror_behind,        // this side of a DRBD mirror may lack writes
  // probe
  mirror_degraded,  // the guest's writes do not reach every side of its mirror
  // stop, R23
  stop_refused,  // only a failure of something else asked for it: the guest runs on
  // start, R26
  tpm_unavailable,  // the guest would find a blank or outdated TPM
};

// --- exit code -----------------------------------------------------------------------------------

// A method's end as the exit code that an OCF resource agent gives (docs/developers/methods.md): 0
// OCF_SUCCESS, 1 OCF_ERR_GENERIC, 7 OCF_NOT_RUNNING. Production and the simulated cluster share it.
//
//   ocf_exit_code(Result::not_running, 0) == 7

// A method's end as the exit code that GDS expects: start, stop, validate 0 or 1;
// a probe 0 healthy, 1..100 severity, 201 immediate failover. Production and the simulated cluster
// share it.
//
//   gds_exit_code(Result::not_running, 0) == 100

// `plugin` is what the plugin probe returned; it counts with Result::plugin alone.
constexpr std::uint8_t gds_exit_code(Result result, std::uint8_t plugin) {
  constexpr std::uint8_t complete_failure = 100;
  switch (result) {
    case Result::success:
    case Result::degraded: return 0;
    case Result::failed: return 1;
    case Result::unhealthy:
    case Result::not_running: return complete_failure;
    case Result::plugin: return plugin;
  }
  return 1;
}

// `plugin` is what the plugin probe returned; it counts with Result::plugin alone. An OCF agent has
// no severities: every complaint of a plugin is an error.
constexpr std::uint8_t ocf_exit_code(Result result, std::uint8_t plugin) {
  constexpr std::uint8_t success = 0;
  constexpr std::uint8_t err_generic = 1;
  constexpr std::uint8_t not_running = 7;
  switch (result) {
    case Result::success:
    case Result::degraded: return success;
    case Result::failed:
    case Result::unhealthy: return err_generic;
    case Result::not_running: return not_running;
    case Result::plugin: return plugin == 0 ? success : err_generic;
  }
  return err_generic;
}

// A probe asks for another node: immediate failover, as GDS calls it.
inline constexpr std::uint8_t wants_another_node = 201;

// Pacemaker's probe (a monitor without an interval) asks whether the guest is here at all; a 0
// beside the copy that really runs would stop both. So a silent hypervisor is no "running", and an
// emulator that is proven gone is "not running".
constexpr std::uint8_t ocf_probe_exit_code(Result result, Reason reason, std::uint8_t plugin) {
  if (reason == Reason::emulator_gone) return ocf_exit_code(Result::not_running, 0);
  if (reason == Reason::unknown_within_grace) return ocf_exit_code(Result::failed, 0);
  return ocf_exit_code(result, plugin);
}

// Of a recurring monitor. OCF_ERR_INSTALLED keeps the guest from the node whose storage has failed.
constexpr std::uint8_t ocf_monitor_exit_code(Result result, Reason reason, std::uint8_t plugin) {
  constexpr std::uint8_t err_installed = 5;
  const bool is_of_disk = reason == Reason::healthy_paused || reason == Reason::storage_unavailable;
  return is_of_disk && plugin == wants_another_node ? err_installed : ocf_exit_code(result, plugin);
}

}  // namespace xvm
