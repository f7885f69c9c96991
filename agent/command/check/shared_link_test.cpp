#include "agent/command/check/shared_link.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

class CorosyncLink : public testing::Test {
 protected:
  CorosyncLink() { guest.config.failover = FailoverType::migrate_live; }
  bool is_shared() const { return !review_shared_link(link, {guest}).empty(); }

  std::vector<std::string> link{"192.0.2.1", "192.0.2.2"};
  InquiredGuest guest{
      .nodes = {{"192.0.2.1", "qemu:///system", true}, {"192.0.2.2", "qemu://192.0.2.2/system"}}};
};

TEST_F(CorosyncLink, IsSharedByMigrationsToItsAddresses) {
  EXPECT_TRUE(is_shared());
  guest.config.migrate_uri = "tcp://198.51.100.2";
  EXPECT_FALSE(is_shared());
}

TEST_F(CorosyncLink, IsNotFilledByALimitedMigration) {
  guest.config.migration.bandwidth_mib_s = 50;
  EXPECT_FALSE(is_shared());
}

TEST_F(CorosyncLink, MayBeSharedIfThereIsASecond) {
  link.clear();
  EXPECT_FALSE(is_shared());
}

}  // namespace
}  // namespace xvm::agent
