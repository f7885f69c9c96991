#include "model/placement/start_order.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace xvm::placement {
namespace {

bool waits_beside(const std::vector<RunningStart>& others, const RunningStart& own = {},
                  std::int64_t timeout_ms = 300'000) {
  return start_waits(own, timeout_ms, others);
}

TEST(StartOrder, YieldsOnlyToAHigherPriority) {
  EXPECT_TRUE(waits_beside({{0}, {1}}));
  EXPECT_TRUE(waits_beside({{0}}, {-1}));
  EXPECT_FALSE(waits_beside({{0}, {-1}}));
  EXPECT_FALSE(waits_beside({}));
}

TEST(StartOrder, DoesNotYieldToAStartThatIsStuck) {
  EXPECT_FALSE(waits_beside({{10, precedence_ms}}));
}

TEST(StartOrder, KeepsMostOfItsOwnTimeout) {
  EXPECT_FALSE(waits_beside({{10}}, {0, precedence_ms}));
  EXPECT_TRUE(waits_beside({{10}}, {0, 999}, 20'000));
  EXPECT_FALSE(waits_beside({{10}}, {0, 1'000}, 20'000));
}

}  // namespace
}  // namespace xvm::placement
