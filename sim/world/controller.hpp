// The service ha-xvm on every simulated node, the commands `xvm migrate` and `xvm restart`, and the
// monitor that waits for events. They decide by model/, as the real ones do.
//
//   list_controller(world, 0, push);
//   apply_to_controller(world, choice, scratch);        // is_of_controller(choice.kind)
#pragma once

#include "model/node/host_shutdown.hpp"
#include "model/node/leave.hpp"
#include "sim/world/controller_loop.hpp"
#include "sim/world/evacuation.hpp"
#include "sim/world/guest_calls.hpp"
#include "sim/world/host_shutdown.hpp"

namespace xvm::sim {

enum class Process : std::uint8_t { service, command };

inline constexpr std::uint32_t command_timeout_s = 1'800;  // xvm migrate --timeout
inline constexpr std::uint32_t release_timeout_s = 120;    // 60-ha-xvm-holds.conf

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
  if (const auto wake = wake_of_monitor(w, domain, n, news != 0, (news & 0xffU) != 0))
    push(Kind::monitor_wakes, n, 0U, static_cast<unsigned>(*wake));
}

// --- what can happen -----------------------------------------------------------------------------

template <PacemakerWorld W, class Push>
void list_call(const W& w, unsigned domain, const GuestInProcess& guest, NodeId host,
               Process process, Push& push) {
  if (!guest.is_calling() || !awake(w, host)) return;
  const auto push_kind = [&](Kind kind) {
    push(kind, host, static_cast<unsigned>(process), static_cast<unsigned>(guest.asked.call));
  };
  const bool awaits_method =
      guest.has_launched && is_of_service(w.domains[domain].places[index(host)].runs[0].method);
  const bool aborts = guest.asked.call == jobs::Call::abort_migration;
  if (aborts || awaits_method) push_kind(Kind::call_timeout);
  if (!awaits_method) push_kind(Kind::call_step);
}

template <PacemakerWorld W, class Push>
void list_command(const W& w, unsigned domain, Push& push) {
  const CommandProcess& command = w.controls[domain].command;
  if (!command.is_running() || !awake(w, command.host)) return;
  push(Kind::command_timeout, command.host, 0U, 0U);
  if (!command.guest.is_calling()) push(Kind::command_look, command.host, 0U, 0U);
  list_call(w, domain, command.guest, command.host, Process::command, push);
}

template <PacemakerWorld W, class Push>
void list_loops(const W& w, Push& push) {
  for (const NodeId n : NodeSet::first(w.node_count)) {
    const auto& local = w.jobs[index(n)];
    const auto& loop = w.loops[index(n)];
    if (local.leaves && awake(w, n)) push(Kind::leave_ends, n, 0U, leave_waits(w, n) ? 1U : 0U);
    if (local.leaves && !local.gives_up_copies && awake(w, n)) push(Kind::copies_end, n, 0U, 0U);
    if (undecided_nodes(w).without(w.unheard).contains(n) && has_jobs(w))
      push(Kind::heartbeat_missed, n, 0U, 0U);
    if (!runs_controller(w, n)) continue;
    if (local.has_decided) {
      push(Kind::service_commit, n, 0U, 0U);
    } else if (loop.news != News::none || loop.wake_s != 0) {
      push(Kind::service_look, n, 0U, static_cast<unsigned>(loop.news));
    }
  }
}

// Calls push(kind, node, slot, detail).
template <RgmWorld W, class Push>
void list_controller(const W&, unsigned, Push&&) {}
template <PacemakerWorld W, class Push>
void list_controller(const W& w, unsigned domain, Push&& push) {
  for (const NodeId n : NodeSet::first(w.node_count)) {
    if (w.waits_for_events) list_monitor(w, domain, n, push);
    if (!w.has_service) continue;
    if (watches_storage(w, domain, n)) push(Kind::storage_look, n, 0u, 0u);
    const GuestOnNode& guest = w.controls[domain].nodes[index(n)];
    if (guest.job.lease != jobs::Lease::none && !guest.job.has_expired &&
        undecided_nodes(w).contains(n))
      push(Kind::lease_expires, n, 0u, 0u);
    list_call(w, domain, guest.service, n, Process::service, push);
  }
  list_command(w, domain, push);
  if (domain == 0 && w.has_service) list_loops(w, push);
}

