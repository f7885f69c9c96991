// A whole cluster as one trivially copyable value: hosts, hypervisors, guests, definitions, running
// methods with their open requests, the administrative file system, the network and the cluster
// manager (docs/developers/simulator.md). A copy is a snapshot.
//
//   World33 world = form<World33>({}, scratch);      // sim/world/cluster.hpp
//   list_domain(world, 0, list);                     // sim/world/choices.hpp
//   apply(world, choice, scratch);                   // sim/world/apply.hpp
//
// W::node_capacity and W::domain_capacity are the room, node_count and domain_count what is in use.
// W::engine is the cluster manager, a choice of the type: a world under one holds nothing of the
// other. Functions that are about one of them alone take an RgmWorld or a PacemakerWorld.
//
// Two worlds are compared with ==. They are not hashed as bytes: Setting, Facts and Context of
// model/ have padding between their members; all else in here has none.
#pragma once

#include "fakes/node/migration.hpp"
#include "fakes/pacemaker/event.hpp"
#include "fakes/pacemaker/state.hpp"
#include "fakes/rgm/event.hpp"
#include "fakes/rgm/state.hpp"
#include "model/machine/context.hpp"
#include "model/node/leave.hpp"
#include "model/vocabulary/method.hpp"
#include "sim/definitions/state.hpp"
#include "sim/world/call.hpp"
#include "sim/world/controller_state.hpp"
#include "sim/world/kind.hpp"

#include <span>

namespace xvm::sim {

// What a world holds of its cluster manager when that is the Resource Group Manager with GDS, and
// what it calls its methods, timers and commands.
//
//   struct WorldOf : RgmEngine<Nodes, Domains> { ... };

namespace rgm = fakes::rgm;

struct ArmedRgmTimer {
  rgm::Timer timer{};
  std::uint16_t seconds = 0;
  constexpr std::int64_t length_us() const { return std::int64_t{seconds} * 1'000'000; }
  friend constexpr bool operator==(const ArmedRgmTimer&, const ArmedRgmTimer&) = default;
};

template <unsigned Nodes, unsigned Domains>
struct RgmEngine {
  static_assert(Domains <= rgm::max_groups);
  static constexpr Engine engine = Engine::gds;
  static constexpr unsigned node_capacity = Nodes;
  static constexpr unsigned domain_capacity = Domains;
  static constexpr unsigned timer_capacity = 5 * Nodes + 41;  // of one group
  using EngineMethod = rgm::Method;
  using EngineVerb = rgm::Verb;
  using ArmedTimer = ArmedRgmTimer;

  rgm::StateOf<Nodes, Domains> rgm{};
  std::array<std::uint16_t, Nodes> evacuated_s{};  // armed timers of no group

  friend constexpr bool operator==(const RgmEngine&, const RgmEngine&) = default;
};

constexpr bool is_probe(rgm::Method m) { return m == rgm::Method::probe; }

// What a world holds of its cluster manager when that is Corosync with Pacemaker: their own state,
// armed timers, and what the executor of fakes/pacemaker must know of fencing and of the network.
//
//   struct WorldOf : PacemakerEngine<Nodes, Domains> { ... };

namespace pacemaker = fakes::pacemaker;

struct ArmedPacemakerTimer {
  pacemaker::Timer timer{};
  std::uint32_t ms = 0;
  constexpr std::int64_t length_us() const { return std::int64_t{ms} * 1000; }
  friend constexpr bool operator==(const ArmedPacemakerTimer&,
                                   const ArmedPacemakerTimer&) = default;
};

template <unsigned Nodes, unsigned Domains>
struct PacemakerEngine {
  static_assert(Domains <= pacemaker::max_resources);
  static constexpr Engine engine = Engine::pacemaker;
  static constexpr unsigned node_capacity = Nodes;
  static constexpr unsigned domain_capacity = Domains;
  // Of one resource: operation, monitor_due, failure_expiry.
  static constexpr unsigned timer_capacity = 3 * Nodes;
  // Of no resource: token and fence_again of each node, join of each side.
  static constexpr unsigned stack_timer_capacity = 2 * Nodes + pacemaker::sides;
  using EngineMethod = pacemaker::Op;
  using EngineVerb = pacemaker::Verb;
  using ArmedTimer = ArmedPacemakerTimer;

