#include "agent/command/operations/rule_operations.hpp"

#include "agent/cluster/ocf/cib_review.hpp"
#include "agent/cluster/placement/free_room.hpp"
#include "agent/command/operations/testing/operated_cluster.hpp"
#include "agent/pacemaker/lost_node.hpp"
#include "agent/pacemaker/placement_edits.hpp"
#include "agent/pacemaker/rule_influence.hpp"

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

// web-rs runs on n1, and has an address. db runs on n2.
class RuleWithAddress : public OperatedCluster {
 protected:
  RuleWithAddress() {
    cluster.add_guest("db", "n2");
    cluster.add(R"(<primitive id="ip" class="ocf" provider="pacemaker" type="Dummy">
      <meta_attributes id="ip-meta"><nvpair id="ip-sticks" name="resource-stickiness" value="100"/>
      </meta_attributes></primitive>)",
                R"(<rsc_colocation id="ip-with" rsc="ip" with-rsc="web-rs" score="INFINITY"/>)");
  }
  std::string node_of_db_after_an_absence_of_n1() const {
    cluster.put_in_standby("n1");
    cluster.run("./happen -S && ./crm_attribute --node n1 --name standby --delete && ./happen -S");
    return cluster.node_of("db");
  }
};

TEST_F(RuleWithAddress, MovesNoPartnerOnceItIsBroken) {
  EXPECT_EQ(add_rule({RuleKind::apart, {"web-rs", "db"}}, order).error, "");
  EXPECT_EQ(node_of_db_after_an_absence_of_n1(), "n2");
}

TEST_F(RuleWithAddress, MovesNoGuestAtTheEndOfAChainWhenTheMiddleOneStops) {
  // Without that, crm_diff makes patches of an old format, which cannot remove an attribute.
  cluster.run(R"(sed -i 's/<cib /&crm_feature_set="3.16.1" /' cib)");
  cluster.add_third_node();
  cluster.add_guest("last", "n3");
  for (const bool is_mandatory : {false, true}) {
    EXPECT_EQ(add_rule({RuleKind::apart, {"web-rs", "db"}, is_mandatory}, order).error, "");
    EXPECT_EQ(add_rule({RuleKind::apart, {"db", "last"}, true}, order).error, "");
    cluster.run(
        "./crm_resource -r db --meta -p target-role -v Stopped && ./happen -S && ./happen -S");
    EXPECT_EQ(cluster.node_of("last"), "n3");
    cluster.run("./crm_resource -r db --meta -p target-role -v Started && ./happen -S");
  }
  EXPECT_EQ(remove_rule({RuleKind::apart, {"db", "last"}}, order).error, "");
  EXPECT_THAT(cluster.configuration(), testing::Not(HasSubstr("xvm-stickiness")));
}

TEST_F(RuleWithAddress, ThatAnEarlierVersionHasStoredIsCorrected) {
  cluster.add("", R"(<rsc_colocation id="xvm-rule-x" rsc="web-rs" with-rsc="db" score="-20"/>)");
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string(cluster.run("cat cib").c_str()));
  const pugi::xml_node configuration = cib.child("cib").child("configuration");
  const auto warns = [&] {
    return std::ranges::any_of(pacemaker::review_cluster(configuration), [](const auto& one) {
      return one.text.find("can move or reboot db") != std::string::npos;
    });
  };
  EXPECT_TRUE(warns());
  pacemaker::write_edits(configuration, {.attributes = pacemaker::influence_edits(configuration)});
  EXPECT_FALSE(warns());
  EXPECT_TRUE(pacemaker::influence_edits(configuration).empty());
  EXPECT_EQ(node_of_db_after_an_absence_of_n1(), "n1")
      << "Pacemaker no longer needs the correction";
}

TEST_F(RuleOperation, ThatCannotBeMetChangesNothingWhenItIsAddedAgain) {
  cluster.run("sed -i s/pacemaker-3.0/pacemaker-3.7/ cib");
  cluster.add_guest("db", "n1");
  cluster.add("", R"(<rsc_colocation id="xvm-rule-web-rs-apart-db" rsc="web-rs" with-rsc="db"
                     score="-20" influence="false"/>)");
  cluster.put_in_standby("n2");
  const Outcome in_vain = add_rule({RuleKind::apart, {"web-rs", "db"}}, order);
  EXPECT_EQ(in_vain.error, "");
  EXPECT_FALSE(in_vain.has_changed);
  EXPECT_THAT(to_text(in_vain), HasSubstr("is not met now"));
}

TEST_F(RuleOperation, ThatIsAWishMovesNoPartnerForAnAddressThatIsAddedLater) {
  cluster.add_guest("db", "n2");
  EXPECT_EQ(add_rule({RuleKind::apart, {"web-rs", "db"}}, order).error, "");
  EXPECT_THAT(cluster.run("cat cib"), HasSubstr(R"(validate-with="pacemaker-3.6")"));
  cluster.put_in_standby("n1");
  cluster.run("./happen -S && ./crm_attribute --node n1 --name standby --delete");
  cluster.add(R"(<primitive id="ip" class="ocf" provider="pacemaker" type="Dummy">
    <meta_attributes id="ip-meta"><nvpair id="ip-sticks" name="resource-stickiness" value="100"/>
    </meta_attributes></primitive>)",
              R"(<rsc_colocation id="ip-with" rsc="ip" with-rsc="web-rs" score="INFINITY"/>)");
  cluster.run("./happen -S");
  EXPECT_EQ(cluster.node_of("db"), "n2");
}

TEST_F(RuleOperation, ThatIsAWishLeavesItsNodeAsALastResort) {
  cluster.add_third_node();
  cluster.add_guest("db", "n2");
  EXPECT_EQ(add_rule({RuleKind::apart, {"web-rs", "db"}}, order).error, "");
  const auto is_last_resort = [this] {
    const std::string lost = cib_after_each_loss(cluster.run("cat cib")).at("n1");
    pugi::xml_document cib;
    EXPECT_TRUE(cib.load_string(lost.c_str()));
    return FreeRoom(cib.child("cib").child("configuration"))
        .is_last_resort("web-rs", "n2", order.crm.schedule(lost, ScheduleDetail::scores));
  };
  EXPECT_TRUE(is_last_resort());
  cluster.prefer("n2", "-5");
  EXPECT_FALSE(is_last_resort());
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
