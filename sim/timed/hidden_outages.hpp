// L5: no enabled guest is down or unwatched for 30 s while its monitor succeeds. This goes by where
// the guest really is, by the faults, and by what the monitors have told Pacemaker.
//
//   if (const auto domain = outages.note(world, deeds, now_us, excused)) ...
#pragma once

#include "sim/timed/options.hpp"
#include "sim/world/cluster_pacemaker.hpp"
#include "sim/world/recovery.hpp"

#include <optional>

namespace xvm::sim {

// A fault or a setting that hides an outage from the monitor.
enum class OutageExcuse : std::uint8_t {
  none,
  stays_off,       // on_poweroff=stay
  libvirt_silent,  // on the monitor's node
  target_silent,   // to that node: the target of a job, or of a migration that is not settled
  call_lost,       // by a method there
  // These keep Pacemaker from hearing of a restart, or a lease from ending before it expires.
  admin_away,
  no_quorum,
  service_killed,
  forecast_fails,
};
using OutageExcuses = std::array<std::uint32_t, enum_count<OutageExcuse>>;

template <class W>
class HiddenOutages {
 public:
  // After each event. Returns the guest whose outage has no excuse.
  std::optional<std::uint8_t> note(const W& w, const Deeds& deeds, std::int64_t now_us,
                                   OutageExcuses& excused) {
    if constexpr (PacemakerWorld<W>) {
      if (!w.has_service || deeds.stays_in_run) return std::nullopt;
      for (std::uint8_t d = 0; d < w.domain_count; ++d) {
        if ((deeds.touched >> d & 1U) == 0) continue;
        for (const NodeId n : w.domains[d].node_list) {
          Outage& outage = outages_[d][index(n)];
          const bool has_monitored = deeds.ended && deeds.domain == d &&
                                     deeds.end.setting.self == n &&
                                     deeds.end.setting.method == Method::probe;
          if (has_monitored) {
            outage.is_hidden = outage.since_us != 0 && succeeds(deeds.end);
            outage.stays_hidden = is_repeated_alike(w, d, n);
          }
          // Pacemaker takes a monitor that was killed for failed.
          if (w.domains[d].places[index(n)].runs[1].killed) outage.is_hidden = false;
          if (outage.is_hidden && (has_monitored || outage.stays_hidden) &&
              !outage.judge(now_us, excused))
            return d;
          follow(w, d, n, now_us);
        }
      }
    }
    return std::nullopt;
  }

 private:
  static constexpr std::int64_t longest_us = 30 * second;

  // Of one guest, for the monitor on one node.
  struct Outage {
    std::int64_t since_us = 0;  // 0: there is none
    bool is_hidden = false;     // the monitor has succeeded since
    bool stays_hidden = false;  // until that says otherwise
    OutageExcuse excuse = OutageExcuse::none;
    bool is_excused = false;  // that excuse still holds
    std::int64_t excused_us = 0;
    bool is_counted = false;

    bool judge(std::int64_t now_us, OutageExcuses& excused) {
      if (now_us - since_us <= longest_us) return true;
      if (!is_excused && now_us - excused_us > longest_us) return false;
      if (!std::exchange(is_counted, true)) ++excused[static_cast<std::size_t>(excuse)];
      return true;
    }
  };

  static bool succeeds(const MethodEnded& end) {
    return end.result == Result::success || end.result == Result::degraded;
  }
  // The simulator leaves out the looks of a waiting monitor, and they count as successes. After a
  // question that got no answer, the next look may well see more.
  static bool is_repeated_alike(const W& w, unsigned d, NodeId n) {
    const std::int64_t interval_s = w.pacemaker.resources[d].config.monitor_interval_s;
    return w.waits_for_events && !settings::is_polling_interval(interval_s * 1'000) &&
           w.domains[d].places[index(n)].runs[1].silent.empty();
  }
  static bool lives_on(const W& w, unsigned d, NodeId n) {
    const Seen seen = classify(fakes::observe(w.domains[d].places[index(n)].cell));
    return is_active(seen) && seen != Seen::dead;
  }
  static NodeId target_from(const W& w, unsigned d, NodeId n) {
    const jobs::Job& job = w.controls[d].job;
    return job.may_have_arrived() && NodeId{job.source} == n ? NodeId{job.target} : NodeId::none;
  }

  static bool is_out(const W& w, unsigned d, NodeId n) {
    const jobs::Job& job = w.controls[d].job;
    const bool is_wanted = is_enabled(w, d) && !(job.exists() && job.goal == jobs::Goal::stop);
    if (!is_wanted || !w.pacemaker.cells[d][index(n)].monitored || !in_touch(w, n)) return false;
    const NodeId target = target_from(w, d, n);
    const bool is_watched_there =
        target != NodeId::none && lives_on(w, d, target) && reaches_libvirt(w, d, n, target);
    return !lives_on(w, d, n) && !is_watched_there;
  }

  static OutageExcuse excuse_of(const W& w, unsigned d, NodeId n) {
    using enum OutageExcuse;
    const auto& place = w.domains[d].places[index(n)];
    const NodeId target = target_from(w, d, n);
    if (w.domains[d].policy.on_poweroff == OnPoweroff::stay &&
        fakes::observe(place.cell).off == OffReason::shutdown)
      return stays_off;
    if (!reaches_libvirt(w, d, n, n)) return libvirt_silent;
    if (target != NodeId::none && !reaches_libvirt(w, d, n, target)) return target_silent;
    // The guest may execute there, and could not be started before that is known.
    const Claim& claim = w.domains[d].newest;
    if (claim.unsettled() && claim.owner == n && !reaches_libvirt(w, d, n, claim.other))
      return target_silent;
    for (const auto& run : place.runs) {
      if (std::ranges::count(run.calls, Stage::lost, &Call::stage) != 0) return call_lost;
    }
    if (target != NodeId::none) return none;
    if (works_on_job(w, d, n) && admin_service(w, n) != Service::whole) return admin_away;
    if (!may_act(w, w.pacemaker.nodes[index(n)].side)) return no_quorum;
    if (w.no_service.contains(n)) return service_killed;
    return w.no_forecast.contains(n) ? forecast_fails : none;
  }

  void follow(const W& w, unsigned d, NodeId n, std::int64_t now_us) {
    Outage& outage = outages_[d][index(n)];
    if (!is_out(w, d, n)) {
      outage = {};
      return;
    }
    if (outage.since_us == 0) outage.since_us = outage.excused_us = now_us;
    const OutageExcuse excuse = excuse_of(w, d, n);
    if (std::exchange(outage.is_excused, excuse != OutageExcuse::none)) outage.excused_us = now_us;
    if (outage.is_excused) outage.excuse = excuse;
  }

  std::array<std::array<Outage, W::node_capacity>, W::domain_capacity> outages_{};
};

}  // namespace xvm::sim
