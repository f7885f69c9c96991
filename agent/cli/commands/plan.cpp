#include "agent/cli/commands/plan.hpp"

#include "agent/cli/commands/resource_options.hpp"
#include "agent/gds/cluster_commands.hpp"
#include "agent/operations/leave_plan.hpp"
#include "agent/operations/migration_outlook.hpp"
#include "agent/status/survey.hpp"
#include "agent/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

struct PlanRequest {
  Options locations{};
  std::string node{};
  AnswerTimeout timeout{};
  bool as_json = false;
};

std::string foreign_guests_in(const Foresight& foresight) {
  std::string lines;
  for (const auto& [resource, move] : foresight.moves) {
    if (!move.is_foreign_guest) continue;
    lines += fmt::format("{}  not checked, another agent manages it; Pacemaker will {} it{}\n",
                         resource, move.action, move.to.empty() ? "" : " (" + move.to + ")");
  }
  return lines;
}

int print_plan(const PlanRequest& request) {
  const auto wanted = wanted_resources(request.locations, {});
  if (!wanted || wanted->has_unusable) return refused_or_failed;
  if (wanted->usable.empty()) return complain_of_no_resource();
  const bool is_pacemaker = !cluster_commands_present(request.locations.cluster_commands);
  const auto [error, foresight, found] =
      predict_leaving(request.node, wanted->usable, is_pacemaker, request.timeout.ms());
  if (!error.empty()) return complain(error);
  if (request.as_json) {
    print_json(found);
  } else {
    const std::string foreign = foreign_guests_in(foresight);
    print((found.guests.empty() && !foreign.empty() ? "" : to_text(found)) + foreign);
  }
  return found.is_well() ? all_is_well : somebody_should_look;
}

}  // namespace

Prediction predict_leaving(const std::string& node, const std::vector<Options>& resources,
                           bool is_pacemaker, std::int64_t timeout_ms) {
  Prediction p;
  if (is_pacemaker) p.foresight = foresee_leaving(node, {});
  if (!p.foresight.trouble.empty()) return {.error = p.foresight.trouble};
  const std::vector<Situation> all = survey(resources, timeout_ms);
  const auto names_it = [&](const Situation& s) {
    return std::ranges::count(s.nodes, node, &NodeSituation::node) > 0;
  };
  if (!is_pacemaker && std::ranges::none_of(all, names_it)) {
    return {.error = node + " is not in any resource's node list"};
  }
  p.plan = plan_leaving(node, all, is_pacemaker ? &p.foresight : nullptr);
  foresee_migrations(p.plan, resources, timeout_ms);
  return p;
}

Subcommand add_plan_command(CLI::App& app) {
  auto request = std::make_shared<PlanRequest>();
  CLI::App* command = add_command(
      app, "plan",
      "Predict what happens to each guest when a node is drained or rebooted.\nChanges nothing.",
      "xvm plan --leave node1");
  command->add_option("--leave", request->node, "The node to drain (required)")
      ->type_name("NODE")
      ->required();
  add_json_option(*command, request->as_json);
  add_timeout_option(*command, request->timeout);
  add_location_options(*command, request->locations);
  return {command, [request] { return print_plan(*request); }};
}

}  // namespace xvm::agent
