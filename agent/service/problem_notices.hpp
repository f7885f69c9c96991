// Tells the event hooks of each problem (agent/cluster/survey/problem.hpp) that lasts, and of its
// end. The first member with a service does it, and only if it has a hook.
#pragma once

#include "agent/cluster/node/host_programs.hpp"
#include "agent/cluster/survey/problem.hpp"
#include "agent/guest/history/event_hooks.hpp"
#include "agent/system/process/duty.hpp"

#include <map>

namespace xvm::agent {

// Pure.
class ProblemNotices {
 public:
  // `present`: all that there are now.
  std::vector<HookEvent> update(const Problems& present, std::int64_t now_s);

 private:
  struct Known {
    ClusterProblem problem{};
    std::int64_t since_s = 0;
    bool is_told = false;
  };
  // By what the alerts tell problems apart. A text may have a time in it.
  std::map<std::tuple<ProblemType, std::string, std::string>, Known> known_;
};

Duty report_problems(const std::string& state_folder, const CrmClient& crm, const Tell& tell);

}  // namespace xvm::agent
