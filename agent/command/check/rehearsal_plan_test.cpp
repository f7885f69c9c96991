#include "agent/command/check/rehearsal_plan.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::ElementsAre;

class Rehearsal : public testing::Test {
 protected:
  Rehearsal() {
    web.guest = {.resource = "web", .home = "n1", .nodes = {"n1", "n2"}, .migrates_live = true};
    web.config.failover = FailoverType::migrate_live;
    web.stand_in = StandIn{.kind = "k"};
    scope = {{&web}, {"n1", "n2"}, {}, true};
  }
  CheckReport report_after(const NodeTrials& trials) const {
    ObservedCluster cluster{.nodes = {{"n1", {}}, {"n2", {}}}, .guests = {web.guest}};
    apply_trials(scope, trials, cluster);
    return judge_failovers(cluster);
  }
  Recovery recovery_after(const std::vector<Trial>& on_n2) const {
    return report_after({{"n2", on_n2}}).guests.at(0).recovers;
  }

  InquiredGuest web;
  RehearsalScope scope;
};

TEST_F(Rehearsal, IsSharedByEqualGuestsAndGoesAlongEveryPair) {
  scope.guests.push_back(&web);
  const RehearsalOrder order = rehearsal_for("n2", scope);
  ASSERT_EQ(order.stand_ins.size(), 1);
  EXPECT_THAT(order.stand_ins[0].targets, ElementsAre("n1"));
  EXPECT_THAT(order.fence_targets, ElementsAre("n1"));
}

TEST_F(Rehearsal, SendsEachKindAroundARingAndEachSettingAlongEveryPair) {
  web.guest.nodes = {"n1", "n2", "n3", "n4"};
  InquiredGuest db = web;
  InquiredGuest mail = web;
  db.stand_in = StandIn{.kind = "other"};
  mail.stand_in = StandIn{.kind = "tls", .settings = "PEER_URI=qemu://%n/system"};
  scope = {{&web, &db, &mail}, {"n1", "n2", "n3", "n4"}};
  const std::vector<StandIn> fewest = rehearsal_for("n1", scope).stand_ins;
  EXPECT_THAT(fewest.at(0).targets, ElementsAre("n2", "n3"));
  EXPECT_THAT(fewest.at(1).targets, ElementsAre("n4"));
  EXPECT_THAT(fewest.at(2).targets, ElementsAre("n2", "n3", "n4"));

  NodeTrials trials{
      {"n1", {{TrialType::start, "former kind", "", "hook"}}}, {"n2", {}}, {"n3", {}}};
  EXPECT_TRUE(needs_all_routes(scope, trials)) << "n4 has not taken part";
  trials["n4"] = {{TrialType::migration, "other", "n3"}};
  EXPECT_FALSE(needs_all_routes(scope, trials));
  trials["n4"][0].failure = "no route";
  EXPECT_TRUE(needs_all_routes(scope, trials));
  EXPECT_THAT(stand_ins_for("n1", scope, Routes::all).at(1).targets, ElementsAre("n2", "n3", "n4"));
}

TEST_F(Rehearsal, SaysWhatItCouldNotTryAndWhichToolDoesNotRun) {
  web.needs = {{HostNeed::Kind::bridge, "br0"}};
  const CheckReport report =
      report_after({{"n2", {{TrialType::network, "bridge br0", "", "it filters VLANs"}}}});
  EXPECT_THAT(report.findings.at(0).text, testing::StartsWith("not tried whether bridge br0"));
  EXPECT_EQ(recovery_after({{TrialType::tools, "", "", "cibadmin: not found"}}), Recovery::no);
}

TEST_F(Rehearsal, CountsOnlyForTheKindThatWasTriedAndOnAllNodes) {
  const Trial started{TrialType::start, "k", "", "", 86'400};
  EXPECT_THAT(report_after({{"n1", {started}}}).not_rehearsed, ElementsAre("web"));
  EXPECT_EQ(report_after({{"n1", {started}}, {"n2", {started}}}).rehearsed, "1970-01-02T00:00:00Z");
  EXPECT_EQ(recovery_after({{TrialType::start, "former kind", "", "hook"}}), Recovery::yes);
  EXPECT_EQ(recovery_after({{TrialType::start, "k", "", "hook"}}), Recovery::no);
  scope.dependencies["web"] = {"bridge"};
  EXPECT_EQ(recovery_after({{TrialType::start, "k", "", "no bridge"}}), Recovery::unknown);
  EXPECT_EQ(recovery_after({{TrialType::dependency, "bridge", "", "no eth7"}}), Recovery::no);
}

TEST_F(Rehearsal, TellsAFailedMigrationFromAFailedRecovery) {
  const CheckReport report =
      report_after({{"n1", {{TrialType::migration, "k", "n2", "no route"}}}});
  EXPECT_EQ(report.guests.at(0).migrates_live, false);
  EXPECT_EQ(report.guests.at(0).recovers, Recovery::yes);
}

TEST_F(Rehearsal, BlamesTheNodeWhoseStorageIsNotThatOfTheRunningGuest) {
  web.disks = {{DiskSharing::Kind::shared, "/srv/web.img"}};
  const Trial seen{TrialType::storage, "/srv", "marker", ""};
  const Trial unseen{TrialType::storage, "/srv", "marker", "No such file"};
  const auto recovery = [this](const Trial& on_n1, const Trial& on_n2) {
    return report_after({{"n1", {on_n1}}, {"n2", {on_n2}}}).guests.at(0).recovers;
  };
  EXPECT_EQ(recovery(seen, seen), Recovery::yes);
  EXPECT_EQ(recovery(seen, unseen), Recovery::no);
  EXPECT_EQ(recovery(unseen, seen), Recovery::no);
}

TEST_F(Rehearsal, WarnsOfANetworkOnWhichTwoNodesHaveTriedInVain) {
  web.needs = {{HostNeed::Kind::bridge, "br0"}};
  EXPECT_THAT(rehearsal_for("n1", scope).networks.at(0).peers, ElementsAre("n2"));
  const Trial unheard{TrialType::network, "bridge br0", "n2", "no broadcast"};
  EXPECT_TRUE(is_all_clear(report_after({{"n1", {unheard}}})));
  EXPECT_FALSE(is_all_clear(
      report_after({{"n1", {unheard}}, {"n2", {{TrialType::network, "bridge br0", "n1"}}}})));
}

TEST_F(Rehearsal, NeedsOneFenceDeviceThatWorks) {
  const Trial broken{TrialType::fencing, "n1", "ipmi", "wrong password"};
  EXPECT_EQ(recovery_after({broken}), Recovery::no);
  EXPECT_EQ(recovery_after({broken, {TrialType::fencing, "n1", "pdu", ""}}), Recovery::yes);
  EXPECT_EQ(recovery_after({{TrialType::fencing, "n1", "", "none lists it"}}), Recovery::no);
}

}  // namespace
}  // namespace xvm::agent
