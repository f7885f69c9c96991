#include "agent/control/job_lease.hpp"

#include "agent/store/testing/real_folder.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>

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

}  // namespace
}  // namespace xvm::agent
