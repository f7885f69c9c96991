// For tests only: the controller of the first of three nodes, with one guest and a clock. It looks
// only when it has asked to, or after a change, so a missing timer shows.
#pragma once

#include "model/jobs/controller.hpp"

#include <gmock/gmock.h>

#include <vector>

namespace xvm::jobs {

struct SupervisedGuest : testing::Test {
  SupervisedGuest() {
    s.nodes.resize(3);
    s.configuration = {.resources = {{}}, .nodes = {{}, {}, {}}};
    s.resources = {{.nodes = 1, .place = node::Place::member}};
    s.plan = {{}};
    s.forecast = [this](const Configuration&) { return Plan{forecast}; };
    s.try_forecast = [this](const Configuration&) { return Plan{forecast}; };
    s.migration_targets = [](Resource) { return Nodes{6}; };
    host.guests = {{.history = {.is_known = true}}};
  }

  ResourceState& guest() { return s.resources.front(); }
  ResourceSettings& settings() { return s.configuration.resources.front(); }
  LocalGuest& local() { return host.guests.front(); }
  void hold(node::Hold kind = node::Hold::retry) {
    guest().hold = kind;
    guest().is_managed = false;
  }

  // A call ends at once, with `answer`.
  Decision look() {
    Decision d = decide(s, host);
    local().ended = d.guests.front().call == Call::none ? CallEnd{} : answer;
    local().ended.call = d.guests.front().call;
    return d;
  }
  // The seconds, counted from now, at which that is decided. No commit changes the snapshot.
  template <class Is>
  std::vector<std::int64_t> times_when(const Is& is, std::int64_t duration_s) {
    std::vector<std::int64_t> times;
    const std::int64_t began_s = host.now_s;
    for (int looks = 0; host.now_s <= began_s + duration_s && looks < 100'000; ++looks) {
      const Decision d = look();
      if (is(d)) times.push_back(host.now_s - began_s);
      host.has_committed = d.next != s.configuration;
      if (d.guests.front().call != Call::none) continue;
      host.now_s = d.wake_s == 0 ? began_s + duration_s + 1 : d.wake_s;
    }
    host.now_s = began_s + duration_s + 1;
    return times;
  }
  std::vector<std::int64_t> times_of(Call call, std::int64_t duration_s) {
    return times_when([call](const Decision& d) { return d.guests.front().call == call; },
                      duration_s);
  }
  static bool releases(const Decision& d) {
    return d.next.holds == std::vector<HoldChange>{{0, node::Hold::none}};
  }
  std::vector<std::int64_t> releases_in(std::int64_t duration_s) {
    return times_when(releases, duration_s);
  }

  Snapshot s;
  Host host{.self = 0};
  Effect forecast{};  // for any other configuration
  CallEnd answer{};
};

inline constexpr Effect migrates_away{.stops_on = 1, .starts_on = 2, .is_live = true};

}  // namespace xvm::jobs
