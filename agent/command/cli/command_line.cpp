#include "agent/command/cli/command_line.hpp"

#include "agent/command/cli/command_history.hpp"
#include "agent/command/cli/commands/adopt.hpp"
#include "agent/command/cli/commands/attend.hpp"
#include "agent/command/cli/commands/capacity.hpp"
#include "agent/command/cli/commands/certificates.hpp"
#include "agent/command/cli/commands/change.hpp"
#include "agent/command/cli/commands/check.hpp"
#include "agent/command/cli/commands/completion.hpp"
#include "agent/command/cli/commands/console.hpp"
#include "agent/command/cli/commands/definition.hpp"
#include "agent/command/cli/commands/drain.hpp"
#include "agent/command/cli/commands/examine.hpp"
#include "agent/command/cli/commands/explain.hpp"
#include "agent/command/cli/commands/follow.hpp"
#include "agent/command/cli/commands/forget.hpp"
#include "agent/command/cli/commands/guard.hpp"
#include "agent/command/cli/commands/help.hpp"
#include "agent/command/cli/commands/history.hpp"
#include "agent/command/cli/commands/jobs.hpp"
#include "agent/command/cli/commands/leave.hpp"
#include "agent/command/cli/commands/lifecycle.hpp"
#include "agent/command/cli/commands/lock_release.hpp"
#include "agent/command/cli/commands/maintenance.hpp"
#include "agent/command/cli/commands/migrate.hpp"
#include "agent/command/cli/commands/nodes.hpp"
#include "agent/command/cli/commands/plan.hpp"
#include "agent/command/cli/commands/power.hpp"
#include "agent/command/cli/commands/prepare_boot.hpp"
#include "agent/command/cli/commands/rebalance.hpp"
#include "agent/command/cli/commands/reconcile.hpp"
#include "agent/command/cli/commands/records.hpp"
#include "agent/command/cli/commands/report.hpp"
#include "agent/command/cli/commands/rule.hpp"
#include "agent/command/cli/commands/set.hpp"
#include "agent/command/cli/commands/shutdown.hpp"
#include "agent/command/cli/commands/status.hpp"
#include "agent/command/cli/commands/take_over.hpp"
#include "agent/command/cli/commands/template.hpp"
#include "agent/command/cli/commands/trace.hpp"
#include "agent/command/cli/commands/watch.hpp"
#include "agent/command/status/node_versions.hpp"
#include "agent/pacemaker/cib_follower.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

namespace xvm::agent {
namespace {

std::vector<Subcommand> add_all_commands(CLI::App& app, ServiceMain service) {
  std::vector<Subcommand> all;
  for (const auto add : {add_status_command,     add_explain_command,  add_trace_command,
                         add_plan_command,       add_start_command,    add_stop_command,
                         add_restart_command,    add_console_command,  add_maintenance_command,
                         add_drain_command,      add_undrain_command,  add_migrate_command,
                         add_definition_command, add_change_command,   add_take_over_command,
                         add_template_command,   add_records_command,  add_adopt_command,
                         add_reconcile_command,  add_shutdown_command, add_forget_command,
                         add_leave_command,      add_watch_command,    add_prepare_boot_command,
                         add_history_command,    add_examine_command,  add_rule_command,
                         add_set_command,        add_capacity_command, add_report_command,
                         add_jobs_command,       add_nodes_command,    add_guard_command,
                         add_rebalance_command,  add_follow_command,   add_lock_release_command}) {
    all.push_back(add(app));
  }
  all.push_back(add_attend_command(app, service));
  for (const auto add : {add_check_command, add_lifecycle_commands, add_certificates_command}) {
    for (Subcommand& command : add(app)) all.push_back(std::move(command));
  }
  return all;
}

void add_reason_options(const std::vector<Subcommand>& commands, std::string& reason) {
  // It is stored in the CIB with each of the command's jobs.
  static constexpr std::size_t longest = 200;
  const auto check = [](const std::string& text) {
    return text.size() > longest ? fmt::format("at most {} bytes", longest) : std::string();
  };
  for (const Subcommand& command : commands) {
    if (!can_change(command.words->get_name())) continue;
    command.words->add_option("--reason", reason, "Why (up to 200 bytes), for xvm jobs and history")
        ->type_name("WORDS")
        ->check(check);
  }
}

int complain_of_command(const CLI::App& app, const std::string& word,
                        const std::vector<std::string>& commands) {
  if (word == "rename" || word == "clone" || word == "delete")
    return misused(
        fmt::format("there is no such command; the manual has a recipe to {} a guest", word));
  std::vector<std::string_view> names(commands.begin(), commands.end());
  for (const CLI::App* command : app.all_subcommands()) {
    if (!is_listed(command->get_name())) std::erase(names, command->get_name());
  }
  const std::string_view near = text::nearest(word, names);
  complain(fmt::format("unknown command {}; {}", text::in_quotes(word),
                       near.empty() ? "see xvm --help" : fmt::format("did you mean {}?", near)));
  return wrong_usage;
}

// The words that xvm answers itself. None: they are for a subcommand.
std::optional<int> answer_without_command(const CLI::App& app,
                                          const std::vector<std::string>& words) {
  if (words.empty()) {
    std::fputs(overview_of(app).c_str(), stderr);
    return wrong_usage;
  }
  const std::string& first = words.front();
  if (first == "complete") {
    for (const std::string& word : completions(app, {words.begin() + 1, words.end()})) {
      print_exactly(word + "\n");
    }
  } else if (first == "--version") {
    print(fmt::format("xvm (ha-xvm) {}\n", own_version()));
  } else if (first == "--help" || first == "-h" || first == "help") {
    print(overview_of(app));
  } else if (first == "--help-all" || (words.size() == 2 && words.back() == "--help-all")) {
    print(overview_of(app) + own_options());
    for (const CLI::App* command : app.all_subcommands())
      print("\n" + tidied_help(command->help()));
  } else if (const auto names = command_names(app); std::ranges::count(names, first) == 0) {
    return complain_of_command(app, first, names);
  } else {
    return std::nullopt;
  }
  return all_is_well;
}

}  // namespace

int run_command_line(int argc, char** argv, ServiceMain service) {
  if (argc == 2 && std::string_view(argv[1]) == follow_cib_command) return follow_cib();
  CLI::App app("High availability for KVM and Xen guests.", "xvm");
  app.require_subcommand(1);
  const std::vector<Subcommand> commands = add_all_commands(app, service);
  std::string reason;
  add_reason_options(commands, reason);
  std::vector<std::string> words(argv + 1, argv + argc);
  if (words.size() == 2 && words.front() == "help") words = {words.back(), "--help"};
  if (const auto code = answer_without_command(app, words)) return *code;
  std::vector<const char*> arguments{argv[0]};
  for (const std::string& word : words) arguments.push_back(word.c_str());
  try {
    app.parse(static_cast<int>(arguments.size()), arguments.data());
  } catch (const CLI::CallForHelp&) {
    print(tidied_help(app.help()));
    return all_is_well;
  } catch (const CLI::ParseError& e) {
    complain(fmt::format("{} ({})", e.what(),
                         words.front() == "change" ? "usage: xvm change RESOURCE -- COMMAND..."
                                                   : "see xvm " + words.front() + " --help"));
    return wrong_usage;
  }
  return run_with_history(
      words, reason,
      std::ranges::find(commands, app.get_subcommands().front(), &Subcommand::words)->run);
}

}  // namespace xvm::agent
