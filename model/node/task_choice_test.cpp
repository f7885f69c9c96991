#include "model/node/task_choice.hpp"

#include <gmock/gmock.h>

#include <bitset>
#include <vector>

namespace xvm::node {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

struct TaskChoice : testing::Test {
  // The seconds, counted from now, at which that task is due.
  std::vector<std::int64_t> times_of(Task task, std::int64_t duration_s) {
    std::vector<std::int64_t> times;
    for (std::int64_t s = 0; s <= duration_s; ++s) {
      if (next_task(view, memory, ++now_s) == task) times.push_back(s);
    }
    return times;
  }
  void runs_here() { view = {.place = Place::member, .nodes = 1, .is_here = true}; }
  void runs_elsewhere() { view = {.place = Place::member, .nodes = 2, .is_elsewhere = true}; }

  GuestView view;
  GuestMemory memory;
  std::int64_t now_s = 0;
};

TEST(GuestThatCannotBeAdopted, IsReconciled) {
  const GuestView found{.place = Place::member, .is_here = true, .local = {.was_seen = true}};
  GuestMemory memory;
  EXPECT_EQ(next_task(found, memory, 100), Task::adopt);
  EXPECT_EQ(next_task(found, memory, 110), Task::none);
  EXPECT_EQ(next_task(found, memory, 130), Task::adopt);
  EXPECT_EQ(next_task(found, memory, 140), Task::reconcile);
}

TEST(LocalHistory, FindsAGuestThatIsBackAfterItsStop) {
  for (const Method arrival : {Method::start, Method::take_over}) {
    LocalHistory history;
    for (const Method method : {arrival, Method::probe, Method::stop}) {
      history.note(method, Result::success, Reason::none);
      EXPECT_FALSE(history.was_found());
    }
    history.note(Method::probe, Result::degraded, Reason::healthy_paused);
    EXPECT_TRUE(history.was_found());
  }
}

TEST_F(TaskChoice, ClaimOfAPausedGuestIsReadAgain) {
  runs_here();
  view.local.note(Method::start, Result::success, Reason::started);
  EXPECT_THAT(times_of(Task::reconcile, 100), IsEmpty());
  view.local.note(Method::probe, Result::degraded, Reason::healthy_paused);
  EXPECT_THAT(times_of(Task::reconcile, 0), ElementsAre(0));
}

TEST_F(TaskChoice, GuestThatWasNeverHereIsSweptOnceAnHour) {
  runs_elsewhere();
  EXPECT_THAT(times_of(Task::reconcile, 3'700), ElementsAre(0, 3'600));
}

TEST_F(TaskChoice, HoldIsEndedByAnotherNodeWherePacemakerCannotStop) {
  runs_elsewhere();
  view.hold = Hold::retry;
  EXPECT_THAT(times_of(Task::release_hold, 30), IsEmpty());
  view.node_cannot_stop = true;
  EXPECT_THAT(times_of(Task::release_hold, 30), ElementsAre(0, 20));
}

TEST_F(TaskChoice, GuestThatWasHereIsSweptThreeTimesAfterEachMove) {
  for (int move = 0; move < 2; ++move) {
    runs_here();
    EXPECT_THAT(times_of(Task::reconcile, 10), IsEmpty());
    runs_elsewhere();
    view.local.was_here = true;
    EXPECT_THAT(times_of(Task::reconcile, 100), ElementsAre(0, 1, 2));
  }
}

TEST_F(TaskChoice, SweepThatFailedIsRepeatedAfterAMinute) {
  runs_elsewhere();
  EXPECT_THAT(times_of(Task::reconcile, 0), ElementsAre(0));
  memory.note_end({.task = Task::reconcile, .end = TaskEnd::failed}, now_s);
  EXPECT_THAT(times_of(Task::reconcile, 200), ElementsAre(59));
}

TEST_F(TaskChoice, HeldGuestMayTryToLeaveEverLater) {
  runs_here();
  view.hold = Hold::retry;
  const std::vector<std::int64_t> times = times_of(Task::retry_migration, 3'000);
  std::vector<std::int64_t> minutes;
  for (std::size_t i = 0; i < times.size(); ++i) {
    minutes.push_back((times[i] - (i == 0 ? 0 : times[i - 1])) / 60);
  }
  EXPECT_THAT(minutes, ElementsAre(1, 2, 4, 8, 15, 15));
}

TEST_F(TaskChoice, EachOtherNodeIsTriedAtOnce) {
  runs_here();
  view.hold = Hold::retry;
  view.members = 4;
  EXPECT_THAT(times_of(Task::retry_migration, 59), ElementsAre(6, 12, 18));
}

TEST_F(TaskChoice, HeldGuestThatHasFailedIsRecoveredAtOnce) {
  runs_here();
  view.hold = Hold::stay;
  view.is_failed = true;
  EXPECT_THAT(times_of(Task::recover, 100), IsEmpty()) << "only its migration has";
  view.local.note(Method::probe, Result::unhealthy, Reason::guest_crashed);
  EXPECT_THAT(times_of(Task::recover, 0), ElementsAre(0));
}

TEST_F(TaskChoice, MigrationGivesWayOnceToARecovery) {
  runs_here();
  view.local.is_sending = true;
  EXPECT_THAT(times_of(Task::yield_migration, 100), IsEmpty());
  view.others_wait = true;
  EXPECT_THAT(times_of(Task::yield_migration, 100), ElementsAre(20));
}

TEST_F(TaskChoice, HoldIsTheBusinessOfOtherNodesOnlyWithoutItsNode) {
  runs_elsewhere();
  view.hold = Hold::stay;
  EXPECT_THAT(times_of(Task::check_hold, 1'000), IsEmpty());
  for (const Place place : {Place::lost, Place::nowhere, Place::left}) {
    view.place = place;
    view.is_on_left_node = place == Place::left;
    EXPECT_THAT(times_of(Task::rescue, 0), ElementsAre(0));
  }
  EXPECT_FALSE(memory.task_setting(now_s + 359).is_overdue);
  EXPECT_TRUE(memory.task_setting(now_s + 360).is_overdue);
}

TEST_F(TaskChoice, NodeThatLeftIsOverdueOnlyAfterALongSilence) {
  memory.left_s = 1;
  const auto observe = [this](Seen seen, std::int64_t at_s) {
    TaskRun run = begin_task(Task::rescue, memory.task_setting(at_s));
    step_task(run, {.status = {.hold = Hold::stay, .place = Place::left}});
    step_task(run, {.seen = seen});
    memory.note_end(run, at_s);
    return run.request;
  };
  EXPECT_EQ(observe(Seen::executing, 1'000), Request::none);
  EXPECT_EQ(observe(Seen::unknown, 1'359), Request::none);
  EXPECT_EQ(observe(Seen::unknown, 1'360), Request::release_hold);
}

TEST_F(TaskChoice, HoldIsReviewedAtOnceWhenANodeIsLost) {
  runs_here();
  view.hold = Hold::retry;
  view.members = 2;
  EXPECT_THAT(times_of(Task::check_hold, 130), ElementsAre(0, 60, 120));
  view.members = 1;
  EXPECT_THAT(times_of(Task::check_hold, 100), ElementsAre(0, 60));
}

TEST_F(TaskChoice, HeldGuestThatStaysActiveOnTwoNodesIsSwept) {
  runs_here();
  view.is_elsewhere = true;
  EXPECT_THAT(times_of(Task::reconcile, 100), IsEmpty());
  view.hold = Hold::retry;
  view.is_failed = true;
  EXPECT_THAT(times_of(Task::reconcile, 100), ElementsAre(1));
}

TEST_F(TaskChoice, FoundGuestIsAdoptedUntilThatWorks) {
  runs_here();
  view.local.note(Method::probe, Result::success, Reason::healthy);
  EXPECT_THAT(times_of(Task::adopt, 100), ElementsAre(0, 30, 90));
}

TEST_F(TaskChoice, HeldGuestThatStaysActiveOnTwoNodesIsAdopted) {
  runs_here();
  view.hold = Hold::stay;
  EXPECT_THAT(times_of(Task::adopt, 200), IsEmpty());
  view.is_elsewhere = true;
  EXPECT_THAT(times_of(Task::adopt, 140), testing::SizeIs(2));
}

TEST_F(TaskChoice, StartIsAllowedEverLaterIfItsFailureMayPass) {
  runs_elsewhere();
  view.is_banned_here = true;
  view.local.note(Method::start, Result::failed, Reason::no_definition);
  EXPECT_THAT(times_of(Task::allow_start, 300), IsEmpty());
  view.local.note(Method::start, Result::failed, Reason::admin_unreadable);
  EXPECT_THAT(times_of(Task::allow_start, 300), ElementsAre(10, 31, 72, 133, 194, 255));
}

TEST_F(TaskChoice, GuestThatNoNodeTakesAnyMoreIsTriedEverLater) {
  view = {.has_failed_here = true, .is_banned_here = true};
  EXPECT_THAT(times_of(Task::retry_start, 400), ElementsAre(10, 31, 72, 153, 314));
  view.is_disabled = true;
  EXPECT_THAT(times_of(Task::retry_start, 2'000), IsEmpty());
}

TEST_F(TaskChoice, MigrationByHandDoesNotCountAgainstTheNode) {
  runs_elsewhere();
  view.has_failed_here = true;
  view.local.note(Method::probe, Result::unhealthy, Reason::guest_crashed);
  EXPECT_THAT(times_of(Task::allow_start, 100), IsEmpty());
  view.local.note(Method::probe, Result::not_running, Reason::migrated_away);
  EXPECT_THAT(times_of(Task::allow_start, 20), ElementsAre(10));
}

bool is_permitted(Task task, const GuestView& v) {
  switch (task) {
    case Task::none: return true;
    // Those of commands, and those whose causes these views lack.
    case Task::migrate:
    case Task::cancel_migration:
    case Task::refresh:
    case Task::restart:
    case Task::release_hold:
    case Task::force_release:
    case Task::revise_holds:
    case Task::recover:
    case Task::clear_refusal:
    case Task::yield_migration:
    case Task::finish_restart: return false;
    case Task::retry_start: return v.is_banned_here && v.is_managed && v.place == Place::nowhere;
    case Task::retry_migration: return v.hold == Hold::retry && v.is_here && !v.is_pending;
    case Task::check_hold: return is_ours(v.hold) && v.is_here && !v.is_pending;
    case Task::rescue: return is_ours(v.hold) && v.place != Place::member;
    case Task::review_constraint:
      return v.has_constraint && !v.is_pending && (v.is_here || !is_ours(v.hold));
    case Task::adopt:
      return v.is_here && !v.is_pending &&
             (is_ours(v.hold) ||
              (v.local.was_found() && !v.is_elsewhere && v.is_managed && !v.is_blocked));
    case Task::allow_start: return v.is_managed && !v.is_pending && v.local.failure_may_pass;
    case Task::write_utilization: return v.is_calm && !v.is_pending && v.local.has_utilization_note;
    case Task::reconcile:
      return v.is_calm && (v.is_here ? v.local.was_found() || v.local.is_paused : v.is_elsewhere) &&
             !v.is_pending && !v.is_blocked;
  }
  return false;
}

TEST(EveryTask, HasItsCause) {
  for (unsigned n = 0; n < 1U << 17; ++n) {
    const std::bitset<13> is(n >> 4);
    const GuestView v{.place = static_cast<Place>(n % 4),
                      .is_here = is[0],
                      .is_elsewhere = is[1],
                      .is_managed = is[2],
                      .is_blocked = is[3],
                      .is_pending = is[4],
                      .is_banned_here = is[5],
                      .hold = static_cast<Hold>(n / 4 % 4),
                      .has_constraint = is[6],
                      .local = {.was_here = is[8],
                                .was_seen = is[7],
                                .start_failed = is[9],
                                .failure_may_pass = is[10],
                                .has_utilization_note = is[11]},
                      .is_calm = is[12]};
    GuestMemory memory;
    for (const std::int64_t now_s : {1, 1'000}) {
      ASSERT_TRUE(is_permitted(next_task(v, memory, now_s), v)) << n;
    }
  }
}

}  // namespace
}  // namespace xvm::node
