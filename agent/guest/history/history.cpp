#include "agent/guest/history/history.hpp"

#include "agent/guest/history/causes.hpp"
#include "agent/guest/history/history_text.hpp"
#include "agent/system/files/wall_time.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace xvm::agent {
namespace {

constexpr std::uint64_t skew_ms = 2'000;  // between the clocks of two nodes

// What is known of one guest up to the record at hand.
struct GuestTrack {
  std::string guest{};
  std::vector<Period> periods{};  // the last one has no end yet
  std::string cause{};            // of the present outage
  bool has_failed = false;        // ... which nobody asked for
  bool is_estimate = false;       // its beginning
  bool is_paused = false;
  bool is_impaired = false;  // down, although its domain is active
  std::uint64_t watchdog_ms = 0;
  // What the watchers have seen in the last period. In maintenance, no monitor tells more.
  std::set<std::string> emulators{};    // by their nodes
  std::uint64_t emulator_ended_ms = 0;  // the last of them
  bool is_unstarted = false;            // down, because its start after a stop has failed
  std::vector<std::pair<std::uint64_t, std::uint64_t>> pauses{};  // of migrations: when, how long
  std::uint64_t last_estimate_ms = 0;
  std::uint64_t migration_failed_ms = 0;  // in the last period
  std::string not_held{};                 // why, in the last period
  std::uint64_t noticed_ms = 0;           // the loss of its node, in the last period

  bool is(GuestState state) const { return !periods.empty() && periods.back().state == state; }
  std::string node() const { return periods.empty() ? "" : periods.back().node; }
  bool runs_on(const std::string& n) const {
    return node() == n && (is(GuestState::running) || is_paused || is_impaired);
  }
  void enter(GuestState state, const std::string& on, std::uint64_t at_ms) {
    if (!periods.empty()) periods.back().to_ms = at_ms = std::max(at_ms, periods.back().from_ms);
    periods.push_back({.state = state, .node = on, .from_ms = at_ms});
    is_paused = is_impaired = is_unstarted = false;
    watchdog_ms = emulator_ended_ms = 0;
    emulators = {on};
    migration_failed_ms = noticed_ms = 0;
    not_held.clear();
  }
};

class Chronicle {
 public:
  explicit Chronicle(const std::vector<HistoryRecord>& records) : causes_(records) {
    for (const HistoryRecord& r : records) {
      if (r.type != EventType::fenced) continue;
      // Each survivor notes it. The one that has fenced speaks for all.
      const auto [known, is_new] = fencings_.try_emplace({r.subject, r.at_ms}, r);
      const std::uint64_t since_ms = std::max(known->second.since_ms, r.since_ms);
      const std::uint64_t noticed_ms = std::max(known->second.noticed_ms, r.noticed_ms);
      if (r.node == r.actor) known->second = r;
      known->second.noticed_ms = noticed_ms;
      known->second.since_ms = since_ms;
    }
    for (const HistoryRecord& r : records) {
      if (r.type == EventType::booted) correct_fencing(r);
    }
    for (const HistoryRecord& r : records) r.resource.empty() ? take_of_node(r) : take_of_guest(r);
    for (auto& [resource, track] : tracks) begin_unmonitored_outage(track);
    std::ranges::stable_sort(events, {}, &HistoryEvent::time_ms);
  }

  std::vector<HistoryEvent> events;
  std::map<std::string, GuestTrack> tracks;

 private:
  // A node that was only cut off knows better for how long its guests ran, but less exactly.
  void correct_fencing(const HistoryRecord& boot) {
    constexpr std::uint64_t inexact_ms = 4'000;
    const std::uint64_t alive_ms = boot.since_ms - std::min(boot.since_ms, inexact_ms);
    const auto next = fencings_.lower_bound({boot.node, alive_ms});
    if (next == fencings_.end() || next->second.subject != boot.node) return;
    HistoryRecord& fencing = next->second;
    if (fencing.since_ms != 0 && fencing.since_ms < alive_ms)
      fencing.since_ms = std::min(boot.since_ms, fencing.at_ms);
  }

  HistoryEvent& add(const HistoryRecord& r, EventType type, std::string cause = {}) {
    return events.emplace_back(
        HistoryEvent{.time_ms = r.at_ms,
                     .type = type,
                     .resource = r.resource,
                     .guest = r.resource.empty() ? "" : tracks[r.resource].guest,
                     .to = r.node,
                     .cause = std::move(cause),
                     .recorder = r.node,
                     .serial = r.serial});
  }

