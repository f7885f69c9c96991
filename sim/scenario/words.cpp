#include "sim/scenario/words.hpp"
#include "fakes/node/node.hpp"
#include "fakes/pacemaker/event.hpp"
#include "fakes/rgm/event.hpp"
#include "sim/scenario/scenario.hpp"

namespace xvm::sim {

// --- condition words -----------------------------------------------------------------------------

namespace {

using enum ConditionWord;
using enum Under;

// clang-format off
constexpr std::array conditions{
    ConditionRow{runs_on, "DOMAIN runs on NODE", "it executes there"},
    ConditionRow{runs, "DOMAIN runs", "it executes on exactly one node"},
    ConditionRow{runs_nowhere, "DOMAIN runs nowhere", "it executes on no node"},
    ConditionRow{is_off, "DOMAIN is off on NODE", "nothing of it is active there"},
    ConditionRow{is_paused, "DOMAIN is paused on NODE", "complete, but stopped"},
    ConditionRow{is_incomplete, "DOMAIN is incomplete on NODE", "one half of a migration: \"paused (migrating)\""},
    ConditionRow{is_crashed, "DOMAIN is crashed on NODE", "its emulator keeps a guest that panicked"},
    ConditionRow{is_defined, "DOMAIN is defined on NODE", "a persistent definition is there"},
    ConditionRow{is_undefined, "DOMAIN is undefined on NODE", "none is there"},
    ConditionRow{defined_only_on, "DOMAIN is defined only on NODE", "... there and on no other member"},
    ConditionRow{booted_times, "DOMAIN booted NUMBER times", "since the cluster formed, the first boot included"},
    ConditionRow{kept_memory, "DOMAIN kept its memory", "it executes the same boot as right before the last deed"},
    ConditionRow{lost_memory, "DOMAIN lost its memory", "that boot is over"},
    ConditionRow{migrates, "DOMAIN migrates", "its memory flows from node to node: phase `perform` of a migration"},
    ConditionRow{migrates_phase, "DOMAIN migrates phase PHASE", "a migration is in this phase"},
    ConditionRow{node_up, "NODE is up", "it has power and does not stand still"},
    ConditionRow{node_down, "NODE is down", "it has no power"},
    ConditionRow{node_member, "NODE is member", "the cluster manager counts it in"},
    ConditionRow{node_gone, "NODE is gone", "the cluster manager does not"},
    ConditionRow{group_online, "DOMAIN is online on NODE", "says the cluster manager"},
    ConditionRow{group_offline, "DOMAIN is offline on NODE", "says the cluster manager"},
    ConditionRow{group_starting, "DOMAIN is starting on NODE", "PENDING_ONLINE"},
    ConditionRow{group_stopping, "DOMAIN is stopping on NODE", "PENDING_OFFLINE"},
    ConditionRow{group_stop_failed, "DOMAIN is stop-failed on NODE", "ERROR_STOP_FAILED; Pacemaker: blocked, or to be fenced"},
    ConditionRow{group_faulted, "DOMAIN is faulted on NODE", "ONLINE_FAULTED: the last start there failed", gds},
    ConditionRow{method_begins_on, "METHOD of DOMAIN begins on NODE", "at this very moment its process starts"},
    ConditionRow{method_begins, "METHOD of DOMAIN begins", "... on any node"},
    ConditionRow{method_ends_on, "METHOD of DOMAIN ends on NODE", "at this very moment it ends, however"},
    ConditionRow{method_ends, "METHOD of DOMAIN ends", "... on any node"},
    ConditionRow{method_asks_on, "METHOD of DOMAIN asks REQUEST on NODE", "the request is on its way to NODE and not yet carried out (of ADMIN and the cluster manager: NODE is who asks)"},
    ConditionRow{method_asks, "METHOD of DOMAIN asks REQUEST", "... on any node"},
    ConditionRow{method_did_on, "METHOD of DOMAIN did REQUEST on NODE", "it is carried out, and the method does not know yet"},
    ConditionRow{method_did, "METHOD of DOMAIN did REQUEST", "... on any node"},
    ConditionRow{method_ended_because, "METHOD of DOMAIN on NODE ended RESULT REASON", "the last such method that ended there since the first statement said so"},
    ConditionRow{method_ended, "METHOD of DOMAIN on NODE ended RESULT", "the same; also `killed`"},
    ConditionRow{method_ran_on, "METHOD of DOMAIN on NODE ran NUMBER times", "begins since the first statement"},
    ConditionRow{method_ran, "METHOD of DOMAIN ran NUMBER times", "... on all nodes"},
    ConditionRow{sequence_of, "sequence of DOMAIN STEPS", "since the deed before, these methods of it began in this order and no others; see below"},
    ConditionRow{sequence, "sequence STEPS", "the same over all domains"},
    ConditionRow{claim_none, "claim of DOMAIN none", "nobody ever claimed it"},
    ConditionRow{claim_held, "claim of DOMAIN held by NODE", "and nothing is owed"},
    ConditionRow{claim_released, "claim of DOMAIN released", "proven inactive"},
    ConditionRow{claim_moving, "claim of DOMAIN moving from NODE to NODE", "a migration runs or was cut short"},
    ConditionRow{claim_condemned, "claim of DOMAIN condemned at NODE", "that copy must be brought down"},
    ConditionRow{uses_image, "DOMAIN uses image NUMBER on NODE", "it is active there with this image; the first is 1, and each new one gets the next number"},
    ConditionRow{has_edit, "DOMAIN has edit NUMBER on NODE", "it is active there, and this is the last edit of its definition; 0: none"},
    ConditionRow{edit_reported, "DOMAIN has edit NUMBER reported", "the last edit that the agent has reported as not applied; 0: none"},
    ConditionRow{is_held, "DOMAIN is unmanaged by the agent", "the agent has a hold on it", pacemaker},
    ConditionRow{is_protected, "DOMAIN is protected", "L2: it runs, is monitored and is managed, or a person has seen to it that it is not", pacemaker},
    ConditionRow{all_quiet, "all is quiet", "no method but probes, no migration and no call is under way, no group moves, nobody is to be fenced or to join"},
    ConditionRow{no_recovery, "no recovery of DOMAIN because EXCUSE", "with `expect` alone: it need not run at the end of the file, and does not; nothing is repaired then"},
};

constexpr std::array<std::string_view, enum_count<Excuse>> excuses{
    "its resource is disabled",
    "an administrator took it offline",
    "its group was quiesced while it was down",
    "its group is suspended",
    "the cluster does not manage it",
    "STOP_FAILED waits for somebody who clears it",
    "Failover_mode NONE keeps a failed start where it is",
    "nobody probes it",
    "the fault monitor has given in",
    "a member is lost and cannot be fenced",
    "too few nodes are left to decide",
    "no member is one on which it may run, or its start failed on all of late",
    "ADMIN does not serve all nodes",
    "nobody can read the newest claim",
    "no definition is left",
    "another guest has its name where it should run",
    "a managed save refuses the start (R8)",
    "somebody paused it: healthy, but degraded",
    "its guest powered itself off, and `on-poweroff=stay`",
    "a member does not answer, and a start needs its proof (R3)",
    "Failover_mode LOG_ONLY reports what failed and leaves it as it is",
};
// clang-format on

static_assert(is_one_row_each<&ConditionRow::word, no_recovery>(conditions));

}  // namespace

std::span<const ConditionRow> condition_rows() { return conditions; }
std::span<const std::string_view> excuse_meanings() { return excuses; }

// --- deed words ----------------------------------------------------------------------------------

namespace {

using enum DeedWord;
using enum Where;
using fakes::Ask;
using fakes::Behaviour;
using CrmVerb = fakes::pacemaker::Verb;
using RgmVerb = fakes::rgm::Verb;
using CrmDaemon = fakes::pacemaker::Daemon;

constexpr Change several{};

constexpr Change is(Kind kind) { return {.kind = kind}; }
template <class Detail>
constexpr Change is(Kind kind, Detail detail) {
  const auto number = static_cast<std::uint8_t>(detail);
  return {kind, number, number};
}
constexpr Change to_probe(Kind kind) { return {.kind = kind, .to_probe = true}; }

constexpr Change command(RgmVerb gds, CrmVerb verb) {
  return {Kind::command, static_cast<std::uint8_t>(gds), static_cast<std::uint8_t>(verb)};
}
constexpr Change command(RgmVerb gds) {
  return {Kind::command, static_cast<std::uint8_t>(gds), Change::none};
}
constexpr Change command(CrmVerb verb) {
  return {Kind::command, Change::none, static_cast<std::uint8_t>(verb)};
}

// clang-format off
constexpr std::array deeds{
    // word, shape, meaning, engine, what it is to the simulated cluster, what undoes it, where it can be done
    DeedRow{online, "online DOMAIN", "bring it online on the best node (`clrg online`, target-role Started)", both, command(RgmVerb::online, CrmVerb::enable)},
    DeedRow{offline, "offline DOMAIN", "take it offline (`clrg offline`, target-role Stopped)", both, command(RgmVerb::offline, CrmVerb::disable), online},
    DeedRow{switch_to, "switch DOMAIN to NODE", "move it (`clrg switch -n`)", gds, command(RgmVerb::switch_to)},
    DeedRow{remaster, "remaster DOMAIN", "move it to the most preferred eligible node", gds, command(RgmVerb::remaster)},
    DeedRow{evacuate, "evacuate NODE", "all domains leave the node, which stays ineligible for 60 s (`clnode evacuate`)", gds, command(RgmVerb::evacuate)},
    DeedRow{restart, "restart DOMAIN", "stop and start it: on the same node (`clrg restart`), or where the scores say (`crm_resource --restart`)", both, command(RgmVerb::restart, CrmVerb::restart)},
    DeedRow{enable, "enable DOMAIN", "enable its resource (`clrs enable`)", gds, command(RgmVerb::enable)},
    DeedRow{disable, "disable DOMAIN", "disable its resource: off everywhere (`clrs disable`)", gds, command(RgmVerb::disable), enable},
    DeedRow{quiesce, "quiesce DOMAIN", "what runs finishes, nothing follows (`clrg quiesce`)", gds, command(RgmVerb::quiesce)},
    DeedRow{quiesce_kill, "quiesce DOMAIN and kill", "... and the running method is killed (`clrg quiesce -k`)", gds, command(RgmVerb::quiesce_kill)},
    DeedRow{clear, "clear DOMAIN on NODE", "clear STOP_FAILED there (`clrs clear -f STOP_FAILED`)", gds, command(RgmVerb::clear_stop_failed)},
    DeedRow{unmonitor, "suspend monitor of DOMAIN", "no more probes (`clrs unmonitor`)", gds, command(RgmVerb::unmonitor), monitor},
    DeedRow{monitor, "resume monitor of DOMAIN", "probes again (`clrs monitor`)", gds, command(RgmVerb::monitor)},
    DeedRow{suspend_group, "suspend DOMAIN", "no automatic recovery of its group (`clrg suspend`)", gds, command(RgmVerb::suspend), resume_group},
    DeedRow{resume_group, "resume DOMAIN", "automatic recovery again (`clrg resume`)", gds, command(RgmVerb::resume)},
    DeedRow{validate, "validate DOMAIN", "run validate on every member (`clrs set`)", gds, command(RgmVerb::validate), nothing, simulated},
    DeedRow{move, "move DOMAIN to NODE", "move it (`crm_resource --move --node`); the constraint stays", pacemaker, command(CrmVerb::move), unban},
    DeedRow{ban, "ban DOMAIN from NODE", "forbid the node (`crm_resource --ban`)", pacemaker, command(CrmVerb::ban), unban},
    DeedRow{unban, "unban DOMAIN", "remove such constraints (`crm_resource --clear`)", pacemaker, command(CrmVerb::clear)},
    DeedRow{standby, "standby NODE", "all domains leave the node (`crm_standby -v on`)", pacemaker, command(CrmVerb::standby), unstandby},
    DeedRow{unstandby, "unstandby NODE", "the node may run domains again", pacemaker, command(CrmVerb::unstandby)},
    DeedRow{unmanage, "unmanage DOMAIN", "the cluster leaves it alone", pacemaker, command(CrmVerb::unmanage), manage},
    DeedRow{manage, "manage DOMAIN", "the cluster cares for it again", pacemaker, command(CrmVerb::manage)},
    DeedRow{cleanup, "cleanup DOMAIN", "forget its failures and look again (`crm_resource --cleanup`)", pacemaker, command(CrmVerb::cleanup)},
    DeedRow{score, "score NUMBER for DOMAIN on NODE", "a location constraint with this score (`rsc_location`), in place of the one that `prefer` gave", pacemaker, command(CrmVerb::score)},
    DeedRow{confirm, "confirm NODE", "declare that a node is down (`stonith_admin --confirm`); it must be true", pacemaker, command(CrmVerb::confirm)},
    DeedRow{virsh_start, "virsh start DOMAIN on NODE", "boot it, or restore its managed save", both, is(Kind::by_hand, Ask::start)},
    DeedRow{virsh_create, "virsh create DOMAIN on NODE", "boot it without defining it", both, is(Kind::by_hand, Ask::create_transient)},
    DeedRow{virsh_destroy, "virsh destroy DOMAIN on NODE", "end its emulator", both, is(Kind::by_hand, Ask::destroy)},
    DeedRow{virsh_shutdown, "virsh shutdown DOMAIN on NODE", "ask the guest to power off", both, is(Kind::by_hand, Ask::send_shutdown)},
    DeedRow{virsh_suspend, "virsh suspend DOMAIN on NODE", "pause it", both, is(Kind::by_hand, Ask::suspend), virsh_resume},
    DeedRow{virsh_resume, "virsh resume DOMAIN on NODE", "let it go on", both, is(Kind::by_hand, Ask::resume)},
    DeedRow{virsh_undefine, "virsh undefine DOMAIN on NODE", "remove its persistent definition", both, is(Kind::by_hand, Ask::undefine)},
    DeedRow{virsh_define, "virsh define DOMAIN on NODE", "define it there", both, is(Kind::by_hand, Ask::define)},
    DeedRow{virsh_managedsave, "virsh managedsave DOMAIN on NODE", "save its memory to disk and end it", both, is(Kind::by_hand, Ask::managed_save)},
    DeedRow{virsh_managedsave_remove, "virsh managedsave-remove DOMAIN on NODE", "throw that memory away", both, is(Kind::by_hand, Ask::managed_save_remove)},
    DeedRow{virsh_domjobabort, "virsh domjobabort DOMAIN on NODE", "abort its migration away from there", both, is(Kind::by_hand, Ask::abort_job)},
    DeedRow{virsh_define_another, "virsh define another DOMAIN on NODE", "define a different guest of the same name (another UUID) there", both, is(Kind::name_taken), virsh_undefine_another},
    DeedRow{virsh_undefine_another, "virsh undefine another DOMAIN on NODE", "... which goes again", both, is(Kind::name_freed)},
    DeedRow{virsh_migrate, "virsh migrate DOMAIN from NODE to NODE", "migrate it: live, persistent, undefining the source", both, is(Kind::hand_migrate)},
    DeedRow{power_off, "power-off NODE", "the node loses power; it stays off until `boot`", both, is(Kind::crash_host), boot},
    DeedRow{boot, "boot NODE", "power on; it joins the cluster by itself", both, is(Kind::boot_host)},
    DeedRow{freeze, "freeze NODE", "the whole node stands still", both, is(Kind::freeze_host), thaw},
    DeedRow{thaw, "thaw NODE", "it goes on as if nothing had been", both, is(Kind::thaw_host)},
    DeedRow{kill_libvirtd, "kill libvirtd on NODE", "the daemon dies; its guests live on", both, is(Kind::kill_daemon), start_libvirtd},
    DeedRow{start_libvirtd, "start libvirtd on NODE", "the daemon starts and adopts what runs", both, is(Kind::start_daemon)},
    DeedRow{freeze_libvirtd, "freeze libvirtd on NODE", "the daemon answers nothing and keeps what it is asked", both, is(Kind::freeze_daemon), thaw_libvirtd},
    DeedRow{thaw_libvirtd, "thaw libvirtd on NODE", "... which it then carries out", both, is(Kind::thaw_daemon)},
    DeedRow{kill_corosync, "kill corosync on NODE", "the membership daemon dies", pacemaker, is(Kind::kill_corosync)},
    DeedRow{kill_pacemakerd, "kill pacemakerd on NODE", "the daemon that watches the others of Pacemaker dies and is started again", pacemaker, is(Kind::respawn, CrmDaemon::pacemakerd)},
    DeedRow{kill_controld, "kill pacemaker-controld on NODE", "the controller there dies and is started again; what the executor runs lives on", pacemaker, is(Kind::respawn, CrmDaemon::controld)},
    DeedRow{fencing_fails, "fencing of NODE fails", "from now on it cannot be proven dead", both, is(Kind::fencing_fails), fencing_works},
    DeedRow{fencing_works, "fencing of NODE works", "it can again", both, is(Kind::fencing_works)},
    DeedRow{declare_dead, "declare NODE dead", "a false confirmation: the node lives", both, is(Kind::declare_dead), nothing, simulated},
    DeedRow{cut_one_way, "cut NODE to NODE", "nothing goes from the first node to the second", both, is(Kind::cut), heal_one_way},
    DeedRow{cut_both_ways, "cut NODE from NODE", "nothing goes between the two", both, several, heal},
    DeedRow{isolate, "isolate NODE", "nothing goes between the node and any other", both, is(Kind::isolate), heal},
    DeedRow{heal, "heal", "the whole network works again", both, several},
    DeedRow{heal_one_way, "heal NODE to NODE", "this direction works again", both, is(Kind::heal)},
    DeedRow{cut_libvirtd, "cut libvirtd of NODE", "on real nodes alone: no other node reaches its libvirtd", both, is(Kind::cut, Ports::libvirtd), heal_libvirtd, real_nodes},
    DeedRow{silence_libvirtd, "silence libvirtd of NODE", "... or it does what they ask, and its answers are lost", both, is(Kind::cut, Ports::answers), heal_libvirtd, real_nodes},
    DeedRow{heal_libvirtd, "heal libvirtd of NODE", "... both are over", both, is(Kind::heal, Ports::libvirtd), nothing, real_nodes},
    DeedRow{cut_copies, "cut migrations of NODE", "on real nodes alone: no memory of a guest comes or leaves", both, is(Kind::cut, Ports::copies), heal_copies, real_nodes},
    DeedRow{heal_copies, "heal migrations of NODE", "the memory flows again", both, is(Kind::heal, Ports::copies), nothing, real_nodes},
    DeedRow{admin_silent, "admin silent", "ADMIN answers nobody (a hanging NFS server)", both, is(Kind::admin, Admin::silent), admin_back, simulated},
    DeedRow{admin_read_only, "admin read-only", "every write to ADMIN fails", both, is(Kind::admin, Admin::read_only), admin_back},
    DeedRow{admin_full, "admin full", "ADMIN has no space left", both, is(Kind::admin, Admin::full), admin_back},
    DeedRow{admin_gone, "admin gone", "every access to ADMIN fails", both, is(Kind::admin, Admin::gone), admin_back},
    DeedRow{admin_stale, "admin stale", "readers get what ADMIN held a while ago", both, several, admin_back, simulated},
    DeedRow{admin_torn, "admin torn", "the newest record of ADMIN cannot be read", both, several, admin_back, simulated},
    DeedRow{admin_emptied, "admin emptied", "everything on ADMIN is gone, claims and exports", both, is(Kind::admin_emptied)},
    DeedRow{admin_stale_on, "admin stale on NODE", "this node alone gets what ADMIN held a while ago", both, is(Kind::admin_stale), admin_fresh_on, simulated},
    DeedRow{admin_fresh_on, "admin fresh on NODE", "... and what it holds now again", both, is(Kind::admin_fresh), nothing, simulated},
    DeedRow{tear_claim, "tear claim of DOMAIN", "its newest claim cannot be read", both, is(Kind::claim_torn), mend_claim, simulated},
    DeedRow{mend_claim, "mend claim of DOMAIN", "... and is restored", both, is(Kind::claim_mended), nothing, simulated},
    DeedRow{roll_back_claim, "roll back claim of DOMAIN", "the cluster loses its newest claim, and the one before counts", pacemaker, is(Kind::claim_rolled_back), nothing, simulated},
    DeedRow{admin_back, "admin back", "ADMIN serves again after silent, read-only, full or gone; where it does, stale and torn records are put right (not emptied ones)", both, is(Kind::admin_back)},
    DeedRow{admin_lost_on, "admin lost on NODE", "this node alone gets no answer from ADMIN", both, is(Kind::admin_lost_here), admin_back_on, simulated},
    DeedRow{admin_back_on, "admin back on NODE", "... and gets one again", both, is(Kind::admin_back_here), nothing, simulated},
    DeedRow{kill_agent, "kill agent of DOMAIN on NODE", "SIGKILL to the running method", both, is(Kind::agent_killed)},
    DeedRow{lose_call, "lose the call of DOMAIN on NODE", "its method never gets the answer that it waits for: to the call named by `asks` or `did` in the trigger, else to the oldest", both, several},
    DeedRow{kill_probe, "kill probe of DOMAIN on NODE", "SIGKILL to the running probe", both, to_probe(Kind::agent_killed)},
    DeedRow{lose_call_number, "lose call NUMBER of DOMAIN on NODE", "its method never gets the answer to this call; the number is the simulator's", both, is(Kind::lose), nothing, simulated},
    DeedRow{lose_probe_call, "lose call NUMBER of probe of DOMAIN on NODE", "... of the running probe", both, to_probe(Kind::lose), nothing, simulated},
    DeedRow{guest_crashes, "guest DOMAIN on NODE crashes", "it panics", both, is(Kind::life, Ask::guest_crashes)},
    DeedRow{guest_powers_off, "guest DOMAIN on NODE powers-off", "somebody inside shuts it down", both, is(Kind::life, Ask::guest_powers_off)},
    DeedRow{guest_reboots, "guest DOMAIN on NODE reboots", "from inside", both, is(Kind::life, Ask::guest_reboots)},
    DeedRow{guest_hangs, "guest DOMAIN on NODE hangs", "it obeys no request any more", both, is(Kind::behaviour, Behaviour::hung), guest_obeys, simulated},
    DeedRow{guest_obeys, "guest DOMAIN on NODE obeys", "it obeys again", both, is(Kind::behaviour, Behaviour::graceful), nothing, simulated},
    DeedRow{guest_slows, "guest DOMAIN on NODE slows", "it takes long to obey a request", both, is(Kind::behaviour, Behaviour::slow), guest_obeys, simulated},
    DeedRow{guest_io_error, "guest DOMAIN on NODE meets io-error", "its disk fails: libvirt pauses it", both, is(Kind::life, Ask::guest_io_error), nothing, simulated},
    DeedRow{guest_outpaces, "guest DOMAIN outpaces migrations", "its memory changes faster than the network carries it: no copy of it ends", both, is(Kind::outpaces), guest_keeps_pace, simulated},
    DeedRow{guest_keeps_pace, "guest DOMAIN lets migrations end", "... and no longer", both, is(Kind::keeps_pace), nothing, simulated},
    DeedRow{kill_emulator, "kill emulator of DOMAIN on NODE", "SIGKILL to the emulator's process", both, is(Kind::life, Ask::kill_emulator)},
    DeedRow{plugin_says, "plugin of DOMAIN says NUMBER", "from now on PLUGIN_PROBE exits with this status", both, is(Kind::plugin), nothing, simulated},
    DeedRow{plugin_hangs, "plugin of DOMAIN hangs", "from now on PLUGIN_PROBE does not end", both, is(Kind::plugin, Plugin::silent), nothing, simulated},
    DeedRow{plugin_missing, "plugin of DOMAIN is missing", "from now on PLUGIN_PROBE cannot be started", both, is(Kind::plugin, Plugin::broken), nothing, simulated},
    DeedRow{register_domain, "register DOMAIN on NODE", "define and export it there anew, as xvm_register did", both, is(Kind::register_again), nothing, simulated},
    DeedRow{cut_migration, "cut migration of DOMAIN", "the memory stream stands still, the daemons still talk", both, is(Kind::data_cut), mend_migration},
    DeedRow{mend_migration, "mend migration of DOMAIN", "the memory flows again", both, is(Kind::data_back)},
    DeedRow{meet_obstacle, "migration of DOMAIN meets OBSTACLE", "from now on libvirt refuses to migrate it, for this reason; `none`: no longer", both, is(Kind::obstacle)},
    DeedRow{virsh_edit, "virsh edit DOMAIN on NODE", "change anything but its disk, or define a changed copy there; numbered from 1", both, is(Kind::change, Alteration::edit), nothing, simulated},
    DeedRow{restore_image, "restore DOMAIN on NODE", "an edit where it is off, which names a new image from a backup", both, is(Kind::change, Alteration::restore), nothing, simulated},
    DeedRow{virsh_snapshot, "virsh snapshot DOMAIN on NODE", "external: the running guest goes on in a new overlay", both, is(Kind::change, Alteration::snapshot), nothing, simulated},
    DeedRow{virsh_blockcommit, "virsh blockcommit DOMAIN on NODE", "it returns to the image beneath; the overlay stays on the storage", both, is(Kind::change, Alteration::commit), nothing, simulated},
    DeedRow{virsh_blockcopy, "virsh blockcopy DOMAIN on NODE", "it pivots to a new copy of its image", both, is(Kind::change, Alteration::pivot), nothing, simulated},
    DeedRow{announce_snapshot, "announce snapshot of DOMAIN on NODE", "`xvm change` announces and makes a snapshot", both, is(Kind::announced_change, Alteration::snapshot), finish_change, simulated},
    DeedRow{announce_blockcommit, "announce blockcommit of DOMAIN on NODE", "... a commit", both, is(Kind::announced_change, Alteration::commit), finish_change, simulated},
    DeedRow{announce_blockcopy, "announce blockcopy of DOMAIN on NODE", "... a pivot", both, is(Kind::announced_change, Alteration::pivot), finish_change, simulated},
    DeedRow{finish_change, "finish change of DOMAIN on NODE", "`xvm change` confirms it and ends", both, is(Kind::change_confirmed), nothing, simulated},
    DeedRow{kill_watcher, "kill watcher of DOMAIN on NODE", "only probes and methods save changes there; the watcher takes up to 0.3 s", both, is(Kind::kill_watcher), start_watcher, simulated},
    DeedRow{start_watcher, "start watcher of DOMAIN on NODE", "it saves them again", both, is(Kind::start_watcher), nothing, simulated},
    DeedRow{lose_versions, "lose versions of DOMAIN on NODE", "the node loses the versions of the definition that it keeps", both, is(Kind::state_lost), nothing, simulated},
    DeedRow{choose_image, "choose last image of DOMAIN on NODE", "`xvm definition --use`, with the guest's true disk", both, is(Kind::definition_chosen, Chosen::last_written), nothing, simulated},
    DeedRow{choose_stored, "choose stored definition of DOMAIN on NODE", "`xvm definition --use-stored`: the rest is given up", both, is(Kind::definition_chosen, Chosen::stored), nothing, simulated},
    DeedRow{storage_locked, "storage of DOMAIN on NODE is locked", "another process or a dead node locks an image", both, is(Kind::hindrance, Reason::disk_locked), storage_ready, simulated},
    DeedRow{storage_late, "storage of DOMAIN on NODE is late", "a disk is not there yet, or does not answer", both, is(Kind::hindrance, Reason::storage_unavailable), storage_ready, simulated},
    DeedRow{storage_in_use, "storage of DOMAIN on NODE is primary elsewhere", "DRBD still shows a peer as Primary", both, is(Kind::hindrance, Reason::mirror_in_use), storage_ready, simulated},
    DeedRow{storage_behind, "storage of DOMAIN on NODE is behind", "its DRBD side is not connected and up to date", both, is(Kind::hindrance, Reason::mirror_behind), storage_ready, simulated},
    DeedRow{storage_ready, "storage of DOMAIN on NODE is ready", "... and no longer: it can boot there", both, is(Kind::hindrance, Reason::none), nothing, simulated},
    DeedRow{xvm_migrate, "xvm migrate DOMAIN to NODE", "the command begins on the first node where the service runs", pacemaker, is(Kind::xvm_migrate), nothing, simulated},
    DeedRow{xvm_cancel, "xvm cancel migration of DOMAIN", "`xvm migrate --cancel` begins there, in place of an `xvm migrate` that still waits", pacemaker, is(Kind::xvm_cancel), nothing, simulated},
    DeedRow{xvm_restart, "xvm restart DOMAIN", "the command begins there", pacemaker, is(Kind::xvm_restart), nothing, simulated},
    DeedRow{xvm_restart_on, "xvm restart DOMAIN on NODE", "... and boots it on that node", pacemaker, is(Kind::xvm_restart), nothing, simulated},
    DeedRow{kill_xvm, "kill xvm of DOMAIN", "SIGKILL to that command", pacemaker, is(Kind::kill_command), nothing, simulated},
    DeedRow{autostart, "virsh autostart DOMAIN on NODE", "the host is to start it at its next boot, as libvirt-guests would too", pacemaker, is(Kind::autostart), nothing, simulated},
    DeedRow{kill_service, "kill ha-xvm on NODE", "SIGKILL to the service and its methods; systemd restarts it after 10 s", pacemaker, is(Kind::kill_service), nothing, simulated},
    DeedRow{stop_pacemaker, "stop pacemaker on NODE", "`systemctl stop pacemaker`: our holds there end, and the node leaves", pacemaker, is(Kind::stop_pacemaker), start_pacemaker, simulated},
    DeedRow{start_pacemaker, "start pacemaker on NODE", "... and joins again, also after `kill corosync`", pacemaker, is(Kind::start_corosync), nothing, simulated},
    DeedRow{job_migrate, "job migrate DOMAIN to NODE", "`xvm migrate` submits a job, if one can do it now", pacemaker, is(Kind::job_command, JobCommand::migrate), nothing, simulated},
    DeedRow{job_migrate_with_consent, "job migrate DOMAIN to NODE with consent", "... with `--allow-reboot`", pacemaker, is(Kind::job_command, JobCommand::migrate_with_consent), nothing, simulated},
    DeedRow{job_cancel, "job cancel DOMAIN", "`xvm migrate --cancel` of such a job", pacemaker, is(Kind::job_command, JobCommand::cancel), nothing, simulated},
    DeedRow{job_stop, "job stop DOMAIN", "`xvm stop`", pacemaker, is(Kind::job_command, JobCommand::stop), nothing, simulated},
    DeedRow{job_force_stop, "job destroy DOMAIN", "`xvm stop --force`", pacemaker, is(Kind::job_command, JobCommand::force_stop), nothing, simulated},
    DeedRow{job_start, "job start DOMAIN", "`xvm start`", pacemaker, is(Kind::job_command, JobCommand::start), nothing, simulated},
    DeedRow{job_restart, "job restart DOMAIN", "`xvm restart`", pacemaker, is(Kind::job_command, JobCommand::restart), nothing, simulated},
    DeedRow{job_restore, "job restore DOMAIN", "a restored configuration brings its last job back", pacemaker, is(Kind::job_command, JobCommand::restore), nothing, simulated},
    DeedRow{job_drain, "job drain NODE", "`xvm drain`", pacemaker, is(Kind::job_command, JobCommand::drain), nothing, simulated},
    DeedRow{job_drain_with_consent, "job drain NODE with consent", "... with `--allow-reboot --allow-stop`", pacemaker, is(Kind::job_command, JobCommand::drain_with_consent), nothing, simulated},
    DeedRow{job_undrain, "job undrain NODE for DOMAIN", "`xvm undrain`, with that guest to return", pacemaker, is(Kind::job_command, JobCommand::undrain), nothing, simulated},
    DeedRow{job_leave, "job leave NODE", "`systemctl stop pacemaker`, which drains the node first", pacemaker, is(Kind::job_command, JobCommand::leave), nothing, simulated},
    DeedRow{job_rebalance, "job rebalance on NODE", "one round of `xvm rebalance`, typed there", pacemaker, is(Kind::job_command, JobCommand::rebalance), nothing, simulated},
    DeedRow{uplink_down, "uplink of NODE goes down", "its guests are cut off; the cluster's own network is intact", pacemaker, is(Kind::uplink_down), uplink_up, simulated},
    DeedRow{uplink_up, "uplink of NODE comes up", "... and no longer", pacemaker, is(Kind::uplink_up), nothing, simulated},
    DeedRow{forecast_fails, "forecasts on NODE fail", "its controller gets no answer from the scheduler, and decides nothing", pacemaker, is(Kind::forecast_fails), forecast_works, simulated},
    DeedRow{forecast_works, "forecasts on NODE work", "... and does again", pacemaker, is(Kind::forecast_works), nothing, simulated},
    DeedRow{memory_taken, "memory of NODE is taken", "an unprotected guest leaves 1 of node-memory", pacemaker, is(Kind::memory_taken), memory_freed, simulated},
    DeedRow{memory_freed, "memory of NODE is freed", "... and ends", pacemaker, is(Kind::memory_freed), nothing, simulated},
    DeedRow{backup_begins, "backup of DOMAIN begins", "a migration has to wait for it, or cancel it", both, is(Kind::backup_begins), backup_ends, simulated},
    DeedRow{backup_ends, "backup of DOMAIN ends", "... by itself", both, is(Kind::backup_ends), nothing, simulated},
    DeedRow{guest_locks_up, "guest DOMAIN on NODE locks-up", "its kernel does nothing, and libvirt calls it running", both, is(Kind::vitality, fakes::Boot::locked_up), guest_responds, simulated},
    DeedRow{guest_is_busy, "guest DOMAIN on NODE is-busy", "it works, but its guest agent does not answer", both, is(Kind::vitality, fakes::Boot::busy), guest_responds, simulated},
    DeedRow{guest_responds, "guest DOMAIN on NODE responds", "... both are over", both, is(Kind::vitality, fakes::Boot::ready), nothing, simulated},
    DeedRow{resumes_fail, "resumes of DOMAIN on NODE fail", "as when QEMU cannot lock an image there", both, is(Kind::resumes_fail, 1), resumes_work, simulated},
    DeedRow{resumes_work, "resumes of DOMAIN on NODE work", "... and no longer", both, is(Kind::resumes_fail, 0), nothing, simulated},
    DeedRow{storage_outage, "storage of DOMAIN hangs everywhere", "it is late on every node, until it is ready there", both, is(Kind::storage_outage), nothing, simulated},
    DeedRow{shut_down_host, "shut down NODE", "`systemctl poweroff`: it is off after its guests, or after 30 minutes", pacemaker, is(Kind::job_command, JobCommand::power_off), nothing, simulated},
    DeedRow{fail_by_hand, "fail DOMAIN on NODE", "`crm_resource --fail`; void unless it is at rest there", pacemaker, is(Kind::restart_demanded, Demand::failed_by_hand), nothing, simulated},
    DeedRow{change_parameter, "change parameter of DOMAIN on NODE", "one that needs a restart; void likewise", pacemaker, is(Kind::restart_demanded, Demand::changed_parameter), nothing, simulated},
    DeedRow{should_be_apart, "rule DOMAIN should be apart", "`xvm rule add apart`, with the guest before it", pacemaker, is(Kind::reconfigure, Reconfiguration::should_be_apart), nothing, simulated},
    DeedRow{should_be_together, "rule DOMAIN should be together", "... `together`", pacemaker, is(Kind::reconfigure, Reconfiguration::should_be_together), nothing, simulated},
    DeedRow{must_be_apart, "rule DOMAIN must be apart", "... `apart --must`; void if it has an order", pacemaker, is(Kind::reconfigure, Reconfiguration::must_be_apart), nothing, simulated},
    DeedRow{must_be_together, "rule DOMAIN must be together", "... `together --must`", pacemaker, is(Kind::reconfigure, Reconfiguration::must_be_together), nothing, simulated},
    DeedRow{no_rule, "remove rule of DOMAIN", "`xvm rule remove` of that rule", pacemaker, is(Kind::reconfigure, Reconfiguration::no_rule), nothing, simulated},
    DeedRow{high_priority, "raise priority of DOMAIN", "`xvm set priority=10`", pacemaker, is(Kind::reconfigure, Reconfiguration::high_priority), nothing, simulated},
    DeedRow{low_priority, "reset priority of DOMAIN", "... and back to 0", pacemaker, is(Kind::reconfigure, Reconfiguration::low_priority), nothing, simulated},
    DeedRow{capacity_on, "capacity on for DOMAIN", "`xvm capacity on`; name the first guest", pacemaker, is(Kind::reconfigure, Reconfiguration::capacity_on), nothing, simulated},
    DeedRow{capacity_off, "capacity off for DOMAIN", "`xvm capacity off`, likewise", pacemaker, is(Kind::reconfigure, Reconfiguration::capacity_off), nothing, simulated},
    DeedRow{nothing, "nothing", "a pure wait for its trigger", both, several},
};
// clang-format on

static_assert(is_one_row_each<&DeedRow::word, nothing>(deeds));

}  // namespace

std::span<const DeedRow> deed_rows() { return deeds; }

// --- options -------------------------------------------------------------------------------------

namespace {

using enum OptionWord;
using enum ValueKind;

// clang-format off
constexpr std::array options{
    OptionRow{prefer, "prefer", Place::domain, nodes, "", "these first, then the others in the order of `nodes:` (Nodelist, location scores)"},
    OptionRow{only_on, "only-on", Place::domain, nodes, "", "these alone, most preferred first"},
    OptionRow{apart_from, "apart-from", Place::domain, domains, "", "never on the same node as these (`--`, colocation -INFINITY)"},
    OptionRow{with, "with", Place::domain, domains, "", "always on the same node as these (`++`, colocation INFINITY)"},
    OptionRow{affinity, "affinity", Place::domain, affinities, "", "others, as RG_affinities spells them: `+web`, `-web`, `+++web`"},
    OptionRow{after, "after", Place::domain, domains, "", "starts after these and stops before them (Pacemaker: `rsc_order`)"},
    OptionRow{memory, "memory", Place::domain, count, "", "Pacemaker: utilization, of the capacity `node-memory`"},
    OptionRow{priority, "priority", Place::domain, count, "", "Pacemaker: the higher one gets the room"},
    OptionRow{order_kind, "order-kind", Place::domain, choice, "mandatory|optional", "Pacemaker: of `after`; `xvm protect --after` writes `optional`"},
    OptionRow{filesystem, "filesystem", Place::domain, choice, "no|yes", "Pacemaker: it is ordered after the cluster's cloned Filesystem, and colocated with it"},
    OptionRow{address, "address", Place::domain, choice, "no|yes", "Pacemaker: an IPaddr2 is ordered after it, and colocated with it"},
    OptionRow{long_copy, "long-copy", Place::domain, choice, "no|yes", "its migrations take two to four minutes"},
    OptionRow{failover, "failover", Place::domain, choice, "migrate-live|migrate|normal", "FAILOVER"},
    OptionRow{on_migrate_fail, "on-migrate-fail", Place::domain, choice, "shutdown|stay", "ON_MIGRATE_FAIL"},
    OptionRow{on_poweroff, "on-poweroff", Place::domain, choice, "restart|stay", "ON_POWEROFF"},
    OptionRow{strict_peers, "strict-peers", Place::domain, choice, "no|yes", "STRICT_PEERS: a silent member refuses a start"},
    OptionRow{plugin, "plugin", Place::domain, choice, "no|yes", "PLUGIN_PROBE is set; it says 0 until a deed changes it"},
    OptionRow{allow_201, "allow-201", Place::domain, choice, "no|yes", "the plugin may ask for an immediate failover"},
    OptionRow{resume_first, "resume-first", Place::domain, choice, "no|yes", "MIGRATE_RESUME_FIRST; a file that does not say so writes the claim first"},
    OptionRow{post_copy, "post-copy", Place::domain, choice, "no|yes", "MIGRATE_POST_COPY: a guest that outpaces its copy moves ahead of its memory"},
    OptionRow{on_io_error, "on-io-error", Place::domain, choice, "leave|resume|restart|move", "ON_IO_ERROR"},
    OptionRow{peer_uri, "peer-uri", Place::domain, choice, "default|none", "Pacemaker: with `none` no node connects to another one's hypervisor"},
    OptionRow{admin_wait, "admin-wait", Place::domain, choice, "no|yes", "GDS: a start waits for a silent ADMIN, as in production; a file that does not say so fails at once"},
    OptionRow{heartbeat, "heartbeat", Place::domain, duration, "", "HEARTBEAT; default: the guest agent is not asked"},
    OptionRow{own_on_fail, "own-on-fail", Place::domain, choice, "no|yes", "Pacemaker: its stop has an administrator's on-fail=fence, which takes precedence over that of a refusal"},
    OptionRow{unrecorded, "unrecorded", Place::domain, choice, "nothing|stop|monitor", "Pacemaker: what its stop cannot find: itself (record-pending=false), or a verdict (full disk)"},
    OptionRow{guest, "guest", Place::domain, choice, "graceful|slow|hung|crashing|rebooting", "what it makes of a shutdown request"},
    OptionRow{on_crash, "on-crash", Place::domain, choice, "preserve|destroy", "`<on_crash>` of its definition"},
    OptionRow{image_lock, "image-lock", Place::domain, choice, "no|yes", "QEMU locks its disk: no second copy can run"},
    OptionRow{defined_on, "defined-on", Place::domain, nodes, "", "where it is defined before the cluster forms; default: the most preferred node"},
    OptionRow{exported, "exported", Place::domain, choice, "yes|no", "an intact export is on ADMIN before the cluster forms"},
    OptionRow{running_on, "running-on", Place::domain, nodes, "", "started by hand there before the cluster forms"},
    OptionRow{resource_type, "type", Place::domain, choice, "orcl|sunw", "ORCL.gds, or SUNW.gds as under `engine: gds-80`"},
    OptionRow{failover_mode, "failover-mode", Place::group, choice, "soft|hard|none|restart-only|log-only", "Failover_mode; Pacemaker: on-fail of stop"},
    OptionRow{failback, "failback", Place::group, choice, "no|yes", "Failback"},
    OptionRow{pre_evict, "pre-evict", Place::group, choice, "yes|no", "Pre_evict"},
    OptionRow{retry_count, "retry-count", Place::group, count, "", "Retry_count; default 2"},
    OptionRow{retry_interval, "retry-interval", Place::group, duration, "", "Retry_interval; default 370s"},
    OptionRow{probe_interval, "probe-interval", Place::group, duration, "", "Thorough_probe_interval, interval of monitor; default 60s"},
    OptionRow{pingpong_interval, "pingpong-interval", Place::group, duration, "", "Pingpong_interval; default 3600s"},
    OptionRow{start_timeout, "start-timeout", Place::group, duration, "", "default 300s"},
    OptionRow{stop_timeout, "stop-timeout", Place::group, duration, "", "default 600s"},
    OptionRow{probe_timeout, "probe-timeout", Place::group, duration, "", "default 30s"},
    OptionRow{boot_timeout, "boot-timeout", Place::group, duration, "", "default 300s"},
    OptionRow{validate_timeout, "validate-timeout", Place::group, duration, "", "default 300s"},
    OptionRow{target_nodes, "target-nodes", Place::cluster, choice, "yes|no", "no: a cluster of 2008 without TARGET_NODES"},
    OptionRow{stickiness, "stickiness", Place::cluster, count, "", "Pacemaker: resource-stickiness"},
    OptionRow{migration_limit, "migration-limit", Place::cluster, count, "", "Pacemaker: how many migrations a node takes part in at once"},
    OptionRow{no_quorum_policy, "no-quorum-policy", Place::cluster, choice, "stop|freeze|ignore", "Pacemaker"},
    OptionRow{placement, "placement", Place::cluster, choice, "default|utilization|minimal|balanced", "Pacemaker: placement-strategy"},
    OptionRow{node_memory, "node-memory", Place::cluster, count, "", "Pacemaker: how much memory every node has to give"},
    OptionRow{batch_limit, "batch-limit", Place::cluster, count, "", "Pacemaker: how many actions go on at once; default 1, as in the recordings, whose machine was busy; 0: any number"},
    OptionRow{token, "token", Place::cluster, duration, "", "Corosync: how long a silent node is waited for"},
    OptionRow{records, "records", Place::cluster, choice, "folder|nodes", "Pacemaker: where claims are kept; `nodes`: in node attributes"},
    OptionRow{setup, "setup", Place::cluster, choice, "none|protect", "Pacemaker: `protect` makes all that `xvm protect` sets up the default of the other options"},
    OptionRow{service, "service", Place::cluster, choice, "no|yes", "Pacemaker: the service ha-xvm runs on every node, and S11 to S14, L2 and L3 are judged"},
    OptionRow{wait_for_events, "wait-for-events", Place::cluster, choice, "no|yes", "Pacemaker: the monitor sees a change at once"},
    OptionRow{location_scores, "location-scores", Place::cluster, choice, "yes|no", "Pacemaker: the order of a node list gives location scores"},
    OptionRow{migration_threshold, "migration-threshold", Place::cluster, count, "", "Pacemaker: monitor failures on a node that ban a guest from it"},
    OptionRow{failure_timeout, "failure-timeout", Place::cluster, duration, "", "Pacemaker: when failures expire"},
    OptionRow{multiple_active, "multiple-active", Place::cluster, choice, "stop_start|stop_unexpected|block", "Pacemaker"},
    OptionRow{keeps_corosync, "keeps-corosync", Place::cluster, choice, "no|yes", "Pacemaker: a node where it stops is pending, and is not fenced"},
    OptionRow{remote, "remote", Place::cluster, nodes, "", "Pacemaker: these run Pacemaker Remote, and have no vote"},
};

constexpr std::array keys{
    KeyRow{Key::name, "name", "TEXT", "required: what it is about, in a few words"},
    KeyRow{Key::description, "description", "TEXT", "required: what happens and what must hold, in a sentence or two"},
    KeyRow{Key::origin, "origin", "TEXT", "required: section of the 2008 design, table row, recorded sequence or thread"},
    KeyRow{Key::engine, "engine", "gds, gds-80, pacemaker", "required: one or more cluster managers; the file is performed once for each"},
    KeyRow{Key::nodes, "nodes", "NODE NODE ...", "required: 1 to 16 names"},
    KeyRow{Key::domain, "domain", "DOMAIN [option=value ...]", "required, once for each of 1 to 64 domains"},
    KeyRow{Key::group, "group", "option=value ...", "for the groups of all domains that do not say otherwise"},
    KeyRow{Key::cluster, "cluster", "option=value ...", "of the cluster manager"},
    KeyRow{Key::seed, "seed", "NUMBER", "all latencies are drawn from it; default 1"},
    KeyRow{Key::begins, "begins", "running or cold", "where the statements begin: all domains run (default), or nothing is started yet"},
    KeyRow{Key::slow_calls, "slow-calls", "NUMBER", "factor 1 to 100 on the latency of calls"},
    KeyRow{Key::slow_guests, "slow-guests", "NUMBER", "... of guests that boot and shut down"},
    KeyRow{Key::slow_copies, "slow-copies", "NUMBER", "... of migrations"},
    KeyRow{Key::stragglers, "stragglers", "yes or no", "abandoned calls (R14) may land many seconds later; default no"},
    KeyRow{Key::storm, "storm", "yes or no", "yes: the deeds are those of a storm, not of a story; see below; default no"},
};
// clang-format on

static_assert(is_one_row_each<&OptionRow::word, remote>(options));
static_assert(is_one_row_each<&KeyRow::key, Key::storm>(keys));

}  // namespace

std::span<const OptionRow> option_rows() { return options; }
std::span<const KeyRow> key_rows() { return keys; }

}  // namespace xvm::sim
