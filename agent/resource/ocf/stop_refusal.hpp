// Refuses a stop that Pacemaker runs now, if model/node/stop_refusal.hpp says so. Any thread; each
// call is bounded.
#pragma once

#include "agent/cluster/ocf/agent_call.hpp"
#include "agent/guest/driver/job.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/pacemaker/refusal_mark.hpp"

#include <pugixml.hpp>

#include <string>
#include <vector>

namespace xvm::agent::pacemaker {

// A stop that Pacemaker runs now, on that node.
struct RunningStop {
  AgentCall call;
  std::string node;
  std::vector<std::string> silent{};  // see RefuseStop
  std::string systemctl = "/usr/bin/systemctl";
};

// By what Pacemaker said when the stop began. False: refuse_stop() would not either.
bool may_refuse_stop(const CrmStatus& status, const std::string& resource);

Refusal refuse_stop(const CrmClient& crm, const RunningStop& stop);

}  // namespace xvm::agent::pacemaker
