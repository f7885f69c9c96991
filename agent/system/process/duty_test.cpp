#include "agent/system/process/duty.hpp"

#include <gtest/gtest.h>

#include <optional>
#include <semaphore>

namespace xvm::agent {
namespace {

using namespace std::chrono_literals;
using Steps = std::counting_semaphore<>;

TEST(DutyOnItsThread, RecursAfterItsPause) {
  const auto steps = std::make_shared<Steps>(0);
  const Duty duty([steps] {
    steps->release();
    return 1ms;
  });
  for (int step = 0; step < 3; ++step) EXPECT_TRUE(steps->try_acquire_for(30s));
}

TEST(DutyOnItsThread, MissesNoWakeUpThatComesDuringAStep) {
  const auto begun = std::make_shared<Steps>(0);
  const auto may_end = std::make_shared<Steps>(0);
  const Duty duty([=] {
    begun->release();
    may_end->acquire();
    return Duty::until_woken;
  });
  ASSERT_TRUE(begun->try_acquire_for(30s));
  duty.wake();
  may_end->release(2);
  EXPECT_TRUE(begun->try_acquire_for(30s));
  EXPECT_FALSE(begun->try_acquire_for(50ms));
}

TEST(DutyOnItsThread, EndsWithoutWaitingForAStepThatHangs) {
  const auto begun = std::make_shared<Steps>(0);
  const auto may_end = std::make_shared<Steps>(0);
  std::optional<Duty> duty(std::in_place, [=] {
    begun->release();
    may_end->acquire();
    return 0ms;
  });
  ASSERT_TRUE(begun->try_acquire_for(30s));
  duty.reset();
  may_end->release();
  EXPECT_FALSE(begun->try_acquire_for(50ms));
}

}  // namespace
}  // namespace xvm::agent
