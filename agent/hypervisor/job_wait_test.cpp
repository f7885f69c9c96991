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

  Called await(std::optional<std::int64_t> whole_ms = {}) {
    ON_CALL(hypervisor, migration_facts).WillByDefault([this](const DomainKey&) {
      left_ms -= 10'000;
      MigrationFacts facts{{Activity::running}};
      if (left_ms > job_ends_at_ms) facts.jobs = {job};
      return facts;
    });
    return await_jobs(hypervisor, {},
                      {.whole_ms = whole_ms.value_or(left_ms),
                       .left_ms = [this] { return left_ms; },
                       .objection = [this] { return objection; },
                       .say = [this](const std::string& line) { said += line + "\n"; },
                       .pause = std::chrono::milliseconds(0)});
  }
};

TEST_F(AwaitedJobs, OneThatEndsInTimeIsNotCancelled) {
  job_ends_at_ms = 30'000;
  EXPECT_CALL(hypervisor, cancel_job).Times(0);
  EXPECT_EQ(await().outcome, CallOutcome::ok);
  EXPECT_EQ(said, "migration: waiting up to 50 s for a block copy of vda\n");
}

TEST_F(AwaitedJobs, OneThatDoesNotIsCancelledWhenTheCopyNeedsTheTime) {
  EXPECT_CALL(hypervisor, cancel_job(testing::_, job)).WillOnce([this] {
    job_ends_at_ms = left_ms;
    return Called{CallOutcome::ok, {}};
  });
  EXPECT_EQ(await().outcome, CallOutcome::ok);
  EXPECT_EQ(job_ends_at_ms, 30'000);
  EXPECT_THAT(said, testing::HasSubstr("cancelled a block copy of vda"));
}

TEST_F(AwaitedJobs, TheResourcesTimeoutEndsTheWaitOfACopyThatHasLonger) {
  left_ms = 900'000;
  EXPECT_CALL(hypervisor, cancel_job(testing::_, job)).WillOnce([this] {
    job_ends_at_ms = left_ms;
    return Called{CallOutcome::ok, {}};
  });
  EXPECT_EQ(await(30'000).outcome, CallOutcome::ok);
  EXPECT_EQ(job_ends_at_ms, 890'000);
}

TEST_F(AwaitedJobs, OneThatCannotBeCancelledIsNotWaitedForWithoutEnd) {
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
