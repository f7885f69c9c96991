#include "agent/cluster/ocf/own_name.hpp"

#include "agent/guest/control/cluster.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/system/config/node_names.hpp"

namespace xvm::agent::pacemaker {

std::string own_name(const AgentCall& call, std::uint32_t bound_ms) {
  if (!call.node.empty()) return call.node;
  const CommandRun run = CrmClient{}.within(bound_ms).ask_node_name();
  if (run.end == CommandEnd::not_started) return host_name();
  return run.succeeded() ? run.output.substr(0, run.output.find('\n')) : std::string();
}

std::string host_among(const std::vector<std::string>& nodes) {
  return name_in_cluster(host_name(), nodes);
}

}  // namespace xvm::agent::pacemaker
