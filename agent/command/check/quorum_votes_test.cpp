#include "agent/command/check/quorum_votes.hpp"

#include "agent/command/check/testing/quorumtool_status.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

TEST(Quorum, NeedsANodeWhenNoVoteIsToSpare) {
  const char* two = "Name\n 1 1 n1 (local)\n 2 1 n2\n";
  EXPECT_THAT(nodes_that_quorum_needs(votes(2, 2, 1, "2Node Quorate", two)), IsEmpty());
  EXPECT_THAT(nodes_that_quorum_needs(votes(3, 2, 2, "Quorate", two)), ElementsAre("n1", "n2"));
  EXPECT_THAT(nodes_that_quorum_needs(votes(2, 2, 2, "AutoTieBreaker", two)), ElementsAre("n1"));
  const char* with_device = "Qdevice Name\n 1 1 A,V,NMW n1\n 2 1 A,V,NMW n2\n 0 1 Qdevice\n";
  EXPECT_THAT(nodes_that_quorum_needs(votes(3, 3, 2, "Qdevice", with_device)), IsEmpty());
  EXPECT_THAT(nodes_that_quorum_needs(votes(3, 2, 2, "Qdevice", with_device)),
              ElementsAre("n1", "n2"));
}

TEST(Quorum, MayNeedANodeOnceOthersAreGone) {
  for (const char* members : {"Name\n 1 1 n1.lan\n 2 1 n2.lan\n 3 1 n3.lan\n",
                              "Name\n 1 1 10.0.0.1\n 2 1 10.0.0.2\n 3 1 10.0.0.3\n"}) {
    EXPECT_FALSE(quorum_may_need(votes(3, 3, 2, "Quorate", members), "n2"));
    EXPECT_TRUE(quorum_may_need(votes(3, 3, 2, "Quorate", members), "n2", {"n1"}));
  }
  const std::string four =
      votes(4, 4, 3, "AutoTieBreaker", "Name\n 1 1 n1\n 2 1 n2\n 3 1 n3\n 4 1 n4\n");
  EXPECT_FALSE(quorum_may_need(four, "n3", {"n4", "remote"}));
  EXPECT_TRUE(quorum_may_need(four, "n3", {"n1"}));
  EXPECT_FALSE(quorum_may_need(four, "remote", {"n1", "n2"}));
}

bool quorum_ends_without(const std::string& status, std::size_t members) {
  return node::quorum_ends_without(votes_in(status), members);
}

TEST(Quorum, EndsOnlyWhereThatIsCertain) {
  const char* two = "Name\n 1 1 n1\n 2 1 n2\n";
  const char* three = "Name\n 1 1 n1\n 2 1 n2\n 3 1 n3\n";
  EXPECT_FALSE(quorum_ends_without(votes(3, 3, 2, "Quorate", three), 1));
  EXPECT_TRUE(quorum_ends_without(votes(3, 3, 2, "Quorate", three), 2));
  EXPECT_TRUE(quorum_ends_without(votes(3, 2, 2, "Quorate", two), 1));
  EXPECT_FALSE(quorum_ends_without(votes(2, 2, 1, "2Node Quorate", two), 1));
  EXPECT_FALSE(quorum_ends_without(votes(2, 2, 2, "AutoTieBreaker", two), 1));
  EXPECT_FALSE(quorum_ends_without(votes(3, 3, 2, "LastManStanding", three), 2));
  EXPECT_FALSE(quorum_ends_without(votes(4, 4, 3, "Quorate", "Name\n 1 3 n1\n 2 1 n2\n"), 1));
  EXPECT_FALSE(quorum_ends_without("", 3));
}

}  // namespace
}  // namespace xvm::agent
