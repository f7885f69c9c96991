#include "agent/cli/commands/migrate.hpp"

#include "agent/cli/commands/resource_options.hpp"
#include "agent/cli/migration_cancel.hpp"
#include "agent/cli/switch_over.hpp"
#include "agent/cli/terminal.hpp"

#include <unistd.h>
#include <cstdio>

namespace xvm::agent {
namespace {

struct MigrateRequest {
  SwitchOrder order{};
  bool cancels = false;
};

// A terminal gets one line that changes, a file or a pipe one every ten seconds.
void tell_progress(const std::string& copy) {
  const std::string line = text::one_line(copy);
  constexpr int looks_between = 10;
  static int looks = 0;
  if (::isatty(STDERR_FILENO) != 0) {
    // Without wrapping: a narrow terminal cuts it.
    std::fprintf(stderr, "\r\x1b[?7l%s\x1b[K\x1b[?7h", line.c_str());
  } else if (looks++ % looks_between == 0) {
    std::fprintf(stderr, "%s\n", line.c_str());
  }
  std::fflush(stderr);
}

int migrate_or_cancel(MigrateRequest& request) {
  SwitchOrder& order = request.order;
  if (!find_resource_or_complain(order.common)) return refused_or_failed;
  if (!request.cancels && order.target.empty()) {
    complain("specify the destination node, or --cancel (see xvm migrate --help)");
    return wrong_usage;
  }
  order.tell = tell_progress;
  const SwitchEnd end = request.cancels ? call_off(order) : switch_over(order);
  if (::isatty(STDERR_FILENO) != 0) {
    std::fputs("\r\x1b[K", stderr);
    if (!request.cancels && end.exit_code == all_is_well && end.error.empty()) {
      print(order.common.resource + " is on " + order.target + "\n");
    }
  }
  std::fputs(text::many_lines(end.output).c_str(), stderr);
  return end.error.empty() ? end.exit_code : complain(end.error);
}

}  // namespace

Subcommand add_migrate_command(CLI::App& app) {
  auto request = std::make_shared<MigrateRequest>();
  SwitchOrder& order = request->order;
  CLI::App* command = add_command(
      app, "migrate",
      "Migrate a guest to another node, live if its resource allows that, and show the\n"
      "progress. Also called xvm switch.",
      "xvm migrate web node2\nxvm migrate web --cancel");
  command->alias("switch");
  add_resource_option(*command, order.common);
  CLI::Option* to =
      command->add_option("--to,NODE", order.target, "The destination node")->type_name("NAME");
  command
      ->add_flag("--cancel", request->cancels,
                 "Cancel the migration in progress; the guest\nstays on the source")
      ->excludes(to);
  add_timeout_option(*command, order.timeout_s, "Time to wait for the cluster");
  command->add_option("-G,--group", order.common.group, "Its resource group in Open HA Cluster")
      ->type_name("NAME");
  add_location_options(*command, order.common);
  return {command, [request] { return migrate_or_cancel(*request); }};
}

}  // namespace xvm::agent
