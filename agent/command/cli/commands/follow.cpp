#include "agent/command/cli/commands/follow.hpp"

#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/pacemaker/live_cib.hpp"
#include "agent/system/process/deadline.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <cstdio>

namespace xvm::agent {
namespace {

int print_changes() {
  const CrmClient crm = CrmClient{}.with_live_cib();
  CibWatch watch(crm);
  CibWatch configuration(crm);
  for (;;) {
    // It subscribes, also after Pacemaker has been restarted.
    (void)crm.within(20'000).cib().query("crm_config");
    const bool has_changed =
        watch.await(CibPart::whole, in_seconds(30), in_seconds(1)) == CibWatch::End::change;
    // The empty line finds out whether anybody still reads.
    std::puts(!has_changed                            ? ""
              : configuration.has_new_configuration() ? "configuration"
                                                      : "status");
    if (std::fflush(stdout) != 0) return all_is_well;
  }
}

}  // namespace

Subcommand add_follow_command(CLI::App& app) {
  return {
      add_command(app, "follow",
                  "Print a line whenever Pacemaker's configuration or status changes. The page in\n"
                  "Cockpit runs this.",
                  "xvm follow"),
      print_changes};
}

}  // namespace xvm::agent
