#include "agent/command/cli/commands/help.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace xvm::agent {
namespace {

struct HelpLine {
  std::string_view task;
  std::string_view commands;
  std::string_view summary;
};

constexpr std::array help_lines{
    HelpLine{"Inspect", "status, jobs", "Show where guests run, problems, and work under way"},
    HelpLine{"", "nodes, check", "Show the hosts; predict if guests survive a failure"},
    HelpLine{"", "explain, history", "Tell what happened, why, and what to do"},
    HelpLine{"Guests", "protect, release", "Make libvirt guests highly available, or end that"},
    HelpLine{"", "start, stop", "Start or shut down guests (--all: on all nodes)"},
    HelpLine{"", "restart, console", "Reboot a guest; connect to its serial console"},
    HelpLine{"", "set, rule", "Change a guest's settings, and where it runs"},
    HelpLine{"", "maintenance", "Make the cluster leave a guest alone, or end that"},
    HelpLine{"", "migrate, rebalance", "Live-migrate a guest (alias: switch); even out nodes"},
    HelpLine{"", "edit, definition", "Edit, print or replace domain XML (alias: dumpxml)"},
    HelpLine{"", "change, template", "Snapshot or back up safely; print advised settings"},
    HelpLine{"Nodes", "drain, undrain", "Migrate all guests away from a node, and back"},
    HelpLine{"", "plan, capacity", "Predict a drain; keep within the nodes' memory"},
    HelpLine{"Setup", "certificates", "Set up or renew libvirt's TLS on all nodes"},
    HelpLine{"", "lock-release", "Spare a failover the wait for NFS or Ceph locks"},
    HelpLine{"", "take-over, records", "Convert from VirtualDomain; move ownership records"},
    HelpLine{"Repair", "adopt, reconcile", "Claim a guest started by hand; finish a migration"},
    HelpLine{"", "shutdown, forget", "Stop unmanaged guests; remove a deleted one's data"},
    HelpLine{"", "trace, report", "Print a debug trace; collect files for a bug report"},
};

}  // namespace

bool is_listed(const std::string& command) {
  return std::ranges::any_of(help_lines, [&command](const HelpLine& line) {
    return fmt::format(" {},", line.commands).find(" " + command + ",") != std::string::npos;
  });
}

std::string overview_of(const CLI::App& app) {
  std::string text = app.get_description() + "\nUsage: xvm COMMAND [GUEST] [OPTION]...\n";
  for (const HelpLine& line : help_lines) {
    text += fmt::format("{:<9}{:<19}{}\n", line.task, line.commands, line.summary);
  }
  std::vector<std::string> internal;
  for (const CLI::App* command : app.all_subcommands()) {
    if (!is_listed(command->get_name())) internal.push_back(command->get_name());
  }
  return text +
         fmt::format("{:<9}{}\nMore: xvm COMMAND --help, xvm --help-all, xvm --version, man xvm\n",
                     "Internal", fmt::join(internal, ", "));
}

std::string own_options() {
  return "\nOptions:\n"
         "  -h,--help                   List the commands\n"
         "  --help-all                  Show the options of all commands\n"
         "  --version                   Print the version\n";
}

// "  --brief Excludes: --json --watch\n<30 spaces>One line", or both on one line.
std::string tidied_help(const std::string& help) {
  constexpr std::size_t column = 30;
  std::string text = help;
  for (std::size_t at = 0; (at = text.find(" TEXT ", at)) != std::string::npos;) {
    text.replace(at, 5, " NAME");
  }
  for (std::size_t at = 0; (at = text.find(" Excludes: ", at)) != std::string::npos;) {
    const std::size_t line = text.rfind('\n', at) + 1;
    const std::size_t end = text.find('\n', at);
    const bool continues = end != std::string::npos &&
                           text.compare(end + 1, column, std::string(column, ' ')) == 0 &&
                           text.find("  ", at) > end;
    const std::size_t description = continues ? end + 1 + column : line + column;
    if (at - line >= column || description <= at) {
      ++at;
      continue;
    }
    text.replace(at, description - at, column - (at - line), ' ');
  }
  return text;
}

}  // namespace xvm::agent
