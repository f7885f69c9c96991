#include "agent/command/cli/commands/watch.hpp"

#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/guest/control/definition_watcher.hpp"
#include "agent/system/terminal/terminal.hpp"

namespace xvm::agent {

Subcommand add_watch_command(CLI::App& app) {
  auto directory = std::make_shared<std::string>(Options().state_folder);
  CLI::App* command =
      add_command(app, "watch",
                  "Save the definitions of this node's guests as they change. The agent starts it.",
                  "xvm watch --state-dir /var/lib/ha-xvm");
  add_state_directory_option(*command, *directory);
  return {command, [=] { return watch_definitions(*directory) ? all_is_well : refused_or_failed; }};
}

}  // namespace xvm::agent