  void take_of_node(const HistoryRecord& r) {
    using enum EventType;
    if (r.type == command_failed) {
      if (const auto typed = commands_.extract({r.node, r.since_ms}))
        events[typed.mapped()].cause += ", which " + (r.text.empty() ? "did not succeed" : r.text);
    } else if (r.type == command) {
      commands_[{r.node, r.at_ms}] = events.size();
      add(r, command, typed_command(r));
    } else if (r.type == fenced) {
      const auto first = fencings_.extract({r.subject, r.at_ms});
      if (!first) return;
      HistoryEvent& event = add(first.mapped(), fenced);
      event.from = first.mapped().actor;
      event.to = r.subject;
      lose_guests(first.mapped(), r.subject, r.subject + " was fenced");
    } else if (r.type == booted) {
      lose_guests(r, r.node, r.node + " went down");
      add(r, booted);
    } else if (const auto on = switch_of(r.type)) {
      if (std::exchange(is_on_[{r.node, *on}], r.type == *on) != (r.type == *on)) add(r, r.type);
    }
  }

  void lose_guests(HistoryRecord r, const std::string& node, const std::string& cause) {
    is_on_[{node, EventType::shutdown}] = true;
    for (auto& [resource, track] : tracks) {
      if (!track.runs_on(node)) continue;
      r.resource = resource;
      add(r, EventType::lost, cause).to = node;
      // A node without Corosync lives until it is fenced, but has no monitors.
      begin_outage(track, r.since_ms == 0 ? r.at_ms : r.since_ms, cause);
      track.noticed_ms = r.since_ms == 0 ? 0 : r.noticed_ms;
    }
  }

  static void begin_outage(GuestTrack& track, std::uint64_t at_ms, std::string cause) {
    if (track.emulator_ended_ms != 0) at_ms = std::min(at_ms, track.emulator_ended_ms);
    if (!track.is(GuestState::down)) track.enter(GuestState::down, track.node(), at_ms);
    // The first cause counts.
    if (!std::exchange(track.is_impaired, false)) track.cause = std::move(cause);
    track.has_failed = track.is_estimate = true;
    track.is_paused = false;
    track.last_estimate_ms = at_ms;
  }

  static void begin_unmonitored_outage(GuestTrack& track) {
    if (track.is(GuestState::running) && track.emulator_ended_ms != 0)
      begin_outage(track, track.emulator_ended_ms, "it had ended while it was not monitored");
  }

  static void end_outage(GuestTrack& track, HistoryEvent& event) {
    if (track.is(GuestState::down)) {
      event.downtime_ms = event.time_ms - std::min(event.time_ms, track.periods.back().from_ms);
      event.is_estimate = track.is_estimate;
    }
    track.enter(GuestState::running, event.to, event.time_ms);
  }

  void take_start(const HistoryRecord& r, GuestTrack& track) {
    if (track.periods.empty() || track.is(GuestState::stopped) || track.is_unstarted) {
      return end_outage(track, add(r, EventType::started, causes_.of(r).text));
    }
    begin_unmonitored_outage(track);
    constexpr std::uint64_t recovery_ms = 60'000;
    if (track.is(GuestState::running) && track.migration_failed_ms != 0 &&
        r.since_ms < track.migration_failed_ms + recovery_ms) {
      begin_outage(track, track.migration_failed_ms, "its migration had failed");
    } else if (track.is(GuestState::running)) {
      track.cause = "no stop is recorded on " + track.node();
      track.has_failed = true;
      track.last_estimate_ms = r.at_ms;
    }
    const bool fails_over = track.has_failed && track.node() != r.node;
    HistoryEvent& event =
        add(r, fails_over ? EventType::failed_over : EventType::restarted, track.cause);
    event.from = track.node();
    if (track.noticed_ms != 0) event.parts = parts_of(track, r);
    end_outage(track, event);
  }

  // The times are of different clocks, so each is kept between its neighbours.
  static DowntimeParts parts_of(const GuestTrack& track, const HistoryRecord& start) {
    const std::uint64_t lost_ms = std::min(track.periods.back().from_ms, start.at_ms);
    const std::uint64_t began_ms = std::clamp(start.since_ms, lost_ms, start.at_ms);
    const std::uint64_t noticed_ms = std::clamp(track.noticed_ms, lost_ms, began_ms);
    const std::uint64_t waited_ms = std::min(start.waited_ms, start.at_ms - began_ms);
    return {noticed_ms - lost_ms, began_ms - noticed_ms, waited_ms,
            start.at_ms - began_ms - waited_ms};
  }

