#include "agent/command/cli/commands/definition.hpp"

#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/cli/commands/text_command.hpp"
#include "agent/command/lifecycle/capacity_command.hpp"
#include "agent/command/lifecycle/definition_command.hpp"
#include "agent/command/status/guest_places.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <unistd.h>

namespace xvm::agent {
namespace {

int print_or_replace_definition(Options& o, DefinitionOrder order) {
  if (!find_resource_or_complain(o)) return refused_or_failed;
  const auto places = find_places(o);
  if (!places) return complain(places.error());
  order.uris = uris_of_nodes(o);
  const DefinitionEnd end = obey_definition_order(*places, order);
  if (!end.is_done) return complain(end.message);
  if (end.definition.empty()) {
    print(end.message + "\n");
    if (order.only_checks) return all_is_well;
    if (end.has_changed_files) note_change();
    if (!order.file.empty() || order.uses_edit) update_need_and_warn(o.resource);
    return all_is_well;
  }
  (::isatty(STDOUT_FILENO) != 0 ? print : print_exactly)(end.definition);
  if (!end.message.empty()) complain(end.message);
  return all_is_well;
}

}  // namespace

std::string definition_in_force(Options options) {
  if (!complete(options).empty()) return {};
  const auto places = find_places(options);
  const DefinitionEnd end = places ? obey_definition_order(*places, {}) : DefinitionEnd{};
  return end.message + end.definition;
}

Subcommand add_definition_command(CLI::App& app) {
  auto resource = std::make_shared<Options>();
  auto order = std::make_shared<DefinitionOrder>();
  CLI::App* command =
      add_command(app, "definition",
                  "Print the guest's current domain XML, or replace it, whether or not the guest\n"
                  "runs. Also called xvm dumpxml.",
                  "xvm dumpxml web >web.xml\nxvm definition web --use web.xml");
  command->alias("dumpxml");
  add_resource_option(*command, *resource);
  allow_only_one(
      {command->add_option("--use", order->file, "Use this domain XML from the next start on")
           ->type_name("FILE"),
       command
           ->add_option("--use-image", order->images, "After a refused start: boot from this image")
           ->type_name("FILE")
           ->allow_extra_args(false),
       command->add_flag("--use-stored", order->uses_stored,
                         "After a refused start: boot the stored XML"),
       command->add_flag("--accept-tpm-loss", order->accepts_tpm_loss,
                         "After a refused start: boot with an old or blank TPM"),
       command->add_flag("--use-firmware", order->uses_firmware,
                         "Use the TPM or UEFI file restored or kept on this node"),
       command->add_flag("--discard-firmware", order->discards_firmware,
                         "Stop reporting such a kept file"),
       command->add_flag("--show-edit", order->shows_edit, "Print the edit that was not applied"),
       command->add_flag("--use-edit", order->uses_edit, "Apply that edit"),
       command->add_flag("--discard-edit", order->discards_edit, "Stop reporting that edit")});
  command->add_flag("--force", order->forces, "Accept a missing, outdated or used disk");
  add_location_options(*command, *resource);
  return text_command(command, [resource, order](const TextRun& run) {
    order->only_checks = run.is_dry_run;
    return observing(
        run, [options = *resource] { return definition_in_force(options); },
        [&] { return print_or_replace_definition(*resource, *order); });
  });
}

}  // namespace xvm::agent
