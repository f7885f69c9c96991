#include "model/node/membership.hpp"

#include <gtest/gtest.h>

namespace xvm::node {
namespace {

constexpr NodeId source{0};
constexpr NodeId target{1};
constexpr Claim arrived{.epoch = 3, .state = ClaimState::held, .owner = target, .other = source};

TEST(Membership, IsNotAskedForToConfirmAMigrationThatHasEnded) {
  EXPECT_TRUE(confirms_migration(Method::hand_over, arrived, source, true));
  EXPECT_TRUE(confirms_migration(Method::take_over, arrived, target, false));
  EXPECT_TRUE(confirms_migration(Method::stop, arrived, source, true));
}

TEST(Membership, IsAskedForWhateverMayActOnTheGuest) {
  EXPECT_FALSE(confirms_migration(Method::start, arrived, target, true));
  EXPECT_FALSE(confirms_migration(Method::stop, arrived, target, true));
  EXPECT_FALSE(confirms_migration(Method::hand_over, arrived, target, true));
  EXPECT_FALSE(confirms_migration(Method::stop, arrived, source, false));
  Claim paused = arrived;
  paused.resume_owed = true;
  EXPECT_FALSE(confirms_migration(Method::take_over, paused, target, true));
  EXPECT_FALSE(confirms_migration(Method::stop, paused, source, true));
}

}  // namespace
}  // namespace xvm::node
