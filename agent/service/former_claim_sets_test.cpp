#include "agent/service/former_claim_sets.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

TEST(FormerClaimSets, WaitForEveryNodeThatCouldRunTheGuestEvenIfItIsDown) {
  const pacemaker::ClusterPicture picture{
      .nodes = {{"new"}, {"old"}, {"down", true}, {"voter", false, false}, {"barred"}},
      .active_on = {}};
  EXPECT_THAT(nodes_to_upgrade(picture, {"barred"}, {{"new", "1"}}),
              testing::ElementsAre("old", "down"));
}

}  // namespace
}  // namespace xvm::agent
