#include "agent/hypervisor/job_wait.hpp"
#include "agent/hypervisor/testing/mock_hypervisor.hpp"

namespace xvm::agent {
namespace {

// Each look takes 10 s of 90.
struct AwaitedJobs : testing::Test {
  testing::NiceMock<MockHypervisor> hypervisor;
  const GuestJob job{GuestJob::Kind::block_copy, "vda"};
  std::int64_t left_ms = 90'000;
  std::int64_t job_ends_at_ms = -90'000;
  std::string objection;
  std::string said;
  bool keeps_running = true;
  bool has_consent = false;
  std::optional<node::HostShutdown> shutdown;
  std::vector<bool> waits;

  void expect_cancellation() {
    EXPECT_CALL(hypervisor, cancel_job(testing::_, job)).WillOnce([this] {
      job_ends_at_ms = left_ms;
      return Called{CallOutcome::ok, {}};
    });
  }
  Called await() {
    ON_CALL(hypervisor, migration_facts).WillByDefault([this](const DomainKey&) {
      left_ms -= 10'000;
      if (shutdown) shutdown = {shutdown->elapsed_s + 10, shutdown->left_s - 10};
      MigrationFacts facts{{Activity::running}};
      if (left_ms > job_ends_at_ms) facts.jobs = {job};
      return facts;
    });
    return await_jobs(hypervisor, {},
                      {.whole_ms = left_ms,
                       .left_ms = [this] { return left_ms; },
                       .objection = [this] { return objection; },
                       .say = [this](const std::string& line) { said += line + "\n"; },
                       .keeps_running = keeps_running,
                       .has_consent = [this] { return has_consent; },
                       .host_shutdown = [this] { return shutdown; },
                       .note_waiting = [this](bool is_waiting) { waits.push_back(is_waiting); },
                       .pause = std::chrono::milliseconds(0)});
  }
};

TEST_F(AwaitedJobs, OneThatEndsInTimeIsNotCancelled) {
  job_ends_at_ms = 30'000;
  EXPECT_CALL(hypervisor, cancel_job).Times(0);
  EXPECT_EQ(await().outcome, CallOutcome::ok);
  EXPECT_EQ(said, "migration: waiting up to 50 s for a block copy of vda\n");
}

TEST_F(AwaitedJobs, OneThatDoesNotIsCancelledIfTheGuestWouldBeShutDown) {
  keeps_running = false;
  expect_cancellation();
  EXPECT_EQ(await().outcome, CallOutcome::ok);
  EXPECT_EQ(job_ends_at_ms, 30'000);
  EXPECT_THAT(said, testing::HasSubstr("cancelled a block copy of vda"));
}

TEST_F(AwaitedJobs, OneIsSparedIfTheGuestCanKeepRunning) {
  EXPECT_CALL(hypervisor, cancel_job).Times(0);
  EXPECT_THAT(await().detail, testing::HasSubstr("a block copy of vda did not finish in time"));
  EXPECT_THAT(waits, testing::ElementsAre(true, false));
}

TEST_F(AwaitedJobs, ConsentEndsTheWait) {
  has_consent = true;
  expect_cancellation();
  EXPECT_EQ(await().outcome, CallOutcome::ok);
  EXPECT_EQ(job_ends_at_ms, 70'000);
  EXPECT_THAT(said, testing::HasSubstr("cancelled a block copy of vda on request"));
}

TEST_F(AwaitedJobs, AHostsShutdownEndsItWhileThereIsTimeForTheCopy) {
  left_ms = 86'400'000;
  shutdown = {.left_s = 180};
  expect_cancellation();
  EXPECT_EQ(await().outcome, CallOutcome::ok);
  EXPECT_EQ(job_ends_at_ms, 86'400'000 - 60'000);
}

TEST_F(AwaitedJobs, OneThatCannotBeCancelledIsNotWaitedForWithoutEnd) {
  keeps_running = false;
  EXPECT_THAT(await().detail, testing::HasSubstr("a block copy of vda did not finish in time"));
  EXPECT_EQ(left_ms, 0);
}

TEST_F(AwaitedJobs, ACancelledMigrationLeavesThemAlone) {
  objection = "cancelled";
  left_ms = 30'000;
  EXPECT_CALL(hypervisor, cancel_job).Times(0);
  EXPECT_EQ(await().outcome, CallOutcome::refused);
}

}  // namespace
}  // namespace xvm::agent