  pacemaker::StateOf<Nodes, Domains> pacemaker{};
  // When the action of a resource on a node was launched, in seconds of any clock.
  std::array<std::array<std::uint32_t, Nodes>, Domains> began_s{};
  jobs::RequestId version = 1;  // of the configuration; 0 in a search, where it would never repeat
  std::uint32_t now_s = 0;      // whoever has a clock sets it (sim/timed)
  std::array<ArmedPacemakerTimer, stack_timer_capacity> stack_timers{};  // the first of them
  NodeSet fencing = {};      // the fence agent is called to reset these
  NodeSet no_corosync = {};  // it was killed there, and nobody started it again
  NodeSet parted = {};       // told to be apart from the others
  std::uint8_t stack_timer_count = 0;
  std::uint16_t node_memory = 0;  // that every node has for the guests
  bool has_service = false;       // ha-xvm.service, beside Pacemaker on every node
  bool waits_for_events = false;  // every monitor
  NodeSet no_service = {};        // it was killed there, and systemd has not restarted it yet
  NodeSet no_forecast = {};       // the scheduler gives the controller there no answer
  NodeSet unheard = {};           // of those two: the other services miss their heartbeat
  NodeSet stopping = {};          // systemd stops Pacemaker there, and has not signalled it yet
  std::array<ControlOf<Nodes>, Domains> controls{};
  std::array<EvacuationOnNode, Nodes> evacuations{};
  std::array<JobsOnNode<Nodes>, Nodes> jobs{};
  std::array<LoopOnNode<Domains>, Nodes> loops{};
  std::array<node::LeaveTimeout, Nodes> leaves{};
  TransitionLoop transition_loop{};

  friend constexpr bool operator==(const PacemakerEngine&, const PacemakerEngine&) = default;
};

constexpr bool is_probe(pacemaker::Op op) {
  return op == pacemaker::Op::probe || op == pacemaker::Op::monitor;
}

constexpr bool is_of_service(rgm::Method) { return false; }
constexpr bool is_of_service(pacemaker::Op op) {
  return op == pacemaker::Op::reconcile || op == pacemaker::Op::adopt;
}

constexpr bool is_of_job(pacemaker::Op op) {
  return op == pacemaker::Op::job_migrate || op == pacemaker::Op::job_stop;
}

constexpr NodeId node_at(std::size_t i) { return static_cast<NodeId>(i); }

// What a node remembers of a resource on its own disk between two methods (agent/guest/driver).
struct Notes {
  Claim last_seen = {};
  NodeSet undefine_owed = {};
  NodeSet copy_owed = {};
  bool release_owed = false;
  bool local_copy = false;     // of the definition, intact
  bool call_begun = false;     // a create or resume was begun and never seen to end (R14)
  bool booting = false;        // PROBE_GRACE since the start is not over
  bool unknown = false;        // the last probe could not tell
  bool grace_over = false;     // ... and UNKNOWN_GRACE passed since
  bool plugin_failed = false;  // the last time it was asked (R10)
  std::uint8_t starts = 0;     // modulo 256: PROBE_GRACE counts from the last one
  bool start_failed =
      false;  // the last start here, and no stop since (agent/guest/control/method_lock)
  bool has_waited = false;           // see Examined
  std::uint8_t plugin_failures = 0;  // in a row
  bool is_lifeless = false;          // as the clock has just found (sim/timed/guest_pulses.hpp)
  friend constexpr bool operator==(const Notes&, const Notes&) = default;
};
static_assert(std::has_unique_object_representations_v<Notes>);

enum class Life : std::uint8_t { none, launched, running, ended };

// A method of a resource on a node: the real machine and what it waits for.
template <class E>
struct RunOf {
  // A survey asks every node; beside it a watch, an old graceful request and aborts may be open.
  static constexpr unsigned capacity = E::node_capacity + 5;

