#include "agent/command/operations/rule_operations.hpp"

#include "agent/command/operations/testing/operated_cluster.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using placement::RuleKind;
using testing::HasSubstr;

using RuleOperation = OperatedCluster;

TEST_F(RuleOperation, ThatIsAWishGuidesAFailoverAndKeepsNoGuestDown) {
  cluster.add_third_node();
  cluster.add_guest("db", "n2");
  cluster.add_guest("toy", "n3");
  EXPECT_EQ(add_rule({RuleKind::apart, {"web-rs", "db"}}, order).error, "");
  EXPECT_FALSE(add_rule({RuleKind::apart, {"web-rs", "db"}}, order).has_changed);
  cluster.run("./happen -S --node-fail n1");
  EXPECT_EQ(cluster.node_of("web-rs"), "n3");
  cluster.run("./happen -S --node-fail n3");
  EXPECT_EQ(cluster.node_of("web-rs"), "n2");
}

TEST_F(RuleOperation, ThatAMigrationBreaksRebootsNoPartnerUnasked) {
  cluster.add_guest("db", "n2");
  cluster.add(R"(<primitive id="ip" class="ocf" provider="pacemaker" type="Dummy"/>)",
              R"(<rsc_colocation id="ip-with" rsc="ip" with-rsc="web-rs" score="INFINITY"/>)"
              R"(<rsc_colocation id="apart" rsc="web-rs" with-rsc="db" score="-20"/>)");
  cluster.run("./crm_resource -r db --meta -p allow-migrate -v false");
  order.is_dry_run = true;
  const auto refusal = [this] {
    ClusterOperation operation(order);
    operation.apply({.command = jobs::Command::migrate}, {"web-rs"}, "n2");
    return operation.outcome.error;
  };
  EXPECT_EQ(refusal(), "");
  cluster.run("./crm_resource -r ip --meta -p resource-stickiness -v 100");
  EXPECT_THAT(refusal(), HasSubstr("reboot db"));
}

TEST_F(RuleOperation, NeedsConsentForARebootAndRefusesAContradiction) {
  cluster.run("./crm_resource -r web-rs --meta -p allow-migrate -v false");
  const RuleOrder only{RuleKind::only, {"web-rs", "n2"}, true};
  EXPECT_THAT(add_rule(only, order).error, HasSubstr("would reboot web-rs"));
  cluster.set_managed("false");
  EXPECT_THAT(add_rule(only, order).error, HasSubstr("unmanaged"));
  cluster.set_managed("true");
  order.consent.reboot = true;
  EXPECT_THAT(to_text(add_rule(only, order)), HasSubstr("web-rs: running on n2"));
  EXPECT_THAT(add_rule({RuleKind::prefer, {"web-rs", "n1"}}, order).error,
              HasSubstr("contradicts 'web-rs must run only on n2'"));
  EXPECT_EQ(remove_rule(only, order).summary, "Removed: web-rs must run only on n2.");
  EXPECT_THAT(to_text(add_rule({RuleKind::prefer, {"web-rs", "n1"}}, order)), HasSubstr("not met"));
}

TEST_F(RuleOperation, NeverSetsStorageAgainstAGuestOnIt) {
  cluster.add(R"(<primitive id="fs" class="ocf" provider="pacemaker" type="Dummy"/>)", "");
  order.find_storage_losses = [](const Schedule&, const Schedule& goal) {
    const ScheduledAction* stop = goal.action_on("fs");
    if (stop == nullptr || stop->action != "stop") return std::vector<StorageLoss>{};
    return std::vector<StorageLoss>{{LossCause::lacks_rules, stop->from, "fs", "web", "web-rs"}};
  };
  const std::string before = cluster.configuration();
  for (const RuleOrder& rule : {RuleOrder{RuleKind::after, {"fs", "web-rs"}, true},
                                RuleOrder{RuleKind::apart, {"fs", "web-rs"}, true},
                                RuleOrder{RuleKind::apart, {"web-rs", "fs"}}})
    EXPECT_THAT(add_rule(rule, order).error, HasSubstr("web-rs has files or devices on fs"));
  EXPECT_EQ(cluster.configuration(), before);
  cluster.add_guest("db", "n2");
  const RuleOrder halves[] = {{RuleKind::after, {"fs", "db"}, true},
                              {RuleKind::after, {"db", "web-rs"}, true}};
  for (const int first : {0, 1}) {
    EXPECT_EQ(add_rule(halves[first], order).error, "");
    EXPECT_THAT(add_rule(halves[1 - first], order).error,
                HasSubstr("web-rs has files or devices on fs"));
    EXPECT_EQ(remove_rule(halves[first], order).error, "");
  }
  EXPECT_EQ(add_rule({RuleKind::after, {"web-rs", "fs"}, true}, order).error, "");
}

TEST_F(RuleOperation, KnowsTheSetsOfOtherToolsAndTheNearestName) {
  cluster.add_guest("db", "n2");
  cluster.add("", R"(<rsc_colocation id="spread" score="-INFINITY"><resource_set id="s">
    <resource_ref id="db"/><resource_ref id="web-rs"/></resource_set></rsc_colocation>)");
  EXPECT_THAT(add_rule({RuleKind::together, {"db", "web-rs"}}, order).error, HasSubstr("(spread)"));
  EXPECT_THAT(add_rule({RuleKind::apart, {"db", "web-rs"}}, order).error, HasSubstr("stronger"));
  EXPECT_THAT(add_rule({RuleKind::after, {"db", "web-r"}}, order).error, HasSubstr("mean web-rs?"));
  EXPECT_THAT(to_text(remove_rules({"sprea"}, order)), HasSubstr("mean spread?"));
}

}  // namespace
}  // namespace xvm::agent
