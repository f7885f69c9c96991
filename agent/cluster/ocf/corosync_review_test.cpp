#include "agent/cluster/ocf/corosync_review.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::agent::pacemaker {

namespace {

using testing::ElementsAre;
using testing::Field;
using testing::HasSubstr;
using testing::IsEmpty;

std::string conf(int nodes, const std::string& quorum) {
  std::string text = "# two_node: 1\nquorum {\n  provider: corosync_votequorum\n" + quorum + "}\n";
  text += "nodelist {\n";
  for (int n = 1; n <= nodes; ++n) {
    text += "  node {\n    nodeid: " + std::to_string(n) + "\n  }\n";
  }
  return text + "}\n";
}

auto one(const std::string& text) { return ElementsAre(Field(&Deviation::text, HasSubstr(text))); }

TEST(ReviewOfCorosync, IsContentWithTwoNodesThatWaitForAll) {
  EXPECT_THAT(review_corosync(conf(2, "  two_node: 1\n")), IsEmpty());
  EXPECT_THAT(review_corosync(conf(2, "  two_node: 1\n  wait_for_all: 1\n")), IsEmpty());
}

TEST(ReviewOfCorosync, FindsTwoNodesThatCannotSurviveOneDeath) {
  EXPECT_THAT(review_corosync(conf(2, "")), one("two nodes without two_node: 1"));
}

TEST(ReviewOfCorosync, FindsANodeThatWouldFenceTheOtherAtItsBoot) {
  EXPECT_THAT(review_corosync(conf(2, "  two_node: 1\n  wait_for_all: 0\n")),
              one("wait_for_all: 0 with two nodes"));
}

TEST(ReviewOfCorosync, FindsThreeNodesThatAreToldThatTheyAreTwo) {
  EXPECT_THAT(review_corosync(conf(3, "  two_node: 1\n")), one("two_node: 1 with 3 nodes"));
}

TEST(ReviewOfCorosync, TakesAQuorumDeviceForAThirdVote) {
  EXPECT_THAT(review_corosync(conf(2, "  device {\n    model: net\n  }\n")), IsEmpty());
}

TEST(ReviewOfCorosync, IsSilentAboutThreeNodesAndAboutNothing) {
  EXPECT_THAT(review_corosync(conf(3, "")), IsEmpty());
  EXPECT_THAT(review_corosync(""), IsEmpty());
  EXPECT_THAT(review_corosync("}}}{{{"), IsEmpty());
}

TEST(FactsOfCorosync, HaveTheTimeToDetectADeadNode) {
  EXPECT_EQ(read_corosync(conf(2, "")).detection_ms, 6'600);
  EXPECT_EQ(read_corosync(conf(3, "")).detection_ms, 8'030);
  const std::string totem = "totem {\r\n token: 1000\r\n token_coefficient: 0\r\n}\r\n";
  EXPECT_EQ(read_corosync(totem + conf(16, "")).detection_ms, 2'200);
}

TEST(FactsOfCorosync, HaveASoleLink) {
  const auto link = [](const std::string& rings) {
    return read_corosync("nodelist {\nnode {\n" + rings + "}\n}\n").sole_link;
  };
  EXPECT_THAT(link("ring0_addr: a\n"), ElementsAre("a"));
  EXPECT_THAT(link("ring0_addr: a\nring1_addr: b\n"), IsEmpty());
}

TEST(ReviewOfCorosync, FindsTwoNodesWhoseSbdHasNoDisk) {
  EXPECT_THAT(review_corosync(conf(2, "  two_node: 1\n"), true), one("the other resets itself"));
  EXPECT_THAT(review_corosync(conf(2, "  device {\n  }\n"), true), IsEmpty());
  EXPECT_THAT(review_corosync(conf(3, ""), true), IsEmpty());
}

}  // namespace

}  // namespace xvm::agent::pacemaker
