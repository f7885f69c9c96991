#include "model/storage/admin_lease.hpp"

#include <gtest/gtest.h>

namespace xvm::storage {
namespace {

TEST(LeaseOnAdmin, IsOutlastedOnlyByAStartThatNobodyWouldRepeat) {
  EXPECT_GT(admin_timeout_ms(Engine::gds, Method::start, 300'000), 90'000);
  EXPECT_EQ(admin_timeout_ms(Engine::gds, Method::start, 20'000), 10'000);
  EXPECT_EQ(admin_timeout_ms(Engine::gds, Method::stop, 300'000), 0);
  EXPECT_EQ(admin_timeout_ms(Engine::pacemaker, Method::start, 300'000), 0);
}

TEST(LeaseOnAdmin, ExplainsNoPromptOrOtherFailure) {
  EXPECT_TRUE(may_be_of_a_lease({Result::failed, Reason::admin_unreadable, NodeId::none}, 6'000));
  EXPECT_FALSE(may_be_of_a_lease({Result::failed, Reason::admin_unreadable, NodeId::none}, 40));
  EXPECT_FALSE(may_be_of_a_lease({Result::failed, Reason::peer_not_proven, NodeId::none}, 6'000));
}

}  // namespace
}  // namespace xvm::storage
