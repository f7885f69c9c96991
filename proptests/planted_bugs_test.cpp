// The properties of cluster_test.cpp can fail: their schedules bring out the planted bugs that
// sim/flaws/planted_bugs.cpp says they find.
#include "proptests/schedule/testing/schedule.hpp"

#include "sim/flaws/planted_bugs.hpp"
#include "sim/program/simulator.hpp"

#include <gtest/gtest.h>

namespace xvm {
namespace {

constexpr std::size_t least_steps = 500;
constexpr int cases = 1000;  // at most: the first that fails as expected is the last

// What the first schedule that fails in the expected way breaks; else what others broke.
std::string broken_by_schedules(const sim::PlantedBug& bug) {
  const sim::ByProperties& claim = bug.finds.properties;
  std::string found;
  rc::detail::TestParams params;
  params.seed = 2008;
  params.maxSuccess = cases;
  params.disableShrinking = true;
  sim::plant(bug.flaws);
  rc::detail::checkTestable(
      [&] {
        const Schedule schedule{seed_with(*any_seed(), claim.engine, claim.faults), claim.engine,
                                *any_steps(least_steps)};
        const sim::RunResult result = perform(schedule);
        if (!result.ok()) found = what_kind(result);
        RC_ASSERT(result.ok() || !found.starts_with(claim.trips));
      },
      rc::detail::TestMetadata{}, params);
  sim::plant({});
  return found;
}

TEST(Schedules, FindThePlantedBugsThatTheyClaim) {
  int claims = 0;
  for (const sim::PlantedBug& bug : sim::planted_bugs()) {
    const std::string_view trips = bug.finds.properties.trips;
    if (trips.empty()) continue;
    ++claims;
    const std::string found = broken_by_schedules(bug);
    EXPECT_TRUE(found.starts_with(trips)) << bug.name << " should trip " << trips << ", but "
                                          << (found.empty() ? "nothing" : found) << " did";
  }
  EXPECT_GT(claims, 0);
}

}  // namespace
}  // namespace xvm
