#include "model/jobs/change.hpp"
#include "model/jobs/testing/supervised_guest.hpp"

namespace xvm::jobs {
namespace {

struct Request : SupervisedGuest {
  Request() { s.version = 10; }

  void commit(const Configuration& next) {
    s.configuration = next;
    ++s.version;
  }
  Configuration submitted(const Change& change) {
    commit(plan_change(s, change).next);
    return s.configuration;
  }
  const Configuration idle = s.configuration;
};

TEST_F(Request, ThatHasEndedIsRemovedWhenItsConfigurationIsRestored) {
  for (const Change& change : {Change{Command::restart, {0}}, Change{Command::drain, {}, 0}}) {
    commit(idle);
    const Configuration saved = submitted(change);
    ASSERT_NE(saved, idle);
    EXPECT_TRUE(look().next.resources[0].job.exists());
    commit(idle);
    (void)look();
    commit(saved);
    const Decision d = look();
    EXPECT_EQ(d.next, idle);
  }
}

TEST_F(Request, ThatIsRestoredBeginsNoWorkWhileItCannotBeRemoved) {
  (void)look();
  settings().job = {.goal = Goal::restart, .state = JobState::shutting_down, .source = 0, .id = 5};
  s.resources.push_back({.nodes = 2, .is_migrating = true});
  s.configuration.resources.emplace_back();
  s.plan.emplace_back();
  const Decision d = look();
  EXPECT_EQ(d.next, s.configuration);
  EXPECT_EQ(d.steps[0].work, Work::none);
}

TEST_F(Request, IsNotTakenForEndedAfterAMinorityOrARebuild) {
  const Job job{.goal = Goal::restart, .state = JobState::shutting_down, .source = 0, .id = 5};
  for (const bool was_minority : {true, false}) {
    s.version = 10;
    s.is_quorate = !was_minority;
    commit(idle);
    (void)look();
    s.is_quorate = true;
    s.version = was_minority ? 12 : 6;
    settings().job = job;
    EXPECT_EQ(look().steps[0].work, Work::shut_down);
  }
}

TEST_F(Request, OfAnotherClusterIsRemoved) {
  settings().job = {.goal = Goal::restart, .state = JobState::queued, .source = 0, .id = 400};
  EXPECT_FALSE(look().next.resources[0].job.exists());
}

TEST_F(Request, ThatIsRepeatedDoesNotWaitAndExplainsNothing) {
  for (const Change& change : {Change{Command::migrate, {0}, 1}, Change{Command::restart, {0}},
                               Change{Command::stop, {0}}, Change{Command::drain, {}, 0}}) {
    forecast = migrates_away;
    commit(idle);
    EXPECT_FALSE(requested_guests(s, change, plan_change(s, change)).empty());
    (void)submitted(change);
    const PlannedChange second = plan_change(s, change);
    EXPECT_EQ(second.submission, Submission::queued);
    EXPECT_TRUE(requested_guests(s, change, second).empty());
  }
}

TEST_F(Request, ThatRepeatsARestoredOneIsCarriedOut) {
  forecast = migrates_away;
  for (const Change& change : {Change{Command::migrate, {0}, 1}, Change{Command::stop, {0}}}) {
    commit(idle);
    const Configuration saved = submitted(change);
    commit(idle);
    (void)look();
    commit(saved);
    (void)submitted(change);
    EXPECT_TRUE(look().next.resources[0].job.exists());
  }
}

TEST_F(Request, ThatIsRepeatedAddsItsConsent) {
  forecast = migrates_away;
  (void)submitted({.command = Command::migrate, .guests = {0}, .node = 1});
  (void)submitted({.command = Command::migrate, .guests = {0}, .node = 1, .consent = {true}});
  EXPECT_TRUE(submitted({Command::migrate, {0}, 1}).resources[0].job.may_reboot);
  EXPECT_EQ(plan_change(s, {Command::migrate, {0}, 2}).submission, Submission::later);
}

TEST_F(Request, ThatIsRepeatedDoesNotWaitForAMigrationOfPacemaker) {
  settings().move_to(1);
  guest().sent_to = 1;
  guest().is_pending = guest().is_migrating = true;
  const PlannedChange again = plan_change(s, {Command::migrate, {0}, 1});
  EXPECT_EQ(again.submission, Submission::by_pacemaker);
  EXPECT_EQ(again.next, s.configuration);
  EXPECT_EQ(plan_change(s, {Command::migrate, {0}, 2}).submission, Submission::later);
}

TEST_F(Request, ForMaintenanceExplainsNothingThatTheGuestDoes) {
  const Change change{Command::begin_maintenance, {0}};
  EXPECT_TRUE(requested_guests(s, change, plan_change(s, change)).empty());
}

TEST_F(Request, LiftsOnlyABanThatIsOlder) {
  forecast = migrates_away;
  for (const Nodes banned : {Nodes{0}, Nodes{2}}) {
    commit(idle);
    guest().banned_from = banned;
    ResourceSettings told = submitted({Command::migrate, {0}, 1}).resources[0];
    ASSERT_TRUE(told.job.migrates());
    told.move_to(1);
    EXPECT_EQ(told.lifts_ban(), banned != 0);
  }
}

}  // namespace
}  // namespace xvm::jobs
