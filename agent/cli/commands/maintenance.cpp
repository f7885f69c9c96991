#include "agent/cli/commands/maintenance.hpp"

#include "agent/cli/commands/operation_options.hpp"
#include "agent/cli/commands/resource_options.hpp"
#include "agent/operations/guest_operations.hpp"

namespace xvm::agent {

Subcommand add_maintenance_command(CLI::App& app) {
  auto request = std::make_shared<OperationRequest>();
  auto mode = std::make_shared<std::string>();
  CLI::App* command =
      add_command(app, "maintenance",
                  "Make the cluster leave a guest alone, or look after it again. In maintenance,\n"
                  "nothing monitors, restarts or moves it.",
                  "xvm maintenance web on\nxvm maintenance web off");
  add_resource_option(*command, request->locations);
  command->add_option("MODE", *mode, "Whether it is in maintenance")
      ->required()
      ->check(CLI::IsMember({"on", "off"}))
      ->type_name("on|off");
  add_operation_options(*command, *request);
  return {command, [request, mode] {
            ResourceNames names{request->locations.resource};
            const std::string wrong = prepare_operation(*request, names);
            return report(*request, wrong.empty() ? set_maintenance(names.front(), *mode == "on",
                                                                    request->order)
                                                  : Outcome{.error = wrong});
          }};
}

}  // namespace xvm::agent