  Machine machine = {};
  std::array<Call, capacity> calls{};
  Claim at_reading = {};  // the newest claim when this method's last reading was carried out
  // What it was told last of a node after its last act there.
  std::array<Seen, E::node_capacity> seen{};
  TimerSet armed = {};
  Life life = Life::none;
  NodeSet watched = {};
  NodeSet silent = {};     // nodes whose hypervisor did not answer
  NodeSet abandoned = {};  // nodes with a call that changes something and was given up
  typename E::EngineMethod method = E::EngineMethod::none;
  std::uint8_t exit_code = 0;
  bool killed = false;
  bool killing = false;           // the cluster manager ordered it
  bool waited = false;            // for the lock, before it began
  bool doubts_life = false;       // a stop whose guest was found hung has yet to ask it again
  bool has_aborted_copy = false;  // by its progress
  bool awaits_room = false;       // a migrate_to, before it begins (sim/world/departure.hpp)
  // Of a start that waits for ADMIN.
  bool awaits_admin = false;            // its machine has not begun, or has finished
  bool gave_up_call = false;            // since its machine began
  Reason admin_failure = Reason::none;  // with which it finished
  friend constexpr bool operator==(const RunOf&, const RunOf&) = default;
};

// A call that nobody waits for any more and that may still land (R14).
struct Late {
  Asked asked = Asked::nothing;
  NodeId actor = NodeId::none;
  NodeId node = NodeId::none;
  NodeId other = NodeId::none;
  Claim claim = {};
  std::uint8_t detail = 0;
  std::array<std::uint8_t, 3> even{};  // always 0: no padding
  friend constexpr bool operator==(const Late&, const Late&) = default;
};

// What administrators did behind the cluster's back to a domain on a node, as far as the judge, or
// whoever puts it right again, must know.
struct ByHand {
  bool started = false;        // started, resumed or migrated: its overlaps count apart
  bool suspended = false;      // virsh suspend
  bool defined = false;        // a definition that the agent did not ask for
  bool presumed_dead = false;  // its node was declared dead while it went on: counts apart as well
  constexpr bool excuses() const { return started || presumed_dead; }
  friend constexpr bool operator==(const ByHand&, const ByHand&) = default;
};

// A START of SUNW.gds that is killed leaves its start command running, out of PMF. A method that is
// launched then waits a few seconds for the lock that the command holds; a stop ends the command
// after that (agent/guest/control/method_lock).
template <class E>
struct QueueOf {
  typename E::EngineMethod method = E::EngineMethod::none;
  bool killed = false;
  friend constexpr bool operator==(const QueueOf&, const QueueOf&) = default;
};

// A domain on a node.
template <class E>
struct PlaceOf {
  fakes::DomainCell cell{};
  fakes::LateCalls late{};
  Notes notes{};
  ByHand by_hand{};
  Claim cached{};            // what a stale ADMIN shows here, or the records of a node split off
  bool ran_past = false;     // it executes although another copy executed past it (S1b)
  bool unswept = false;      // the node joined or crashed, and no BOOT swept up since
  bool not_retired = false;  // its definition is left over for a reason (sim/world/judge.hpp)
  bool stray = false;        // its copy came when nobody could expect it (sim/world/judge.hpp)
  bool was_member = false;   // at some time since the copy of a migration came up here
  Reason hindrance = Reason::none;  // of a boot here (R20)
  bool resumes_fail = false;        // as when QEMU cannot lock an image
  bool is_storage_lost = false;     // here alone, says the watcher (sim/timed/storage_outages.hpp)
  QueueOf<E> queue{};               // for runs[0]
  std::array<RunOf<E>, 2> runs{};   // [0]: start, stop, boot, validate; [1]: probe
  friend constexpr bool operator==(const PlaceOf&, const PlaceOf&) = default;
};

// The migration of a domain, at most one at a time.
struct Journey {
  fakes::Migration migration{};
  NodeId source = NodeId::none;  // none: there is no migration
  NodeId target = NodeId::none;
  bool data = true;      // the memory stream flows
  bool by_hand = false;  // virsh migrate: the judge counts what comes of it apart
  friend constexpr bool operator==(const Journey&, const Journey&) = default;
};

// The exit status that stands for it; 0 where there is none.
constexpr std::uint16_t exit_status_of(Plugin plugin) {
  constexpr std::array<std::uint16_t, 6> statuses{0, 40, 100, 201, 0, 0};
  return statuses[static_cast<std::size_t>(plugin)];
}

// By record-pending=false; in a full state directory.
enum class Unrecorded : std::uint8_t { nothing, stop, monitor };

struct Policy {
  FailoverType failover = FailoverType::migrate_live;
  OnMigrateFail on_migrate_fail = OnMigrateFail::shutdown;
  bool strict_peers = false;
  OnPoweroff on_poweroff = OnPoweroff::restart;
  bool has_plugin = false;
  bool allow_201 = false;
  bool resumes_first = false;
  bool post_copy = false;
  OnIoError on_io_error = OnIoError::leave;
  bool is_unconnected = false;  // peer_uri=none
  bool waits_for_admin = false;
  bool has_own_on_fail = false;  // of its stop, and it takes precedence over ours
  Unrecorded unrecorded = Unrecorded::nothing;
  std::uint8_t even = 0;          // always 0: no padding
  std::uint16_t heartbeat_s = 0;  // needs a clock; 0: the guest agent is not asked
  friend constexpr bool operator==(const Policy&, const Policy&) = default;
};

template <class E>
struct DomainOf {
  static constexpr unsigned late_capacity = 4;

