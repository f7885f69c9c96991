#include "agent/command/cli/commands/attend.hpp"

#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/system/terminal/terminal.hpp"

namespace xvm::agent {

Subcommand add_attend_command(CLI::App& app, ServiceMain service) {
  auto locations = std::make_shared<Options>();
  auto rounds = std::make_shared<std::int64_t>(0);
  CLI::App* command =
      add_command(app, "attend",
                  "Retry failed starts and migrations, and clean up, while Pacemaker runs. The\n"
                  "service ha-xvm runs this.",
                  "xvm attend --rounds 1");
  command->add_option("--rounds", *rounds, "Exit after so many rounds (default: never)")
      ->type_name("NUMBER")
      ->check(CLI::Range(std::int64_t{1}, std::int64_t{1'000'000}));
  add_location_options(*command, *locations);
  return {command, [locations, rounds, service] {
            service(*locations, *rounds);
            return all_is_well;
          }};
}

}  // namespace xvm::agent