  // Pacemaker also stops what has failed, and what a migration has left.
  void take_stop(const HistoryRecord& r, GuestTrack& track) {
    const bool was_running = track.periods.empty() || track.runs_on(r.node);
    if (!was_running && !track.is(GuestState::down)) return;
    const ActionCause cause = causes_.of(r);
    if (!was_running && !cause.stays_off) return;
    add(r, EventType::stopped, cause.text);
    if (cause.stays_off) return track.enter(GuestState::stopped, r.node, r.at_ms);
    if (std::exchange(track.is_paused, false) || std::exchange(track.is_impaired, false)) return;
    track.enter(GuestState::down, r.node, r.at_ms);
    track.cause = cause.text;
    track.has_failed = track.is_estimate = false;
  }

  // It runs, and no action of the cluster has started it.
  void take_sighting(const HistoryRecord& r, GuestTrack& track) {
    track.emulators.insert(r.node);
    track.emulator_ended_ms = 0;
    if (track.is_paused && track.node() == r.node)
      return end_outage(track, add(r, EventType::resumed));
    if (track.runs_on(r.node)) return;
    // The source of a migration may have looked just before it, by a clock that is a little ahead.
    if (r.type == EventType::running && track.is(GuestState::running) &&
        r.since_ms < track.periods.back().from_ms + skew_ms) {
      return;
    }
    if (!track.periods.empty() || r.type == EventType::adopted) add(r, EventType::adopted);
    track.enter(GuestState::running, r.node, r.at_ms);
  }

  // A start that was killed has recorded nothing, and neither has one by hand.
  void take_unrecorded_boot(const HistoryRecord& r, GuestTrack& track, std::uint64_t booted_ms) {
    // A migration by hand ends one emulator as another takes over, by two clocks.
    if (booted_ms > track.emulator_ended_ms + skew_ms) begin_unmonitored_outage(track);
    const bool was_off = !track.periods.empty() && !track.is(GuestState::running) &&
                         !track.is_paused && !track.is_impaired &&
                         track.periods.back().from_ms < booted_ms;
    if (!was_off) return;
    HistoryEvent& event = add(r, EventType::adopted);
    event.time_ms = booted_ms;
    track.is_estimate = true;
    track.last_estimate_ms = booted_ms;
    end_outage(track, event);
  }

  void take_emulator(const HistoryRecord& r, GuestTrack& track) {
    if (r.type == EventType::emulator_ended) {
      if (track.emulators.erase(r.node) != 0 && track.emulators.empty())
        track.emulator_ended_ms = r.since_ms;
      return;
    }
    if (track.is(GuestState::running) && track.emulator_ended_ms != 0)
      take_unrecorded_boot(r, track, r.at_ms);
    track.emulators.insert(r.node);
    track.emulator_ended_ms = 0;
  }

  void take_migration(const HistoryRecord& r, GuestTrack& track) {
    HistoryEvent& event =
        add(r, r.type, r.type == EventType::migration_failed ? r.text : causes_.of(r).text);
    event.from = r.node;
    event.to = r.subject;
    if (r.type == EventType::migration_failed) track.migration_failed_ms = r.at_ms;
    if (r.type != EventType::migrated) return (void)track.emulators.erase(r.subject);
    if (track.is_impaired && event.cause.empty()) event.cause = track.cause;
    event.downtime_ms = r.paused_ms;
    track.pauses.emplace_back(r.at_ms, r.paused_ms.value_or(0));
    const bool stays_paused = track.is_paused;
    track.enter(stays_paused ? GuestState::down : GuestState::running, r.subject, r.at_ms);
    track.is_paused = stays_paused;
  }

  // The other nodes' probes find it absent too.
  void take_failure(const HistoryRecord& r, GuestTrack& track) {
    if (!track.runs_on(r.node) || (r.type == EventType::paused && track.is_paused)) return;
    // It was migrated by hand.
    if (!track.emulators.empty() && !track.emulators.contains(r.node)) return;
    const bool is_told = r.type == EventType::failed || r.type == EventType::paused;
    constexpr std::uint64_t watchdog_effect_ms = 120'000;
    const bool is_of_watchdog =
        track.watchdog_ms != 0 && r.at_ms < track.watchdog_ms + watchdog_effect_ms;
    if (!is_of_watchdog) add(r, r.type, is_told ? r.text : "");
    begin_outage(track, r.at_ms,
                 is_of_watchdog                     ? "its watchdog had fired"
                 : r.type == EventType::crashed     ? "it had crashed"
                 : r.type == EventType::powered_off ? "it had powered off"
                                                    : r.text);
    track.is_paused = r.type == EventType::paused;
  }

  void take_impairment(const HistoryRecord& r, GuestTrack& track) {
    if (!track.runs_on(r.node) || !track.is(GuestState::running)) return;
    const std::uint64_t from_ms =
        std::max(r.since_ms == 0 ? r.at_ms : r.since_ms, track.periods.back().from_ms);
    add(r, r.type, r.text).time_ms = from_ms;
    begin_outage(track, from_ms, r.text);
    track.is_impaired = true;
  }

