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
    if (!waits) return armed.length_us();
    // Each look counts for the heartbeat of a guest whose agent is silent.
    const auto& place = w.domains[index(armed.timer.resource)].places[index(armed.timer.node)];
    if (place.cell.guest.boot > fakes::Boot::ready) return settings::look_every_ms(armed.ms) * ms;
    return std::max(armed.length_us(), 60 * second);
  }
  return armed.length_us();
}

// As agent/service/service_loop.cpp. A look that would see the same as the last one is left out.
template <PacemakerWorld W>
std::int64_t look_due_us(const W& w, NodeId n, Latency& latency, std::int64_t now_us) {
  const auto& loop = w.loops[index(n)];
  const std::int64_t timer_us = std::max(now_us + 50 * ms, (loop.wake_s - 1) * second);
  if (loop.news == News::none) return timer_us + latency.between(0, 400 * ms);
  std::int64_t most_us = loop.look_s * second;
  if (loop.news >= News::attention) most_us = std::min(most_us, jobs::waiting_look_s * second);
  if (may_lead(w, n)) most_us = std::min(most_us, jobs::alert_look_s * second);
  const bool is_at_work = loop.wake_s != 0 && loop.wake_s <= uptime_s(w) + 1;
  if (is_at_work || (loop.news == News::configuration && is_concerned(w, n))) most_us = 600 * ms;
  const std::int64_t news_us = now_us + latency.between(50 * ms, most_us);
  return loop.wake_s == 0 ? news_us : std::min(news_us, timer_us + 600 * ms);
}

template <PacemakerWorld W>
std::int64_t wake_due_us(const W& w, const Choice& c, Latency& latency, std::int64_t now_us) {
  const auto wake = static_cast<Wake>(c.detail);
  const std::int64_t interval_ms =
      std::int64_t{w.pacemaker.resources[c.domain].config.monitor_interval_s} * 1'000;
  if (wake == Wake::regular_look)
    return now_us + latency.between(ms, settings::look_every_ms(interval_ms) * ms);
  const std::int64_t old_s =
      w.controls[c.domain].nodes[index(c.node)].job.reported_s + jobs::target_report_s;
  return std::max(now_us, wake == Wake::old_report ? old_s * second : 0) +
         latency.between(ms, second);
}

template <RgmWorld W>
std::int64_t controller_due_us(const W&, const Choice&, Latency&, std::int64_t) {
  std::abort();  // it has none
}
template <PacemakerWorld W>
std::int64_t controller_due_us(const W& w, const Choice& c, Latency& latency, std::int64_t now_us) {
  switch (c.kind) {
    case Kind::service_look: return look_due_us(w, c.node, latency, now_us);
    case Kind::call_step:
      if (static_cast<jobs::Call>(c.detail) == jobs::Call::abort_migration)
        return now_us + 500 * ms;
      return now_us + latency.between(20 * ms, 400 * ms);
    case Kind::call_timeout: return now_us + timeout_s(static_cast<jobs::Call>(c.detail)) * second;
    case Kind::command_look: return now_us + latency.between(50 * ms, 2 * second);
    case Kind::command_timeout:
      return std::max(now_us, w.controls[c.domain].command.deadline_s * second);
    case Kind::heartbeat_missed: return now_us + jobs::alert_look_s * second;
    case Kind::monitor_wakes: return wake_due_us(w, c, latency, now_us);
    case Kind::lease_expires: return now_us + jobs::lease_s * second;
    case Kind::copies_end: return now_us + node::HostShutdown{}.copy_s() * second;
    case Kind::leave_ends:
      return now_us + (c.detail != 0 ? node::HostShutdown{}.drain_s() * second : 500 * ms);
    case Kind::storage_look: return now_us + latency.between(second, 4 * second);
    case Kind::host_look: return now_us + host_look_s * second;
    case Kind::restart_service: return now_us + 10 * second;  // RestartSec
    default: return now_us + latency.between(20 * ms, 200 * ms);
  }
}

}  // namespace xvm::sim
