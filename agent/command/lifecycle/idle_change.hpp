// One atomic change of the CIB, made only while Pacemaker is idle: every write aborts its
// transition, which can restart a guest that is migrating. If somebody else writes first, the
// change is planned again from what they wrote. Main thread; blocks for about a minute at most.
#pragma once

#include "agent/command/lifecycle/live_pacemaker.hpp"

#include <functional>
#include <string>

namespace xvm::agent {

using Forecaster = std::function<Schedule(const std::string& cib)>;

using CibStep = std::function<NextCib(const std::string& cib, const Schedule& now)>;

// Its trouble is also set without quorum.
Schedule read_cluster(LivePacemaker& cluster);

// See agent/pacemaker/cib_change.hpp. Once `is_done`, it does not wait for an idle cluster.
std::string change_when_idle(LivePacemaker& cluster, const CibStep& step, int timeout_s = 60,
                             const std::function<bool(const std::string& cib)>& is_done = {});

}  // namespace xvm::agent
