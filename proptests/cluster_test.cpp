// Whatever administrators do and whatever breaks, in any order: the invariants hold after every
// step, and once all is repaired every domain executes on exactly one node.
#include "proptests/schedule/testing/schedule.hpp"
#include "proptests/testing/property.hpp"
#include "sim/program/simulator.hpp"

namespace xvm {
namespace {

constexpr std::size_t least_steps = 500;

void holds_for_every_schedule(Engine engine, int cases, const std::vector<sim::Fault>& kinds = {}) {
  // Shrinking only goes on from what fails: the last one is the smallest.
  std::optional<Schedule> smallest;
  EXPECT_TRUE(holds(cases, [&] {
    const Schedule schedule{seed_with(*any_seed(), engine, kinds), engine, *any_steps(least_steps)};
    const sim::RunResult result = perform(schedule);
    RC_LOG() << (result.ok() ? "" : what_failed(result));
    if (!result.ok()) smallest = schedule;
    RC_ASSERT(result.ok());
  }));
  if (smallest) ADD_FAILURE() << save(*smallest, "failures");
}

TEST(ACluster, KeepsItsInvariantsAndRecoversUnderGds) {
  holds_for_every_schedule(Engine::gds, 400);
}

TEST(ACluster, KeepsItsInvariantsAndRecoversUnderPacemaker) {
  holds_for_every_schedule(Engine::pacemaker, 400);
}

// Steps follow each other within a few events, so that power is often lost before a change is
// saved.
TEST(AGuest, NeverBootsFromASupersededDefinition) {
  using enum sim::Fault;
  for (const Engine engine : {Engine::gds, Engine::pacemaker}) {
    holds_for_every_schedule(engine, 300, {edit, disk_change, host_crash});
  }
}

}  // namespace
}  // namespace xvm
