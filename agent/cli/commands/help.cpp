#include "agent/cli/commands/help.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace xvm::agent {
namespace {

struct HelpLine {
  std::string_view task;
  std::string_view command;
  std::string_view summary;
};

constexpr std::array help_lines{
    HelpLine{"Inspect", "status", "Show where the guests run and what needs attention"},
    HelpLine{"", "check", "Predict whether every guest survives a node failure"},
    HelpLine{"", "plan", "Predict what happens when a node is drained"},
    HelpLine{"", "explain", "Explain the agent's last action and what to do"},
    HelpLine{"", "trace", "Print the debug trace of the last actions"},
    HelpLine{"Guests", "protect", "Make libvirt guests highly available"},
    HelpLine{"", "migrate", "Live-migrate a guest to another node (alias: switch)"},
    HelpLine{"", "edit", "Edit a guest's domain XML"},
    HelpLine{"", "definition", "Print or replace a guest's domain XML (alias: dumpxml)"},
    HelpLine{"", "change", "Run a snapshot or backup command safely"},
    HelpLine{"", "release", "Return guests to plain libvirt or to VirtualDomain"},
    HelpLine{"Setup", "certificates", "Set up or renew libvirt's TLS on all nodes"},
    HelpLine{"", "take-over", "Convert VirtualDomain resources without a restart"},
    HelpLine{"", "template", "Print the recommended Pacemaker configuration"},
    HelpLine{"", "records", "Move a guest's ownership records to another store"},
    HelpLine{"Repair", "adopt", "Claim a guest that was started manually"},
    HelpLine{"", "reconcile", "Clean up after an interrupted migration"},
    HelpLine{"", "shutdown", "Shut down guests that Pacemaker does not manage"},
    HelpLine{"", "forget", "Remove what is stored for a deleted resource"},
};

}  // namespace

std::string overview_of(const CLI::App& app) {
  std::string text = app.get_description() + "\nUsage: xvm COMMAND [GUEST] [OPTION]...\n";
  for (const HelpLine& line : help_lines) {
    text += fmt::format("{:<10}{:<14}{}\n", line.task, line.command, line.summary);
  }
  std::vector<std::string> internal;
  for (const CLI::App* command : app.all_subcommands()) {
    if (std::ranges::count(help_lines, command->get_name(), &HelpLine::command) == 0) {
      internal.push_back(command->get_name());
    }
  }
  return text +
         fmt::format("{:<10}{}\nMore: xvm COMMAND --help, xvm --help-all, xvm --version, man xvm\n",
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
