#include "agent/pacemaker/own_name.hpp"

#include "agent/control/cluster.hpp"
#include "agent/control/node_names.hpp"
#include "agent/process/command_run.hpp"

namespace xvm::agent::pacemaker {

namespace {

constexpr const char* crm_node = "/usr/sbin/crm_node";

}  // namespace

std::string own_name(const AgentCall& call, std::uint32_t bound_ms) {
  if (!call.node.empty()) return call.node;
  const CommandRun run = run_command({.program = crm_node,
                                      .words = {"--name"},
                                      .timeout_ms = bound_ms,
                                      .environment = own_environment()});
  if (run.end == CommandEnd::not_started) return host_name();
  return run.succeeded() ? run.output.substr(0, run.output.find('\n')) : std::string();
}

std::string host_among(const std::vector<std::string>& nodes) {
  return name_in_cluster(host_name(), nodes);
}

}  // namespace xvm::agent::pacemaker