  // Nobody knows for how long the guest had hung. No monitor sees a reset.
  void take_watchdog(const HistoryRecord& r, GuestTrack& track) {
    add(r, r.type, r.text);
    if (!track.runs_on(r.node)) return;
    track.watchdog_ms = r.at_ms;
    if (r.text != "reset" || !track.is(GuestState::running)) return;
    begin_outage(track, r.at_ms, {});
    track.enter(GuestState::running, r.node, r.at_ms);
  }

  void take_of_guest(const HistoryRecord& r) {
    using enum EventType;
    GuestTrack& track = tracks[r.resource];
    if (!r.guest.empty()) track.guest = r.guest;
    take_unrecorded_boot(r, track, r.booted_ms);
    switch (r.type) {
      case started: return take_start(r, track);
      case stopped: return take_stop(r, track);
      case adopted:
      case running: return take_sighting(r, track);
      case migrated:
      case migration_failed:
      case migration_cancelled: return take_migration(r, track);
      case crashed:
      case powered_off:
      case failed:
      case paused: return take_failure(r, track);
      case cut_off:
      case frozen:
      case not_resumed: return take_impairment(r, track);
      case recovered:
        if (track.is_impaired && track.node() == r.node) end_outage(track, add(r, r.type));
        return;
      case watchdog: return take_watchdog(r, track);
      case emulator_began:
      case emulator_ended: return take_emulator(r, track);
      // The stop that follows a migration finds the same.
      case not_held:
        if (std::exchange(track.not_held, r.text) != r.text) add(r, r.type, r.text);
        return;
      case start_failed:
        if (track.periods.empty() || track.is(GuestState::stopped)) {
          track.enter(GuestState::down, r.node, r.at_ms);
          track.is_unstarted = true;
          track.has_failed = track.is_estimate = false;
        }
        [[fallthrough]];
      case power_cut:
      case stop_failed:
      case stop_refused:
      case edited: add(r, r.type, r.text); return;
      case disabled:
        if (track.is(GuestState::down) && !track.is_paused && !track.is_impaired &&
            track.has_failed)
          track.enter(GuestState::stopped, track.node(), r.at_ms);
        return;
      default: return;
    }
  }

  Causes causes_;
  std::map<std::pair<std::string, std::uint64_t>, HistoryRecord> fencings_;
  std::map<std::pair<std::string, std::uint64_t>, std::size_t> commands_;  // places in `events`
  std::map<std::pair<std::string, EventType>, bool> is_on_;  // by node and switch_of()
};

void add_periods(const std::string& resource, const GuestTrack& track, const HistoryScope& scope,
                 History& history) {
  Availability a{.resource = resource, .is_estimate = track.last_estimate_ms > scope.since_ms};
  for (Period p : track.periods) {
    p.resource = resource;
    p.from_ms = std::max(p.from_ms, scope.since_ms);
    if (p.to_ms == 0) p.to_ms = std::max(scope.now_ms, p.from_ms);
    if (p.to_ms < p.from_ms) continue;
    const std::uint64_t length_ms = p.to_ms - p.from_ms;
    if (p.state != GuestState::stopped) a.observed_ms += length_ms;
    if (p.state == GuestState::down) {
      a.downtime_ms += length_ms;
      ++a.outages;
    }
    history.periods.push_back(std::move(p));
  }
  for (const auto& [at_ms, length_ms] : track.pauses) {
    if (at_ms >= scope.since_ms) a.downtime_ms += length_ms;
  }
  if (a.observed_ms == 0) return;
  a.ppm = (a.observed_ms - std::min(a.downtime_ms, a.observed_ms)) * 1'000'000 / a.observed_ms;
  history.availability.push_back(std::move(a));
}

}  // namespace

History history_of(const std::vector<HistoryRecord>& records, const HistoryScope& scope) {
  Chronicle chronicle(records);
  History history;
  std::set<std::string> shown;
  for (const auto& [resource, track] : chronicle.tracks) {
    const bool is_named = chronicle.tracks.contains(scope.resource) ? resource == scope.resource
                                                                    : track.guest == scope.resource;
    if (!scope.resource.empty() && !is_named) continue;
    shown.insert(resource);
    add_periods(resource, track, scope, history);
  }
  if (scope.resource.empty()) shown.emplace();
  for (HistoryEvent& event : chronicle.events) {
    if (event.time_ms < scope.since_ms || !shown.contains(event.resource)) continue;
    event.time = wall_time_text(static_cast<std::time_t>(event.time_ms / 1'000));
    event.text = sentence_of(event);
    history.events.push_back(std::move(event));
  }
  return history;
}

}  // namespace xvm::agent
