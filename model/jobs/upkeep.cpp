#include "model/jobs/upkeep.hpp"

#include <algorithm>

namespace xvm::jobs {
namespace {

bool disturbs_any(const Plan& plan) {
  return std::ranges::any_of(plan, [](const Effect& e) { return e.stops_on != 0; });
}

}  // namespace

Configuration with_harmless(const Snapshot& s, const placement::Edits& edits) {
  Configuration next = s.configuration;
  next.edits = edits;
  const Plan plan = s.forecast(next);
  const bool starts_any = std::ranges::any_of(
      plan, [](const Effect& e) { return e.starts_on != 0 && e.stops_on == 0; });
  return starts_any || !disturbs_any(plan) ? next : s.configuration;
}

Configuration with_start_despite_rules(const Snapshot& s, const std::vector<Resource>& guests) {
  for (const Resource r : guests) {
    if (s.resources[r].nodes != 0 || s.configuration.resources[r].role != TargetRole::started)
      continue;
    for (std::size_t i = 0; i < s.nodes.size(); ++i) {
      const auto n = static_cast<Node>(i);
      Configuration next = s.configuration;
      if (!s.is_open(n) || !next.resources[r].pin_to(n)) continue;
      const Plan plan = s.forecast(next);
      if (plan[r].starts_on != 0 && !disturbs_any(plan)) return next;
    }
  }
  return s.configuration;
}

}  // namespace xvm::jobs
