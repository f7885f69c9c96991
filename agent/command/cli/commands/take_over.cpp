#include "agent/command/cli/commands/take_over.hpp"

#include "agent/cluster/node/take_over_lock.hpp"
#include "agent/cluster/ocf/own_name.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/cli/commands/text_command.hpp"
#include "agent/command/lifecycle/live_pacemaker.hpp"
#include "agent/command/lifecycle/take_over.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <cstdio>

namespace xvm::agent {
namespace {

struct TakeOverRequest {
  std::string from{};
  std::vector<std::string> resources{};
  std::string admin{};
  std::vector<std::string> without{};
  std::string state_folder = Options().state_folder;
  bool is_dry_run = false;
  bool only_resumes = false;
};

int take_over_guests(const TakeOverRequest& request) {
  const NodeLock running = request.is_dry_run ? NodeLock() : lock_take_over(request.state_folder);
  LivePacemaker cluster({.state_folder = request.state_folder});
  TakeOverOrder order{.only_tells = request.is_dry_run,
                      .is_interrupted = [&cluster] { return cluster.is_told_to_end(); },
                      .only_resumes = request.only_resumes};
  order.wishes = {.resources = request.resources,
                  .admin = request.admin,
                  .uri = default_uri(),
                  .given_up = {request.without.begin(), request.without.end()},
                  .node = pacemaker::own_name({}, 5'000)};
  const int code = take_over(order, cluster, [](const std::string& text) {
    print(text);
    std::fflush(stdout);
  });
  if (!request.is_dry_run && code != refused_or_failed) cluster.allow_reloads();
  return code;
}

}  // namespace

Subcommand add_take_over_command(CLI::App& app) {
  auto request = std::make_shared<TakeOverRequest>();
  CLI::App* command = add_command(
      app, "take-over", "Convert VirtualDomain resources without restarting their guests.",
      "xvm take-over --from VirtualDomain --dry-run");
  command->add_option("--from", request->from, "Their present agent: VirtualDomain (required)")
      ->type_name("AGENT")
      ->required()
      ->check(CLI::IsMember({"VirtualDomain"}));
  command
      ->add_option("-R,--resource,RESOURCE", request->resources,
                   "Only these resources and groups (default: all)")
      ->type_name("NAME...");
  command->add_option("--admin", request->admin, "A directory that all nodes share (default: none)")
      ->type_name("DIR");
  command->add_option("--without", request->without, "Parameters to drop; a refusal names them")
      ->type_name("NAME,...")
      ->delimiter(',');

  command->add_flag("--resume", request->only_resumes, "Only finish one that was killed");
  add_state_directory_option(*command, request->state_folder);
  return text_command(command, [request](const TextRun& run) {
    request->is_dry_run = run.is_dry_run;
    return take_over_guests(*request);
  });
}

}  // namespace xvm::agent
