#include "agent/command/cli/commands/set.hpp"

#include "agent/command/cli/commands/operation_options.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/operations/guest_settings.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>

namespace xvm::agent {
namespace {

int show_settings(const OperationRequest& request, const std::string& resource) {
  const auto all = read_settings(request.order.crm, resource);
  if (!all) return complain(all.error());
  if (request.as_json) {
    print_json(*all);
    return all_is_well;
  }
  for (const GuestSetting& one : *all) {
    print(fmt::format("{:<32} {:<9} {}\n", one.name + "=" + text::one_line(one.value),
                      one.is_default ? "(default)" : "", one.meaning));
  }
  return all_is_well;
}

}  // namespace

Subcommand add_set_command(CLI::App& app) {
  auto request = std::make_shared<OperationRequest>();
  auto assignments = std::make_shared<std::vector<std::string>>();
  CLI::App* command =
      add_command(app, "set", "Show or change a guest's parameters, priority and timeouts.",
                  "xvm set web\nxvm set db priority=10 stop-timeout=15min\nxvm set web heartbeat=");
  add_resource_option(*command, request->locations);
  command->add_option("SETTING", *assignments, "Without a value: the default")
      ->type_name("NAME=VALUE");
  add_consent_options(*command, request->order.consent);
  add_operation_options(*command, *request);
  return {command, [request, assignments] {
            ResourceNames names{request->locations.resource};
            if (std::string wrong = prepare_operation(*request, names); !wrong.empty())
              return report(*request, {.error = std::move(wrong)});
            if (assignments->empty()) return show_settings(*request, names.front());
            return report(*request, change_settings(names.front(), *assignments, request->order));
          }};
}

}  // namespace xvm::agent
