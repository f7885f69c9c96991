// When the node controller, the commands of xvm and the waiting monitor take their next step.
//
//   const std::int64_t at_us = controller_due_us(world, choice, latency, now_us);
#pragma once

#include "model/node/host_shutdown.hpp"
#include "model/settings/recommended_settings.hpp"
#include "sim/timed/options.hpp"
#include "sim/world/controller.hpp"

namespace xvm::sim {

// The length of a timer of the cluster manager. See sim/world/controller.hpp for the monitor's.
template <class W>
std::int64_t length_us(const W& w, const typename W::ArmedTimer& armed) {
  if constexpr (PacemakerWorld<W>) {
    const bool waits = w.waits_for_events && armed.timer.name == pacemaker::TimerName::monitor_due;
    if (waits) return std::max(armed.length_us(), 60 * second);
  }
  return armed.length_us();
}

// Looks that could find nothing to do are left out.
template <PacemakerWorld W>
std::int64_t look_after_us(const W& w, const Choice& c, Latency& latency) {
  const GuestOnNode& guest = w.controls[c.domain].nodes[index(c.node)];
  switch (static_cast<Urgency>(c.detail)) {
    case Urgency::waiting: return node::look_every_s * second;
    case Urgency::due: {
      const auto& control = w.controls[c.domain];
      if (is_ours(control.hold) || control.is_restarting || control.has_refused) {
        return latency.between(100 * ms, node::alert_look_every_s * second);
      }
      const bool is_alert = guest.history.needs_attention() || is_ours(control.constraint);
      return latency.between(second,
                             (is_alert ? node::look_every_s : node::idle_look_every_s) * second);
    }
    case Urgency::idle: break;
  }
  const std::int64_t until_sweep_s = guest.memory.sweep_s - uptime_s(w);
  return (until_sweep_s > 0 ? until_sweep_s : 3'600) * second;
}

inline std::int64_t job_look_after_us(JobUrgency urgency, Latency& latency) {
  switch (urgency) {
    case JobUrgency::due: return latency.between(50 * ms, 600 * ms);
    case JobUrgency::repeats: return 500 * ms;
    // Sooner than in production, or the killed service would always be back first.
    case JobUrgency::takes_over: return latency.between(second, 20 * second);
    case JobUrgency::retries: break;
  }
  return 30 * second;
}

inline std::int64_t request_us(node::Request request, Latency& latency) {
  switch (request) {
    case node::Request::pause:
    case node::Request::abort_migration: return 500 * ms;
    case node::Request::await_idle: return 2 * second;
    default: return latency.between(20 * ms, 400 * ms);
  }
}

template <RgmWorld W>
std::int64_t controller_due_us(const W&, const Choice&, Latency&, std::int64_t) {
  std::abort();  // it has none
}
template <PacemakerWorld W>
std::int64_t controller_due_us(const W& w, const Choice& c, Latency& latency, std::int64_t now_us) {
  switch (c.kind) {
    case Kind::service_look: return now_us + look_after_us(w, c, latency);
    case Kind::task_step: return now_us + request_us(static_cast<node::Request>(c.detail), latency);
    case Kind::task_timeout: return std::max(now_us, process_of(w, c).deadline_s * second);
    case Kind::monitor_wakes: {
      const std::int64_t interval_ms =
          std::int64_t{w.pacemaker.resources[c.domain].config.monitor_interval_s} * 1'000;
      const std::int64_t most_ms = c.detail != 0 ? settings::look_every_ms(interval_ms) : 1'000;
      return now_us + latency.between(ms, most_ms * ms);
    }
    case Kind::job_look:
      return now_us + job_look_after_us(static_cast<JobUrgency>(c.detail), latency);
    case Kind::lease_expires: return now_us + jobs::lease_s * second;
    case Kind::leave_ends:
      return now_us + (c.detail != 0 ? node::HostShutdown{}.drain_s() * second : 500 * ms);
    case Kind::storage_look: return now_us + latency.between(second, 4 * second);
    case Kind::restart_service: return now_us + 10 * second;  // RestartSec
    default: return now_us + latency.between(20 * ms, 200 * ms);
  }
}

}  // namespace xvm::sim
