#include "sim/locks/lock_world.hpp"

#include "model/vocabulary/enum_text.hpp"

#include <gtest/gtest.h>

namespace xvm::sim {
namespace {

constexpr std::uint64_t seeds = 30'000;

TEST(LockSeeds, ReleaseTheLocksOfADeadHostAndOfNoLiveOne) {
  int releases = 0;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const LockRun run = run_lock_world(seed);
    ASSERT_EQ(run.live_releases, 0) << "seed " << seed;
    ASSERT_EQ(run.missed_releases, 0) << "seed " << seed;
    releases += run.releases;
  }
  EXPECT_GT(releases, seeds) << "only the calm end of each run has released anything";
}

TEST(LockSeeds, FindEachPlantedBug) {
  for (std::size_t i = 1; i < enum_count<LockFlaw>; ++i) {
    const auto flaw = static_cast<LockFlaw>(i);
    std::uint64_t seed = 1;
    while (seed <= seeds && run_lock_world(seed, flaw).live_releases == 0) ++seed;
    EXPECT_LE(seed, seeds) << to_text(flaw);
  }
}

}  // namespace
}  // namespace xvm::sim
