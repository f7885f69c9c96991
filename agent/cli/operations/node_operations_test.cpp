#include "agent/cli/operations/node_operations.hpp"

#include "agent/cli/operations/testing/operated_cluster.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::HasSubstr;
using testing::Not;

class NodeOperation : public OperatedCluster {
 protected:
  static DrainOrder drain_of_n1(Leaving how) {
    DrainOrder drain;
    drain.plan.node = "n1";
    drain.plan.guests.push_back({.resource = "web-rs", .how = how, .from = "n1", .to = "n2"});
    return drain;
  }
};

TEST_F(NodeOperation, BringsBackWhatADrainSentAway) {
  EXPECT_THAT(to_text(drain_node(drain_of_n1(Leaving::moves), order)),
              HasSubstr("web-rs: running on n2\nn1 runs no cluster resource: safe to reboot"));
  EXPECT_THAT(to_text(undrain_node("n1", false, order)), HasSubstr("web-rs: running on n1"));
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("xvm-drained-from")));
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("cli-prefer")));
}

TEST_F(NodeOperation, CostsNoGuestWithoutConsent) {
  EXPECT_THAT(drain_node(drain_of_n1(Leaving::boots), order).error, HasSubstr("--allow-reboot"));
  EXPECT_THAT(drain_node(drain_of_n1(Leaving::ends), order).error, HasSubstr("--allow-stop"));
  EXPECT_THAT(status(), Not(HasSubstr("standby")));
}

TEST_F(NodeOperation, CallsNoNodeSafeToRebootThatHasAGuestOrThatQuorumNeeds) {
  cluster.set_managed("false");
  DrainOrder drain = drain_of_n1(Leaving::stays);
  EXPECT_THAT(drain_node(drain, order).summary, HasSubstr("NOT safe"));
  cluster.set_managed("true");
  cluster.run("./happen -S");
  drain.costs_quorum = true;
  EXPECT_THAT(drain_node(drain, order).summary, HasSubstr("NOT safe to reboot until quorum"));
}

}  // namespace
}  // namespace xvm::agent
