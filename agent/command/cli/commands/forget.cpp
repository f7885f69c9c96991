#include "agent/command/cli/commands/forget.hpp"

#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/lifecycle/forget_command.hpp"
#include "agent/system/terminal/terminal.hpp"

namespace xvm::agent {

Subcommand add_forget_command(CLI::App& app) {
  auto resource = std::make_shared<Options>();
  auto timeout = std::make_shared<AnswerTimeout>();
  CLI::App* command =
      add_command(app, "forget",
                  "Remove the stored definitions and records of a deleted resource. They can\n"
                  "contain passwords.",
                  "xvm forget web");
  add_resource_option(*command, *resource);
  add_timeout_option(*command, *timeout);
  add_location_options(*command, *resource);
  return {command, [resource, timeout] {
            if (!find_resource_or_complain(*resource)) return refused_or_failed;
            return report(forget_resource(*resource, timeout->ms()));
          }};
}

}  // namespace xvm::agent
