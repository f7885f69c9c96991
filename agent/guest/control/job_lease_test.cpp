#include "agent/guest/control/job_lease.hpp"

#include "agent/system/files/testing/real_folder.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <fstream>

namespace xvm::agent {
namespace {

class LeaseOfJob : public RealFolder {
 protected:
  void SetUp() override { ASSERT_TRUE(folder.create().ok()); }

  LocalFolder folder{path_, "web"};
  JobLease lease{folder};
};

TEST_F(LeaseOfJob, ExpiresUnlessItIsRenewed) {
  ASSERT_EQ(lease.begin("n2"), "");
  for (const int minutes : {-1, 1}) {
    EXPECT_EQ(lease.kind(), jobs::Lease::migration);
    std::filesystem::last_write_time(
        folder.path() + "/job",
        std::filesystem::file_time_type::clock::now() + std::chrono::minutes(minutes));
    EXPECT_EQ(lease.kind(), jobs::Lease::none);
    lease.renew();
  }
}

TEST_F(LeaseOfJob, IsNotRenewedOnceAnActionHasEndedIt) {
  ASSERT_EQ(lease.begin(""), "");
  EXPECT_EQ(lease.kind(), jobs::Lease::shutdown);
  lease.await_and_end("", 600'000);
  lease.renew();
  EXPECT_EQ(lease.kind(), jobs::Lease::none);
}

TEST_F(LeaseOfJob, EndsWithItsBoot) {
  ASSERT_EQ(lease.begin("n2"), "");
  std::ofstream(folder.path() + "/job.boot") << "4f3c/1\n";
  lease.renew();
  EXPECT_TRUE(lease.record().is_void());
}

TEST_F(LeaseOfJob, WithoutABootCountsUntilItExpires) {
  std::ofstream(folder.path() + "/job") << "n2\n";
  EXPECT_EQ(lease.kind(), jobs::Lease::migration);
  std::filesystem::last_write_time(
      folder.path() + "/job",
      std::filesystem::file_time_type::clock::now() - std::chrono::minutes(1));
  lease.renew();
  EXPECT_TRUE(lease.record().is_void());
}

TEST_F(LeaseOfJob, EndsWhenTheTargetReportsTheGuestDown) {
  ASSERT_EQ(lease.begin("n2"), "");
  lease.note_target(jobs::TargetReport::down);
  EXPECT_EQ(lease.kind(), jobs::Lease::none);
  lease.end();
  EXPECT_EQ(lease.record().target, jobs::TargetReport::down);
  ASSERT_EQ(lease.begin("n2"), "");
  EXPECT_EQ(lease.kind(), jobs::Lease::migration);
}

}  // namespace
}  // namespace xvm::agent