  std::array<PlaceOf<E>, E::node_capacity> places{};
  Journey journey{};
  Policy policy{};
  NodeSet node_list = {};  // of the group
  Claim newest = {};
  Claim before = {};         // the claim file before that one
  bool torn = false;         // the newest claim file cannot be read
  bool exported = false;     // an intact export is on ADMIN
  bool export_lost = false;  // a fault took the export, and none was made since
  bool destroyed = false;    // ... and with it, or by hand since, the last definition went
  bool excused = false;      // some place is (ByHand::excuses), or everything is: forged
  // An administrator changed what a settling goes by: claims, or a definition in mid-migration.
  bool forged = false;
  bool claims_lost = false;    // in mid-migration: a copy that waits is excused while it waits
  bool records_split = false;  // the cluster lost claims, or has two series of them; see the judge
  Plugin plugin = Plugin::well;
  fakes::Obstacle obstacle = fakes::Obstacle::none;  // that its migrations meet
  bool outpaces = false;  // its memory changes faster than the network carries it
  bool has_backup = false;
  fakes::Behaviour nature = fakes::Behaviour::graceful;  // of a guest that has just booted
  bool had_definition = true;
  bool contested = false;         // the cluster manager took a node for free that was not
  std::uint16_t incarnation = 0;  // of the newest boot
  fakes::Memory furthest{};
  std::array<Late, late_capacity> late{};
  // Of the cluster manager; the first timer_count, oldest first.
  std::array<typename E::ArmedTimer, E::timer_capacity> timers{};
  std::uint8_t timer_count = 0;
  DefinitionsOf<E::node_capacity> definitions{};
  friend constexpr bool operator==(const DomainOf&, const DomainOf&) = default;
};

enum class Fault : std::uint8_t {
  host_crash,
  host_freeze,
  daemon_kill,
  daemon_freeze,
  cut_one_way,
  isolate,
  admin_silent,
  admin_read_only,
  admin_full,
  admin_gone,
  admin_lost_here,  // by one node
  agent_kill,
  lost_call,
  guest_crash,
  guest_power_off,
  guest_reboot,
  emulator_kill,
  data_cut,  // the stream of a migration
  command,   // an administrator's, to the cluster manager
  // Administrators by hand, behind the cluster manager's back.
  hand_start,
  hand_stop,  // destroy, shutdown
  hand_suspend,
  hand_resume,
  hand_define,
  hand_undefine,
  hand_migrate,
  hand_save,  // a managed save
  // What else can go wrong.
  false_fencing,   // a node is declared dead and goes on
  fencing_fails,   // a node cannot be proven dead
  admin_stale,     // one node reads old claims
  admin_torn,      // a claim file that nobody can read
  admin_emptied,   // claims and exports are gone
  guest_temper,    // a guest hangs, takes its time, or obeys again
  guest_io_error,  // a guest is paused: its image cannot be written
  plugin,          // the plugin probe has something to say
  hand_abort,      // virsh domjobabort
  name_taken,      // somebody defines another guest of the same name
  obstacle,        // libvirt refuses to migrate a domain
  guest_outpaces,  // a migration of a guest does not end
  // Only where the cluster itself keeps the claims.
  claim_rolled_back,  // an older configuration takes the place of the newest
  // Only where definitions have versions.
  edit,
  disk_change,  // a snapshot, a commit, a pivot
  announced_change,
  watcher_kill,
  state_lost,
  // Only where it is asked for by name, and with --setup varied.
  storage_hindered,  // a lock, a late mount or DRBD keeps a guest from booting on a node
  // Only where the service runs.
  service_kill,    // or a command of xvm is killed
  pacemaker_stop,  // systemctl stop pacemaker
  xvm_migrate,
  xvm_cancel,
  xvm_restart,
  hand_autostart,  // or libvirt-guests is to start it when its host boots
  // Commands that the service carries out as jobs.
  job_migrate,  // or its cancellation
  job_stop,     // or start, or restart
  job_drain,    // or undrain, or systemctl stop pacemaker
  // Only with --setup health, or by name.
  uplink_down,
  // Only beside jobs, or by name.
  forecast_fails,
  // Only with --setup placement, or by name.
  memory_taken,
  // Only beside jobs, or by name.
  backup,
  // Only in some of the runs with a clock and the service, or by name.
  guest_locks_up,  // or is too busy to answer
  resumes_fail,
  storage_outage,
  host_shutdown,
  restart_demanded,
  // Only with --setup placement, or by name.
  reconfigure,
  // Only beside jobs, or by name.
  rebalance,
};
inline constexpr std::size_t fault_count = static_cast<std::size_t>(Fault::rebalance) + 1;
inline constexpr std::size_t first_job_fault = static_cast<std::size_t>(Fault::job_migrate);
inline constexpr std::size_t first_service_fault = static_cast<std::size_t>(Fault::service_kill);
inline constexpr std::size_t first_definition_fault = static_cast<std::size_t>(Fault::edit);
inline constexpr std::size_t definition_faults_end =
    static_cast<std::size_t>(Fault::state_lost) + 1;
// The first so many can strike any cluster.
inline constexpr std::size_t general_faults = static_cast<std::size_t>(Fault::claim_rolled_back);

template <unsigned Nodes, unsigned Domains,
          template <unsigned, unsigned> class EngineOf = RgmEngine>
struct WorldOf : EngineOf<Nodes, Domains> {
  static_assert(Nodes >= 1 && Nodes <= max_nodes && Domains >= 1);
  using OfEngine = EngineOf<Nodes, Domains>;

