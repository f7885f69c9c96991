#include "agent/command/cli/commands/adopt.hpp"

#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/cli/commands/text_command.hpp"
#include "agent/command/operations/manual_actions.hpp"
#include "agent/system/terminal/terminal.hpp"

namespace xvm::agent {

Subcommand add_adopt_command(CLI::App& app) {
  auto resource = std::make_shared<Options>();
  auto timeout = std::make_shared<AnswerTimeout>();
  CLI::App* command =
      add_command(app, "adopt",
                  "Claim a guest that was started or defined manually on this node, and save its\n"
                  "definition. The guest keeps running.",
                  "xvm adopt web");
  add_resource_option(*command, *resource);
  add_timeout_option(*command, *timeout);
  add_location_options(*command, *resource);
  return text_command(command, [resource, timeout](const TextRun& run) {
    if (!find_resource_or_complain(*resource)) return refused_or_failed;
    return observing(
        run, [&] { return state_on_this_node({*resource}); },
        [&] { return report(adopt(*resource, timeout->ms(), run.is_dry_run)); });
  });
}

}  // namespace xvm::agent
