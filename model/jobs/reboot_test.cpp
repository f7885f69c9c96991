#include "model/jobs/reboot.hpp"

#include "model/jobs/change.hpp"
#include "model/jobs/testing/supervised_guest.hpp"

namespace xvm::jobs {
namespace {

// Every copy fails. No command waits.
struct GuestThatNoNodeAccepts : SupervisedGuest {
  GuestThatNoNodeAccepts() {
    s.version = 7;
    s.forecast = [](const Configuration& c) {
      const ResourceSettings& own = c.resources.front();
      if (own.role != TargetRole::started) return Plan{{.stops_on = only(0)}};
      Node target = own.job.state == JobState::moving ? own.job.target : own.preferred;
      if (target == no_node && c.nodes.front().is_in_standby) target = 1;
      return Plan{target == no_node ? Effect{} : Effect{only(0), only(target), true}};
    };
  }

  // Returns the job when it is a shutdown, or else after 20 s.
  Job job_after(const Change& change) {
    s.configuration = plan_change(s, change).next;
    for (int i = 0; i < 20 && !settings().job.shuts_down(); ++i, ++host.now_s) {
      ++s.version;
      const Decision d = look();
      s.configuration = d.next;
      const GuestStep& step = d.guests.front();
      questions += step.call == Call::check_boot ? 1 : 0;
      local().ended.could_boot = has(boots_on, step.on);
      local().is_calling |= hangs && step.call == Call::check_boot;
      if (local().is_calling) local().ended = {};
      host.jobs.front().is_working = false;
    }
    return settings().job;
  }

  Nodes boots_on = 0;
  bool hangs = false;  // the libvirtd that is asked about that
  int questions = 0;
  const Change migrate{Command::migrate, {0}, 2, {.reboot = true}};
  const Change drain{Command::drain, {}, 0, {.reboot = true}};
};

TEST_F(GuestThatNoNodeAccepts, IsRebootedOnTheTargetOfItsMigrationAsTheSameRequest) {
  const Job job = job_after(migrate);
  EXPECT_TRUE(job.shuts_down());
  EXPECT_EQ(job.goal, Goal::restart);
  EXPECT_EQ(job.target, 2);
  EXPECT_EQ(job.id, 8U);
}

TEST_F(GuestThatNoNodeAccepts, KeepsRunningWithoutConsent) {
  EXPECT_FALSE(job_after({Command::migrate, {0}, 2}).exists());
  EXPECT_EQ(job_after({Command::drain, {}, 0}).state, JobState::failed);
}

TEST_F(GuestThatNoNodeAccepts, KeepsRunningIfAPersonHasAbortedTheCopy) {
  local().history.was_cancelled = true;
  EXPECT_FALSE(job_after(migrate).exists());
}

TEST_F(GuestThatNoNodeAccepts, IsRebootedByADrainWhereItCanBoot) {
  boots_on = only(2);
  const Job job = job_after(drain);
  EXPECT_TRUE(job.shuts_down());
  EXPECT_EQ(job.target, 2);
  EXPECT_TRUE(s.configuration.nodes.front().drain.is_under_way());
}

TEST_F(GuestThatNoNodeAccepts, BlocksTheDrainIfItCanBootNowhere) {
  EXPECT_EQ(job_after(drain).state, JobState::failed);
  EXPECT_EQ(s.configuration.nodes.front().drain.stage, DrainStage::blocked);
  EXPECT_EQ(questions, 2) << "each node is asked once in a round";
}

TEST_F(GuestThatNoNodeAccepts, KeepsTheDrainUnderWayWhileATargetDoesNotAnswer) {
  hangs = true;
  EXPECT_EQ(job_after(drain).state, JobState::failed);
  EXPECT_TRUE(s.configuration.nodes.front().drain.is_under_way());
  EXPECT_EQ(questions, 1);
}

TEST_F(GuestThatNoNodeAccepts, KeepsRunningIfItsStopWouldTakeTheStorageOfAnother) {
  s.kills_guest = [](const Configuration&, node::Consent) { return true; };
  EXPECT_FALSE(job_after(migrate).exists());
}

TEST_F(GuestThatNoNodeAccepts, KeepsItsJobUntilTheHypervisorsHaveToldWhatItsStopWouldTake) {
  s.kills_guest = [](const Configuration&, node::Consent) { return std::nullopt; };
  EXPECT_EQ(job_after(migrate).goal, Goal::migrate);
  EXPECT_TRUE(s.configuration.resources.front().job.exists());
}

}  // namespace
}  // namespace xvm::jobs
