// One atomic change of the CIB, made only while Pacemaker is idle: every write aborts its
// transition, which can restart a guest that is migrating. If somebody else writes first, the
// change is planned again from what they wrote. Main thread; blocks for about a minute at most.
//
//   const std::string why_not = change_cib(cluster, [](const std::string& cib, const Forecast&) {
//     return NextCib{.configuration = with_something(cib)};
//   });
#pragma once

#include "agent/lifecycle/live_pacemaker.hpp"

#include <functional>
#include <map>
#include <string>

namespace xvm::agent {

using Forecaster = std::function<Forecast(const std::string& cib)>;

struct NextCib {
  std::string configuration{};  // empty: nothing to write
  std::string refusal{};
};
using CibStep = std::function<NextCib(const std::string& cib, const Forecast& now)>;

struct ClusterState {
  std::string cib{};
  Forecast now{};  // its trouble is also set without an answer, or without quorum
};
ClusterState read_cluster(LivePacemaker& cluster);

// Returns why the change was not made. `step` must plan nothing once its change is in the CIB: the
// answer to a write can be lost.
std::string change_cib(LivePacemaker& cluster, const CibStep& step, int patience_s = 60);

// "restart app, start web"
std::string describe_actions(const std::map<std::string, std::string>& actions);

}  // namespace xvm::agent