  // Nodes and domains beyond these do not exist: no power, never a member, no group.
  std::uint8_t node_count = Nodes;
  std::uint8_t domain_count = Domains;
  std::array<fakes::Host, Nodes> hosts{};
  std::array<NodeSet, Nodes> cut{};  // cut[a] contains b: nothing goes from a to b
  NodeSet frozen = {};               // hosts that stand still
  NodeSet no_admin = {};             // nodes that lost ADMIN alone
  NodeSet stale_admin = {};          // nodes that read old claims
  NodeSet split_off = {};            // nodes whose copy of the cluster's records goes its own way
  NodeSet presumed_dead = {};        // declared dead, and they go on
  NodeSet unfenceable = {};          // cannot be proven dead
  Admin admin = Admin::served;
  bool has_versions = false;  // Formation::has_versions
  bool has_clock = false;     // a seeded run or a scenario (sim/timed), and no search
  std::uint16_t last_command = 0;
  std::array<std::uint8_t, fault_count> faults_left{};  // by Fault
  std::array<DomainOf<OfEngine>, Domains> domains{};

  using Domain = DomainOf<OfEngine>;
  std::span<Domain> domains_in_use() { return {domains.data(), domain_count}; }
  std::span<const Domain> domains_in_use() const { return {domains.data(), domain_count}; }
  friend constexpr bool operator==(const WorldOf&, const WorldOf&) = default;
};
// The capacities that are compiled (sim/timed/run.hpp): a cluster takes the smallest that it fits.
using World33 = WorldOf<3, 3>;
using World1664 = WorldOf<16, 64>;
using PacemakerWorld33 = WorldOf<3, 3, PacemakerEngine>;
using PacemakerWorld1664 = WorldOf<16, 64, PacemakerEngine>;
// A search copies a world at each step, so it has smaller ones (sim/explore/exploration.hpp).
using World21 = WorldOf<2, 1>;
using World31 = WorldOf<3, 1>;
using World32 = WorldOf<3, 2>;
using PacemakerWorld32 = WorldOf<3, 2, PacemakerEngine>;
static_assert(std::is_trivially_copyable_v<World33>);
static_assert(std::is_trivially_copyable_v<PacemakerWorld33>);

template <class W>
concept RgmWorld = W::engine == Engine::gds;
template <class W>
concept PacemakerWorld = W::engine == Engine::pacemaker;

template <class W>
bool has_timed_service(const W& w) {
  if constexpr (PacemakerWorld<W>) return w.has_service && w.has_clock;
  return false;
}

}  // namespace xvm::sim
