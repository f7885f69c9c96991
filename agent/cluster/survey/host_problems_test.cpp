#include "agent/cluster/survey/host_problems.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

TEST(HostProblems, IncludeADrainOnlyOnceItIsForgotten) {
  CrmNode node;
  node.name = "n1";
  node.online = true;
  constexpr std::uint64_t hour_ms = 3'600'000;
  EXPECT_TRUE(problems_of(node, hour_ms, 24 * hour_ms).empty());
  EXPECT_THAT(texts_of(problems_of(node, hour_ms, 26 * hour_ms)),
              testing::ElementsAre(testing::HasSubstr("xvm undrain n1")));
}

TEST(HostProblems, IncludeANodeThatIsNotFencedYetAsCritical) {
  CrmNode node;
  node.name = "n1";
  node.unclean = true;
  const Problems found = problems_of(node, 0, 1);
  ASSERT_THAT(found, testing::SizeIs(1));
  EXPECT_EQ(found.front().type, ProblemType::node_unclean);
  EXPECT_EQ(found.front().severity, ProblemSeverity::critical);
}

TEST(HostProblems, AreListedOnceForAllGuestsAndAfterGraverOnes) {
  using enum ProblemType;
  const Problems list = in_one_list({{node_offline, "offline", "n2", "web"},
                                     {node_offline, "offline; no route", "n2", "db"},
                                     {down, "down", "", "db"}});
  EXPECT_EQ(list, (Problems{{down, "down", "", "db"}, {node_offline, "offline", "n2"}}));
}

}  // namespace
}  // namespace xvm::agent
