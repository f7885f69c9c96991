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

TEST_F(NodeOperation, TellsWhetherTheGuestOfAnotherAgentWasRebooted) {
  const auto warnings_of_drain = [&] {
    DrainOrder drain = drain_of_n1(Leaving::moves);
    drain.plan.guests.push_back({.resource = "vd", .how = Leaving::moves, .from = "n1"});
    return drain_node(drain, order).warnings;
  };
  add_virtual_domain();
  EXPECT_THAT(warnings_of_drain(), testing::IsEmpty());
  EXPECT_EQ(undrain_node("n1", true, order).error, "");
  cluster.run("./crm_resource -r vd --meta -p allow-migrate -v false");
  EXPECT_THAT(warnings_of_drain(), testing::ElementsAre("vd was rebooted"));
}

TEST_F(NodeOperation, DoesNotClaimToEndAStandbyThatThereWasNot) {
  cluster.put_in_standby("n1");
  cluster.run("./happen -S");
  EXPECT_EQ(undrain_node("n2", true, order).summary, "n2 was not in standby. In standby: n1.");
  EXPECT_EQ(undrain_node("n1", true, order).summary, "n1 is no longer in standby.");
  EXPECT_EQ(undrain_node("n1", true, order).summary, "n1 was not in standby.");
}

TEST_F(NodeOperation, CostsNoGuestWithoutConsent) {
  EXPECT_THAT(drain_node(drain_of_n1(Leaving::boots), order).error, HasSubstr("--allow-reboot"));
  EXPECT_THAT(drain_node(drain_of_n1(Leaving::ends), order).error, HasSubstr("--allow-stop"));
  EXPECT_THAT(status(), Not(HasSubstr("standby")));
}

TEST_F(NodeOperation, CallsNoNodeSafeToRebootThatHasAGuestOrThatQuorumNeeds) {
  cluster.set_managed("false");
  DrainOrder drain = drain_of_n1(Leaving::stays);
  EXPECT_THAT(drain_node(drain, order).summary,
              testing::AllOf(HasSubstr("NOT safe"), Not(HasSubstr("--allow-reboot"))));
  cluster.set_managed("true");
  cluster.run("./happen -S");
  drain.costs_quorum = true;
  EXPECT_THAT(drain_node(drain, order).summary, HasSubstr("NOT safe to reboot until quorum"));
}

}  // namespace
}  // namespace xvm::agent
