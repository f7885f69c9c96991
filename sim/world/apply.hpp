// Does one choice. Everything that happens in a simulated cluster happens here. Nothing is
// allocated.
//
//   apply(world, choice, scratch);
//   scratch.deeds.touched         // these domains have new choices
#pragma once

#include "model/methods/migration_progress.hpp"
#include "sim/world/by_hand.hpp"
#include "sim/world/choice.hpp"
#include "sim/world/cluster.hpp"
#include "sim/world/controller.hpp"
#include "sim/world/departure.hpp"
#include "sim/world/judge.hpp"
#include "sim/world/landing.hpp"
#include "sim/world/restart_demand.hpp"
#include "sim/world/storage_guard.hpp"

namespace xvm::sim {

// A migration that is over answers whoever waits for it, and is forgotten.
template <class W>
void end_journey(W& w, std::uint8_t domain) {
  auto& d = w.domains[domain];
  if (!has_journey(d) || d.journey.migration.phase != fakes::Phase::over) return;
  for (auto& place : d.places) {
    for (auto& run : place.runs) {
      for (Call& call : run.calls) {
        if (call.asked != Asked::migrate || call.stage != Stage::working) continue;
        call.stage = Stage::landed;
        call.outcome = told(d.journey.migration.outcome);
        if (d.journey.migration.outpaced) call.faults = 1;
      }
    }
  }
  // A copy that waits at the target is given up there; without one even a Finish that still travels
  // finds nothing.
  if (d.places[index(d.journey.target)].cell.role != fakes::Role::target) d.journey = {};
}

// What happens under one cluster manager alone.
template <RgmWorld W>
void engine_choice(W& w, const Choice& c, Scratch& s) {
  if (c.kind != Kind::evacuated) std::abort();  // of a domain
  evacuation_over(w, c.node, s);
}
template <PacemakerWorld W>
void engine_choice(W& w, const Choice& c, Scratch& s) {
  switch (c.kind) {
    case Kind::stack_timer: return expire_stack_timer(w, c.node, c.detail, c.slot, s);
    case Kind::start_corosync: w.no_corosync = w.no_corosync.without(c.node); return;
    case Kind::kill_corosync: w.no_corosync = w.no_corosync.with(c.node); return;
    case Kind::respawn: return respawn(w, c.node, static_cast<pacemaker::Daemon>(c.detail), s);
    default: std::abort();  // of a domain
  }
}

template <class W>
struct Applier {
  W& w;
  const Choice& c;
  Scratch& s;

  At<W> at() const { return {w, c.domain, c.node, c.probe}; }
  auto& d() const { return w.domains[c.domain]; }
  auto& notes() const { return d().places[index(c.node)].notes; }
  Call& call() const { return at().run().calls[c.slot]; }

  void land_call() const {
    land(at(), call(), s.deeds);
    if (call().asked == Asked::silence) withdraw_tag(at(), s);
    if (call().asked == Asked::refusal) refuse_stop(at(), call(), s);
  }
  // After a copy the agent takes what it was told during it (agent/guest/driver/facts_ahead). The
  // search has no clock, so there that may be of any age.
  Facts known_facts() const {
    Facts facts = facts_for(w, c.domain, c.node);
    const Context& method = at().run().machine.context;
    if constexpr (PacemakerWorld<W>) {
      if (!method.just_copied || !d().places[index(method.target)].was_member) return facts;
      const std::uint32_t left_s = w.controls[c.domain].nodes[index(method.target)].left_s;
      if (w.now_s <= left_s + node::oldest_membership_s) {
        facts.members = facts.members.with(method.target);
      }
    }
    return facts;
  }
  void deliver() const {
    const Call answered = call();
    call() = {};
    hear(at(), answered, answer_to(answered, known_facts()), s);
  }
  void expire() const {
    RunHost host(at(), s);
    run_out(at().run(), static_cast<Timer>(c.detail), host);
  }
  void audit() const {
    RunHost host(at(), s);
    look(at().run(), node_at(c.slot), host);
  }
  void lose() const {
    Call& lost = call();
    lost.stage = Stage::lost;
    if constexpr (PacemakerWorld<W>) {
      if (lost.asked == Asked::refusal) note_lost_refusal(at());
    }
  }
  void turn() const {
    const auto next = fakes::advance(crossing(w, d()), static_cast<fakes::Turn>(c.detail));
    if (next) put_back(d(), *next);
  }
  void look_at_pulse() const {
    at().run().doubts_life = false;
    RunHost host(at(), s);
    if (notes().is_lifeless) run_out(at().run(), Timer::graceful, host);
  }
  void look_at_progress() const {
    const auto verdict = static_cast<CopyVerdict>(c.detail);
    if (verdict == CopyVerdict::go_on) return;
    at().run().has_aborted_copy = true;
    if (verdict == CopyVerdict::outpaced) call().faults = 1;
    if (talk(w, c.node, call().node)) ask_node(w, d(), call().node, fakes::Ask::abort_job);
  }
  void change_vitality() const {
    fakes::Boot& boot = d().places[index(c.node)].cell.guest.boot;
    if (boot >= fakes::Boot::ready) boot = static_cast<fakes::Boot>(c.detail);
  }
  void lose_storage() const {
    for (const NodeId n : d().node_list)
      d().places[index(n)].hindrance = Reason::storage_unavailable;
  }
  void isolate() const {
    for (unsigned n = 0; n < w.node_count; ++n) {
      if (node_at(n) == c.node) continue;
      w.cut[n] = w.cut[n].with(c.node);
      w.cut[index(c.node)] = w.cut[index(c.node)].with(node_at(n));
    }
  }

