#include "agent/command/cli/commands/drain.hpp"

#include "agent/cluster/storage/guests_on_storage.hpp"
#include "agent/command/check/service_inquiry.hpp"
#include "agent/command/cli/commands/operation_options.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/cli/commands/typed_options.hpp"
#include "agent/command/nodes/node_survey.hpp"
#include "agent/command/operations/leave_outlook.hpp"
#include "agent/command/operations/node_operations.hpp"
#include "agent/command/operations/switch_over.hpp"
#include "agent/command/status/situation_text.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <future>

namespace xvm::agent {
namespace {

struct DrainRequest {
  OperationRequest operation{};
  std::string node{};
  node::Consent consent{};
  bool guests_stay = false;
};

// What the last rehearsal has found about leaving that node.
std::vector<std::string> rehearsal_notes(const std::string& node, const std::string& state_folder) {
  using namespace std::chrono_literals;
  const auto facts = answer_within(3s, [uri = libvirt_uri_of(node, state_folder)] {
    return ask_service(uri, {}, 2s).value_or({});
  });
  std::vector<std::string> notes;
  for (const Trial& trial : facts.value_or(NodeFacts{}).trials) {
    if (trial.type == TrialType::network && !trial.target.empty() && !trial.failure.empty()) {
      notes.push_back(fmt::format("rehearsal: guests on {} may lose their network on {}: {}",
                                  trial.subject, trial.target, trial.failure));
    }
    if (trial.type != TrialType::migration) continue;
    std::string note = fmt::format(
        "rehearsal {}: a migration to {} {}",
        age_of(wall_time_text(static_cast<std::time_t>(trial.time_s)), wall_time_text()),
        trial.target,
        trial.failure.empty() ? "worked with the settings of that time"
                              : "failed: " + trial.failure);
    if (std::ranges::count(notes, note) == 0) notes.push_back(std::move(note));
  }
  return notes;
}

void print_drain_plan(const DrainRequest& request, const LeavePlan& plan) {
  print(to_text(plan));
  for (const std::string& note :
       rehearsal_notes(request.node, request.operation.locations.state_folder))
    print(text::one_line(note) + "\n");
  std::fflush(stdout);
}

Outcome drain(DrainRequest& request) {
  ResourceNames none;
  if (std::string wrong = prepare_operation(request.operation, none); !wrong.empty())
    return {.error = std::move(wrong)};
  // Beside the first run of the scheduler.
  const auto wanted =
      std::async(std::launch::async, [&] {
        return wanted_resources(request.operation.locations, {}).value_or(WantedResources{});
      }).share();
  const auto prepared = [&](const std::string& resource) {
    const auto options = std::ranges::find(wanted.get().usable, resource, &Options::resource);
    return options == wanted.get().usable.end() ? std::nullopt
                                                : std::optional(prepare_resource(*options));
  };
  DrainOrder order{.node = request.node, .consent = request.consent};
  order.can_describe = [&] { return !wanted.get().has_unusable; };
  order.describe = [&](const Schedule& goal) {
    LeavePlan plan = describe_leaving(request.node, wanted.get().usable, &goal, 10'000);
    if (!request.operation.as_json) print_drain_plan(request, plan);
    return plan;
  };
  order.obstacles = [&](const Schedule& now) {
    return ask_reboot_obstacles(request.node, now, request.operation.locations.state_folder);
  };
  order.has_booted = [&, began = wall_time_text()](const std::string& resource) {
    const auto p = prepared(resource);
    return p && has_booted_since(*p, began);
  };
  return drain_node(order, request.operation.order);
}

void add_node_option(CLI::App& command, std::string& node) {
  command.add_option("NODE", node, "The node")
      ->type_name("NAME")
      ->transform(as_node_name)
      ->required();
}

}  // namespace

Subcommand add_drain_command(CLI::App& app) {
  auto request = std::make_shared<DrainRequest>();
  CLI::App* command = add_command(
      app, "drain",
      "Live-migrate a node's guests to the others, and put it in standby. A guest whose\n"
      "migration fails keeps running on the node.",
      "xvm drain node1 && ssh node1 reboot");
  add_node_option(*command, request->node);
  command->add_flag("--allow-reboot", request->consent.reboot, "Reboot guests that cannot migrate");
  command->add_flag("--allow-stop", request->consent.stop,
                    "Stop guests that no other node can run");
  add_abort_backup_option(*command, request->consent.abort_backup);
  add_operation_options(*command, request->operation);
  return {command, [request] { return report(request->operation, drain(*request)); }};
}

Subcommand add_undrain_command(CLI::App& app) {
  auto request = std::make_shared<DrainRequest>();
  CLI::App* command = add_command(
      app, "undrain",
      "End a node's standby, and live-migrate back the guests that xvm drain sent away. Fails\n"
      "if the node is not fit for them; repeat it after the repair.",
      "xvm undrain node1");
  add_node_option(*command, request->node);
  command->add_flag("--stay", request->guests_stay, "Leave those guests where they are");
  add_operation_options(*command, request->operation);
  return {command, [request] {
            ResourceNames none;
            const std::string wrong = prepare_operation(request->operation, none);
            return report(request->operation,
                          wrong.empty() ? undrain_node(request->node, request->guests_stay,
                                                       request->operation.order, ask_fitness)
                                        : Outcome{.error = wrong});
          }};
}

}  // namespace xvm::agent
