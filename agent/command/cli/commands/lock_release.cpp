#include "agent/command/cli/commands/lock_release.hpp"

#include "agent/command/cli/commands/operation_options.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/cli/commands/typed_options.hpp"
#include "agent/command/lifecycle/lock_release_command.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>

namespace xvm::agent {
namespace {

struct LockReleaseRequest {
  OperationRequest operation{};
  std::string mode{};
  std::vector<std::string> power_agents{};
};

void print_lock_release(const LockReleaseState& state) {
  print(state.is_on ? "The release of locks is on.\n"
                    : "The release of locks is off, so a failover on NFS 4 or Ceph waits for the "
                      "dead host's lease: xvm lock-release on\n");
  for (const NodeSessions& one : state.sessions) {
    print(fmt::format("{} has {} session{} on {}\n", one.node, one.sessions.size(),
                      one.sessions.size() == 1 ? "" : "s", text::one_line(one.storage)));
  }
  for (const LockTrouble& one : state.warnings)
    print(fmt::format("warning: {}: {}\n", one.node, text::one_line(one.text)));
}

int run_lock_release(LockReleaseRequest& request) {
  OperationRequest& operation = request.operation;
  if (request.mode != "on" && !request.power_agents.empty())
    return misused("--power-agent belongs to xvm lock-release on");
  for (const std::string& agent : request.power_agents) {
    if (!pacemaker::matches_pattern("^[A-Za-z0-9_./-]+$", agent))
      return misused("--power-agent takes the name of a fence agent, such as fence_apc");
  }
  ResourceNames none;
  if (std::string wrong = prepare_operation(operation, none); !wrong.empty())
    return report(operation, {.error = std::move(wrong)});
  if (request.mode == "on")
    return report(operation, switch_lock_release_on(request.power_agents, operation.order));
  if (request.mode == "off") return report(operation, switch_lock_release_off(operation.order));
  const auto state = find_lock_release_state(operation.order.crm);
  if (!state) return complain(state.error());
  operation.as_json ? print_json(*state) : print_lock_release(*state);
  return state->warnings.empty() ? all_is_well : somebody_should_look;
}

}  // namespace

Subcommand add_lock_release_command(CLI::App& app) {
  auto request = std::make_shared<LockReleaseRequest>();
  CLI::App* command = add_command(
      app, "lock-release",
      "Have the nodes release a fenced host's locks on Linux's NFS server and in Ceph, so that\n"
      "no failover waits for its lease. For NFS, root's SSH to the server must work here.",
      "xvm lock-release on\nxvm lock-release");
  command->add_option("MODE", request->mode, "Switch it on or off (default: show it)")
      ->transform(as_on_or_off)
      ->type_name("on|off");
  command
      ->add_option("--power-agent", request->power_agents,
                   "A further fence agent that succeeds only\nonce it has seen the power off")
      ->allow_extra_args(false)
      ->type_name("AGENT");
  add_operation_options(*command, request->operation);
  return {command, [request] { return run_lock_release(*request); }};
}

}  // namespace xvm::agent
