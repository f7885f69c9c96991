#include "model/node/task.hpp"

#include "model/machine/dice.hpp"

#include <gmock/gmock.h>

#include <vector>

namespace xvm::node {
namespace {

using testing::ElementsAre;

// The requests of a task that gets these replies.
std::vector<Request> requests_of(TaskRun& run, const std::vector<Reply>& replies) {
  std::vector<Request> all{run.request};
  for (const Reply& reply : replies) {
    step_task(run, reply);
    all.push_back(run.request);
  }
  return all;
}

TEST(HoldReview, RefreshesOnceAndThenReleases) {
  const Reply failed{.status = {.hold = Hold::retry, .has_traces = true}};
  const Reply probed{.status = {.hold = Hold::retry}};
  TaskRun run = begin_task(Task::check_hold);
  using enum Request;
  EXPECT_THAT(requests_of(run, {failed, {}, {}, failed, {}, {}, probed, {}, {}, {}}),
              ElementsAre(read_status, refresh, pause, read_status, observe_home, pause,
                          read_status, forecast_managed, release_hold, read_status, none));
  EXPECT_EQ(run.end, TaskEnd::done);
  EXPECT_FALSE(run.leaves_hold());
}

TEST(HoldReview, ARefreshThatKeepsFailingKeepsNoGuestDown) {
  const Reply down{.status = {.hold = Hold::retry, .place = Place::nowhere}};
  using enum Request;
  TaskRun run = begin_task(Task::rescue);
  EXPECT_THAT(requests_of(run, {down, {.ok = false}, {}, down}),
              ElementsAre(read_status, refresh, pause, read_status, refresh));
  run = begin_task(Task::rescue, {.has_lasted = true});
  EXPECT_THAT(requests_of(run, {down, {.ok = false}, down}),
              ElementsAre(read_status, refresh, read_status, release_hold));
}

TEST(HoldReview, HoldsTheDependentsBeforeItRefreshes) {
  const Reply failed{.status = {.hold = Hold::retry, .has_traces = true}};
  Reply outdated = failed;
  outdated.status.holds_are_outdated = true;
  TaskRun run = begin_task(Task::check_hold);
  using enum Request;
  EXPECT_THAT(requests_of(run, {outdated, {.ok = false}, outdated, {}, outdated, {}, failed}),
              ElementsAre(read_status, revise_holds, read_status, pause, read_status, revise_holds,
                          read_status, refresh));
}

TEST(HoldReview, ReleasesAFailedGuestAlthoughRevisionsUndoEachOther) {
  const Reply outdated{.status = {.hold = Hold::retry, .holds_are_outdated = true}};
  TaskRun run = begin_task(Task::recover);
  using enum Request;
  EXPECT_THAT(requests_of(run, {outdated, {}, outdated}),
              ElementsAre(read_status, revise_holds, read_status, release_hold));
}

TEST(HoldReview, ClearsARefusalBeforeItsNodeStops) {
  const Reply refused{.status = {.hold = Hold::retry, .has_refused = true}};
  const Reply cleared{.status = {.hold = Hold::retry}};
  TaskRun run = begin_task(Task::release_hold);
  using enum Request;
  EXPECT_THAT(
      requests_of(run, {refused, {}, {}, refused, {}, cleared, {}, cleared, {.moves = true}}),
      ElementsAre(read_status, refresh, pause, read_status, restore_on_fail, read_status, pause,
                  read_status, forecast_managed, release_hold));
}

TEST(HoldReview, ReleasesAGuestThatHasCrashed) {
  const Reply failed{.status = {.hold = Hold::stay, .has_traces = true}};
  TaskRun run = begin_task(Task::check_hold);
  using enum Request;
  EXPECT_THAT(requests_of(run, {failed, {}, {}, failed, {.seen = Seen::dead}}),
              ElementsAre(read_status, refresh, pause, read_status, observe_home, release_hold));
}

TEST(Cancellation, HoldsBeforeItAbortsAndLeavesTheConstraintOfAGuestThatHasArrived) {
  TaskRun run = begin_task(Task::cancel_migration);
  using enum Request;
  EXPECT_THAT(requests_of(run, {{}, {.moves = true}, {}}),
              ElementsAre(take_hold, abort_migration, read_status, none));
  EXPECT_EQ(run.end, TaskEnd::too_late);
}

TEST(Cancellation, ChangesNoConstraintUnderALaterMigration) {
  using enum Request;
  for (const bool is_managed : {false, true}) {
    TaskRun run = begin_task(Task::cancel_migration);
    const Reply moving{.status = {.is_managed = is_managed, .is_under_way = true}};
    EXPECT_THAT(
        requests_of(run, {{}, {}, moving}),
        ElementsAre(take_hold, abort_migration, read_status, is_managed ? none : clear_constraint));
  }
}

TEST(Cancellation, AbortsNothingWithoutItsHold) {
  TaskRun run = begin_task(Task::cancel_migration);
  EXPECT_THAT(requests_of(run, {{.ok = false}}), ElementsAre(Request::take_hold, Request::none));
  EXPECT_EQ(run.end, TaskEnd::failed);
}

TEST(RetryOfADrain, GoesRoundTheOtherNodes) {
  for (std::uint8_t attempt = 1; attempt <= 6; ++attempt) {
    TaskRun run = begin_task(Task::retry_migration, {.attempt = attempt});
    step_task(run, {.status = {.hold = Hold::retry, .is_drained = true}});
    step_task(run, {.moves = true, .alternatives = 2});
    EXPECT_EQ(run.alternative, attempt % 3);
    EXPECT_EQ(run.request, attempt % 3 == 0 ? Request::release_hold : Request::pin_alternative);
  }
}

TEST(RetryOfAMigration, RebootsAnotherGuestTwiceAtMost) {
  for (std::uint8_t attempt = 1; attempt <= 4; ++attempt) {
    TaskRun run = begin_task(Task::retry_migration, {.attempt = attempt});
    step_task(run, {.status = {.hold = Hold::retry}});
    step_task(run, {.moves = true, .shuts_down_other = true});
    EXPECT_EQ(run.request, attempt <= 2 ? Request::release_hold : Request::none);
  }
}

TEST(Restart, StartsTheGuestOnlyOnceItIsOff) {
  const Reply stopping{.status = {.is_disabled = true, .is_restarting = true}};
  Reply off = stopping;
  off.status.place = Place::nowhere;
  TaskRun run = begin_task(Task::restart);
  using enum Request;
  EXPECT_THAT(requests_of(run, {{}, {}, {}, stopping, {}, off}),
              ElementsAre(read_status, mark_restart, pin_here, read_status, pause, read_status,
                          unmark_restart));
}

Reply any_reply(Dice& dice) {
  return {.ok = dice.percent(85),
          .status = {.hold = dice.any<Hold>(),
                     .constraint = dice.any<Constraint>(),
                     .place = dice.any<Place>(),
                     .is_quorate = dice.percent(80),
                     .is_busy = dice.percent(20),
                     .is_under_way = dice.percent(20),
                     .has_traces = dice.coin(),
                     .is_restarting = dice.percent(20),
                     .is_drained = dice.coin(),
                     .is_on_target = dice.coin()},
          .moves = dice.coin(),
          .seen = dice.any<Seen>()};
}

TEST(EveryTask, EndsSoonAfterItsTimeoutWhateverItIsTold) {
  constexpr int most_requests = 24;
  for (std::uint64_t seed = 1; seed <= 20'000; ++seed) {
    Dice dice(seed);
    TaskRun run = begin_task(dice.any<Task>());
    for (int i = 0; i < most_requests && run.request != Request::none; ++i) {
      step_task(run, run.request == Request::pause ? Reply{.ok = false} : any_reply(dice));
    }
    ASSERT_EQ(run.request, Request::none) << "seed " << seed;
  }
}

TEST(ForcedRelease, WaitsForNoProbeButGetsNoNodeFenced) {
  const auto next = [](const ResourceStatus& status) {
    TaskRun run = begin_task(Task::force_release);
    return requests_of(run, {{.status = status}}).back();
  };
  EXPECT_EQ(next({.hold = Hold::dependency, .place = Place::nowhere, .is_busy = true}),
            Request::release_hold);
  EXPECT_EQ(next({.hold = Hold::foreign}), Request::none);
  EXPECT_EQ(next({.hold = Hold::retry, .place = Place::left}), Request::pause);
  EXPECT_EQ(next({.hold = Hold::retry, .is_quorate = false}), Request::pause);
}

}  // namespace
}  // namespace xvm::node
