#include "agent/command/cli/commands/reconcile.hpp"

#include "agent/cluster/survey/known_resources.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/cli/commands/text_command.hpp"
#include "agent/command/operations/manual_actions.hpp"
#include "agent/system/terminal/terminal.hpp"

namespace xvm::agent {

Subcommand add_reconcile_command(CLI::App& app) {
  auto resource = std::make_shared<Options>();
  CLI::App* command =
      add_command(app, "reconcile",
                  "Finish an interrupted migration and remove stale definitions on this node.\n"
                  "Never starts or stops a guest.",
                  "xvm reconcile web");
  add_resource_option(*command, *resource);
  add_location_options(*command, *resource);
  return text_command(command, [resource](const TextRun& run) {
    if (const std::string wrong = complete(*resource); !wrong.empty()) return complain(wrong);
    return observing(
        run, [&] { return state_on_this_node({*resource}); },
        [&] { return report(reconcile(*resource, run.is_dry_run)); });
  });
}

}  // namespace xvm::agent
