#include "agent/command/cli/commands/guard.hpp"

#include "agent/cluster/storage/guard_stop.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/system/terminal/terminal.hpp"
#include "model/jobs/reservation.hpp"

namespace xvm::agent {

Subcommand add_guard_command(CLI::App& app) {
  auto timeout_s = std::make_shared<std::int64_t>(jobs::reservation_wait_s);
  CLI::App* command =
      add_command(app, "guard",
                  "Have Pacemaker probe the protected guests that run here without its knowledge.\n"
                  "The resources ha-xvm.guard.* run this before a node's storage stops.",
                  "xvm guard --timeout 60");
  add_timeout_option(*command, *timeout_s, "Time for all guests");
  return {command, [timeout_s] {
            return stop_guard({}, in_seconds(*timeout_s), tell_journal) ? all_is_well
                                                                        : refused_or_failed;
          }};
}

}  // namespace xvm::agent
