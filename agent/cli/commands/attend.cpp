#include "agent/cli/commands/attend.hpp"

#include "agent/cli/check/certificate_expiry.hpp"
#include "agent/cli/commands/resource_options.hpp"
#include "agent/cli/migration_cancel.hpp"
#include "agent/cli/node_versions.hpp"
#include "agent/cli/survey.hpp"
#include "agent/cli/terminal.hpp"
#include "agent/service/service_loop.hpp"

#include <algorithm>
#include <chrono>
#include <thread>

namespace xvm::agent {
namespace {

// Pacemaker may not be ready yet, and forgets private attributes when its daemons restart.
[[noreturn]] void keep_node_published() {
  constexpr int rounds_until_again = 60;
  std::string published_dates;
  for (int quiet = 0;; std::this_thread::sleep_for(std::chrono::seconds(10))) {
    const std::string dates = certificate_dates();
    if (--quiet > 0 && dates == published_dates) continue;
    const bool is_taken = publish_own_version() && certificate_attribute().write(dates);
    quiet = is_taken ? rounds_until_again : 0;
    published_dates = dates;
  }
}

Seen observe_guest(Options resource, const std::string& node) {
  if (!complete(resource).empty()) return Seen::unknown;
  for (const Situation& s : survey({resource}, 5'000)) {
    const auto there = std::ranges::find(s.nodes, node, &NodeSituation::node);
    if (there != s.nodes.end()) return classify(there->seen);
  }
  return Seen::unknown;
}

}  // namespace

Subcommand add_attend_command(CLI::App& app) {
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
  return {command, [locations, rounds] {
            if (*rounds == 0) std::thread(keep_node_published).detach();
            run_service(*locations, {}, *rounds, {observe_guest, abort_migration}, tell_journal);
            return all_is_well;
          }};
}

}  // namespace xvm::agent