  void mend_claim() const {
    d().torn = false;
    if (static_cast<Mending>(c.detail) == Mending::restore) return;
    remove_newest(d());
    s.deeds.claims_struck = true;
  }
  void lose_records() const {
    empty_admin(w);
    s.deeds.claims_struck = true;
  }

  void domain_choice() const {
    if (is_of_definitions(c.kind)) return befall(w, c);
    if (is_of_controller(c.kind)) return apply_to_controller(w, c, s);
    prepare_controller(w, c, s.deeds);
    switch (c.kind) {
      case Kind::begin: return begin_run(at(), s);
      case Kind::land:
      case Kind::impatient: return land_call();
      case Kind::deliver: return deliver();
      case Kind::give_up: return give_up(at(), call(), s);
      case Kind::lose: return lose();
      case Kind::expire: return expire();
      case Kind::audit: return audit();
      case Kind::time_over: return run_out_of_time(at(), s);
      case Kind::admin_answers:
      case Kind::admin_timeout: return end_wait_for_admin(at(), c.kind == Kind::admin_answers, s);
      case Kind::tell_end: return tell_end(at(), s);
      case Kind::lock_refused: return refuse_lock(at(), s);
      case Kind::agent_killed: return kill_run(at());
      case Kind::life: ask_node(w, d(), c.node, static_cast<fakes::Ask>(c.detail)); return;
      case Kind::grace_over: notes().booting = false; return;
      case Kind::unknown_grace_over: notes().grace_over = true; return;
      case Kind::turn: return turn();
      case Kind::late: return land_late(w, c.domain, d().late[c.slot], s.deeds);
      case Kind::vanish: d().late[c.slot] = {}; return;
      case Kind::rgm_timer: return expire_timer(w, c.domain, c.node, c.detail, c.slot, s);
      case Kind::data_cut: d().journey.data = false; return;
      case Kind::data_back: d().journey.data = true; return;
      case Kind::by_hand:
        return act_by_hand(w, c.domain, c.node, static_cast<fakes::Ask>(c.detail));
      case Kind::hand_migrate: return migrate_by_hand(w, c.domain, c.node, node_at(c.slot));
      case Kind::behaviour:
        d().places[index(c.node)].cell.guest.behaviour = static_cast<fakes::Behaviour>(c.detail);
        return;
      case Kind::plugin: d().plugin = static_cast<Plugin>(c.detail); return;
      case Kind::claim_torn: d().torn = d().newest.epoch > 0; return;
      case Kind::claim_rolled_back:
        s.deeds.claims_struck = true;
        note_lost_claims(d());
        if (keeps_claims(w)) lose_shared_version(d());
        return roll_back(d());
      case Kind::claim_mended: return mend_claim();
      case Kind::name_taken: return take_name(w, c.domain, c.node);
      case Kind::name_freed: return free_name(w, c.domain, c.node);
      case Kind::obstacle: d().obstacle = static_cast<fakes::Obstacle>(c.detail); return;
      case Kind::hindrance:
        d().places[index(c.node)].hindrance = static_cast<Reason>(c.detail);
        return;
      case Kind::outpaces: d().outpaces = true; return;
      case Kind::keeps_pace: d().outpaces = false; return;
      case Kind::backup_begins:
      case Kind::backup_ends: d().has_backup = c.kind == Kind::backup_begins; return;
      case Kind::backup_look: return look_at_backup(at(), call(), c.detail != 0);
      case Kind::vitality: return change_vitality();
      case Kind::pulse_look: return look_at_pulse();
      case Kind::progress_look: return look_at_progress();
      case Kind::resumes_fail: d().places[index(c.node)].resumes_fail = c.detail != 0; return;
      case Kind::storage_outage: return lose_storage();
      case Kind::room_look: return look_for_room(at());
      case Kind::reservation_expires: return end_guard_stop(w, c.node, true, s);
      case Kind::guard_stops: return end_guard_stop(w, c.node, false, s);
      case Kind::restart_demanded: return demand_restart(at(), static_cast<Demand>(c.detail), s);
      case Kind::register_again: return register_again(w, c.domain, c.node);
      case Kind::command:
        return command(w, c.domain, static_cast<typename W::EngineVerb>(c.detail), c.node, s,
                       number_of(c));
      default: std::abort();  // of the cluster, not of a domain
    }
  }
  void cluster_choice() const {
    s.deeds.touch_all();
    if (is_of_controller(c.kind)) return apply_to_controller(w, c, s);
    const std::size_t n = index(c.node);
    switch (c.kind) {
      case Kind::fence: return fence(w, c.node, s);
      case Kind::boot_host:
        w.stale_admin = w.stale_admin.without(c.node);  // its caches went with its memory
        strike_host(w, c.node, fakes::Ask::boot_host);
        return start_with_host(w, c.node);
      case Kind::join: return join(w, c.node, s);
      case Kind::start_daemon: return strike_host(w, c.node, fakes::Ask::start_daemon);
      case Kind::thaw_daemon: return strike_host(w, c.node, fakes::Ask::thaw_daemon);
      case Kind::thaw_host: w.frozen = w.frozen.without(c.node); return;
      case Kind::heal: w.cut[n] = w.cut[n].without(node_at(c.slot)); return;
      case Kind::admin_back: w.admin = Admin::served; return;
      case Kind::admin_back_here: w.no_admin = w.no_admin.without(c.node); return;
      case Kind::fencing_works: w.unfenceable = w.unfenceable.without(c.node); return;
      case Kind::admin_fresh: w.stale_admin = w.stale_admin.without(c.node); return;
      case Kind::crash_host: return crash_host(w, c.node, s);
      case Kind::freeze_host: w.frozen = w.frozen.with(c.node); return;
      case Kind::kill_daemon: return strike_host(w, c.node, fakes::Ask::kill_daemon);
      case Kind::freeze_daemon: return strike_host(w, c.node, fakes::Ask::freeze_daemon);
      case Kind::cut: w.cut[n] = w.cut[n].with(node_at(c.slot)); return;
      case Kind::isolate: return isolate();
      case Kind::admin: w.admin = static_cast<Admin>(c.detail); return;
      case Kind::admin_lost_here: w.no_admin = w.no_admin.with(c.node); return;
      case Kind::declare_dead: return presume_dead(w, c.node, s);
      case Kind::fencing_fails: w.unfenceable = w.unfenceable.with(c.node); return;
      case Kind::admin_stale: return make_stale(w, c.node);
      case Kind::admin_emptied: return lose_records();
      default: return engine_choice(w, c, s);
    }
  }
};

// Something was read, or a method was told something and goes on. Most events are such.
template <class W>
bool stays_in_run(const W& w, const Choice& c, const Deeds& deeds) {
  const auto asked = static_cast<Asked>(c.more);
  const bool reads = c.kind == Kind::land && (asked == Asked::observe || asked == Asked::facts ||
                                              asked == Asked::read_claim || asked == Asked::plugin);
  const bool thinks = c.kind == Kind::begin || c.kind == Kind::deliver || c.kind == Kind::expire ||
                      c.kind == Kind::audit;
  // Excuses can end beside a probe, but not while another method runs.
  const auto& d = w.domains[c.domain];
  const bool may_settle = c.probe == 1 && (d.excused || d.records_split);
  return (reads || thinks) && !deeds.ended && !deeds.migrates && !deeds.debts && !may_settle &&
         !d.places[index(c.node)].runs[c.probe].awaits_admin;
}

// A notice is all that the agent writes into the configuration, and that aborts the transition.
template <class W>
void replan_after_notice(W& w, bool has_changed, Scratch& s) {
  if constexpr (PacemakerWorld<W>) {
    if (has_changed && keeps_claims(w)) tell(w, pacemaker::Reconfigured{}, s);
  }
}

template <class W>
void apply(W& w, const Choice& choice, Scratch& s) {
  s.deeds.forget();
  if (choice.domain == Choice::no_domain) {
    Applier<W>{w, choice, s}.cluster_choice();
  } else {
    s.deeds.touch(choice.domain);
    const auto notice = w.domains[choice.domain].definitions.shared.version;
    Applier<W>{w, choice, s}.domain_choice();
    replan_after_notice(w, notice != w.domains[choice.domain].definitions.shared.version, s);
    s.deeds.stays_in_run = stays_in_run(w, choice, s.deeds);
    if (s.deeds.stays_in_run) return;
  }
  follow_controller(w, choice, s.deeds);
  if (s.deeds.cluster) settle_membership(w, s);
  follow_jobs(w, s);
  for (unsigned d = 0; d < w.domain_count; ++d) {
    if ((s.deeds.touched >> d & 1u) == 0) continue;
    follow_definitions(w, d, s.deeds);
    end_journey(w, static_cast<std::uint8_t>(d));
    settle_excuses(w, static_cast<std::uint8_t>(d));
    settle_strays(w, static_cast<std::uint8_t>(d));
  }
}

}  // namespace xvm::sim
