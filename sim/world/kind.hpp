// What can happen next in a simulated cluster, by kind (sim/world/choice.hpp).
#pragma once

#include "model/vocabulary/enum_text.hpp"

namespace xvm::sim {

enum class Kind : std::uint8_t {
  // A method of domain on node; probe: the run of a probe.
  begin,         // its process starts
  land,          // the open request in slot is carried out
  deliver,       // its answer arrives
  give_up,       // nobody answered in time
  lose,          // fault: the answer, or the request
  impatient,     // the wait for an idle job is over, and it is still busy
  expire,        // detail: the Timer
  audit,         // slot: the watched node is looked at
  time_over,     // the method's own budget is over
  tell_end,      // the cluster manager hears of the end
  lock_refused,  // the method waited in vain for the lock of another one
  agent_killed,  // fault
  // A domain on a node.
  life,        // detail: fakes::Ask
  grace_over,  // PROBE_GRACE; slot: of which boot, this one or the one before
  unknown_grace_over,
  // A domain.
  turn,       // detail: fakes::Turn of its migration
  late,       // slot: the abandoned call lands
  vanish,     // slot: it never will
  rgm_timer,  // slot, detail: which
  data_cut,   // fault
  data_back,
  command,  // fault: detail: rgm::Verb or pacemaker::Verb; more, slot: of a score
  // An administrator's virsh, and what else happens to a domain.
  by_hand,         // node, detail: fakes::Ask; slot 1: to put something right again
  hand_migrate,    // from node, slot: to that one
  behaviour,       // node, detail: fakes::Behaviour of the guest that is active there
  plugin,          // detail: Plugin
  claim_torn,      // the newest claim file cannot be read any more
  claim_mended,    // detail: Mending
  register_again,  // the definition is written anew and exported
  name_taken,      // another guest of its name is defined on the node
  name_freed,
  obstacle,  // detail: fakes::Obstacle; none: no longer
  outpaces,  // a copy of its memory does not end
  keeps_pace,
  // The cluster. domain is no_domain.
  fence,  // the node is proven dead: the cluster manager hears of it
  boot_host,
  join,
  start_daemon,
  thaw_daemon,
  thaw_host,
  heal,  // slot: from node to that one
  admin_back,
  admin_back_here,
  evacuated,  // timer of the cluster manager
  fencing_works,
  admin_fresh,  // the node reads what is there
  // Faults of the cluster.
  crash_host,
  freeze_host,
  kill_daemon,
  freeze_daemon,
  cut,  // slot: from node to that one
  isolate,
  admin,  // detail: Admin
  admin_lost_here,
  declare_dead,  // somebody confirms the death of a node that goes on
  fencing_fails,
  admin_stale,    // the node reads what is there now, whatever comes
  admin_emptied,  // claims and exports are gone
  // Of Pacemaker alone.
  stack_timer,        // of no resource: node, slot, detail: which
  start_corosync,     // with Pacemaker; they join
  kill_corosync,      // fault
  respawn,            // fault: detail: the daemon of Pacemaker that is killed there and comes back
  claim_rolled_back,  // fault, of a domain: its newest claim is lost, and the one before it counts
  // The definition of a domain, on a node (sim/definitions).
  change,            // fault: detail: Alteration
  announced_change,  // fault: the same inside `xvm change`
  change_confirmed,  // ... which ends
  change_saved,      // by the watcher
  kill_watcher,      // fault
  start_watcher,
  state_lost,         // fault: the versions that the node keeps
  definition_chosen,  // detail: Chosen
  // The storage of a domain, on a node.
  hindrance,  // detail: the Reason that keeps it from booting there; none: no longer
  // The node controller and the commands of xvm, about a domain (sim/world/controller.hpp).
  service_look,   // at all guests, listed with the first; detail: News
  call_step,      // slot: Process; detail: its jobs::Call
  call_timeout,   // the same
  monitor_wakes,  // detail: Wake
  xvm_migrate,    // fault: to node
  xvm_cancel,     // fault
  xvm_restart,    // fault: on node, or where it is
  kill_command,   // fault
  autostart,      // fault: it is turned on there
  // ... and about a node.
  kill_service,  // fault
  restart_service,
  stop_pacemaker,  // fault
  signal_pacemaker,
  storage_look,  // of the watcher, at all guests of the node, for the sake of this domain
  // A start that waits for ADMIN (model/storage/admin_lease.hpp). Saved paths number the kinds, so
  // new ones come last.
  admin_answers,
  admin_timeout,
  // More of the controller.
  command_look,
  service_commit,
  leave_ends,   // detail: 1 at its timeout
  job_command,  // fault: detail: JobCommand
  // The network of all guests on a node (model/node/health.hpp).
  uplink_down,  // fault
  uplink_up,
  // The lease of a job (sim/world/job_lease.hpp), and the scheduler as a controller asks it.
  lease_expires,
  forecast_fails,  // fault
  forecast_works,
  heartbeat_missed,  // detail 1: not yet, says the clock (sim/timed/service_heartbeats.hpp)
  command_timeout,
  // The memory that a node has for the protected guests (sim/world/capacity_view.hpp).
  memory_taken,  // fault
  memory_freed,
  // A backup of a domain, and the deadline of a node that stops (sim/world/backup_wait.hpp).
  copies_end,
  backup_begins,  // fault
  backup_ends,
  backup_look,  // slot: the migration that waits; detail: 1 when only the copy's time is left
  // Only in runs with a clock, which has the agent's notes and gives the details (sim/timed).
  vitality,             // fault: node; detail: fakes::Boot; ready: no longer
  pulse_look,           // of a stop at a guest that was found hung
  progress_look,        // slot: the migration; detail: CopyVerdict
  resumes_fail,         // fault: node; detail 0: no longer
  storage_outage,       // fault: the storage of a domain hangs on all nodes
  host_look,            // of the units that stop with their host (sim/world/host_shutdown.hpp)
  room_look,            // of a migrate_to, at its target (sim/world/departure.hpp)
  reservation_expires,  // node; listed with the first domain
  guard_stops,          // the same (sim/world/storage_guard.hpp)
  restart_demanded,     // fault: node; detail: Demand (sim/world/restart_demand.hpp)
  reconfigure,          // fault: detail: Reconfiguration
};

constexpr bool is_of_controller(Kind kind) {
  return (kind >= Kind::service_look && kind <= Kind::storage_look) ||
         (kind >= Kind::command_look && kind <= Kind::copies_end) || kind == Kind::host_look ||
         kind == Kind::reconfigure;
}

constexpr bool is_of_definitions(Kind kind) {
  return kind >= Kind::change && kind <= Kind::definition_chosen;
}

// What Kind::job_command stands for.
enum class JobCommand : std::uint8_t {
  migrate,
  migrate_with_consent,
  cancel,
  stop,
  force_stop,
  start,
  restart,
  restore,  // of a configuration that was saved while the last job was queued
  drain,
  drain_with_consent,
  undrain,
  leave,      // systemctl stop pacemaker
  power_off,  // systemctl poweroff
  rebalance,
};

// `xvm rule`, `set` and `capacity` (sim/world/reconfiguration.hpp). A rule's partner is the guest
// before it, and takes the place of an earlier rule between the two.
enum class Reconfiguration : std::uint8_t {
  should_be_apart,
  should_be_together,
  must_be_apart,
  must_be_together,
  no_rule,
  high_priority,
  low_priority,
  capacity_on,
  capacity_off,
};

// How an administrator has Pacemaker restart a healthy guest.
enum class Demand : std::uint8_t { none, failed_by_hand, changed_parameter };

enum class Alteration : std::uint8_t {
  edit,      // of anything but its disk
  restore,   // an edit of a domain that is off, which names an image from a backup
  snapshot,  // external: the guest goes on in an overlay
  commit,    // ... and returns to the image beneath
  pivot,     // to a copy of its image
};

// How an administrator answers a boot that was refused.
enum class Chosen : std::uint8_t { last_written, stored };

// The administrative file system as all nodes share it. A node may have lost it alone.
enum class Admin : std::uint8_t { served, silent, read_only, full, gone };

// What the plugin probe of a domain makes of its guest (2008 design, section 6).
enum class Plugin : std::uint8_t { well, unwell, complete_failure, giveover, silent, broken };

// How an administrator deals with a claim file that nobody can read.
enum class Mending : std::uint8_t { restore, remove };

}  // namespace xvm::sim
