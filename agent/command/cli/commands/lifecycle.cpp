#include "agent/command/cli/commands/lifecycle.hpp"

#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/command/cli/commands/definition.hpp"
#include "agent/command/cli/commands/text_command.hpp"
#include "agent/command/cli/commands/typed_options.hpp"
#include "agent/command/lifecycle/edit_command.hpp"
#include "agent/command/lifecycle/protect_command.hpp"
#include "agent/command/lifecycle/release_command.hpp"
#include "agent/command/lifecycle/release_completion.hpp"
#include "agent/guest/control/options.hpp"
#include "agent/system/terminal/terminal.hpp"

namespace xvm::agent {
namespace {

bool is_open_ha_cluster() { return cluster_commands_present(Options().cluster_commands); }

Subcommand add_protect(CLI::App& app) {
  struct ProtectWords {
    ProtectWishes wishes;
    bool all = false;
    ProtectMode mode;
  };
  const auto given = std::make_shared<ProtectWords>();
  ProtectWishes& wishes = given->wishes;
  CLI::App* words =
      app.add_subcommand("protect", "Make libvirt guests highly available, without a restart");
  CLI::Option* guests =
      words->add_option("guest", wishes.guests, "Name or UUID of a guest on any node")
          ->type_name("GUEST");
  words->add_flag("--all", given->all, "Protect every guest on every node")->excludes(guests);
  words
      ->add_option("--priority", wishes.priority,
                   "When not all guests fit, those with a higher priority run")
      ->type_name("N")
      ->check(CLI::Range(std::int64_t{-999'999}, std::int64_t{999'999}));
  words->add_option("--after", wishes.after, "When both start, start after this guest or resource")
      ->type_name("OTHER")
      ->allow_extra_args(false);
  words
      ->add_option("--peer-uri", wishes.peer_uri,
                   "libvirt URI of node %n (default: that of the other guests, or TLS)")
      ->type_name("URI");
  words
      ->add_option("--admin", wishes.admin,
                   "Store ownership and definitions in this shared directory")
      ->type_name("DIR");
  words->add_flag("--without-fencing", wishes.without_fencing,
                  "Accept a cluster without fencing (for tests only)");
  words->add_flag("--allow-unlocked-disks", wishes.allows_unlocked_disks,
                  "Accept a SAN or network disk that no lock keeps from a second writer");

  words->add_flag("--no-wait", given->mode.does_not_wait,
                  "Return once the cluster has the resources, without a check");
  words->footer(
      "Examples:\n  xvm protect --all\n  xvm protect web --priority 10 --after db\n"
      "  xvm protect web --peer-uri qemu+ssh://root@%n/system");
  return text_command(words, [given](const TextRun& run) {
    given->mode.is_dry_run = run.is_dry_run;
    if (!given->all && given->wishes.guests.empty()) {
      return misused("protect: name a guest, or pass --all");
    }
    if (is_open_ha_cluster()) {
      return complain("protect needs Pacemaker; under Open HA Cluster use xvm_register");
    }
    return protect_guests(given->wishes, given->mode);
  });
}

Subcommand add_edit(CLI::App& app) {
  const auto wishes = std::make_shared<EditWishes>();
  CLI::App* words = app.add_subcommand("edit", "Edit a guest's domain XML, running or not");
  words->add_option("guest", wishes->options.resource, "The guest, or its resource")
      ->type_name("GUEST")
      ->required();
  words
      ->add_option("--file", wishes->file,
                   "Read the XML from this file (-: standard input), without an editor")
      ->type_name("FILE");
  words->add_flag("--force", wishes->forces,
                  "Accept a missing or superseded disk, and schema violations");

  words->footer(
      "The change takes effect when the guest is next started.\n\n"
      "Examples:\n  xvm edit web\n  xvm definition web | sed 's/old.iso/new.iso/' | "
      "xvm edit web --file -");
  return text_command(words, [wishes](const TextRun& run) {
    if (run.as_json && wishes->file.empty()) return misused("edit: --json needs --file");
    wishes->is_dry_run = run.is_dry_run;
    return observing(
        run, [&] { return definition_in_force(wishes->options); },
        [&] { return edit_guest(*wishes); });
  });
}

Subcommand add_release(CLI::App& app) {
  struct ReleaseWords {
    ReleaseWishes wishes;
    std::string agent;
    bool resumes = false;
    bool all = false;
  };
  const auto given = std::make_shared<ReleaseWords>();
  ReleaseWishes& wishes = given->wishes;
  CLI::App* words = app.add_subcommand(
      "release", "Return guests to plain libvirt or to VirtualDomain, while they run");
  CLI::Option* guests =
      words->add_option("guest", wishes.guests, "A guest, or its resource")->type_name("GUEST");
  CLI::Option* all = words->add_flag("--all", given->all, "Release every guest")->excludes(guests);
  CLI::Option* to =
      words->add_option("--to", given->agent, "Keep the resource, with this agent instead")
          ->check(CLI::IsMember({"VirtualDomain"}))
          ->type_name("VirtualDomain");
  words
      ->add_option("--config-dir", wishes.config_directory,
                   "Shared directory for VirtualDomain's XML (default: the disk's)")
      ->type_name("DIR")
      ->needs(to);
  words
      ->add_option("--node", wishes.node,
                   "Define a guest that is off on this node (default: where it ran last)")
      ->type_name("NODE")
      ->transform(as_node_name)
      ->excludes(to);

  CLI::Option* no_wait =
      words->add_flag("--no-wait", wishes.does_not_wait,
                      "Let the services finish, unless a guest has a TPM or UEFI");
  words
      ->add_flag("--resume", given->resumes,
                 "Finish earlier releases on this node, as the ha-xvm service does")
      ->excludes(guests)
      ->excludes(all)
      ->excludes(no_wait);
  words->footer("Examples:\n  xvm release web\n  xvm release web db --to VirtualDomain");
  return text_command(words, [given](const TextRun& run) {
    given->wishes.is_dry_run = run.is_dry_run;
    if (given->resumes && run.is_dry_run) return misused("release: --resume has no dry run");
    if (!given->resumes && !given->all && given->wishes.guests.empty()) {
      return misused("release: name a guest, or pass --all");
    }
    if (is_open_ha_cluster()) {
      return complain(
          "release needs Pacemaker; under Open HA Cluster delete the resource that "
          "xvm_register made (clrs delete), then run xvm forget");
    }
    given->wishes.to_virtual_domain = !given->agent.empty();
    return given->resumes ? resume_releases() : release_guests(given->wishes);
  });
}

}  // namespace

std::vector<Subcommand> add_lifecycle_commands(CLI::App& app) {
  return {add_protect(app), add_edit(app), add_release(app)};
}

}  // namespace xvm::agent
