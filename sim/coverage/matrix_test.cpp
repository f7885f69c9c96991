#include "sim/coverage/coverage.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::sim {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

const std::vector<Fact> facts{{"a row", {3, 0}}, {"another", {0, 0}}};

TEST(Coverage, ComplainsOfWhatNobodyReached) {
  EXPECT_THAT(complaints(facts, {}), ElementsAre("never reached: another"));
}

TEST(Coverage, AcceptsWhatIsExplained) {
  const std::array list{Unreachable{"another", "a reason"}};
  EXPECT_THAT(complaints(facts, list), IsEmpty());
}

TEST(Coverage, ComplainsOfAnExplanationThatIsNotTrueAnyMore) {
  const std::array list{Unreachable{"another", ""}, Unreachable{"a row", ""}};
  EXPECT_EQ(complaints(facts, list).size(), 1u);
}

TEST(Coverage, ComplainsOfAnExplanationOfNothing) {
  const std::array list{Unreachable{"another", ""}, Unreachable{"a misspelt row", ""}};
  EXPECT_EQ(complaints(facts, list).size(), 1u);
}

TEST(Coverage, GivesEveryExplanationAReason) {
  for (const Unreachable& u : unreachable()) EXPECT_FALSE(u.reason.empty()) << u.fact;
}

}  // namespace

}  // namespace xvm::sim
