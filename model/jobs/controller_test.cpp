#include "model/jobs/controller.hpp"

#include "model/jobs/submission.hpp"
#include "model/jobs/testing/supervised_guest.hpp"

namespace xvm::jobs {
namespace {

// Pacemaker would migrate each guest where it is told to.
struct JobsOfNode : SupervisedGuest {
  JobsOfNode() {
    s.version = 7;
    s.forecast = [](const Configuration& c) {
      Plan plan;
      for (const ResourceSettings& guest : c.resources) {
        const Job& job = guest.job;
        const bool is_told = job.state == JobState::moving;
        plan.push_back(is_told ? Effect{only(job.source), only(job.target), true} : Effect{});
      }
      return plan;
    };
  }

  void add_returns(Node source, int count) {
    for (int i = 0; i < count; ++i) {
      s.resources.push_back({.nodes = only(source), .place = node::Place::member});
      s.configuration.resources.push_back({.job = {.goal = Goal::move_back,
                                                   .state = JobState::queued,
                                                   .source = source,
                                                   .target = 2,
                                                   .id = 7}});
      s.plan.emplace_back();
    }
  }
  // After a look of that node, which is committed.
  std::ptrdiff_t migrating_after_look_of(Node self) {
    Host other{.self = self};
    s.configuration = decide(s, other).next;
    return std::ranges::count(s.configuration.resources, JobState::migrating,
                              [](const ResourceSettings& guest) { return guest.job.state; });
  }
  std::ptrdiff_t copies_begun() {
    return std::ranges::count(decide(s, host).steps, Work::migrate, &LocalStep::work);
  }
};

TEST_F(JobsOfNode, BeginWithTheirSubmissionOnlyInAQuietCluster) {
  Configuration next = s.configuration;
  ASSERT_EQ(submit_migration(s, next, 0, 1), Submission::queued);
  EXPECT_EQ(next.resources.front().job.state, JobState::migrating);
  add_returns(1, 1);
  next = s.configuration;
  ASSERT_EQ(submit_migration(s, next, 0, 1), Submission::queued);
  EXPECT_EQ(next.resources.front().job.state, JobState::queued);
}

TEST_F(JobsOfNode, DoNotInheritTheAttemptOfOneWhoseEndWasNotSeen) {
  settings().job = {.state = JobState::migrating, .source = 0, .target = 1, .id = 7};
  EXPECT_EQ(copies_begun(), 1);
  host.jobs.front().is_working = false;
  EXPECT_EQ(copies_begun(), 0);
  settings().job.id = s.version = 10;
  EXPECT_EQ(copies_begun(), 1);
}

// A fencing of the source erases its failed migrate_to, and nothing else tells of the target.
TEST_F(JobsOfNode, LastUntilPacemakerHasTheGuestOnlyOnTheTarget) {
  settings().job = {.state = JobState::moving, .source = 0, .target = 1, .id = 7};
  guest().nodes = only(0) | only(1);
  guest().is_failed = guest().is_migrating = true;
  EXPECT_TRUE(look().next.resources.front().job.exists());
  guest() = {.nodes = only(1), .place = node::Place::member};
  EXPECT_FALSE(look().next.resources.front().job.exists());
}

TEST_F(JobsOfNode, ThatReturnAllGetTheirTurnInOneChange) {
  add_returns(0, 5);
  EXPECT_EQ(migrating_after_look_of(0), 5);
  EXPECT_EQ(copies_begun(), 2);
}

TEST_F(JobsOfNode, ThatReturnFromTwoNodesDivideTheLimitOfTheirTarget) {
  add_returns(0, 5);
  add_returns(1, 5);
  EXPECT_EQ(migrating_after_look_of(1), 5);
  EXPECT_EQ(migrating_after_look_of(0), 10);
  EXPECT_EQ(copies_begun(), 1);
}

TEST_F(JobsOfNode, ThatReturnWaitForAnotherRequestsGuests) {
  add_returns(1, 5);
  EXPECT_EQ(migrating_after_look_of(1), 5);
  add_returns(0, 1);
  s.configuration.resources.back().job.id = s.version = 9;
  EXPECT_EQ(migrating_after_look_of(0), 5);
}

TEST_F(JobsOfNode, DoNotWaitLongForAMigrationThatPacemakerDoesNotBegin) {
  guest() = {};
  settings() = {.job = {Goal::restart, JobState::stopping, 0}, .role = TargetRole::restarting};
  s.resources.push_back({.nodes = 1, .place = node::Place::member});
  s.configuration.resources.emplace_back();
  s.plan.push_back(migrates_away);
  const auto starts = [](const Decision& d) {
    return d.next.resources.front().role == TargetRole::started;
  };
  s.resources.back().is_busy = true;
  EXPECT_THAT(times_when(starts, 60), testing::IsEmpty());
  s.resources.back().is_busy = false;
  EXPECT_THAT(times_when(starts, overdue_s), testing::ElementsAre(overdue_s));
}

TEST_F(JobsOfNode, DestroyAGuestWithoutWaitingForTheNextSecond) {
  settings().job = {
      .goal = Goal::stop, .state = JobState::shutting_down, .source = 0, .is_forced = true};
  const Decision begun = look();
  EXPECT_EQ(begun.steps.front().work, Work::shut_down);
  EXPECT_EQ(begun.wake_s, host.now_s);
  host.jobs.front().is_working = true;
  EXPECT_EQ(look().steps.front().work, Work::destroy);
}

}  // namespace
}  // namespace xvm::jobs
