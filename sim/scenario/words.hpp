// The vocabulary of the scenario language: what can be done to a cluster and what can be true of
// it, one row for each. docs/developers/scenarios.md is held to these rows.
//
//   for (const DeedRow& row : deed_rows()) fmt::print("{}: {}\n", row.shape, row.says);
//
// In a shape, words in capitals are holes (enum Hole); all others stand for themselves.
#pragma once

#include "model/vocabulary/enum_text.hpp"
#include "model/vocabulary/method.hpp"
#include "sim/world/kind.hpp"

#include <span>

namespace xvm::sim {

enum class DeedWord : std::uint8_t {
  // administrators
  online,
  offline,
  switch_to,
  remaster,
  evacuate,
  restart,
  enable,
  disable,
  quiesce,
  quiesce_kill,
  clear,
  unmonitor,
  monitor,
  suspend_group,
  resume_group,
  validate,
  move,
  ban,
  unban,
  standby,
  unstandby,
  unmanage,
  manage,
  cleanup,
  score,
  confirm,
  // by hand, behind the cluster's back
  virsh_start,
  virsh_create,
  virsh_destroy,
  virsh_shutdown,
  virsh_suspend,
  virsh_resume,
  virsh_undefine,
  virsh_define,
  virsh_managedsave,
  virsh_managedsave_remove,
  virsh_domjobabort,
  virsh_define_another,
  virsh_undefine_another,
  virsh_migrate,
  // hosts and daemons
  power_off,
  boot,
  freeze,
  thaw,
  kill_libvirtd,
  start_libvirtd,
  freeze_libvirtd,
  thaw_libvirtd,
  kill_corosync,
  kill_pacemakerd,
  kill_controld,
  fencing_fails,
  fencing_works,
  declare_dead,
  // network
  cut_one_way,
  cut_both_ways,
  isolate,
  heal,
  heal_one_way,
  cut_libvirtd,
  silence_libvirtd,
  heal_libvirtd,
  cut_copies,
  heal_copies,
  // the administrative file system
  admin_silent,
  admin_read_only,
  admin_full,
  admin_gone,
  admin_stale,
  admin_torn,
  admin_emptied,
  admin_stale_on,
  admin_fresh_on,
  tear_claim,
  mend_claim,
  roll_back_claim,
  admin_back,
  admin_lost_on,
  admin_back_on,
  // agents, guests, migrations
  kill_agent,
  lose_call,
  kill_probe,
  lose_call_number,
  lose_probe_call,
  guest_crashes,
  guest_powers_off,
  guest_reboots,
  guest_hangs,
  guest_obeys,
  guest_slows,
  guest_io_error,
  guest_outpaces,
  guest_keeps_pace,
  kill_emulator,
  plugin_says,
  plugin_hangs,
  plugin_missing,
  register_domain,
  cut_migration,
  mend_migration,
  meet_obstacle,
  // definitions and disks
  virsh_edit,
  restore_image,
  virsh_snapshot,
  virsh_blockcommit,
  virsh_blockcopy,
  announce_snapshot,
  announce_blockcommit,
  announce_blockcopy,
  finish_change,
  kill_watcher,
  start_watcher,
  lose_versions,
  choose_image,
  choose_stored,
  // storage
  storage_locked,
  storage_late,
  storage_in_use,
  storage_behind,
  storage_ready,
  // the service and the commands of xvm
  xvm_migrate,
  xvm_cancel,
  xvm_restart,
  xvm_restart_on,
  kill_xvm,
  autostart,
  kill_service,
  stop_pacemaker,
  start_pacemaker,
  job_migrate,
  job_migrate_with_consent,
  job_cancel,
  job_stop,
  job_force_stop,
  job_start,
  job_restart,
  job_restore,
  job_drain,
  job_drain_with_consent,
  job_undrain,
  job_leave,
  job_rebalance,
  uplink_down,
  uplink_up,
  forecast_fails,
  forecast_works,
  memory_taken,
  memory_freed,
  backup_begins,
  backup_ends,
  guest_locks_up,
  guest_is_busy,
  guest_responds,
  resumes_fail,
  resumes_work,
  storage_outage,
  shut_down_host,
  fail_by_hand,
  change_parameter,
  should_be_apart,
  should_be_together,
  must_be_apart,
  must_be_together,
  no_rule,
  high_priority,
  low_priority,
  capacity_on,
  capacity_off,
  nothing,
};

enum class ConditionWord : std::uint8_t {
  // where a domain is
  runs_on,
  runs,
  runs_nowhere,
  is_off,
  is_paused,
  is_incomplete,
  is_crashed,
  is_defined,
  is_undefined,
  defined_only_on,
  booted_times,
  kept_memory,
  lost_memory,
  // migrations
  migrates,
  migrates_phase,
  // nodes
  node_up,
  node_down,
  node_member,
  node_gone,
  // what the cluster manager says
  group_online,
  group_offline,
  group_starting,
  group_stopping,
  group_stop_failed,
  group_faulted,
  // methods
  method_begins_on,
  method_begins,
  method_ends_on,
  method_ends,
  method_asks_on,
  method_asks,
  method_did_on,
  method_did,
  method_ended_because,
  method_ended,
  method_ran_on,
  method_ran,
  sequence_of,
  sequence,
  // claims
  claim_none,
  claim_held,
  claim_released,
  claim_moving,
  claim_condemned,
  // definitions and disks
  uses_image,
  has_edit,
  edit_reported,
  // the service
  is_held,
  is_protected,
  // all
  all_quiet,
  no_recovery,
};

// What fills a hole. The spelling in shapes is that of EnumText<Hole>.
enum class Hole : std::uint8_t {
  domain,
  node,
  number,    // 0..65535
  method,    // Work
  request,   // Request
  phase,     // fakes::Phase
  result,    // Result
  reason,    // Reason
  excuse,    // Excuse
  steps,     // METHOD NODE, METHOD NODE + METHOD NODE
  obstacle,  // fakes::Obstacle
};

// Methods as both cluster managers call them.
enum class Work : std::uint8_t {
  validate,
  start,
  stop,
  probe,
  boot,
  monitor,
  migrate_to,
  migrate_from,
  reconcile,
  adopt,
  job,
};

// What a method asks of hypervisors, of ADMIN, of the cluster manager and of its own host.
enum class Request : std::uint8_t {
  facts,
  silence,
  read,
  link,
  save,
  quarantine,
  observe,
  witness,
  define,
  shutdown,
  create,
  resume,
  destroy,
  undefine,
  migrate,
  abort,
  idle,
  check,
  plugin,
  inspect,
};

// Why a domain need not run at the end of a file (L1). Each is true of the world, or the file
// fails.
enum class Excuse : std::uint8_t {
  disabled,
  offline,
  quiesced,
  suspended,
  unmanaged,
  stop_failed,
  start_failed,
  not_monitored,
  restarts_used_up,
  fencing_failed,
  no_quorum,
  no_eligible_node,
  admin_lost,
  claim_torn,
  definition_lost,
  name_taken,
  managed_save,
  paused,
  powered_off,
  silent_peer,
  log_only,
};

// Under which cluster managers a word exists.
enum class Under : std::uint8_t { both, gds, pacemaker };

template <class Word>
struct WordRow {
  Word word;
  std::string_view shape;
  std::string_view says;
  Under under = Under::both;
};
using ConditionRow = WordRow<ConditionWord>;

// What a deed is to the simulated cluster: one choice (sim/world/choice.hpp) of this kind.
struct Change {
  static constexpr std::uint8_t any = 0xff;   // the deed's own words say which, or there is none
  static constexpr std::uint8_t none = 0xfe;  // this cluster manager knows no such command

