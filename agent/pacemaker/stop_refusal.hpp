// The refusal of a stop, as it stands in Pacemaker's configuration: a hold, and a marked on-fail.
// When a stop is refused: model/node/stop_refusal.hpp. Any thread; each call is bounded.
//
//   <op id="web-stop" name="stop" ...>
//     <meta_attributes id="web-stop.xvm-refused"><nvpair name="on-fail" value="block" .../>
#pragma once

#include "agent/crm/client.hpp"
#include "agent/driver/job.hpp"
#include "agent/pacemaker/agent_call.hpp"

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

// One that runs or has failed, on any node.
bool has_unfinished_stop(pugi::xml_node cib, const std::string& resource);

// Without effect while there is such a stop. Returns why it failed.
std::string restore_on_fail(const Cibadmin& cibadmin, const std::string& resource);

}  // namespace xvm::agent::pacemaker
