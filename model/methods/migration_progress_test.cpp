#include "model/methods/migration_progress.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <utility>

namespace xvm {
namespace {

// As QEMU reports it, once a second.
struct PreCopy {
  std::uint64_t memory_mib = 1'000;
  std::uint64_t sent_mib_s = 100;
  std::uint64_t dirtied_mib_s = 0;
  std::int64_t syncs_every_s = 0;  // after the first pass, as QEMU 10 does; 0: after each pass
  StallSettings settings{};

  // The verdict and its second. Pace::moving: the guest has arrived.
  std::pair<Pace, std::int64_t> run() const {
    StallDetector detector(settings);
    MigrationProgress p{.known = true, .total_bytes = memory_mib << 20U, .iteration = 1};
    p.remaining_bytes = p.total_bytes;
    const std::uint64_t sent = sent_mib_s << 20U;
    std::uint64_t dirty = 0;
    for (std::int64_t s = 0;; ++s) {
      const Pace pace = detector.feed(p, s * 1'000);
      if (pace != Pace::moving || p.remaining_bytes + dirty <= sent / 2) return {pace, s};
      p.processed_bytes += sent;
      p.remaining_bytes -= std::min(sent, p.remaining_bytes);
      dirty += (dirtied_mib_s << 20U) * (100 - p.slowed_percent) / 100;
      const bool is_due = syncs_every_s != 0 && p.iteration > 1 && s % syncs_every_s == 0;
      if (p.remaining_bytes != 0 && !is_due) continue;
      p.remaining_bytes = std::min(p.remaining_bytes + std::exchange(dirty, 0), p.total_bytes);
      ++p.iteration;
      if (settings.slows_down) p.slowed_percent = std::min(p.slowed_percent + 5, 99U);
    }
  }
};

TEST(StallDetector, LetsAGuestOfAnySizeArriveThatConverges) {
  for (const std::uint64_t memory_mib : {100U, 40'000U, 524'288U}) {
    for (const std::uint64_t dirtied_mib_s : {0U, 10U, 45U}) {
      for (const std::int64_t sync_s : {0, 5}) {
        EXPECT_EQ((PreCopy{memory_mib, 100, dirtied_mib_s, sync_s}.run().first), Pace::moving)
            << memory_mib << " " << dirtied_mib_s << " " << sync_s;
      }
    }
  }
}

TEST(StallDetector, GivesUpACopyThatSendsNothing) {
  EXPECT_EQ(PreCopy{.sent_mib_s = 0}.run(), std::pair(Pace::stalled, std::int64_t{30}));
}

TEST(StallDetector, GivesUpABusyGuestAfterItsTimeAndTwoPasses) {
  PreCopy copy{.dirtied_mib_s = 150};
  EXPECT_EQ(copy.run(), std::pair(Pace::not_converging, std::int64_t{30}));
  copy.memory_mib = 40'000;
  EXPECT_EQ(copy.run(), std::pair(Pace::not_converging, std::int64_t{800}));
}

TEST(StallDetector, WaitsWhileTheGuestCanBeSlowedDown) {
  PreCopy copy{.dirtied_mib_s = 2'000, .settings = {.slows_down = true}};
  EXPECT_EQ(copy.run().first, Pace::moving);
  copy.dirtied_mib_s = 20'000;
  EXPECT_EQ(copy.run().first, Pace::not_converging);
}

TEST(StallDetector, CountsFromTheFirstByteAndDoesNotJudgeTheUnknown) {
  StallDetector detector({.stall_ms = 1'000});
  const MigrationProgress begun{.known = true, .total_bytes = 900, .remaining_bytes = 900};
  EXPECT_EQ(detector.feed({.known = true}, 60'000), Pace::moving);
  EXPECT_EQ(detector.feed(begun, 61'000), Pace::moving);
  EXPECT_EQ(detector.feed({}, 62'000), Pace::moving);
  EXPECT_EQ(detector.feed(begun, 62'000), Pace::stalled);
}

TEST(StallDetector, IsSwitchedOffByZero) {
  StallDetector detector({.stall_ms = 0});
  const MigrationProgress begun{.known = true, .total_bytes = 900, .remaining_bytes = 900};
  detector.feed(begun, 0);
  EXPECT_EQ(detector.feed(begun, 3'600'000), Pace::moving);
}

// Its second at which a copy of 100 MiB, of which 30 always remain, counts as outpaced; -1: never.
int outpaced_at_s(std::uint64_t sent_per_s, std::uint32_t last_pass,
                  std::uint64_t nearer_per_s = 0) {
  OutpaceDetector detector(/*limit_ms=*/30'000);
  for (std::uint64_t s = 0; s < 14; ++s) {
    const MigrationProgress now{
        .known = true,
        .total_bytes = 100U << 20U,
        .remaining_bytes = (30 - nearer_per_s * s) << 20U,
        .processed_bytes = (100 + sent_per_s * s) << 20U,
        .iteration = std::min(last_pass, static_cast<std::uint32_t>(3 + s / 3))};
    if (detector.feed(now, static_cast<std::int64_t>(s) * 1000)) return static_cast<int>(s);
  }
  return -1;
}

TEST(ACopy, IsOutpacedWhenMemoryFlowsAgainAndAgainInVain) {
  EXPECT_EQ(outpaced_at_s(10, 9), 6) << "after two passes in vain";
  EXPECT_EQ(outpaced_at_s(10, 9, 2), 10) << "too slowly: two thirds are left for the post-copy";
  EXPECT_EQ(outpaced_at_s(10, 2), -1);
  EXPECT_EQ(outpaced_at_s(0, 9), -1) << "a post-copy over a dead link would lose the guest";
}

TEST(MigrationTime, OfMigrateToDoesNotExpectTheLinkToReachTheBandwidthLimit) {
  EXPECT_EQ(migration_time({.memory_mib = 400,
                            .bandwidth_mib_s = 100,
                            .until_abort_ms = 540'000,
                            .counts_passes = false}),
            (MigrationTime{true, 4'000, 540'000}));
}

TEST(MigrationTime, IsTheWholeBudgetWhenNoBandwidthIsGiven) {
  EXPECT_EQ(migration_time({.memory_mib = 4096, .until_abort_ms = 270'000}),
            (MigrationTime{true, 0, 270'000}));
}

TEST(MigrationTime, IsTenPassesOverTheMemory) {
  EXPECT_EQ(migration_time({.memory_mib = 400, .bandwidth_mib_s = 100, .until_abort_ms = 270'000}),
            (MigrationTime{true, 4'000, 40'000}));
}

TEST(MigrationTime, IsLongerWhereTheGuestIsSlowedDown) {
  EXPECT_EQ(migration_time({.memory_mib = 400,
                            .bandwidth_mib_s = 100,
                            .until_abort_ms = 270'000,
                            .slows_down = true}),
            (MigrationTime{true, 4'000, 100'000}));
  EXPECT_EQ(migration_time({.memory_mib = 96,
                            .bandwidth_mib_s = 1000,
                            .until_abort_ms = 270'000,
                            .slows_down = true}),
            (MigrationTime{true, 96, 45'000}));
}

TEST(MigrationTime, IsTwentySecondsForASmallGuest) {
  EXPECT_EQ(migration_time({.memory_mib = 96, .bandwidth_mib_s = 1000, .until_abort_ms = 270'000}),
            (MigrationTime{true, 96, 20'000}));
}

TEST(MigrationTime, NeverGoesBeyondTheAbort) {
  EXPECT_EQ(migration_time({.memory_mib = 4096, .bandwidth_mib_s = 100, .until_abort_ms = 50'000}),
            (MigrationTime{true, 40'960, 50'000}));
}

TEST(MigrationTime, DoesNotFitWhenOnePassTakesLongerThanThereIs) {
  EXPECT_FALSE(
      migration_time({.memory_mib = 4096, .bandwidth_mib_s = 100, .until_abort_ms = 40'960}).fits);
  EXPECT_TRUE(
      migration_time({.memory_mib = 4096, .bandwidth_mib_s = 100, .until_abort_ms = 40'961}).fits);
}

TEST(MigrationTime, DoesNotFitWhenTheTimeIsOverAlready) {
  EXPECT_EQ(migration_time({.memory_mib = 96, .until_abort_ms = -5}), (MigrationTime{false, 0, 0}));
}

TEST(CopyWatch, CountsThePreparationOfTheTargetOnlyAgainstTheTimeout) {
  const auto verdict_at = [](std::int64_t now_ms, std::int64_t timeout_ms) {
    CopyWatch watch({.limit_ms = 20'000, .timeout_ms = timeout_ms});
    EXPECT_EQ(judge_copy(watch, {.known = true}, 50'000), CopyVerdict::go_on);
    return judge_copy(watch, {.known = true, .total_bytes = 1}, now_ms);
  };
  EXPECT_EQ(verdict_at(69'999, 0), CopyVerdict::go_on);
  EXPECT_EQ(verdict_at(70'000, 0), CopyVerdict::timed_out);
  EXPECT_EQ(verdict_at(60'000, 60'000), CopyVerdict::timed_out);
}

}  // namespace
}  // namespace xvm