  Kind kind = Kind::begin;  // begin: several choices (sim/replay/acting.cpp)
  std::uint8_t gds = any;   // the choice's detail under this cluster manager
  std::uint8_t pacemaker = any;
  bool to_probe = false;  // and not to the method that runs

  constexpr std::uint8_t detail(Engine engine) const {
    return engine == Engine::gds ? gds : pacemaker;
  }
};

// What of a node's network is cut or healed alone: the detail of Kind::cut and Kind::heal.
enum class Ports : std::uint8_t { all, libvirtd, answers, copies };

// Whether the simulated cluster can do it, or real nodes (ci/lab do), or both.
enum class Where : std::uint8_t { anywhere, simulated, real_nodes };

// All that is known of a deed: parser, printer, the recorder of runs, simulated and real clusters
// go by it.
struct DeedRow {
  DeedWord word;
  std::string_view shape;
  std::string_view says;
  Under under = Under::both;
  Change change{};
  DeedWord undo = DeedWord::nothing;  // ends it, with the same names; nothing: it ends by itself
  Where where = Where::anywhere;
};

// Whether a table has one row for each enumerator up to `last`, in their order.
template <auto key, auto last, class Rows>
constexpr bool is_one_row_each(const Rows& rows) {
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (static_cast<std::size_t>(rows[i].*key) != i) return false;
  }
  return rows.size() == static_cast<std::size_t>(last) + 1;
}

// In the order of their enumerators.
std::span<const DeedRow> deed_rows();
std::span<const ConditionRow> condition_rows();
std::span<const std::string_view> excuse_meanings();  // in the order of Excuse

inline const DeedRow& row_of(DeedWord word) { return deed_rows()[static_cast<std::size_t>(word)]; }
inline const ConditionRow& row_of(ConditionWord word) {
  return condition_rows()[static_cast<std::size_t>(word)];
}

}  // namespace xvm::sim

namespace xvm {
template <>
struct EnumText<sim::Hole> {
  static constexpr std::array text{"DOMAIN"sv,  "NODE"sv,  "NUMBER"sv,  "METHOD"sv,
                                   "REQUEST"sv, "PHASE"sv, "RESULT"sv,  "REASON"sv,
                                   "EXCUSE"sv,  "STEPS"sv, "OBSTACLE"sv};
};
static_assert(enum_count<sim::Hole> == static_cast<std::size_t>(sim::Hole::obstacle) + 1);
template <>
struct EnumText<sim::Work> {
  static constexpr std::array text{"validate"sv,  "start"sv,   "stop"sv,       "probe"sv,
                                   "boot"sv,      "monitor"sv, "migrate_to"sv, "migrate_from"sv,
                                   "reconcile"sv, "adopt"sv,   "job"sv};
};
static_assert(enum_count<sim::Work> == static_cast<std::size_t>(sim::Work::job) + 1);
}  // namespace xvm
