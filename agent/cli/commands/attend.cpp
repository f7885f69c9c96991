#include "agent/cli/commands/attend.hpp"

#include "agent/cli/attendance.hpp"
#include "agent/cli/commands/resource_options.hpp"
#include "agent/cli/node_versions.hpp"
#include "agent/cli/terminal.hpp"

#include <chrono>
#include <thread>

namespace xvm::agent {
namespace {

// Pacemaker may not be ready yet, and forgets private attributes when its daemons restart.
[[noreturn]] void keep_version_published() {
  using namespace std::chrono_literals;
  for (;;) std::this_thread::sleep_for(publish_own_version() ? 600s : 10s);
}

}  // namespace

Subcommand add_attend_command(CLI::App& app) {
  auto locations = std::make_shared<Options>();
  auto rounds = std::make_shared<std::int64_t>(0);
  CLI::App* command =
      add_command(app, "attend",
                  "Clean up stale state and retry failed starts while Pacemaker runs. The service\n"
                  "ha-xvm runs this.",
                  "xvm attend --rounds 1");
  command->add_option("--rounds", *rounds, "Exit after so many rounds (default: never)")
      ->type_name("NUMBER")
      ->check(CLI::Range(std::int64_t{1}, std::int64_t{1'000'000}));
  add_location_options(*command, *locations);
  return {command, [locations, rounds] {
            if (*rounds == 0) std::thread(keep_version_published).detach();
            attend(*locations, {}, *rounds, tell_journal);
            return all_is_well;
          }};
}

}  // namespace xvm::agent
