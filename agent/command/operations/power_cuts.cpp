#include "agent/command/operations/power_cuts.hpp"

#include "agent/cluster/node/history_exchange.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {

void add_power_cuts(const std::vector<HistoryRecord>& records, std::uint64_t since_ms,
                    Outcome& outcome, bool is_forced) {
  for (const HistoryRecord& r : records) {
    if (r.type != EventType::power_cut || r.at_ms < since_ms) continue;
    const bool is_named =
        std::ranges::count(outcome.resources, r.resource, &ResourceOutcome::resource) > 0;
    const bool is_concerned =
        is_named || std::ranges::count(outcome.planned, r.resource, &PlannedAction::resource) > 0;
    if (!is_concerned || std::ranges::count(outcome.power_cut, r.resource) > 0) continue;
    outcome.power_cut.push_back(r.resource);
    // A stop that was under way may have been quicker than --force.
    const bool is_wanted = r.reason == requested_power_cut || (is_forced && is_named);
    outcome.needs_attention |= !is_wanted;
    outcome.warnings.push_back(
        fmt::format("the power of {} was cut on {}: {}{}", r.resource, r.node, r.text,
                    is_wanted ? "" : ". Check its file systems, and why it does not shut down"));
  }
}

void add_power_cuts(const std::string& state_folder, std::uint64_t since_ms, Outcome& outcome,
                    bool is_forced) {
  // Asking would only slow down the commands that have stopped nothing.
  const auto keeps_running = [](const PlannedAction& a) {
    return a.action == "migrate" || a.action == "start";
  };
  const bool went_as_planned =
      !outcome.planned.empty() && outcome.warnings.empty() && !outcome.needs_attention;
  if (outcome.resources.empty() ||
      (went_as_planned && std::ranges::all_of(outcome.planned, keeps_running)))
    return;
  const HistoryLog log = HistoryLog::of(state_folder);
  (void)gather_history(log, find_peers(state_folder), std::chrono::seconds(2));
  add_power_cuts(log.read(), since_ms, outcome, is_forced);
}

}  // namespace xvm::agent
