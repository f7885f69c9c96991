// The simulated world as the host of a run (model/machine/runner.hpp): keeps what the machine asks
// for, and leaves its calls behind when it is killed or gives up (R14).
//
//   begin_run(at, scratch);                  // At: a run of a domain on a node
//   RunHost host(at, scratch);
//   run_out(at.run(), Timer::graceful, host);
#pragma once

#include "model/machine/runner.hpp"
#include "model/methods/health.hpp"
#include "model/methods/stop_judgement.hpp"
#include "model/node/permission.hpp"
#include "model/settings/recommended_settings.hpp"
#include "model/storage/admin_lease.hpp"
#include "model/vocabulary/method.hpp"
#include "sim/world/choice.hpp"
#include "sim/world/job_lease.hpp"
#include "sim/world/nodes.hpp"

#include <algorithm>

namespace xvm::sim {

// --- methods -------------------------------------------------------------------------------------

// One run: of which domain, on which node, probe or not.
template <class W>
struct At {
  W& w;
  std::uint8_t domain;
  NodeId node;
  std::uint8_t probe;

  auto& d() const { return w.domains[domain]; }
  auto& place() const { return d().places[index(node)]; }
  auto& run() const { return place().runs[probe]; }
};

inline Method method_for(rgm::Method m) {
  switch (m) {
    case rgm::Method::start: return Method::start;
    case rgm::Method::stop: return Method::stop;
    case rgm::Method::probe: return Method::probe;
    case rgm::Method::boot: return Method::reconcile;
    case rgm::Method::validate:
    case rgm::Method::monitor_check:
    case rgm::Method::none: break;
  }
  return Method::validate;
}

inline Method method_for(pacemaker::Op op) {
  switch (op) {
    case pacemaker::Op::start:
    case pacemaker::Op::adopt: return Method::start;
    case pacemaker::Op::reconcile: return Method::reconcile;
    case pacemaker::Op::job_stop:
    case pacemaker::Op::stop: return Method::stop;
    case pacemaker::Op::job_migrate:
    case pacemaker::Op::migrate_to: return Method::hand_over;
    case pacemaker::Op::migrate_from: return Method::take_over;
    case pacemaker::Op::probe:
    case pacemaker::Op::monitor:
    case pacemaker::Op::none: break;
  }
  return Method::probe;
}

constexpr std::uint8_t exit_code_for(rgm::Method, const Finish& f) {
  return gds_exit_code(f.result, f.plugin);
}
constexpr std::uint8_t exit_code_for(pacemaker::Op op, const Finish& f) {
  return op == pacemaker::Op::probe ? ocf_probe_exit_code(f.result, f.reason, f.plugin)
                                    : ocf_monitor_exit_code(f.result, f.reason, f.plugin);
}

// OCF_RESKEY_CRM_meta_migrate_target. A stop is told nothing, not even that it follows a migration.
template <RgmWorld W>
NodeId hand_over_target(const At<W>&) {
  return NodeId::none;
}
template <PacemakerWorld W>
NodeId hand_over_target(const At<W>& at) {
  const JobOnNode& job = at.w.controls[at.domain].nodes[index(at.node)].job;
  if (at.run().method == pacemaker::Op::job_migrate && !job.settles) return job.target;
  if (at.run().method != pacemaker::Op::migrate_to) return NodeId::none;
  return at.w.pacemaker.cells[at.domain][index(at.node)].target;
}

// A start that holds the lock of its node, has failed or was killed
// (agent/guest/control/method_lock). Pacemaker goes by the exit code of a start, and asks its
// monitor for what is there.
template <class W>
bool start_is_not_over(const At<W>& at) {
  const auto& run = at.place().runs[0];
  const bool failed = W::engine == Engine::gds && at.place().notes.start_failed;
  const bool starts = method_for(run.method) == Method::start && !is_of_service(run.method);
  return failed || (run.life == Life::running && starts);
}

// The steps that seeds without the service never had are left out there, unless they matter.
template <RgmWorld W>
void add_examinations(const At<W>& at, Setting& s) {
  s.examines = s.retries_io || at.d().policy.heartbeat_s != 0;
}
template <PacemakerWorld W>
void add_examinations(const At<W>& at, Setting& s) {
  const bool matters = at.w.has_service || s.retries_io || at.d().policy.heartbeat_s != 0;
  s.examines = matters && at.run().method != pacemaker::Op::probe;
  s.inspects_domain = at.w.has_service;
  s.may_refuse = at.w.has_service && at.run().method == pacemaker::Op::stop &&
                 !at.w.controls[at.domain].nodes[index(at.node)].history.may_have_failed(
                     at.d().policy.unrecorded != Unrecorded::monitor);
  s.is_initial = at.w.has_service && at.run().method == pacemaker::Op::probe;
  if (s.is_initial) s.on_poweroff = OnPoweroff::restart;
}

template <class W>
Setting setting_for(const At<W>& at) {
  const Notes& notes = at.place().notes;
  const Policy& policy = at.d().policy;
  Setting s;
  s.method = method_for(at.run().method);
  s.engine = W::engine;
  s.self = at.node;
  s.nodes = at.d().node_list;
  s.failover = policy.failover;
  s.on_migrate_fail = policy.on_migrate_fail;
  s.hand_over_to = hand_over_target(at);
  s.strict_peers = policy.strict_peers;
  s.on_poweroff = policy.on_poweroff;
  s.has_plugin = policy.has_plugin;
  if (PacemakerWorld<W> && s.has_plugin) s.plugin_retries = settings::default_plugin_failures - 1;
  s.plugin_failures = notes.plugin_failures;
  s.allow_201 = policy.allow_201;
  s.resumes_first = policy.resumes_first;
  s.post_copy = policy.post_copy;
  s.migrates_on_io_error = true;
  s.doubts_claim = true;
  s.on_io_error = policy.on_io_error;
  s.retries_io = policy.on_io_error != OnIoError::leave;
  add_examinations(at, s);
  s.booting = notes.booting;
  s.starting = s.method == Method::probe && start_is_not_over(at);
  s.unknown_grace_over = notes.grace_over;
  s.release_owed = notes.release_owed;
  s.destroy_owed = PacemakerWorld<W> && s.method == Method::stop && !notes.copy_owed.empty();
  if constexpr (PacemakerWorld<W>) s.was_absent = at.run().method == pacemaker::Op::start;
  s.last_seen = notes.last_seen;
  return s;
}

// --- calls that nobody waits for any more --------------------------------------------------------

// With peer_uri=none a call to another node fails at once.
template <class W>
bool has_no_address(const At<W>& at, const Call& call) {
  return at.d().policy.is_unconnected && index(call.node) < W::node_capacity &&
         call.node != at.node;
}

template <class W>
void leave_behind(const At<W>& at, const Call& call) {
  if (call.stage != Stage::asked || !changes_something(call.asked)) return;
  if (has_no_address(at, call)) return;
  for (Late& late : at.d().late) {
    if (late.asked != Asked::nothing) continue;
    late = {call.asked, at.node, call.node, call.other, call.claim, call.detail, {}};
    return;
  }
}

template <class W>
void client_dies(const At<W>& at) {
  auto& d = at.d();
  if (has_journey(d)) d.journey.migration.client_lives = false;
}

template <class W>
void leave_calls(const At<W>& at) {
  for (Call& call : at.run().calls) {
    if (!is_open(call)) continue;
    leave_behind(at, call);
    if (call.stage == Stage::working) client_dies(at);
    call = {};
  }
}

// The definitions elsewhere that a start did not retire: all of them if it is blind, else those of
// silent nodes, and of a managed save, which refuses the undefine.
template <class W>
void note_not_retired(const At<W>& at, bool blind, bool adopted) {
  for (unsigned n = 0; n < W::node_capacity; ++n) {
    auto& place = at.d().places[n];
    const bool is_silent = at.run().silent.contains(node_at(n));
    // A node that joined meanwhile has swept already; one that is still to join will.
    const bool unseen = blind || (is_silent && (adopted || is_member(at.w, node_at(n))));
    const bool kept = unseen || fakes::has_save(place.cell);
    // A copy on its way there becomes a definition when its daemon wakes up.
    const bool is_left = place.cell.defined || fakes::active(place.cell);
    if (&place != &at.place() && is_left && kept) place.not_retired = true;
  }
}

constexpr bool retires_definitions(Method m) {
  return m == Method::start || m == Method::take_over;
}
constexpr bool leaves_node(Method m) { return m == Method::stop || m == Method::hand_over; }

// Its own, of a node that it did not leave after all.
template <class W>
void note_kept(const At<W>& at, Method method) {
  if (leaves_node(method) && at.place().cell.defined) at.place().not_retired = true;
}

// What a method leaves that failed or was killed; the next start retires it.
template <class W>
void note_given_up(const At<W>& at, Method method) {
  if (!retires_definitions(method) && !leaves_node(method)) return;
  note_not_retired(at, true, false);
  note_kept(at, method);
}

template <class W>
void kill_run(const At<W>& at) {
  auto& run = at.run();
  if (run.life == Life::none || run.life == Life::ended) return;
  leave_calls(at);
  note_given_up(at, method_for(run.method));
  run.life = Life::ended;
  run.killed = true;
}

// --- what the method asks for --------------------------------------------------------------------

template <class W>
void open_call(const At<W>& at, const Call& call) {
  auto& run = at.run();
  for (Call& slot : run.calls) {
    if (is_open(slot)) continue;
    slot = call;
    return;
  }
  if (!may_be_skipped(call.asked)) std::abort();  // the capacity is the most that machines ask for
}

template <class W>
void forget_seen(const At<W>& at, NodeId n) {
  if (index(n) < W::node_capacity) at.run().seen[index(n)] = Seen::unknown;
}

template <class W>
Call act_call(const At<W>& at, Call call, bool blind) {
  auto& run = at.run();
  call.claim = run.machine.context.claim;
  call.blind = blind;
  const NodeId owner = call.claim.owner;
  call.owner_executes =
      index(owner) < W::node_capacity && run.seen[index(owner)] == Seen::executing;
  const bool starts = verb_of(call) == Verb::create || verb_of(call) == Verb::resume;
  if (starts && call.node == at.node) at.place().notes.call_begun = true;
  return call;
}

template <class W>
void note_migration(const At<W>& at, const StartMigration& request, Deeds& deeds) {
  const auto& run = at.run();
  const Context& c = run.machine.context;
  deeds.migrates = true;
  deeds.begun = {c.setting, c.facts, request,
                 stop_intent(c.setting.engine, c.facts, c.setting.self),
                 run.seen[index(request.source)]};
}

// A start or stop that did its work also cleaned up, and so did a BOOT that left nothing open; but
// who went by a claim that was replaced meanwhile took the leftover for what counts.
template <class W>
bool has_swept(const At<W>& at, const Finish& f) {
  if (at.run().machine.context.claim.epoch != at.d().newest.epoch) return false;
  switch (f.reason) {
    case Reason::nothing_to_do:
    case Reason::settled:
    case Reason::swept:
    case Reason::started:
    case Reason::stopped: return true;
    default: return false;
  }
}

template <class W>
void note_sweeping(const At<W>& at, const Finish& f) {
  const Method method = at.run().machine.context.setting.method;
  const Claim& claim = at.run().machine.context.claim;
  if (has_swept(at, f)) {
    at.place().unswept = at.place().not_retired = false;
  } else {
    note_kept(at, method);
  }
  if (f.reason == Reason::stopped) at.d().contested = false;
  if (f.reason == Reason::started && claim.epoch != at.d().newest.epoch) at.d().contested = true;
  if (f.result == Result::failed) return note_given_up(at, method);
  const bool adopted = f.reason == Reason::already_running || f.reason == Reason::migrated_here;
  // Whoever could not settle knows of no leftovers.
  const bool blind = adopted && claim.unsettled();
  if (adopted || f.reason == Reason::started) note_not_retired(at, blind, adopted);
}

template <class W>
void finish_run(const At<W>& at, const Finish& found, Deeds& deeds) {
  const Finish f = at.probe == 1 ? reported_by_monitor(at.w, at.domain, at.node, found) : found;
  auto& run = at.run();
  leave_calls(at);
  run.life = Life::ended;
  run.exit_code = exit_code_for(run.method, f);
  if (is_probe(run.method)) {
    Notes& notes = at.place().notes;
    notes.unknown =
        f.reason == Reason::unknown_within_grace || f.reason == Reason::unknown_too_long;
    if (!notes.unknown) notes.grace_over = false;
  }
  if (method_for(run.method) == Method::start) {
    at.place().notes.start_failed = f.result == Result::failed;
  }
  note_sweeping(at, f);
  deeds.ended = true;
  deeds.at_reading = run.at_reading;
  deeds.end = {run.machine.context.setting, f.result, f.reason, f.node, {}};
  std::copy(run.seen.begin(), run.seen.end(), deeds.end.seen.begin());
}

template <class W>
bool waits_for_admin(const At<W>& at) {
  return at.d().policy.waits_for_admin &&
         storage::waits_for_admin(W::engine, method_for(at.run().method));
}

// As agent/guest/control/method_call.cpp. The world has no clock: only a call that is given up is
// slow.
template <class W>
void finish_machine(const At<W>& at, const Finish& f, Deeds& deeds) {
  auto& run = at.run();
  const std::int64_t attempt_ms = run.gave_up_call ? CallBounds{}.question_ms : 0;
  if (!storage::may_be_of_a_lease(f, attempt_ms)) return finish_run(at, f, deeds);
  leave_calls(at);
  run.armed.clear();
  run.watched = {};
  run.awaits_admin = true;
  run.admin_failure = f.reason;
}

template <class W>
void note_debt(const At<W>& at, const RecordDebt& debt) {
  Notes& notes = at.place().notes;
  switch (debt.debt) {
    case Debt::undefine: notes.undefine_owed = notes.undefine_owed.with(debt.node); break;
    case Debt::destroy_copy: notes.copy_owed = notes.copy_owed.with(debt.node); break;
    case Debt::release: notes.release_owed = true; break;
  }
}

template <class W>
void settle_debts(const At<W>& at) {
  Notes& notes = at.place().notes;
  const NodeSet silent = at.run().silent;
  notes.undefine_owed = notes.undefine_owed & silent;
  notes.copy_owed = notes.copy_owed & silent;
  if (!silent.contains(at.node)) notes.release_owed = false;
}

// --- what the method is told ---------------------------------------------------------------------

template <class W>
void learn(const At<W>& at, const Event& event) {
  auto& run = at.run();
  if (const auto* e = std::get_if<Observed>(&event)) {
    const Seen seen = classify(e->seen);
    run.seen[index(e->node)] = seen;
    run.silent = seen == Seen::unknown ? run.silent.with(e->node) : run.silent.without(e->node);
  }
  if (const auto* e = std::get_if<Witnessed>(&event)) {
    if (e->witness == Witness::gone) run.seen[index(e->node)] = Seen::defined;
  }
}

constexpr bool is_look_at(const Call& call, NodeId n) {
  return is_open(call) && call.by_watch && call.node == n;
}

template <class W>
bool is_looked_at(const At<W>& at, NodeId n) {
  const auto& calls = at.run().calls;
  return std::any_of(calls.begin(), calls.end(),
                     [n](const Call& call) { return is_look_at(call, n); });
}

template <class W>
class RunHost {
 public:
  RunHost(const At<W>& at, Scratch& s) : at_(at), s_(s) {}

