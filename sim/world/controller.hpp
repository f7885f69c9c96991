// The service ha-xvm on every simulated node, the commands `xvm migrate` and `xvm restart`, and the
// monitor that waits for events. They decide by model/node, as the real ones do. Each guest has
// a process of its own here, which allows more orders than the real service's turns.
//
//   list_controller(world, 0, push);
//   apply_to_controller(world, choice, scratch);        // is_of_controller(choice.kind)
#pragma once

#include "model/node/host_shutdown.hpp"
#include "model/node/leave.hpp"
#include "sim/world/evacuation.hpp"
#include "sim/world/jobs.hpp"
#include "sim/world/task_requests.hpp"

namespace xvm::sim {

enum class Process : std::uint8_t { service, command };

// Of the service's next look at a guest.
enum class Urgency : std::uint8_t { idle, waiting, due };

constexpr bool is_wait(node::Request request) {
  return request == node::Request::pause || request == node::Request::await_idle ||
         request == node::Request::abort_migration;
}

inline constexpr std::uint32_t command_timeout_s = 1'800;  // xvm migrate --timeout
inline constexpr std::uint32_t release_timeout_s = 120;    // 60-ha-xvm-holds.conf

template <PacemakerWorld W>
std::int64_t uptime_s(const W& w) {
  return std::int64_t{w.now_s} + 1;
}

template <PacemakerWorld W>
auto& process_of(W& w, const Choice& c) {
  auto& control = w.controls[c.domain];
  return static_cast<Process>(c.slot) == Process::command ? control.command
                                                          : control.nodes[index(c.node)].task;
}

// It starts and stops with Pacemaker.
template <PacemakerWorld W>
bool runs_service(const W& w, NodeId n) {
  return w.has_service && in_touch(w, n) && !w.no_service.contains(n) && !pacemaker_stops(w, n);
}

// --- the waiting monitor -------------------------------------------------------------------------

// Pacemaker cannot tell a monitor that waits, and is killed when it is cancelled, from a pause
// between two monitors. So the wait is that pause, and ends when there is something new to see. Of
// the looks that would see nothing new, one a minute is simulated.

// The low byte is what libvirt's events tell.
template <PacemakerWorld W>
std::uint16_t appearance_of(const W& w, unsigned domain, NodeId n) {
  const auto& d = w.domains[domain];
  const auto& place = d.places[index(n)];
  const bool has_lease =
      lease_of_monitor(monitor_view(w, domain, n, Seen::unknown)) != jobs::Lease::none;
  const auto bits = [](auto value, unsigned at) { return static_cast<unsigned>(value) << at; };
  return static_cast<std::uint16_t>(bits(place.cell.activity, 0) | bits(place.cell.pause, 4) |
                                    bits(w.hosts[index(n)].daemon, 8) | bits(d.plugin, 10) |
                                    bits(place.notes.booting && d.policy.has_plugin, 13) |
                                    bits(place.notes.grace_over, 14) | bits(has_lease, 15));
}

template <PacemakerWorld W, class Push>
void list_monitor(const W& w, unsigned domain, NodeId n, Push& push) {
  const pacemaker::Cell& cell = w.pacemaker.cells[domain][index(n)];
  if (!cell.monitored || cell.running != pacemaker::Op::none || !in_touch(w, n)) return;
  const unsigned news =
      appearance_of(w, domain, n) ^ w.controls[domain].nodes[index(n)].monitored_as;
  if (has_news_of_target(w, domain, n)) return push(Kind::monitor_wakes, n, 0u, 0u);
  if (news != 0) push(Kind::monitor_wakes, n, 0u, (news & 0xffu) == 0 ? 1u : 0u);
}

// --- what can happen -----------------------------------------------------------------------------

// The process of the first guest does what concerns all.
template <PacemakerWorld W>
bool revises_holds(const W& w, unsigned domain) {
  return domain == 0 && has_dependency_holds(w);
}

template <PacemakerWorld W>
Urgency urgency_of(const W& w, const node::GuestView& view, node::GuestMemory memory) {
  if (next_task(view, memory, uptime_s(w)) != node::Task::none) return Urgency::due;
  const bool waits = is_ours(view.hold) || view.is_restarting || view.has_constraint ||
                     view.has_refused || memory.yield_s != 0 || memory.start.next_s != 0 ||
                     (view.is_here && view.local.was_found());
  return waits ? Urgency::waiting : Urgency::idle;
}

template <PacemakerWorld W>
bool awaits_method(const W& w, unsigned domain, const TaskProcess& task) {
  return task.has_launched &&
         is_of_service(w.domains[domain].places[index(task.host)].runs[0].method);
}

template <PacemakerWorld W, class Push>
void list_task(const W& w, unsigned domain, const TaskProcess& task, Process process, Push& push) {
  if (!task.is_running() || !awake(w, task.host)) return;
  const node::Request request = task.run.request;
  const auto push_kind = [&](Kind kind) {
    push(kind, task.host, static_cast<unsigned>(process), static_cast<unsigned>(request));
  };
  if (is_wait(request) || awaits_method(w, domain, task)) push_kind(Kind::task_timeout);
  if (!awaits_method(w, domain, task)) push_kind(Kind::task_step);
}

// Calls push(kind, node, slot, detail).
template <RgmWorld W, class Push>
void list_controller(const W&, unsigned, Push&&) {}
template <PacemakerWorld W, class Push>
void list_controller(const W& w, unsigned domain, Push&& push) {
  SideStatus known;
  for (const NodeId n : NodeSet::first(w.node_count)) {
    if (w.waits_for_events) list_monitor(w, domain, n, push);
    if (!w.has_service) continue;
    if (watches_storage(w, domain, n)) push(Kind::storage_look, n, 0u, 0u);
    const GuestOnNode& guest = w.controls[domain].nodes[index(n)];
    if (guest.job.lease != jobs::Lease::none && !guest.job.has_expired &&
        undecided_nodes(w).contains(n))
      push(Kind::lease_expires, n, 0u, 0u);
    list_task(w, domain, guest.task, Process::service, push);
    if (guest.task.is_running() || !runs_service(w, n)) continue;
    if (const auto view = guest_view(w, domain, n, known)) {
      const Urgency least = revises_holds(w, domain) ? Urgency::waiting : Urgency::idle;
      push(Kind::service_look, n, 0u,
           static_cast<unsigned>(std::max(least, urgency_of(w, *view, guest.memory))));
    }
  }
  list_task(w, domain, w.controls[domain].command, Process::command, push);
  if (domain == 0) list_jobs(w, push);
}

template <RgmWorld W>
bool has_task(const W&, unsigned) {
  return false;
}
template <PacemakerWorld W>
bool has_task(const W& w, unsigned domain) {
  const auto& control = w.controls[domain];
  const auto runs = [](const GuestOnNode& guest) { return guest.task.is_running(); };
  return w.has_service &&
         (control.command.is_running() || std::ranges::any_of(control.nodes, runs));
}

template <PacemakerWorld W, class Push>
void list_units(const W& w, Push&& push) {
  for (const NodeId n : w.no_service) push(Kind::restart_service, n, 0u, 0u);
  for (const NodeId n : w.no_forecast) push(Kind::forecast_works, n, 0u, 0u);
  for (const NodeId n : NodeSet::first(w.node_count)) {
    if (w.jobs[index(n)].is_uplink_down) push(Kind::uplink_up, n, 0u, 0u);
  }
  for (const NodeId n : w.stopping) {
    const auto runs = [n](const auto& control) {
      return control.nodes[index(n)].task.is_running();
    };
    if (awake(w, n) && std::ranges::none_of(w.controls, runs))
      push(Kind::signal_pacemaker, n, 0u, 0u);
  }
}

// Where an administrator types a command; none: nowhere.
template <PacemakerWorld W>
NodeId console_of(const W& w) {
  for (const NodeId n : NodeSet::first(w.node_count)) {
    if (runs_service(w, n)) return n;
  }
  return NodeId::none;
}

// Of faults and commands.
template <RgmWorld W>
bool controller_allows(const W&, const Choice&) {
  return false;
}
template <PacemakerWorld W>
bool controller_allows(const W& w, const Choice& c) {
  if (c.domain == Choice::no_domain) return runs_service(w, c.node);
  const TaskProcess& command = w.controls[c.domain].command;
  if (c.kind == Kind::kill_command) return command.is_running();
  const auto& d = w.domains[c.domain];
  if (c.kind == Kind::autostart) {
    return w.has_service && can_type(w, c.node) && d.places[index(c.node)].cell.defined;
  }
  if (console_of(w) == NodeId::none) return false;
  const jobs::Job& job = w.controls[c.domain].job;
  if (c.kind == Kind::job_command) {
    const auto what = static_cast<JobCommand>(c.detail);
    return !command.is_running() && (what != JobCommand::cancel || job.migrates());
  }
  // These are what the commands do if they cannot use a job.
  if (job.exists()) return false;
  if (c.kind == Kind::xvm_restart && c.node == NodeId::none) return !command.is_running();
  if (c.kind != Kind::xvm_cancel) return !command.is_running() && d.node_list.contains(c.node);
  return d.newest.is_moving() && command.run.task != node::Task::cancel_migration;
}

// --- what happens --------------------------------------------------------------------------------

template <PacemakerWorld W>
void look_at_guest(W& w, unsigned domain, NodeId n) {
  GuestOnNode& guest = w.controls[domain].nodes[index(n)];
  std::optional<node::GuestView> view = guest_view(w, domain, n);
  if (!view) return;
  // A revision that would find nothing to do is left out.
  if (domain == 0 &&
      node::revision_is_due(has_dependency_holds(w), w.revision_s[index(n)], uptime_s(w)) &&
      revised_holds(w, n).has_changed()) {
    guest.task = process_for(w, begin_task(node::Task::revise_holds), n, 0);
    return;
  }
  view->is_calm = is_calm(w, n);
  const node::Task task = next_task(*view, guest.memory, uptime_s(w));
  const node::TaskRun run = begin_task(task, guest.memory.task_setting(uptime_s(w)));
  guest.task = process_for(w, run, n, timeout_s(task));
  if (task == node::Task::yield_migration) guest.task.source = n;
}

template <PacemakerWorld W>
void kill_service_method(const At<W>& at) {
  if (!is_of_service(at.run().method)) return;
  kill_run(at);
  at.run() = {};
}

template <PacemakerWorld W>
void step_process(W& w, const Choice& c, Scratch& s) {
  TaskProcess& task = process_of(w, c);
  std::optional<node::Reply> reply = node::Reply{.ok = false};
  if (c.kind == Kind::task_step) {
    reply = TaskRequest<W>{w, c.domain, task, s}.carry_out();
  } else if (task.has_launched) {
    kill_service_method(At<W>{w, c.domain, task.host, 0});
  }
  if (!reply) return;
  step_task(task.run, *reply);
  if (task.is_running()) return;
  w.controls[c.domain].nodes[index(task.host)].memory.note_end(task.run, uptime_s(w));
  s.deeds.cluster = w.stopping.contains(task.host) || s.deeds.cluster;
  task = {};
}

// With the methods that it has called, and all that it had in memory.
template <PacemakerWorld W>
void end_service(W& w, NodeId n) {
  for (std::uint8_t domain = 0; domain < w.domain_count; ++domain) {
    GuestOnNode& guest = w.controls[domain].nodes[index(n)];
    kill_service_method(At<W>{w, domain, n, 0});
    guest.task = {};
    guest.memory = {};
  }
}

// Returns whether a held guest delays the leave.
template <PacemakerWorld W>
bool begin_tasks_before_leave(W& w, NodeId n) {
  bool is_delayed = false;
  for (unsigned domain = 0; domain < w.domain_count; ++domain) {
    const std::optional<node::GuestView> view = guest_view(w, domain, n);
    if (!view) continue;
    const auto& cell = w.domains[domain].places[index(n)].cell;
    const node::HeldResource guest{
        .hold = view->hold,
        .is_here = view->is_here,
        .is_nowhere = view->place == node::Place::nowhere,
        .here = can_type(w, n) ? classify(fakes::observe(cell)) : Seen::unknown,
        .is_last_try = w.leaves[index(n)].is_last_try(w.now_s)};
    node::Task task = task_before_leave(guest);
    const bool is_unlisted = guest.hold == node::Hold::dependency && !guest.is_here;
    if (task == node::Task::none && is_unlisted && delays_leave(guest))
      task = node::Task::revise_holds;
    is_delayed |= (is_ours(guest.hold) || task != node::Task::none) && delays_leave(guest);
    if (task == node::Task::none) continue;
    w.controls[domain].nodes[index(n)].task =
        process_for(w, begin_task(task), n, w.leaves[index(n)].task_s(w.now_s));
  }
  return is_delayed;
}

// `xvm leave --holds` comes first.
template <PacemakerWorld W>
void stop_pacemaker(W& w, NodeId n) {
  end_service(w, n);
  w.stopping = w.stopping.with(n);
  w.leaves[index(n)] = {w.now_s, release_timeout_s};
  begin_tasks_before_leave(w, n);
}

// ... and goes on until nothing is held on this node, or its time is up.
template <PacemakerWorld W>
void signal_pacemaker(W& w, NodeId n, Scratch& s) {
  const unsigned side = w.pacemaker.nodes[index(n)].side;
  node::LeaveTimeout& timeout = w.leaves[index(n)];
  for (unsigned domain = 0; domain < w.domain_count; ++domain) {
    const std::optional<node::GuestView> view = guest_view(w, domain, n);
    if (view && view->is_pending)
      timeout.note_pending_action(w.now_s, node::HostShutdown{}.holds_s());
  }
  const bool has_time = timeout.left_s(w.now_s) > 0;
  if (has_time && begin_tasks_before_leave(w, n)) return;
  if (has_time && has_dependency_holds(w) && side != pacemaker::no_side) {
    HoldGraph<W> holds(w, side);
    holds.read_status(w.pacemaker, NodeSet::of(n));
    HoldGraph<W> revised = w.pacemaker.parts[side].quorate ? revised_holds(w, n) : holds;
    const auto lets_leave = [](const auto& before, const auto& after) {
      return !node::delays_leave({.hold = before.hold,
                                  .is_held_after_revision = after.hold == node::Hold::dependency,
                                  .is_here = before.node_will_stop});
    };
    if (!std::ranges::equal(holds.graph().resources, revised.graph().resources, lets_leave)) {
      w.controls[0].nodes[index(n)].task =
          process_for(w, begin_task(node::Task::revise_holds), n, 0);
      return;
    }
  }
  w.revision_s[index(n)] = 0;
  w.stopping = w.stopping.without(n);
  tell(w, pacemaker::Shutdown{n}, s);
}

template <PacemakerWorld W>
void begin_command(W& w, const Choice& c) {
  if (!controller_allows(w, c)) return;
  const bool cancels = c.kind == Kind::xvm_cancel;
  const Claim& claim = w.domains[c.domain].newest;
  TaskProcess& command = w.controls[c.domain].command;
  node::TaskRun run = begin_task(cancels ? node::Task::cancel_migration : node::Task::migrate);
  if (c.kind == Kind::xvm_restart) {
    run = begin_task(node::Task::restart, {.has_target = c.node != NodeId::none});
  }
  command = process_for(w, run, console_of(w), command_timeout_s);
  command.source = cancels ? claim.owner : NodeId::none;
  command.target = cancels ? claim.other : c.node;
}

template <RgmWorld W>
void apply_to_controller(W&, const Choice&, Scratch&) {
  std::abort();  // it has none
}
template <PacemakerWorld W>
void apply_to_controller(W& w, const Choice& c, Scratch& s) {
  constexpr auto monitor_due = static_cast<std::uint8_t>(pacemaker::TimerName::monitor_due);
  switch (c.kind) {
    case Kind::service_look: return look_at_guest(w, c.domain, c.node);
    case Kind::storage_look: return look_at_storage(w, c.node, s.deeds);
    case Kind::task_step:
    case Kind::task_timeout: return step_process(w, c, s);
    case Kind::monitor_wakes: return expire_timer(w, c.domain, c.node, monitor_due, 0, s);
    case Kind::xvm_migrate:
    case Kind::xvm_restart:
    case Kind::xvm_cancel: return begin_command(w, c);
    case Kind::autostart:
      w.controls[c.domain].nodes[index(c.node)].autostarts |= controller_allows(w, c);
      return;
    case Kind::kill_command: w.controls[c.domain].command = {}; return;
    case Kind::kill_service:
      w.no_service = w.no_service.with(c.node);
      end_job_controller(w, c.node);
      return end_service(w, c.node);
    case Kind::restart_service: w.no_service = w.no_service.without(c.node); return;
    case Kind::stop_pacemaker: return stop_pacemaker(w, c.node);
    case Kind::job_look: return look_at_jobs(w, c, s);
    case Kind::job_commit: return commit_job_decision(w, c.node, s);
    case Kind::job_command:
      if (controller_allows(w, c)) submit_job(w, c, console_of(w), s);
      return;
    case Kind::uplink_down:
    case Kind::uplink_up:
      s.deeds.touch_all();
      w.jobs[index(c.node)].is_uplink_down = c.kind == Kind::uplink_down;
      return;
    case Kind::lease_expires:
      w.controls[c.domain].nodes[index(c.node)].job.has_expired = true;
      return;
    case Kind::forecast_fails:
      w.no_forecast = w.no_forecast.with(c.node);
      return drop_job_decision(w, c.node);
    case Kind::forecast_works: w.no_forecast = w.no_forecast.without(c.node); return;
    case Kind::leave_ends:
      s.deeds.touch_all();
      w.jobs[index(c.node)].leaves = false;
      return stop_pacemaker(w, c.node);
    default: return signal_pacemaker(w, c.node, s);
  }
}

// ha-xvm-autostart.service runs before libvirt.
template <RgmWorld W>
void start_with_host(W&, NodeId) {}
template <PacemakerWorld W>
void start_with_host(W& w, NodeId n) {
  for (unsigned domain = 0; domain < w.domain_count; ++domain) {
    GuestOnNode& guest = w.controls[domain].nodes[index(n)];
    guest.autostarts = guest.autostarts && node::may_start_with_host(true);
    if (guest.autostarts) ask_node(w, w.domains[domain], n, fakes::Ask::start);
  }
}

// --- what it learns of other events --------------------------------------------------------------

template <RgmWorld W>
void prepare_controller(W&, const Choice&, Deeds&) {}
template <PacemakerWorld W>
void prepare_controller(W& w, const Choice& c, Deeds& deeds) {
  if (c.kind != Kind::begin && c.kind != Kind::land && c.kind != Kind::lose) return;
  const auto& run = w.domains[c.domain].places[index(c.node)].runs[c.probe];
  GuestOnNode& guest = w.controls[c.domain].nodes[index(c.node)];
  // A stop is judged by its first request, also if that is lost: it cannot be refused afterwards.
  if (c.kind == Kind::lose && !(w.has_service && run.method == pacemaker::Op::stop)) return;
  if (is_of_service(run.method)) {
    if (c.kind == Kind::land) note_service_call(w, c.domain, run.calls[c.slot], deeds);
  } else if (is_of_job(run.method)) {
    return;
  } else if (c.kind == Kind::begin) {
    if (w.has_service) guest.was_ill = !is_well_on(w.domains[c.domain], c.node);
    if (w.waits_for_events) guest.monitored_as = appearance_of(w, c.domain, c.node);
  } else if (w.has_service && run.method == pacemaker::Op::stop) {
    note_stop_call(w, c.domain, c.node, run.calls[c.slot], deeds);
  } else if (const Call& call = run.calls[c.slot];
             ends_guest(call) && is_ahead_on(w, c.domain, call.node)) {
    note_service_call(w, c.domain, call, deeds);
  }
}

// Its host has lost power, or Pacemaker starts anew there.
template <PacemakerWorld W>
void lose_controller(W& w, NodeId n) {
  end_service(w, n);
  end_job_controller(w, n);
  w.stopping = w.stopping.without(n);
  w.jobs[index(n)].leaves = false;
  for (auto& control : w.controls) {
    control.nodes[index(n)].job = {};
    if (control.command.host == n) control.command = {};
  }
}

template <RgmWorld W>
void follow_controller(W&, const Choice&, const Deeds&) {}
template <PacemakerWorld W>
void follow_controller(W& w, const Choice& c, const Deeds& deeds) {
  if (!w.has_service) return;
  if (deeds.ended) {
    const MethodEnded& end = deeds.end;
    node::LocalHistory& history = w.controls[deeds.domain].nodes[index(end.setting.self)].history;
    history.note(end.setting.method, end.result, end.reason);
  }
  for (unsigned domain = 0; domain < w.domain_count; ++domain) {
    if ((deeds.touched >> domain & 1u) != 0) note_circumstances(w, domain);
  }
  end_idle_evacuations(w);
  const bool ends_all = c.kind == Kind::crash_host || c.kind == Kind::fence;
  if (c.kind == Kind::join || (ends_all && !w.hosts[index(c.node)].up)) lose_controller(w, c.node);
}

}  // namespace xvm::sim
