#include "agent/command/cli/commands/change.hpp"

#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/cli/commands/text_command.hpp"
#include "agent/command/operations/change_command.hpp"
#include "agent/command/status/guest_places.hpp"
#include "agent/system/terminal/terminal.hpp"

namespace xvm::agent {
namespace {

int announce_and_run(Options& o, const std::vector<std::string>& words, bool is_dry_run) {
  if (!find_resource_or_complain(o)) return change_not_announced;
  const auto places = find_places(o);
  if (places)
    return is_dry_run ? check_announcement(*places, complain)
                      : run_announced(*places, words, complain);
  complain(places.error());
  return change_not_announced;
}

}  // namespace

Subcommand add_change_command(CLI::App& app) {
  auto resource = std::make_shared<Options>();
  auto words = std::make_shared<std::vector<std::string>>();
  CLI::App* command =
      add_command(app, "change",
                  "Run a command that changes the guest's disks, on the guest's node. If the node\n"
                  "fails meanwhile, the guest does not boot from an outdated image.",
                  "xvm change web -- virsh blockcommit web vda --active --pivot --wait");
  add_resource_option(*command, *resource);
  command->add_option("COMMAND", *words, "After --: the command and its arguments")
      ->type_name("[ARG...]")
      ->required();
  add_location_options(*command, *resource);
  return text_command(command, [resource, words](const TextRun& run) {
    return announce_and_run(*resource, *words, run.is_dry_run);
  });
}

}  // namespace xvm::agent
