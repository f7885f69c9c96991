#include "model/methods/time_plan.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <limits>
#include <random>
#include <vector>

namespace xvm {

// --- stop budget ---------------------------------------------------------------------------------

namespace {

constexpr std::int64_t smallest = std::numeric_limits<std::int64_t>::min();
constexpr std::int64_t largest = std::numeric_limits<std::int64_t>::max();

__extension__ using Wide = __int128;  // the oracle's own arithmetic: it cannot overflow

Wide share(Wide whole, int percent) { return whole * percent / 100; }

// Edges, small numbers, real time-outs and 500 numbers of every size.
std::vector<std::int64_t> many_durations_ms() {
  std::vector<std::int64_t> values{smallest, smallest + 1, -600'000, -1, largest - 1, largest};
  for (std::int64_t small = 0; small <= 210; ++small) values.push_back(small);
  for (const std::int64_t real : {60'000, 300'000, 480'000, 600'000, 3'600'000}) {
    values.insert(values.end(), {real - 1, real, real + 1});
  }
  std::mt19937_64 random(2008);
  for (int i = 0; i < 500; ++i) {
    values.push_back(static_cast<std::int64_t>(random() >> (random() % 63)));
  }
  return values;
}

TEST(StopBudget, IsTheWholeStopTimeoutWhenTheMethodIsOurs) {
  EXPECT_EQ(stop_budget_ms(600'000, false), 600'000);
  EXPECT_EQ(stop_budget_ms(300'000, false), 300'000);
}

TEST(StopBudget, IsFourFifthsThroughSunwGdsWhichKillsTheCommandThen) {
  EXPECT_EQ(stop_budget_ms(600'000, true), 480'000);
  EXPECT_EQ(stop_budget_ms(300'000, true), 240'000);
}

TEST(StopBudget, OfSixHundredSecondsIs420And150And30) {
  const ShutdownPhases phases = shutdown_phases(600'000, 0);
  EXPECT_EQ(phases.graceful_end_ms, 420'000);
  EXPECT_EQ(phases.immediate_end_ms - phases.graceful_end_ms, 150'000);
  EXPECT_EQ(600'000 - phases.immediate_end_ms, 30'000);
}

TEST(StopBudget, OfSixHundredSecondsThroughSunwGdsIs336And120And24) {
  const std::int64_t budget = stop_budget_ms(600'000, true);
  const ShutdownPhases phases = shutdown_phases(budget, 0);
  EXPECT_EQ(phases.graceful_end_ms, 336'000);
  EXPECT_EQ(phases.immediate_end_ms - phases.graceful_end_ms, 120'000);
  EXPECT_EQ(budget - phases.immediate_end_ms, 24'000);
}

TEST(StopBudget, OfThreeHundredSecondsIs210And75And15) {
  EXPECT_EQ(shutdown_phases(300'000, 0), (ShutdownPhases{210'000, 285'000}));
}

TEST(StopBudget, AbortsAMigrationAt45PercentAndSettlesItBy50) {
  EXPECT_EQ(migration_phases(600'000), (MigrationPhases{270'000, 300'000}));
  EXPECT_EQ(migration_phases(480'000), (MigrationPhases{216'000, 240'000}));
}

TEST(MigrateTo, CopiesUntilItsLastMinuteButNeverForLessThanAStop) {
  EXPECT_EQ(migration_phases(600'000, true), (MigrationPhases{540'000, 570'000}));
  EXPECT_EQ(migration_phases(20'000, true), migration_phases(20'000));
}

TEST(MigrateTo, DoesNotSpendALongTimeoutOnASilentTarget) {
  TimePlan plan({.budget_ms = 3'600'000, .migrates = true, .is_migrate_to = true});
  EXPECT_EQ(plan.deadline_ms(Timer::migration_limit, 0), 3'540'000);
  EXPECT_EQ(plan.deadline_ms(Timer::settle_limit, 5'000), 300'000);
  EXPECT_EQ(plan.deadline_ms(Timer::settle_limit, 1'000'000), 1'060'000);
  EXPECT_EQ(plan.deadline_ms(Timer::settle_limit, 3'540'000), 3'570'000);
}

TEST(StopBudget, SplitsWhatAFailedMigrationLeaves70And25And5) {
  const std::int64_t settled_by = migration_phases(600'000).settled_by_ms;
  const ShutdownPhases phases = shutdown_phases(600'000, settled_by);
  EXPECT_EQ(phases, (ShutdownPhases{300'000 + 210'000, 300'000 + 210'000 + 75'000}));
}

TEST(StopBudget, IsNeverNegativeAndNeverMoreThanTheTimeout) {
  for (const std::int64_t timeout : many_durations_ms()) {
    const Wide whole = std::max<std::int64_t>(timeout, 0);
    ASSERT_EQ(stop_budget_ms(timeout, false), static_cast<std::int64_t>(whole));
    ASSERT_EQ(stop_budget_ms(timeout, true), static_cast<std::int64_t>(share(whole, 80)));
  }
}

TEST(StopBudget, PhasesStandInOrderWithinTheBudgetForEveryBudgetAndBegin) {
  const std::vector<std::int64_t> values = many_durations_ms();
  for (const std::int64_t budget : values) {
    for (const std::int64_t begun : values) {
      const std::int64_t end = std::max<std::int64_t>(budget, 0);
      const std::int64_t from = std::clamp<std::int64_t>(begun, 0, end);
      const ShutdownPhases phases = shutdown_phases(budget, begun);
      ASSERT_LE(from, phases.graceful_end_ms) << budget << " " << begun;
      ASSERT_LE(phases.graceful_end_ms, phases.immediate_end_ms) << budget << " " << begun;
      ASSERT_LE(phases.immediate_end_ms, end) << budget << " " << begun;
    }
  }
}

TEST(StopBudget, PhasesAre70And25PercentOfWhatIsLeftForEveryBudgetAndBegin) {
  const std::vector<std::int64_t> values = many_durations_ms();
  for (const std::int64_t budget : values) {
    for (const std::int64_t begun : values) {
      const Wide end = std::max<std::int64_t>(budget, 0);
      const Wide from = std::clamp<Wide>(begun, 0, end);
      const ShutdownPhases phases = shutdown_phases(budget, begun);
      const Wide graceful = phases.graceful_end_ms - from;
      const Wide immediate = Wide{phases.immediate_end_ms} - phases.graceful_end_ms;
      ASSERT_TRUE(graceful == share(end - from, 70)) << budget << " " << begun;
      ASSERT_TRUE(immediate == share(end - from, 25)) << budget << " " << begun;
    }
  }
}

TEST(StopBudget, LeavesAtLeastFivePercentOfWhatIsLeftAsReserve) {
  for (const std::int64_t budget : many_durations_ms()) {
    const Wide whole = std::max<std::int64_t>(budget, 0);
    const Wide reserve = whole - shutdown_phases(budget, 0).immediate_end_ms;
    ASSERT_TRUE(reserve >= share(whole, 5)) << budget;
  }
}

TEST(StopBudget, LimitsAMigrationInOrderAndToHalfOfEveryBudget) {
  for (const std::int64_t budget : many_durations_ms()) {
    const Wide whole = std::max<std::int64_t>(budget, 0);
    const MigrationPhases phases = migration_phases(budget);
    ASSERT_TRUE(phases.abort_at_ms == share(whole, 45)) << budget;
    ASSERT_TRUE(phases.settled_by_ms == share(whole, 50)) << budget;
    ASSERT_LE(phases.abort_at_ms, phases.settled_by_ms) << budget;
  }
}

}  // namespace

// --- plan ----------------------------------------------------------------------------------------

namespace {

TEST(TimePlan, DestroysSoonerWhenTheGuestIsGivenLessTime) {
  TimePlan plan({.budget_ms = 600'000, .graceful_ms = 0});
  EXPECT_EQ(plan.deadline_ms(Timer::graceful, 1'000), 1'000);
  EXPECT_EQ(plan.deadline_ms(Timer::immediate, 1'000), 570'050);
}

TEST(TimePlan, SplitsTheStopBudgetSeventyTwentyFiveFive) {
  TimePlan plan({.budget_ms = 600'000});
  EXPECT_EQ(plan.deadline_ms(Timer::graceful, 0), 420'000);
  EXPECT_EQ(plan.deadline_ms(Timer::immediate, 420'000), 570'000);
}

TEST(TimePlan, SplitsWhatIsLeftWhenTheShutdownBeginsLate) {
  TimePlan plan({.budget_ms = 600'000});
  EXPECT_EQ(plan.deadline_ms(Timer::graceful, 300'000), 510'000);
  EXPECT_EQ(plan.deadline_ms(Timer::immediate, 510'000), 585'000);
}

TEST(TimePlan, KeepsTheImmediatePhaseOfAShutdownThatEndedItsGracefulOneEarly) {
  TimePlan plan({.budget_ms = 600'000});
  plan.deadline_ms(Timer::graceful, 0);
  EXPECT_EQ(plan.deadline_ms(Timer::immediate, 10'000), 570'000);
}

TEST(TimePlan, SplitsAnewForASecondShutdown) {
  TimePlan plan({.budget_ms = 600'000});
  plan.deadline_ms(Timer::graceful, 0);
  plan.deadline_ms(Timer::immediate, 420'000);
  EXPECT_EQ(plan.deadline_ms(Timer::graceful, 500'000), 570'000);
  EXPECT_EQ(plan.deadline_ms(Timer::immediate, 570'000), 595'000);
}

TEST(TimePlan, GivesTheDeadAnImmediatePhaseWithoutAGracefulOne) {
  TimePlan plan({.budget_ms = 600'000});
  EXPECT_EQ(plan.deadline_ms(Timer::immediate, 0), 570'000);
}

TEST(TimePlan, AbortsACopyAtFortyFiveAndSettlesByFiftyPercent) {
  TimePlan plan({.budget_ms = 600'000, .migrates = true});
  EXPECT_EQ(plan.deadline_ms(Timer::migration_limit, 1'000), 270'000);
  EXPECT_EQ(plan.deadline_ms(Timer::settle_limit, 200'000), 300'000);
}

TEST(TimePlan, SettlesAloneForThirtySecondsAndNeverBeyondTheBudget) {
  TimePlan plan({.budget_ms = 300'000});
  EXPECT_EQ(plan.deadline_ms(Timer::settle_limit, 1'000), 31'000);
  EXPECT_EQ(plan.deadline_ms(Timer::settle_limit, 290'000), 298'000);
}

TEST(TimePlan, EndsThePhasesOfAShutdownThatBeginsTooLateWithTheCalls) {
  TimePlan plan({.budget_ms = 600'000});
  EXPECT_EQ(plan.deadline_ms(Timer::graceful, 596'000), 598'000);
  EXPECT_EQ(plan.deadline_ms(Timer::immediate, 598'000), 598'000);
}

TEST(TimePlan, RepeatsOftenEnoughForAShortBudget) {
  EXPECT_EQ(TimePlan({.budget_ms = 600'000}).deadline_ms(Timer::repeat, 100), 2'100);
  EXPECT_EQ(TimePlan({.budget_ms = 10'000}).deadline_ms(Timer::repeat, 100), 600);
  EXPECT_EQ(TimePlan({.budget_ms = 100}).deadline_ms(Timer::repeat, 0), 50);
}

// A start that paused to ask once more had no verdict at its end.
TEST(TimePlan, EndsARepeatWithTheCalls) {
  TimePlan plan({.budget_ms = 600'000});
  EXPECT_EQ(plan.deadline_ms(Timer::repeat, 597'000), 598'000);
  EXPECT_EQ(plan.deadline_ms(Timer::repeat, 598'000), 598'500) << "time for a verdict";
  EXPECT_EQ(plan.deadline_ms(Timer::repeat, 598'500), 600'500);
}

TEST(TimePlan, PollsBothSidesFourTimesASecond) {
  EXPECT_EQ(TimePlan({}).deadline_ms(Timer::settle_poll, 1'000), 1'250);
}

TEST(TimePlan, GivesARebootThreeSecondsAndAShortProbeWhatItHas) {
  EXPECT_EQ(TimePlan({.budget_ms = 30'000}).deadline_ms(Timer::reboot_gap, 1'000), 4'000);
  EXPECT_EQ(TimePlan({.budget_ms = 2'000}).deadline_ms(Timer::reboot_gap, 1'000), 1'950);
}

TEST(TimePlan, LeavesAStartThatWaitsForStorageTimeToBoot) {
  EXPECT_EQ(TimePlan({.budget_ms = 300'000}).deadline_ms(Timer::storage_limit, 1'000), 268'000);
  EXPECT_EQ(TimePlan({.budget_ms = 40'000}).deadline_ms(Timer::storage_limit, 1'000), 29'000);
  EXPECT_EQ(TimePlan({.budget_ms = 40'000}).deadline_ms(Timer::storage_limit, 30'000), 30'000);
}

TEST(TimePlan, NeverNamesADeadlineInThePast) {
  for (std::size_t i = 0; i < enum_count<Timer>; ++i) {
    for (const std::int64_t now : {0, 1, 999'999}) {
      for (const bool migrates : {false, true}) {
        TimePlan plan({.budget_ms = 600'000, .migrates = migrates});
        EXPECT_GE(plan.deadline_ms(static_cast<Timer>(i), now), now)
            << to_text(static_cast<Timer>(i));
      }
    }
  }
}

// --- how long calls may take ---------------------------------------------------------------------

TEST(MethodEnd, LeavesTheVerdictTimeToBeLogged) {
  EXPECT_EQ(method_end(600'000).calls_ms, 598'000);
  EXPECT_EQ(method_end(600'000).loop_ms, 599'000);
  EXPECT_EQ(method_end(20'000).calls_ms, 19'500);
  EXPECT_EQ(method_end(20'000).loop_ms, 19'750);
  EXPECT_EQ(method_end(-1).loop_ms, 0);
}

TEST(ScaledBound, IsWholeInALongMethodAndAShareInAShortOne) {
  EXPECT_EQ(scaled_bound_ms(10'000, 600'000), 10'000);
  EXPECT_EQ(scaled_bound_ms(10'000, 100'000), 10'000);
  EXPECT_EQ(scaled_bound_ms(10'000, 20'000), 2'000);
  EXPECT_EQ(scaled_bound_ms(30'000, 20'000), 6'000);
  EXPECT_EQ(scaled_bound_ms(10'000, 30'000, 30'000), 10'000);
}

TEST(ScaledBound, NeverIsLessThanAHealthyAnswerNeeds) {
  EXPECT_EQ(scaled_bound_ms(10'000, 2'000), 1'000);
  EXPECT_EQ(scaled_bound_ms(1'500, 20'000), 1'000);
  EXPECT_EQ(scaled_bound_ms(500, 20'000), 500);
}

TEST(LongestCall, LeavesTimeToThoseThatFollow) {
  EXPECT_EQ(longest_call_ms(600'000, 0), 568'000);
  EXPECT_EQ(longest_call_ms(20'000, 0), 18'500);
  EXPECT_EQ(longest_call_ms(20'000, 19'000), 250);
  EXPECT_EQ(longest_call_ms(20'000, 19'500), 0);
  EXPECT_EQ(longest_call_ms(20'000, 30'000), 0);
}

TEST(LongestCall, DoesNotShortenAnyUsualBoundOfADesignStopBeforeItsReserve) {
  constexpr std::int64_t longest_bound_ms = 30'000;
  const ShutdownPhases phases = shutdown_phases(600'000, 0);
  EXPECT_GE(longest_call_ms(600'000, phases.graceful_end_ms), longest_bound_ms);
  EXPECT_GE(longest_call_ms(600'000, phases.immediate_end_ms), 10'000);
}

TEST(SlowClusterManager, IsAwaitedLongerOnlyByAStopThatMayBeASwitch) {
  const auto awaited_ms = [](Engine engine, Method method,
                             FailoverType type = FailoverType::migrate) {
    return CallBounds{.stop_facts_ms = stop_facts_ms(engine, method, type, 600'000)}.facts_ms();
  };
  EXPECT_EQ(awaited_ms(Engine::gds, Method::stop), 60'000);
  EXPECT_EQ(awaited_ms(Engine::gds, Method::stop, FailoverType::normal), 10'000);
  EXPECT_EQ(awaited_ms(Engine::gds, Method::start), 10'000);
  EXPECT_EQ(awaited_ms(Engine::pacemaker, Method::stop), 10'000);
}

TEST(TimePlan, LetsANoteUseTheReserve) {
  const TimePlan plan({.budget_ms = 20'000});
  EXPECT_EQ(plan.call_ms(2'000, 19'500), 0);
  EXPECT_EQ(plan.note_ms(2'000, 19'500), 250);
  EXPECT_EQ(plan.note_ms(2'000, 0), 2'000);
  EXPECT_EQ(plan.note_ms(2'000, 19'750), 0);
}

}  // namespace

}  // namespace xvm
