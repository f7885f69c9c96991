#include "model/node/quorum.hpp"

#include <gtest/gtest.h>

#include <array>

namespace xvm::node {
namespace {

const Votes three{.expected = 3, .total = 3, .quorum = 2, .members = {1, 1, 1}};
constexpr Voter self{.is_self = true};
constexpr Voter stays{};

TEST(AHostThatShutsDown, TakesTheQuorumAlongWithANodeThatMayStopCorosyncNext) {
  EXPECT_FALSE(takes_quorum_along(three, std::array{self, stays, stays}));
  EXPECT_TRUE(takes_quorum_along(three, std::array{self, Voter{.stops_pacemaker = true}, stays}));
}

TEST(AHostThatShutsDown, CountsNoRemoteNode) {
  constexpr Voter remote{.is_remote = true, .stops_pacemaker = true};
  EXPECT_FALSE(takes_quorum_along(three, std::array{self, stays, stays, remote}));
}

}  // namespace
}  // namespace xvm::node
