// Carries out an open request where it arrives: at a hypervisor, at the administrative file system,
// at the cluster manager or on the own host; the answer then travels back.
//
//   if (can_land(at, call)) land(at, call, scratch.deeds);
#pragma once

#include "model/methods/open_call.hpp"
#include "model/ports/cluster.hpp"
#include "sim/world/backup_wait.hpp"
#include "sim/world/definitions.hpp"
#include "sim/world/methods.hpp"
#include "sim/world/nodes.hpp"

#include <utility>

namespace xvm::sim {

// The claim files on the administrative file system, and what a node reads of them: a node whose
// cache is stale reads old ones, a torn one is unreadable for everybody (agent/guest/store: never
// taken for the one before), an emptied folder holds none.
//
//   const ClaimRead read = read_claim(world, 0, NodeId{1});
//   const LinkOutcome end = link_claim(world.domains[0], next);

// The service must be there (Service::none: nobody answers).
template <class W>
ClaimRead read_claim(const W& w, std::uint8_t domain, NodeId n) {
  const auto& d = w.domains[domain];
  if (admin_service(w, n) == Service::errors) return {StoreOutcome::unreadable, {}};
  if (reads_own_copy(w, n)) return {StoreOutcome::ok, d.places[index(n)].cached};
  if (d.torn) return {StoreOutcome::unreadable, {}};
  return {StoreOutcome::ok, d.newest};
}

// link(2) as agent/guest/store/admin_folder.cpp: it goes by the names, which nobody can tear.
constexpr LinkOutcome link_after(Claim& newest, const Claim& next) {
  if (next.epoch <= newest.epoch) return LinkOutcome::lost;
  if (next.epoch != newest.epoch + 1) return LinkOutcome::failed;  // epochs leave no gaps
  newest = next;
  return LinkOutcome::won;
}

template <class D>
LinkOutcome link_claim(D& d, const Claim& next) {
  const Claim before = d.newest;
  if (const LinkOutcome end = link_after(d.newest, next); end != LinkOutcome::won) return end;
  d.before = before;
  d.torn = false;
  return LinkOutcome::won;
}

// A link goes to the server, whose answer brings the attributes of the folder with it.
template <class D>
void refresh_cache(D& d, NodeId n) {
  d.places[index(n)].cached = d.newest;
}

template <class W>
void make_stale(W& w, NodeId n) {
  w.stale_admin = w.stale_admin.with(n);
  if (w.split_off.contains(n)) return;
  for (auto& d : w.domains_in_use()) refresh_cache(d, n);
}

template <class D>
bool can_remove_newest(const D& d) {
  return d.newest.epoch > 0 && d.before.epoch + 1 == d.newest.epoch;
}

template <class D>
void roll_back(D& d) {
  if (!can_remove_newest(d)) return;
  d.newest = std::exchange(d.before, {});
  d.torn = false;
}

// Who removes a claim file decides that the one before it counts: what comes of it is by hand.
template <class D>
void remove_newest(D& d) {
  if (!can_remove_newest(d)) return;
  roll_back(d);
  d.forged = d.excused = true;
}

template <class W>
void empty_admin(W& w) {
  for (auto& d : w.domains_in_use()) {
    if (d.newest.unsettled()) d.claims_lost = d.excused = true;
    d.newest = d.before = {};
    d.torn = d.exported = false;
    lose_shared_version(d);
    d.export_lost = true;
    d.destroyed = !is_kept_somewhere(d);
  }
}

constexpr bool needs_admin(Asked a) {
  return is_for_store(a) || a == Asked::save || a == Asked::quarantine || a == Asked::define;
}

// A job runs, or a call of an earlier method of this node may still be in its daemon's queue.
template <class D>
bool is_busy(const D& d, NodeId caller, NodeId n) {
  if (d.places[index(n)].cell.job) return true;
  if (caller != n) return false;
  for (const Late& late : d.late) {
    if (late.asked != Asked::nothing && late.actor == caller && late.node == n) return true;
  }
  return false;
}

template <class W>
bool can_land(const At<W>& at, const Call& call) {
  if (call.stage != Stage::asked || !awake(at.w, at.node) || has_no_address(at, call)) return false;
  if (needs_admin(call.asked) && admin_service(at.w, at.node) == Service::none) return false;
  if (is_for_cluster(call.asked)) return in_touch(at.w, at.node);
  if (index(call.node) >= W::node_capacity) return true;
  if (!talk(at.w, at.node, call.node) || at.w.frozen.contains(call.node)) return false;
  if (call.asked == Asked::check_target) {
    return talk(at.w, at.node, call.other) && !at.w.frozen.contains(call.other);
  }
  return true;
}

template <class W>
fakes::Daemon daemon_of(const W& w, NodeId n) {
  return w.hosts[index(n)].daemon;
}

template <class E>
std::uint8_t told(E outcome) {
  return static_cast<std::uint8_t>(outcome);
}

// --- the administrative file system --------------------------------------------------------------

inline void remember_claim(Notes& notes, const Claim& claim) {
  if (claim.epoch >= notes.last_seen.epoch) notes.last_seen = claim;
}

template <class W>
void land_at_store(const At<W>& at, Call& call, Deeds& deeds) {
  auto& d = at.d();
  if (call.asked == Asked::read_claim) {
    at.run().at_reading = d.newest;
    const ClaimRead read = read_claim(at.w, at.domain, at.node);
    call.outcome = told(read.outcome);
    call.claim = read.newest;
    if (read.outcome == StoreOutcome::unreadable) return;
    remember_claim(at.place().notes, read.newest);
    at.run().at_reading = read.newest;
  } else {
    const bool whole = admin_service(at.w, at.node) == Service::whole;
    const bool is_apart = at.w.split_off.contains(at.node);
    Claim& own_copy = at.place().cached;
    LinkOutcome end = LinkOutcome::failed;
    // Copies on nodes may have gaps (agent/guest/store/node_record.hpp).
    Claim& newest = is_apart ? own_copy : d.newest;
    if (whole && keeps_claims(at.w) && newest.epoch + 1 < call.claim.epoch) {
      // An epoch from before the loss of all claims outranks the first new one, and loses it.
      if (!is_apart && newest.epoch == 1 && newest.unsettled()) d.claims_lost = d.excused = true;
      newest = {};
      newest.epoch = call.claim.epoch - 1;
      deeds.claims_struck = true;
    }
    if (whole) end = is_apart ? link_after(own_copy, call.claim) : link_claim(d, call.claim);
    call.outcome = told(end);
    // It is the newest there is, also when older ones were lost and epochs begin anew.
    if (end == LinkOutcome::won) at.place().notes.last_seen = call.claim;
    if (!is_apart && d.before.state == ClaimState::none) d.before = {};
    if (is_apart && end == LinkOutcome::won) note_lost_claims(d);
    if (!is_apart) refresh_cache(d, at.node);
    if (end != LinkOutcome::failed) at.run().at_reading = own_copy;
  }
}

// The text of a definition: of a persistent one, or what an active domain runs with.
template <class W>
bool can_dump(const At<W>& at, NodeId n) {
  const fakes::DomainCell& cell = at.d().places[index(n)].cell;
  return daemon_of(at.w, n) == fakes::Daemon::up && (cell.defined || fakes::active(cell));
}

template <class W>
ExportOutcome save_definition(const At<W>& at, NodeId n) {
  if (!can_dump(at, n)) return ExportOutcome::failed;
  at.place().notes.local_copy = true;
  if (admin_service(at.w, at.node) != Service::whole) return ExportOutcome::local_only;
  at.d().exported = true;
  at.d().export_lost = at.d().destroyed = false;
  return ExportOutcome::intact;
}

template <class W>
bool has_export(const At<W>& at) {
  const bool readable = admin_service(at.w, at.node) != Service::errors;
  return (at.d().exported && readable) || at.place().notes.local_copy;
}

template <class W>
ExportOutcome quarantine(const At<W>& at, NodeId n) {
  if (!can_dump(at, n) || !has_export(at)) return ExportOutcome::failed;
  at.place().notes.local_copy = true;  // of the export
  return admin_service(at.w, at.node) == Service::whole ? ExportOutcome::intact
                                                        : ExportOutcome::local_only;
}

template <class W>
void land_export(const At<W>& at, Call& call) {
  const bool saves = call.asked == Asked::save;
  if (!at.w.has_versions || !can_dump(at, call.node)) {
    call.outcome = told(saves ? save_definition(at, call.node) : quarantine(at, call.node));
    return;
  }
  const Scene s = scene_at(at.w, at.domain, at.node, call.node);
  const Method method = method_for(at.run().method);
  const Exported e = saves ? export_version(s, method, call.node)
                           : Exported{call.node, quarantine_version(s, method, call.node)};
  call.outcome = told(e.outcome);
  call.faults = e.not_for_boot ? 1 : 0;
}

template <class W>
Defined define_current(const At<W>& at, Method method, NodeId n, Deeds& deeds) {
  const auto will_end = fakes::apply(node_state(at.w, at.d(), n), {fakes::Ask::define}).outcome;
  const Defined e =
      define_version(scene_at(at.w, at.domain, at.node, n), method, n, will_end, deeds.booted);
  // That veto follows the define.
  if (e.outcome != CallOutcome::refused || e.veto == Reason::admin_unwritable)
    ask_node(at.w, at.d(), n, fakes::Ask::define);
  return e;
}

template <class W>
void land_define(const At<W>& at, Call& call, Deeds& deeds) {
  Defined e{call.node, CallOutcome::refused};
  if (at.w.has_versions) {
    e = define_current(at, method_for(at.run().method), call.node, deeds);
  } else if (has_export(at)) {
    e.outcome = ask_node(at.w, at.d(), call.node, fakes::Ask::define).outcome;
  }
  call.outcome = told(e.outcome);
  call.faults = told(e.veto);
  // What is fetched from where a person started it was his to define.
  auto& there = at.d().places[index(call.node)];
  if (call.node != at.node && there.by_hand.started) there.by_hand.defined = true;
}

// An undefine removes a definition, and a migration replaces that of its target. False: the call
// is not made.
template <class W>
bool save_what_goes(const At<W>& at, const Call& call) {
  if (!at.w.has_versions) return true;
  if (call.asked == Asked::migrate) {
    save_before_migration(scene_at(at.w, at.domain, at.node, call.other), call.node, call.other);
  } else if (call.asked == Asked::act && verb_of(call) == Verb::undefine) {
    return save_before_undefine(scene_at(at.w, at.domain, at.node, call.node), call.node);
  }
  return true;
}

// --- hypervisors ---------------------------------------------------------------------------------

constexpr fakes::Ask ask_for(const Call& call) {
  if (call.asked == Asked::define) return fakes::Ask::define;
  if (call.asked == Asked::shutdown) return fakes::Ask::send_shutdown;
  if (call.asked == Asked::abort_job) return fakes::Ask::abort_job;
  switch (static_cast<Verb>(call.detail)) {
    case Verb::create: return fakes::Ask::create;
    case Verb::resume: return fakes::Ask::resume;
    case Verb::destroy: return fakes::Ask::destroy;
    case Verb::undefine: return fakes::Ask::undefine;
  }
  return fakes::Ask::observe;
}

// R1: a silent daemon's emulator can still be ended by its pid.
template <class W>
CallOutcome carry_out_act(const At<W>& at, const Call& call) {
  auto& d = at.d();
  const bool own = call.node == at.node;
  if (verb_of(call) == Verb::resume && d.places[index(call.node)].resumes_fail &&
      at.w.hosts[index(call.node)].answers())
    return CallOutcome::unknown;  // as the fake does for an image that is locked
  const bool silent_destroy =
      own && verb_of(call) == Verb::destroy && at.run().silent.contains(at.node);
  const bool runs = fakes::active(d.places[index(call.node)].cell);
  if (silent_destroy && runs) return ask_node(at.w, d, at.node, fakes::Ask::kill_emulator).outcome;
  return ask_node(at.w, d, call.node, ask_for(call)).outcome;
}

// A lock, or a Primary that is gone, would meet the guest on every node.
template <class W>
bool spares_another(const At<W>& at, Reason hindrance) {
  if (hindrance != Reason::storage_unavailable && hindrance != Reason::mirror_behind) return false;
  for (const NodeId n : at.d().node_list) {
    const bool answers = awake(at.w, n) && is_member(at.w, n) && talk(at.w, at.node, n);
    if (answers && at.d().places[index(n)].hindrance == Reason::none) return true;
  }
  return false;
}

template <class W>
void land_act(const At<W>& at, Call& call, Deeds& deeds) {
  const Reason hindrance = verb_of(call) == Verb::create ? at.place().hindrance : Reason::none;
  const CallOutcome outcome =
      hindrance == Reason::none ? carry_out_act(at, call) : CallOutcome::refused;
  call.faults = static_cast<std::uint16_t>(told(hindrance) | spares_another(at, hindrance) << 8);
  call.outcome = told(outcome);
  Notes& notes = at.place().notes;
  const bool starts =
      call.node == at.node && (verb_of(call) == Verb::create || verb_of(call) == Verb::resume);
  if (starts && outcome != CallOutcome::unknown) notes.call_begun = false;
  if (starts && outcome == CallOutcome::ok && at.probe != 0) notes.has_waited = false;
  if (starts && outcome == CallOutcome::ok && at.probe == 0) {
    notes.booting = true;
    ++notes.starts;
  }
  if (outcome != CallOutcome::ok) return;
  deeds.acted = true;
  deeds.domain = at.domain;
  deeds.at_reading = at.run().at_reading;
  deeds.act = {{verb_of(call), call.node}, at.node,
               call.claim.epoch,           call.blind,
               call.owner_executes,        at.run().machine.context.setting.method};
}

template <class W>
bool proven_gone_here(const At<W>& at) {
  const Notes& notes = at.place().notes;
  return fakes::witness(node_state(at.w, at.d(), at.node)) == Witness::gone && !notes.call_begun;
}

template <class W>
Witness witness_of(const At<W>& at, NodeId n) {
  if (n != at.node) return Witness::unknown;
  const Witness found = fakes::witness(node_state(at.w, at.d(), n));
  return witness_for(method_for(at.run().method), found, at.place().notes.call_begun);
}

template <class W>
void land_await(const At<W>& at, Call& call, bool busy) {
  const bool own = call.node == at.node;
  const bool answers = at.w.hosts[index(call.node)].answers();
  if (own && !answers && at.run().silent.contains(at.node) && proven_gone_here(at)) {
    call.outcome = told(CallOutcome::ok);
  } else if (!answers) {
    const bool gone =
        own && daemon_of(at.w, at.node) == fakes::Daemon::down && proven_gone_here(at);
    call.outcome = told(gone ? CallOutcome::ok : CallOutcome::unknown);
  } else {
    call.outcome = told(busy ? CallOutcome::refused : CallOutcome::ok);
    if (!busy && own) at.place().notes.call_begun = false;
  }
}

template <class W>
void land_check(const At<W>& at, Call& call) {
  const auto& d = at.d();
  const fakes::DomainCell& there = d.places[index(call.other)].cell;
  TargetReport report;
  if (!is_member(at.w, call.other)) report = report.with(TargetFault::not_a_member);
  if (at.run().abandoned.contains(call.other)) report = report.with(TargetFault::abandoned_call);
  const bool answer =
      at.w.hosts[index(call.node)].answers() && at.w.hosts[index(call.other)].answers();
  if (!answer) report = report.with(TargetFault::no_answer);
  if (answer && fakes::active(there)) report = report.with(TargetFault::domain_active);
  if (answer && there.job) report = report.with(TargetFault::job_busy);
  if (answer && there.name_taken) report = report.with(TargetFault::name_taken);
  if (d.places[index(call.other)].hindrance == Reason::mirror_behind) {
    report = report.with(TargetFault::mirror_behind);
  }
  call.faults = report.faults;
}

// What a stop that fails costs under this cluster manager. The agent refuses no stop of
// Pacemaker's.
template <RgmWorld W>
bool may_stay(const W& w, std::uint8_t domain) {
  return w.rgm.groups[domain].config.failover_mode != rgm::FailoverMode::hard;
}
template <PacemakerWorld W>
bool may_stay(const W&, std::uint8_t) {
  return false;
}

template <RgmWorld W>
node::Care care_of(const At<W>&) {
  return node::Care::no_cluster;
}
template <PacemakerWorld W>
node::Care care_of(const At<W>& at) {
  if (!in_touch(at.w, at.node)) return node::Care::silent;
  return at.w.pacemaker.resources[at.domain].managed ? node::Care::managed : node::Care::unmanaged;
}

// Who is silent may well boot it. But where this node has lost ADMIN, who reaches it must be seen.
template <class W>
bool could_boot(const At<W>& at, const Call& call, NodeId n) {
  if (!has_what_it_needs(at.w, at.domain, n)) return false;
  if (call.detail == 0) return true;
  const Service admin = admin_service(at.w, n);
  const bool answers = at.w.hosts[index(n)].answers() && talk(at.w, at.node, n);
  return answers && admin != Service::none && admin != Service::errors;
}

template <class W>
void land_elsewhere(const At<W>& at, Call& call) {
  NodeSet homes;
  for (const NodeId n : at.d().node_list.without(at.node)) {
    if (could_boot(at, call, n)) homes = homes.with(n);
  }
  const bool answers = at.w.hosts[index(at.node)].answers();
  call.faults = homes.bits();
  call.outcome = answers && may_stay(at.w, at.domain) ? 1 : 0;
}

// One migration of a domain at a time: while an older one is not over, the new one is refused.
template <class W, class D>
bool begin_journey(const W& w, D& d, const Call& call, bool client_lives) {
  if (has_journey(d)) return false;
  d.journey = {};
  d.journey.migration.plan = fakes::two_phase;
  d.journey.migration.plan.live = copying_of(call) != Copying::suspended;
  if (copying_of(call) == Copying::post_copy) {
    d.journey.migration.plan.if_outpaced = fakes::Outpaced::post_copy;
  } else if (d.policy.post_copy && !w.has_clock) {
    // A search cannot measure the progress, and may give the copy up at any moment.
    d.journey.migration.plan.if_outpaced = fakes::Outpaced::given_up;
  }
  d.journey.migration.plan.obstacle = d.obstacle;
  d.journey.migration.client_lives = client_lives;
  d.journey.source = call.node;
  d.journey.target = call.other;
  return true;
}

template <class W>
void land_at_hypervisor(const At<W>& at, Call& call, Deeds& deeds) {
  auto& d = at.d();
  if (!save_what_goes(at, call)) {
    call.outcome = told(CallOutcome::refused);
    return;
  }
  switch (call.asked) {
    case Asked::observe: call.seen = ask_node(at.w, d, call.node, fakes::Ask::observe).seen; break;
    case Asked::witness: call.outcome = told(witness_of(at, call.node)); break;
    case Asked::act: land_act(at, call, deeds); break;
    case Asked::await_idle: land_await(at, call, is_busy(d, at.node, call.node)); break;
    case Asked::check_target: land_check(at, call); break;
    case Asked::save:
    case Asked::quarantine: land_export(at, call); break;
    case Asked::define: land_define(at, call, deeds); break;
    case Asked::migrate:
      call.outcome = told(CallOutcome::refused);
      at.run().has_aborted_copy = false;
      if (gives_up_copies(at.w, at.node)) break;
      call.stage = d.has_backup                         ? Stage::waiting
                   : begin_journey(at.w, d, call, true) ? Stage::working
                                                        : Stage::landed;
      // Its node stood still since, and somebody settled.
      if (call.stage == Stage::working && at.run().at_reading != d.newest) {
        d.places[index(call.other)].stray = true;
      }
      break;
    default: call.outcome = told(ask_node(at.w, d, call.node, ask_for(call)).outcome); break;
  }
}

// agent/system/process runs it, agent/guest/control keeps whether it failed. A silent one is given
// up in time.
template <class W>
void land_plugin(const At<W>& at, Call& call) {
  const Plugin state = at.d().plugin;
  if (state == Plugin::silent) call.stage = Stage::lost;
  call.outcome = told(state == Plugin::broken ? PluginEnd::not_started : PluginEnd::exited);
  call.faults = exit_status_of(state);
  const PluginEnd end =
      state == Plugin::silent ? PluginEnd::timed_out : static_cast<PluginEnd>(call.outcome);
  const PluginNote note =
      note_plugin(at.run().machine.context.setting, {end, static_cast<std::uint8_t>(call.faults)});
  Notes& notes = at.place().notes;
  notes.plugin_failures = note.failures;
  if (note.is_ok) notes.plugin_failed = !*note.is_ok;
}

// Storage that is late on a node also hangs there under a running guest.
template <class W>
storage::Reach reach_of_storage(const At<W>& at) {
  using storage::Reach;
  if (at.place().hindrance != Reason::storage_unavailable) return Reach::readable;
  if (has_timed_service(at.w) && hangs_in_kernel(at.d(), at.node))
    return at.place().is_storage_lost ? Reach::lost_here : Reach::lost;
  return spares_another(at, at.place().hindrance) ? Reach::lost_here : Reach::lost;
}

// The watcher has yet to report that another node reads it (sim/world/evacuation.hpp).
template <class W>
bool is_withheld(const At<W>& at) {
  if constexpr (PacemakerWorld<W>) {
    const node::EvacuationStep last{at.w.evacuations[index(at.node)].move};
    const bool is_unseen =
        last.move == node::EvacuationMove::none && hangs_in_kernel(at.d(), at.node);
    return at.w.has_service && (is_unseen || last.delays_recovery());
  }
  return false;
}

template <class W>
void land_examination(const At<W>& at, Call& call) {
  using storage::Reach;
  const bool hangs = at.place().hindrance == Reason::storage_unavailable;
  Examined e{.reach = hangs && is_withheld(at) ? Reach::lost : reach_of_storage(at),
             .is_lifeless = at.place().notes.is_lifeless,
             .has_waited = at.place().notes.has_waited,
             .may_resume = at.place().runs[0].life == Life::none && may_resume(care_of(at))};
  const bool waits_for_disk = std::get<Examine>(action_of(call)).waits_for_disk;
  at.place().notes.has_waited = waits_for_disk && (e.has_waited || e.reach == Reach::lost);
  call.outcome = told(hangs ? Reason::storage_unavailable : Reason::none);
  call.faults = packed(e);
}

// A frozen daemon reads nothing: what it keeps is carried out when it thaws, and nobody is told.
template <class W>
bool is_swallowed(const At<W>& at, const Call& call) {
  if (call.asked == Asked::witness || call.asked == Asked::migrate) return false;
  const auto frozen = [&](NodeId n) {
    return index(n) < W::node_capacity && daemon_of(at.w, n) == fakes::Daemon::frozen;
  };
  if (!frozen(call.node) && !frozen(call.other)) return false;
  const bool own_silent = call.node == at.node && at.run().silent.contains(at.node);
  if (call.asked == Asked::await_idle) return !(own_silent && proven_gone_here(at));
  const bool ends_emulator = call.asked == Asked::act && verb_of(call) == Verb::destroy &&
                             own_silent && fakes::active(at.place().cell);
  return !ends_emulator;
}

template <class W>
void land(const At<W>& at, Call& call, Deeds& deeds) {
  const bool swallowed = is_swallowed(at, call);
  call.stage = swallowed ? Stage::lost : Stage::landed;
  if (is_for_store(call.asked)) {
    land_at_store(at, call, deeds);
  } else if (call.asked == Asked::elsewhere) {
    land_elsewhere(at, call);
  } else if (call.asked == Asked::plugin) {
    land_plugin(at, call);
  } else if (call.asked == Asked::examine) {
    land_examination(at, call);
  } else if (call.asked == Asked::inspect) {
    const bool silent = !at.w.hosts[index(at.node)].answers();
    const FindingSet found = silent ? FindingSet{}.with(Finding::hypervisor_silent) : FindingSet{};
    call.faults = static_cast<std::uint16_t>(found.bits());
  } else if (index(call.node) < W::node_capacity) {
    if (swallowed && call.asked == Asked::check_target) return;
    land_at_hypervisor(at, call, deeds);
  }
}

// R14: a call lands although its method was killed or gave up.
template <class W>
bool can_land_late(const W& w, const Late& late) {
  if (late.asked == Asked::nothing) return false;
  if (late.asked == Asked::link_claim) {
    return awake(w, late.actor) && admin_service(w, late.actor) == Service::whole;
  }
  return awake(w, late.actor) && talk(w, late.actor, late.node) && !w.frozen.contains(late.node);
}

template <class W>
void land_late(W& w, std::uint8_t domain, Late& slot, Deeds& deeds) {
  auto& d = w.domains[domain];
  const Late late = slot;
  slot = {};
  if (late.asked == Asked::link_claim) {
    if (w.split_off.contains(late.actor)) {
      link_after(d.places[index(late.actor)].cached, late.claim);
      return;
    }
    // Epochs begin anew in an ADMIN that somebody emptied: there an old claim can fit by chance.
    const bool fits_by_chance = d.places[index(late.actor)].notes.last_seen != d.newest;
    const bool won = link_claim(d, late.claim) == LinkOutcome::won;
    if (won && fits_by_chance) d.forged = d.excused = true;
    return;
  }
  Call call;
  call.asked = late.asked;
  call.node = late.node;
  call.other = late.other;
  call.detail = late.detail;
  const At<W> at{w, domain, late.actor, 0};
  if (!save_what_goes(at, call)) return;
  if (late.asked == Asked::migrate) {
    if (begin_journey(w, d, call, false)) d.places[index(late.other)].stray = true;
  } else if (late.asked == Asked::define && w.has_versions) {
    define_current(at, Method::start, late.node, deeds);
  } else {
    ask_node(w, d, late.node, ask_for(call));
  }
  if (late.asked == Asked::define) d.places[index(late.node)].not_retired = true;
}

}  // namespace xvm::sim
