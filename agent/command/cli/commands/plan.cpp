#include "agent/command/cli/commands/plan.hpp"

#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/cluster/storage/guests_on_storage.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/cli/commands/typed_options.hpp"
#include "agent/command/operations/leave_outlook.hpp"
#include "agent/command/operations/node_operations.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <algorithm>

namespace xvm::agent {
namespace {

struct PlanRequest {
  Options locations{};
  std::string node{};
  AnswerTimeout timeout{};
  bool as_json = false;
};

int print_plan(const PlanRequest& request) {
  const auto wanted = wanted_resources(request.locations, {});
  if (!wanted || wanted->has_unusable) return refused_or_failed;
  if (wanted->usable.empty()) return complain_of_no_resource();
  const auto describe = [&](const Schedule* goal) {
    return describe_leaving(request.node, wanted->usable, goal, request.timeout.ms());
  };
  LeavePlan found;
  std::string error = request.node + " is not in any resource's node list";
  if (cluster_commands_present(request.locations.cluster_commands)) {
    found = describe(nullptr);
  } else {
    error = plan_drain(
        request.node, [&](const Schedule& goal) { return describe(&goal); }, found,
        storage_loss_finder(request.locations.state_folder));
  }
  if (found.node.empty()) return complain(error);
  if (request.as_json) {
    print_json(found);
  } else {
    std::erase_if(found.planned, [&](const PlannedAction& a) {
      return !a.is_in_transition &&
             std::ranges::count(found.guests, a.resource, &LeavingGuest::resource) > 0;
    });
    print(to_text(found) + to_text(Outcome{.planned = found.planned}));
  }
  return found.is_well() ? all_is_well : somebody_should_look;
}

}  // namespace

Subcommand add_plan_command(CLI::App& app) {
  auto request = std::make_shared<PlanRequest>();
  CLI::App* command = add_command(
      app, "plan",
      "Predict what happens to each guest when a node is drained or rebooted.\nChanges nothing.",
      "xvm plan --leave node1");
  command->add_option("--leave", request->node, "The node to drain (required)")
      ->type_name("NODE")
      ->transform(as_node_name)
      ->required();
  add_json_option(*command, request->as_json);
  add_timeout_option(*command, request->timeout);
  add_location_options(*command, request->locations);
  return {command, [request] { return print_plan(*request); }};
}

}  // namespace xvm::agent