template <RgmWorld W>
bool is_attended(const W&, unsigned) {
  return false;
}
template <PacemakerWorld W>
bool is_attended(const W& w, unsigned domain) {
  const auto& control = w.controls[domain];
  const auto runs = [](const GuestOnNode& guest) { return guest.service.is_at_work(); };
  return w.has_service && (control.command.is_running() || control.request.exists() ||
                           std::ranges::any_of(control.nodes, runs));
}

template <PacemakerWorld W, class Push>
void list_units(const W& w, Push&& push) {
  for (const NodeId n : w.no_service) push(Kind::restart_service, n, 0u, 0u);
  for (const NodeId n : w.no_forecast) push(Kind::forecast_works, n, 0u, 0u);
  for (const NodeId n : NodeSet::first(w.node_count)) {
    if (w.jobs[index(n)].is_uplink_down) push(Kind::uplink_up, n, 0u, 0u);
    if (w.jobs[index(n)].lacks_memory) push(Kind::memory_freed, n, 0U, 0U);
    if (goes_down(w, n) && awake(w, n)) push(Kind::host_look, n, 0U, 0U);
  }
  for (const NodeId n : w.stopping) {
    if (w.jobs[index(n)].host.stage == HostStage::clearing) continue;
    if (awake(w, n) && !(w.loops[index(n)].delays_leave && runs_controller(w, n)))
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
  const CommandProcess& command = w.controls[c.domain].command;
  if (c.kind == Kind::kill_command) return command.is_running();
  const auto& d = w.domains[c.domain];
  if (c.kind == Kind::autostart) {
    return w.has_service && can_type(w, c.node) && d.places[index(c.node)].cell.defined;
  }
  if (console_of(w) == NodeId::none) return false;
  if (c.kind == Kind::reconfigure)
    return !command.is_running() &&
           can_reconfigure(w, c.domain, static_cast<Reconfiguration>(c.detail));
  const jobs::Job& job = w.controls[c.domain].job;
  if (c.kind == Kind::job_command) {
    const auto what = static_cast<JobCommand>(c.detail);
    if (what == JobCommand::restore) return may_restore_job(w, c.domain);
    return !command.is_running() && (what != JobCommand::cancel || job.migrates());
  }
  // These are what the commands do if they cannot use a job.
  if (job.exists()) return false;
  if (c.kind == Kind::xvm_restart && c.node == NodeId::none) return !command.is_running();
  if (c.kind != Kind::xvm_cancel) return !command.is_running() && d.node_list.contains(c.node);
  return d.newest.is_moving() && command.command != jobs::Command::cancel_migration;
}

// --- what happens --------------------------------------------------------------------------------

template <PacemakerWorld W>
void kill_service_method(const At<W>& at) {
  if (!is_of_service(at.run().method)) return;
  kill_run(at);
  at.run() = {};
}

template <PacemakerWorld W>
void step_call(W& w, const Choice& c, Scratch& s) {
  auto& control = w.controls[c.domain];
  const bool is_of_command = static_cast<Process>(c.slot) == Process::command;
  GuestInProcess& guest =
      is_of_command ? control.command.guest : control.nodes[index(c.node)].service;
  std::optional<jobs::CallEnd> end = jobs::CallEnd{.ok = false};
  if (c.kind == Kind::call_step) {
    end = GuestCall<W>{w, c.domain, c.node, guest, s}.carry_out();
  } else if (guest.has_launched) {
    kill_service_method(At<W>{w, c.domain, c.node, 0});
  }
  if (!end) return;
  guest.ended = *end;
  guest.ended.call = std::exchange(guest.asked, {}).call;
  guest.has_launched = guest.has_succeeded = false;
  if (!is_of_command) note_news(w, c.node, News::configuration, s.deeds);
}

// With the methods that it has called, and all that it had in memory apart from the jobs.
template <PacemakerWorld W>
void end_supervision(W& w, NodeId n) {
  drop_decision(w, n);
  w.loops[index(n)] = {};
  for (std::uint8_t domain = 0; domain < w.domain_count; ++domain) {
    kill_service_method(At<W>{w, domain, n, 0});
    w.controls[domain].nodes[index(n)].service = {};
  }
}

// The method of a job outlives it.
template <PacemakerWorld W>
void end_service(W& w, NodeId n) {
  end_supervision(w, n);
  for (auto& control : w.controls) {
    control.nodes[index(n)].job.memory = {};
    control.nodes[index(n)].job.reconnection = {};
    control.nodes[index(n)].job.ended = control.nodes[index(n)].ended_request = 0;
    control.is_restored = false;
  }
  w.jobs[index(n)].ended_drains = {};
  w.evacuations[index(n)].has_service_finished = false;
}

// `xvm leave --holds` comes first. Here it takes the place of the service's supervision.
template <PacemakerWorld W>
void stop_pacemaker(W& w, NodeId n, Deeds& deeds) {
  end_supervision(w, n);
  w.stopping = w.stopping.with(n);
  w.leaves[index(n)] = {uptime_s(w), release_timeout_s, node::HostShutdown{}.holds_s()};
  w.loops[index(n)].delays_leave = true;
  deeds.touch_all();
}

// Each method sees to that for its own copy.
template <PacemakerWorld W>
void end_copies(W& w, NodeId n, Deeds& deeds) {
  w.jobs[index(n)].gives_up_copies = true;
  deeds.touch_all();
  for (auto& d : w.domains_in_use()) {
    if (std::ranges::count(d.places[index(n)].runs[0].calls, Stage::working, &Call::stage) > 0)
      ask_node(w, d, n, fakes::Ask::abort_job);
  }
}

template <PacemakerWorld W>
void signal_pacemaker(W& w, NodeId n, Scratch& s) {
  end_supervision(w, n);
  if (w.jobs[index(n)].host.stage == HostStage::draining && begin_clearing(w, n)) return;
  w.stopping = w.stopping.without(n);
  s.deeds.touch_all();
  tell(w, pacemaker::Shutdown{n}, s);
}

// Its host has lost power, or Pacemaker starts anew there.
template <PacemakerWorld W>
void lose_controller(W& w, NodeId n) {
  end_service(w, n);
  w.stopping = w.stopping.without(n);
  w.jobs[index(n)].leaves = w.jobs[index(n)].gives_up_copies = false;
  w.jobs[index(n)].host = {};
  for (auto& control : w.controls) {
    control.nodes[index(n)].job = {};
    if (control.command.host == n) control.command = {};
  }
}

template <PacemakerWorld W>
void look_as_host(W& w, NodeId n, Scratch& s) {
  if (shutdown_of(w, n).gives_up_copies() && !gives_up_copies(w, n)) end_copies(w, n, s.deeds);
  if (HostLook<W>{w, n, s}.keeps_power()) return;
  crash_host(w, n, s);
  lose_controller(w, n);
}

template <PacemakerWorld W>
void begin_command(W& w, const Choice& c) {
  if (!controller_allows(w, c)) return;
  CommandProcess& command = w.controls[c.domain].command;
  command = {
      .command = c.kind == Kind::xvm_restart ? jobs::Command::restart : jobs::Command::migrate,
      .host = console_of(w),
      .target = c.node,
      .deadline_s = w.now_s + command_timeout_s};
  if (c.kind == Kind::reconfigure) {
    command.command = jobs::Command::prepare_configuration;
    command.edit = static_cast<Reconfiguration>(c.detail);
  }
  if (c.kind != Kind::xvm_cancel) return;
  const Claim& claim = w.domains[c.domain].newest;
  command.command = jobs::Command::cancel_migration;
  command.source = claim.owner;
  command.target = claim.other;
}

template <RgmWorld W>
void apply_to_controller(W&, const Choice&, Scratch&) {
  std::abort();  // it has none
}
template <PacemakerWorld W>
void apply_to_controller(W& w, const Choice& c, Scratch& s) {
  constexpr auto monitor_due = static_cast<std::uint8_t>(pacemaker::TimerName::monitor_due);
  switch (c.kind) {
    case Kind::service_look: return look_as_service(w, c.node, s);
    case Kind::service_commit: return commit_decision(w, c.node, s);
    case Kind::command_look: return look_as_command(w, c.domain, s);
    case Kind::storage_look: return look_at_storage(w, c.node, s.deeds);
    case Kind::call_step:
    case Kind::call_timeout: return step_call(w, c, s);
    case Kind::monitor_wakes: return expire_timer(w, c.domain, c.node, monitor_due, 0, s);
    case Kind::xvm_migrate:
    case Kind::xvm_restart:
    case Kind::reconfigure:
    case Kind::xvm_cancel: return begin_command(w, c);
    case Kind::autostart:
      w.controls[c.domain].nodes[index(c.node)].autostarts |= controller_allows(w, c);
      return;
    case Kind::command_timeout:
    case Kind::kill_command: w.controls[c.domain].command = {}; return;
    case Kind::kill_service:
      w.no_service = w.no_service.with(c.node);
      return end_service(w, c.node);
    case Kind::restart_service:
      w.no_service = w.no_service.without(c.node);
      return note_presence(w, w.unheard, s.deeds);
    case Kind::heartbeat_missed:
      if (c.detail == 0) note_presence(w, w.unheard.with(c.node), s.deeds);
      return;
    case Kind::stop_pacemaker: return stop_pacemaker(w, c.node, s.deeds);
    case Kind::job_command:
      if (!controller_allows(w, c)) return;
      if (static_cast<JobCommand>(c.detail) == JobCommand::restore)
        return restore_job(w, c.domain, s);
      if (static_cast<JobCommand>(c.detail) == JobCommand::power_off) begin_shutdown(w, c.node);
      return submit_job(w, c, console_of(w), s);
    case Kind::uplink_down:
    case Kind::uplink_up:
      s.deeds.touch_all();
      w.jobs[index(c.node)].is_uplink_down = c.kind == Kind::uplink_down;
      for (const NodeId n : NodeSet::first(w.node_count))
        note_news(w, n, News::configuration, s.deeds);
      return;
    case Kind::memory_taken:
    case Kind::memory_freed:
      w.jobs[index(c.node)].lacks_memory = c.kind == Kind::memory_taken;
      return note_presence(w, w.unheard, s.deeds);
    case Kind::lease_expires:
      w.controls[c.domain].nodes[index(c.node)].job.has_expired = true;
      return;
    case Kind::forecast_fails:
      w.no_forecast = w.no_forecast.with(c.node);
      return drop_decision(w, c.node);
    case Kind::forecast_works:
      w.no_forecast = w.no_forecast.without(c.node);
      return note_presence(w, w.unheard, s.deeds);
    case Kind::host_look: return look_as_host(w, c.node, s);
    case Kind::copies_end: return end_copies(w, c.node, s.deeds);
    case Kind::leave_ends:
      w.jobs[index(c.node)].leaves = false;
      return stop_pacemaker(w, c.node, s.deeds);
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
  // The guest has changed under this monitor, and may change back. The next one begins with a look.
  if (w.waits_for_events && c.kind == Kind::land && is_probe(run.method) &&
      ((appearance_of(w, c.domain, c.node) ^ guest.monitored_as) & 0xffU) != 0)
    guest.monitored_as |= 0xffU;
  // To this monitor libvirt was silent, so its next regular look sees something new.
  if (w.waits_for_events && c.kind == Kind::lose && is_probe(run.method))
    guest.monitored_as |= 3U << 8;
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

template <RgmWorld W>
void follow_controller(W&, const Choice&, Deeds&) {}
template <PacemakerWorld W>
void follow_controller(W& w, const Choice& c, Deeds& deeds) {
  if (!w.has_service) return;
  if (deeds.ended) {
    const MethodEnded& end = deeds.end;
    node::LocalHistory& history = w.controls[deeds.domain].nodes[index(end.setting.self)].history;
    const node::LocalHistory before = history;
    history.note(end.setting.method, end.result, end.reason);
    if (history != before)
      note_news(w, end.setting.self, history.needs_attention() ? News::attention : News::status,
                deeds);
  }
  for (unsigned domain = 0; domain < w.domain_count; ++domain) {
    if ((deeds.touched >> domain & 1u) != 0) note_circumstances(w, domain);
  }
  end_idle_evacuations(w);
  note_disturbance(w, c);
  const bool ends_all = c.kind == Kind::crash_host || c.kind == Kind::fence;
  if (c.kind == Kind::join || (ends_all && !w.hosts[index(c.node)].up)) lose_controller(w, c.node);
}

}  // namespace xvm::sim