  template <class R>
  const Outbox& step(R& run, const Event& event) {
    learn(at_, event);
    const auto* read = std::get_if<ClaimRead>(&event);
    is_blind_ = read != nullptr && read->outcome == StoreOutcome::unreadable;
    s_.out.clear();
    s_.deeds.domain = at_.domain;
    if (s_.watch == nullptr) {
      if (xvm::step(run.machine, event, s_.out) == Taken::impossible) s_.deeds.impossible = true;
      return s_.out;
    }
    const Machine before = run.machine;
    if (xvm::step(run.machine, event, s_.out) == Taken::impossible) s_.deeds.impossible = true;
    s_.watch->stepped({at_.domain, at_.node, at_.probe, before, event, s_.out, run.machine});
    return s_.out;
  }

  void ask(const Action& action, Asker asker) {
    const auto* debt = std::get_if<RecordDebt>(&action);
    if (debt != nullptr || std::holds_alternative<SettleDebts>(action)) {
      s_.deeds.debts = true;
      return debt != nullptr ? note_debt(at_, *debt) : settle_debts(at_);
    }
    std::optional<Call> call = call_for(action);
    if (!call) return;
    if (is_refused(action)) {
      call->stage = Stage::landed;
      call->outcome = static_cast<std::uint8_t>(CallOutcome::refused);
      return open_call(at_, *call);
    }
    if (const auto* a = std::get_if<StartMigration>(&action)) note_migration(at_, *a, s_.deeds);
    if (call->asked == Asked::act) call = act_call(at_, *call, is_blind_);
    const bool acts = call->asked == Asked::act || call->asked == Asked::shutdown ||
                      call->asked == Asked::migrate;
    if (acts) {
      forget_seen(at_, call->node);
      forget_seen(at_, call->other);
    }
    call->by_watch = asker == Asker::watch;
    open_call(at_, *call);
  }

