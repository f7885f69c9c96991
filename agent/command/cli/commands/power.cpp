#include "agent/command/cli/commands/power.hpp"

#include "agent/command/cli/commands/operation_options.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/operations/guest_operations.hpp"
#include "agent/system/terminal/terminal.hpp"

namespace xvm::agent {
namespace {

struct PowerRequest {
  OperationRequest operation{};
  ResourceNames resources{};
  bool is_for_all = false;
};

void add_force_option(CLI::App& command, OperationOrder& order) {
  command.add_flag("--force", order.is_forced,
                   "Power off at once, also during a shutdown;\nunsaved data is lost");
}

Subcommand for_some_or_all(CLI::App* command, const std::string& about_all,
                           Outcome (*operate)(const ResourceNames&, const OperationOrder&)) {
  auto request = std::make_shared<PowerRequest>();
  allow_only_one({command
                      ->add_option("-R,--resource,RESOURCE", request->resources,
                                   "The resources, or their guests")
                      ->type_name("NAME..."),
                  command->add_flag("--all", request->is_for_all, about_all)});
  if (operate == stop_guests) add_force_option(*command, request->operation.order);
  if (operate == start_guests) add_consent_options(*command, request->operation.order.consent);
  add_operation_options(*command, request->operation);
  return {command, [request, operate] {
            if (request->resources.empty() && !request->is_for_all) {
              complain("specify a guest, or --all");
              return wrong_usage;
            }
            const std::string wrong = prepare_operation(request->operation, request->resources);
            return report(request->operation,
                          wrong.empty() ? operate(request->resources, request->operation.order)
                                        : Outcome{.error = wrong});
          }};
}

}  // namespace

Subcommand add_start_command(CLI::App& app) {
  return for_some_or_all(
      add_command(app, "start",
                  "Start guests, and let them run again on nodes where they failed too often.",
                  "xvm start web\nxvm start --all"),
      "Those that xvm stop --all stopped, where they ran", start_guests);
}

Subcommand add_stop_command(CLI::App& app) {
  return for_some_or_all(
      add_command(app, "stop", "Shut guests down. They stay off until xvm start.",
                  "xvm stop web\nxvm stop --all"),
      "All of ha-xvm's guests, for power maintenance", stop_guests);
}

Subcommand add_restart_command(CLI::App& app) {
  auto request = std::make_shared<OperationRequest>();
  CLI::App* command =
      add_command(app, "restart",
                  "Shut a guest down and boot it on the same node. This applies a pending edit.",
                  "xvm restart web");
  add_resource_option(*command, request->locations);
  add_force_option(*command, request->order);
  command->add_flag("--allow-stop", request->order.consent.stop,
                    "Even if its node then lacks room for it");
  add_operation_options(*command, *request);
  return {command, [request] {
            ResourceNames names{request->locations.resource};
            const std::string wrong = prepare_operation(*request, names);
            return report(*request, wrong.empty() ? restart_guest(names.front(), "", request->order)
                                                  : Outcome{.error = wrong});
          }};
}

}  // namespace xvm::agent
