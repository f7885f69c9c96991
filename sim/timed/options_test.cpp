#include "sim/timed/options.hpp"
#include "sim/timed/run.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::sim {

// --- options -------------------------------------------------------------------------------------

namespace {

using testing::HasSubstr;
using testing::Not;

TEST(DrawnOptions, AreTheSameForTheSameSeed) {
  EXPECT_EQ(text_of(draw_options(7)), text_of(draw_options(7)));
  EXPECT_NE(text_of(draw_options(7)), text_of(draw_options(8)));
}

TEST(DrawnOptions, FormTheClusterThatWasAskedFor) {
  const Formation f = draw_options(7, {.nodes = 5, .domains = 8}).formation;
  EXPECT_EQ(size_of(f), (ClusterSize{5, 8}));
}

TEST(DrawnOptions, GiveHalfOfTheProtectedClustersDependencies) {
  const auto has_any = [](const DomainForm& d) {
    return d.pacemaker.needs_storage || !d.pacemaker.after.empty() || d.group.affinity_count != 0;
  };
  int count = 0;
  for (std::uint64_t seed = 1; seed <= 1'000; ++seed) {
    count += std::ranges::any_of(with_setup(draw_options(seed), Setup::protect).formation.domains,
                                 has_any);
  }
  EXPECT_GE(count, 500);
}

TEST(DrawnOptions, AlwaysMakeAPossibleCluster) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    EXPECT_FALSE(check(draw_options(seed, {.nodes = 4, .domains = 4}).formation));
  }
}

TEST(DrawnOptions, HaveNoFaultInAQuietRun) {
  EXPECT_THAT(text_of(draw_quiet(3)), Not(HasSubstr("command/")));
  EXPECT_THAT(text_of(draw_one_fault(3, Fault::data_cut)), HasSubstr("data-cut/"));
}

TEST(DrawnOptions, NameEachDomainThatDiffers) {
  RunOptions o;
  o.formation = alike({.nodes = 2, .domains = 2});
  EXPECT_THAT(text_of(o), Not(HasSubstr("d2:")));
  o.formation.domains[1].group.stop_timeout_s = 77;
  EXPECT_THAT(text_of(o), HasSubstr("d2:"));
  EXPECT_THAT(text_of(o), HasSubstr("stop-timeout=77"));
}

template <class W>
unsigned nodes_of(CapacityOf<W>) {
  return W::node_capacity;
}

TEST(Capacity, IsTheSmallestThatTheClusterFits) {
  const auto nodes = [](ClusterSize size) {
    return with_capacity(size, [](auto capacity) { return nodes_of(capacity); });
  };
  EXPECT_EQ(nodes({1, 1}), 3u);
  EXPECT_EQ(nodes({3, 3}), 3u);
  EXPECT_EQ(nodes({3, 4}), 16u);
  EXPECT_EQ(nodes({6, 1}), 16u);
  EXPECT_EQ(nodes({16, 64}), 16u);
}

TEST(Latency, StaysWithinItsBoundsAndLikesShortOnes) {
  Latency latency(Pace{}, 1);
  unsigned below_half = 0;
  for (int i = 0; i < 1000; ++i) {
    const std::int64_t drawn_us = latency.between(100, 300);
    ASSERT_GE(drawn_us, 100);
    ASSERT_LE(drawn_us, 300);
    below_half += drawn_us < 200 ? 1u : 0u;
  }
  EXPECT_GT(below_half, 650u);
}

TEST(Latency, StretchesAGuestsBootByItsFactor) {
  Pace slow;
  slow.slow_guests = 20;
  EXPECT_GE(Latency(slow, 1).of_guest(fakes::Ask::boot_done), 100 * second);
  EXPECT_LE(Latency(Pace{}, 1).of_guest(fakes::Ask::boot_done), 60 * second);
}

}  // namespace

// --- latency -------------------------------------------------------------------------------------

// --- deadlines -----------------------------------------------------------------------------------

namespace {

constexpr std::int64_t s = 1'000'000;
constexpr NodeId here{0};

MethodTimes begun(std::int64_t began_us) {
  MethodTimes times(began_us, 600'000);
  times.looked(here, true);
  return times;
}

TEST(MethodTimes, ForbidADestroyUntilTheGracefulPhaseIsOver) {
  MethodTimes times = begun(100 * s);
  times.shutdown_begins(100 * s);
  EXPECT_FALSE(times.may_destroy(here, 519 * s));
  EXPECT_TRUE(times.may_destroy(here, 520 * s));
}

TEST(MethodTimes, SplitWhatIsLeftWhenTheShutdownBegins) {
  MethodTimes times = begun(0);
  times.shutdown_begins(300 * s);
  EXPECT_FALSE(times.may_destroy(here, 509 * s));
  EXPECT_TRUE(times.may_destroy(here, 510 * s));
}

TEST(MethodTimes, ForbidADestroyOfAGuestThatNobodyAsked) {
  EXPECT_FALSE(begun(0).may_destroy(here, 599 * s));
}

TEST(MethodTimes, AllowToDestroyWhatWasNotSeenExecuting) {
  MethodTimes times = begun(0);
  times.looked(here, false);
  EXPECT_TRUE(times.may_destroy(here, 1 * s));
}

TEST(MethodTimes, ExcuseAMethodWhoseHostStoodStill) {
  MethodTimes times(0, 600'000);
  EXPECT_FALSE(times.is_excused());
  times.stood_still();
  EXPECT_TRUE(times.is_excused());
}

}  // namespace

// --- method clock --------------------------------------------------------------------------------

namespace {

struct AMethodsClock : testing::Test {
  MethodClock clock{1000 * s, {.budget_ms = 600'000, .migrates = true}};
};

TEST_F(AMethodsClock, CountsItsDeadlinesFromTheMethodsBeginning) {
  EXPECT_EQ(clock.deadline_us(Timer::graceful, 1000 * s), 1420 * s);
  EXPECT_EQ(clock.deadline_us(Timer::migration_limit, 1010 * s), 1270 * s);
}

TEST_F(AMethodsClock, LetsNoTimerRunOutInThePast) {
  EXPECT_EQ(clock.deadline_us(Timer::migration_limit, 1500 * s), 1500 * s);
}

TEST_F(AMethodsClock, BoundsACallByWhatIsLeft) {
  EXPECT_EQ(clock.call_us(10'000, 1000 * s), 10 * s);
  EXPECT_LT(clock.call_us(10'000, 1590 * s), 5 * s);
  EXPECT_EQ(clock.call_us(10'000, 1599 * s), 0);
}

TEST_F(AMethodsClock, ScalesABoundToAShortBudget) {
  const MethodClock stop(0, {.budget_ms = 50'000});
  const MethodClock probe(0, {.budget_ms = 30'000}, MethodClock::probe_whole_from_ms);
  EXPECT_EQ(stop.bounds().question_ms, 5'000);
  EXPECT_EQ(probe.bounds().question_ms, 10'000);
}

TEST_F(AMethodsClock, KnowsWhenAMigrationIsAborted) {
  EXPECT_EQ(clock.until_abort_ms(1000 * s), 270'000);
}

TEST_F(AMethodsClock, EndsAMethodBeforeItsBudgetIsOver) { EXPECT_EQ(clock.end_us(), 1599 * s); }

}  // namespace

}  // namespace xvm::sim
