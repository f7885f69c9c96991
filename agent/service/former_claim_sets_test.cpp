#include "agent/service/former_claim_sets.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

TEST(FormerClaimSets, WaitForEveryNodeThatCouldRunTheGuestEvenIfItIsDown) {
  const CrmStatus status{.nodes = {{.name = "new"},
                                   {.name = "old"},
                                   {.name = "down", .online = false, .unclean = false},
                                   {.name = "voter", .can_be_hypervisor = false},
                                   {.name = "barred"}}};
  const char* constraints =
      "<constraints><rsc_location rsc='web' node='barred' score='-INFINITY' "
      "resource-discovery='never'/></constraints>";
  EXPECT_THAT(nodes_to_upgrade(status, "web", constraints, {{"new", "1"}}),
              testing::ElementsAre("old", "down"));
}

}  // namespace
}  // namespace xvm::agent