  bool is_looking(NodeId n) const { return is_looked_at(at_, n); }
  void forget_look(NodeId n) {
    for (Call& call : at_.run().calls) {
      if (is_look_at(call, n)) call = {};
    }
  }
  void finish(const Finish& f) { finish_machine(at_, f, s_.deeds); }
  // Time and events are choices (sim/world/choices.hpp).
  void arm(Timer) {}
  void watch(NodeId) {}
  void unwatch(NodeId) {}

 private:
  bool is_refused(const Action& action) const {
    const auto method = at_.run().method;
    return is_of_service(method) && method_for(method) == Method::start &&
           node::refusal_in_adoption(action).has_value();
  }

  At<W> at_;
  Scratch& s_;
  bool is_blind_ = false;
};

template <class W>
void begin_run(const At<W>& at, Scratch& s) {
  auto& run = at.run();
  run.life = Life::running;
  run.machine = begin_method(setting_for(at));
  run.doubts_life = method_for(run.method) == Method::stop && at.place().notes.is_lifeless;
  if (clears_plugin_failures(method_for(run.method))) at.place().notes.plugin_failures = 0;
  if (at.probe == 0 && method_for(run.method) != Method::validate) {
    const bool is_start = method_for(run.method) == Method::start;
    at.place().notes.start_failed = W::engine == Engine::gds && is_start;
  }
  if (retires_definitions(method_for(run.method))) {
    for (auto& place : at.d().places) place.not_retired = false;
  }
  run.awaits_admin = waits_for_admin(at) && admin_service(at.w, at.node) == Service::none;
  RunHost host(at, s);
  if (!run.awaits_admin) feed(run, Begin{}, host);
}

// A first attempt is made in any case; another one only if ADMIN answers.
template <class W>
void end_wait_for_admin(const At<W>& at, bool has_answered, Scratch& s) {
  auto& run = at.run();
  run.awaits_admin = run.gave_up_call = false;
  s.deeds.domain = at.domain;
  if (!has_answered && run.admin_failure != Reason::none) {
    return finish_run(at, {Result::failed, run.admin_failure, NodeId::none}, s.deeds);
  }
  run.machine = begin_method(setting_for(at));
  run.seen = {};
  run.silent = run.abandoned = {};
  RunHost host(at, s);
  feed(run, Begin{}, host);
}

// The answer to a call, or its silence.
template <class W>
void hear(const At<W>& at, const Call& call, const Event& event, Scratch& s) {
  RunHost host(at, s);
  answer(at.run(), event, call.by_watch ? Asker::watch : Asker::machine, host);
}

// The driver's end of a method whose time is over: it has no verdict, so it failed.
template <class W>
void run_out_of_time(const At<W>& at, Scratch& s) {
  s.deeds.domain = at.domain;
  finish_run(at, {Result::failed, Reason::unsettled, at.node}, s.deeds);
}

// The driver gives up on a call at its bound (agent/guest/driver/production_jobs: gave_up).
template <class W>
void give_up(const At<W>& at, Call& slot, Scratch& s) {
  auto& run = at.run();
  const Call call = slot;
  leave_behind(at, call);
  slot = {};
  if (call.stage == Stage::working) client_dies(at);
  run.gave_up_call = waits_for_admin(at);
  if (!is_for_store(call.asked) && !is_for_cluster(call.asked)) {
    run.silent = run.silent.with(call.node);
    if (call.asked == Asked::check_target) run.silent = run.silent.with(call.other);
    if (changes_something(call.asked)) run.abandoned = run.abandoned.with(call.node);
    if (call.asked == Asked::migrate) run.abandoned = run.abandoned.with(call.other);
  }
  hear(at, call, *silence_of(action_of(call)), s);
}

// --- processes -----------------------------------------------------------------------------------

// The processes of a host, as whatever cluster manager launches them, and their end with its power.
//
//   launch(at, rgm::Method::start);
//   cut_power(world, NodeId{1}, scratch);

// Whatever ran on the host is gone; what it had sent may have arrived already.
template <class W>
void lose_processes(W& w, NodeId n) {
  for (auto& d : w.domains_in_use()) {
    for (auto& run : d.places[index(n)].runs) {
      for (const Call& call : run.calls) {
        if (call.stage == Stage::working) d.journey.migration.client_lives = false;
      }
      run = {};
    }
    d.places[index(n)].notes.booting = d.places[index(n)].notes.start_failed = false;
    d.places[index(n)].notes.call_begun = false;
    d.places[index(n)].queue = {};
    d.places[index(n)].unswept = true;
    for (Late& late : d.late) {
      if (late.actor == n) late = {};
    }
  }
}

template <class W>
void cut_power(W& w, NodeId n, Scratch& s) {
  lose_processes(w, n);
  strike_host(w, n, fakes::Ask::crash_host);
  w.frozen = w.frozen.without(n);
  w.presumed_dead = w.presumed_dead.without(n);
  s.deeds.touch_all();
}

template <class W>
void launch(const At<W>& at, typename W::EngineMethod method) {
  auto& run = at.run();
  run = {};
  run.life = Life::launched;
  run.method = method;
}

// The framework of a node that was presumed dead, or was left out, starts anew: its methods are
// killed. What they had sent may still land.
template <class W>
void kill_processes(W& w, NodeId n) {
  w.presumed_dead = w.presumed_dead.without(n);
  for (unsigned i = 0; i < w.domain_count; ++i) {
    w.domains[i].places[index(n)].unswept = true;
    for (std::uint8_t probe = 0; probe < 2; ++probe) {
      const At<W> at{w, static_cast<std::uint8_t>(i), n, probe};
      kill_run(at);
      at.run() = {};
      at.place().queue = {};
    }
  }
}

}  // namespace xvm::sim
