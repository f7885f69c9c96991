#include "model/jobs/controller.hpp"

#include "model/jobs/copy_turn.hpp"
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
  std::vector<Resource> begins_copies() {
    const Decision decision = decide(s, host);
    std::vector<Resource> begun;
    for (Resource r = 0; r < decision.steps.size(); ++r) {
      if (decision.steps[r].work == Work::migrate) begun.push_back(r);
    }
    return begun;
  }
  // Guests 1, 2, ... return from this node, and were measured so.
  void add_batch(const std::vector<std::uint32_t>& dirty_mib_s) {
    add_returns(0, static_cast<int>(dirty_mib_s.size()));
    (void)migrating_after_look_of(0);
    host.jobs.resize(1);
    for (const std::uint32_t rate : dirty_mib_s) host.jobs.push_back({.dirty_mib_s = rate});
  }
  void finish_copy(Resource r) {
    host.jobs[r].is_working = false;
    host.jobs[r].copy = Copy::at_target;
  }
  std::ptrdiff_t copies_begun() {
    host.jobs.resize(s.resources.size());
    for (LocalJob& local : host.jobs) local.dirty_mib_s = 0;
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

TEST_F(JobsOfNode, CopyQuietGuestsTogetherAndThenEachBusyOneAlone) {
  add_batch({40, 0, 40, 5});
  EXPECT_THAT(begins_copies(), testing::ElementsAre(2, 4));
  finish_copy(2);
  EXPECT_THAT(begins_copies(), testing::IsEmpty());
  finish_copy(4);
  EXPECT_THAT(begins_copies(), testing::ElementsAre(1));
  EXPECT_THAT(begins_copies(), testing::IsEmpty());
  finish_copy(1);
  EXPECT_THAT(begins_copies(), testing::ElementsAre(3));
}

TEST_F(JobsOfNode, CallNoGuestBusyThatAFastLinkCarriesEasily) {
  add_batch({40, 40});
  host.sent_mib_s = 1'100;
  EXPECT_THAT(begins_copies(), testing::ElementsAre(1, 2));
}

TEST_F(JobsOfNode, LetNoBusyGuestUseUpTheTimeOfANodeThatStops) {
  add_batch({40, 40});
  s.configuration.nodes[0].drain = {.stage = DrainStage::blocked, .is_for_shutdown = true};
  host.jobs[1].is_working = true;
  EXPECT_TRUE(may_begin_copy(s, host, 2, s.configuration.resources[2].job));
  s.configuration.nodes[0].drain = {};
  EXPECT_FALSE(may_begin_copy(s, host, 2, s.configuration.resources[2].job));
}

TEST_F(JobsOfNode, WaitOnlyBrieflyForAMeasurementThatHangs) {
  add_batch({0, 0, 0});
  for (LocalJob& local : host.jobs) local.dirty_mib_s.reset();
  EXPECT_THAT(decide(s, host).measures, testing::ElementsAre(1, 2, 3));
  host.is_measuring = true;
  host.now_s += measurement_timeout_s - 1;
  EXPECT_THAT(begins_copies(), testing::IsEmpty());
  ++host.now_s;
  EXPECT_THAT(begins_copies(), testing::ElementsAre(1, 2));
  host.now_s += measure_again_s;
  EXPECT_THAT(decide(s, host).measures, testing::IsEmpty());
}

TEST_F(JobsOfNode, MeasureNoGuestThatHasTheLinkToItself) {
  add_batch({0});
  host.jobs[1].dirty_mib_s.reset();
  const Decision decision = decide(s, host);
  EXPECT_THAT(decision.measures, testing::IsEmpty());
  EXPECT_EQ(decision.steps[1].work, Work::migrate);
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
