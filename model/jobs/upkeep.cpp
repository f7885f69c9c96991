#include "model/jobs/upkeep.hpp"

#include <algorithm>
#include <limits>
#include <map>

namespace xvm::jobs {
namespace {

// Other than one that makes way for a higher priority.
bool shuts_down_guest(const Snapshot& s, const Plan& plan) {
  long highest = std::numeric_limits<long>::min();
  for (Resource r = 0; r < plan.size(); ++r) {
    if (plan[r].starts_on != 0 && plan[r].stops_on == 0)
      highest = std::max(highest, s.resources[r].priority);
  }
  for (Resource r = 0; r < plan.size(); ++r) {
    const ResourceState& guest = s.resources[r];
    const bool survives = plan[r].stops_on == 0 || (plan[r].is_live && guest.can_migrate);
    if (guest.is_any_guest() && !survives && guest.priority >= highest) return true;
  }
  return false;
}

}  // namespace

Configuration with_harmless(const Snapshot& s, const placement::Edits& edits) {
  Configuration next = s.configuration;
  next.edits = edits;
  return shuts_down_guest(s, s.forecast(next)) ? s.configuration : next;
}

Configuration with_start_despite_rules(const Snapshot& s, Configuration given) {
  for (Resource r = 0; r < s.resources.size(); ++r) {
    if (!s.resources[r].has_optional_rule) continue;
    const ResourceSettings& guest = given.resources[r];
    if (s.resources[r].nodes != 0 || guest.role != TargetRole::started || guest.job.exists() ||
        s.forecast(given)[r].exists())
      continue;
    std::map<std::pair<bool, std::ptrdiff_t>, Configuration> by_harm;
    for (std::size_t i = 0; i < s.nodes.size(); ++i) {
      const auto n = static_cast<Node>(i);
      Configuration next = given;
      if (!s.is_open(n) || !next.resources[r].pin_to(n)) continue;
      const Plan plan = s.forecast(next);
      if (plan[r].starts_on != only(n) || shuts_down_guest(s, plan)) continue;
      by_harm.try_emplace({s.faults_on(r, n) != 0, std::ranges::count_if(plan, &Effect::exists)},
                          std::move(next));
    }
    if (!by_harm.empty()) given = by_harm.begin()->second;
  }
  return given;
}

}  // namespace xvm::jobs
