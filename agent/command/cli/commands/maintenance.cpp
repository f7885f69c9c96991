#include "agent/command/cli/commands/maintenance.hpp"

#include "agent/command/cli/commands/operation_options.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/cli/commands/typed_options.hpp"
#include "agent/command/operations/guest_operations.hpp"
#include "agent/system/terminal/terminal.hpp"

namespace xvm::agent {

Subcommand add_maintenance_command(CLI::App& app) {
  auto request = std::make_shared<OperationRequest>();
  auto mode = std::make_shared<std::string>();
  auto is_for_all = std::make_shared<bool>();
  CLI::App* command =
      add_command(app, "maintenance",
                  "Make the cluster leave a guest alone, or look after it again. In maintenance,\n"
                  "nothing monitors, restarts or moves it.",
                  "xvm maintenance web on\nxvm maintenance --all off");
  command
      ->add_option("-R,--resource,RESOURCE", request->locations.resource,
                   "The resource, or its guest")
      ->type_name("NAME");
  command->add_flag("--all", *is_for_all, "All of ha-xvm's guests");
  command->add_option("MODE", *mode, "Whether it is in maintenance")
      ->transform(as_on_or_off)
      ->type_name("on|off");
  add_consent_options(*command, request->order.consent);
  add_operation_options(*command, *request);
  return {
      command, [request, mode, is_for_all] {
        std::string& guest = request->locations.resource;
        if (*is_for_all && mode->empty()) std::swap(guest, *mode);
        if (guest.empty() != *is_for_all || !as_on_or_off(*mode).empty())
          return misused("specify a guest or --all, and on or off (see xvm maintenance --help)");
        ResourceNames names(*is_for_all ? 0 : 1, guest);
        if (std::string wrong = prepare_operation(*request, names); !wrong.empty())
          return report(*request, {.error = std::move(wrong)});
        return report(*request, set_maintenance(*is_for_all ? "" : names.front(), *mode == "on",
                                                request->order));
      }};
}

}  // namespace xvm::agent
