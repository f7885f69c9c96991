#include "agent/command/cli/commands/prepare_boot.hpp"

#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/host/host_autostart.hpp"
#include "agent/system/terminal/terminal.hpp"

namespace xvm::agent {

Subcommand add_prepare_boot_command(CLI::App& app) {
  auto directory = std::make_shared<std::string>(Options().state_folder);
  CLI::App* command =
      add_command(app, "prepare-boot",
                  "Keep autostart, libvirt-guests and xendomains from starting protected guests.\n"
                  "The service ha-xvm-autostart runs this before libvirt starts.",
                  "xvm prepare-boot");
  add_state_directory_option(*command, *directory);
  return {command, [directory] {
            return disable_autostarts("", *directory, tell_journal) ? all_is_well
                                                                    : refused_or_failed;
          }};
}

}  // namespace xvm::agent
