#include "agent/command/check/node_loss.hpp"

#include "agent/command/check/testing/quorumtool_status.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/pacemaker/lost_node.hpp"

#include <gmock/gmock.h>
#include <unistd.h>

namespace xvm::agent {
namespace {

using testing::ElementsAre;

TEST(NodeLoss, IsSimulatedForARemoteNodeToo) {
  const auto after = cib_after_each_loss(R"(<cib validate-with="pacemaker-3.0" have-quorum="1"
    epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config><cluster_property_set
    id="o"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="n1"/></nodes><resources>
    <primitive id="far" class="ocf" provider="pacemaker" type="remote"/>
    <primitive id="web" class="ocf" provider="ha-xvm" type="guest"/></resources><constraints>
    <rsc_location id="l" rsc="web" node="far" score="100"/></constraints></configuration><status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
    <lrm id="1"><lrm_resources><lrm_resource id="far" class="ocf" provider="pacemaker"
    type="remote"><lrm_rsc_op id="far_last_0" operation_key="far_start_0" operation="start"
    call-id="1" rc-code="0" op-status="0" interval="0" crm_feature_set="3.16.2"
    transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"
    op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/></lrm_resource></lrm_resources></lrm></node_state>
    <node_state id="far" uname="far" in_ccm="true" remote_node="true"/></status></cib>)");
  ASSERT_THAT(after, ElementsAre(testing::Key("far"), testing::Key("n1")));
  if (::access("/usr/sbin/crm_simulate", X_OK) != 0) GTEST_SKIP() << "no crm_simulate here";
  const Schedule schedule = CrmClient{}.schedule(after.at("far"), ScheduleDetail::scores);
  const auto web = std::ranges::find(schedule.actions, "web", &ScheduledAction::subject);
  ASSERT_NE(web, schedule.actions.end()) << schedule.trouble;
  EXPECT_EQ(web->to, "n1");
}

TEST(NodeLoss, EndsAHoldOfTheAgent) {
  const auto after = cib_after_each_loss(R"(<cib><configuration><resources><primitive id="web">
    <meta_attributes id="m"><nvpair id="web-is-managed.xvm-retry" name="is-managed" value="Off"/>
    </meta_attributes></primitive></resources></configuration><status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online"/></status></cib>)");
  EXPECT_THAT(after.at("n1"), testing::Not(testing::HasSubstr("is-managed")));
}

TEST(NodeLoss, DoesNotStopAGuestThatIsHeldOnANodeInStandby) {
  const auto findings = [](const char* meta) {
    ObservedCluster cluster{.guests = {{.resource = "web", .home = "n1", .nodes = {"n1", "n2"}}}};
    const CrmStatus status{
        .nodes = {{.name = "n1", .online = true, .standby = true}, {.name = "n2", .online = true}}};
    apply_losses({.cib = fmt::format(R"(<cib><configuration><resources>
                    <primitive id="f" class="stonith"/><primitive id="web"><meta_attributes>{}
                    </meta_attributes></primitive></resources></configuration></cib>)",
                                     meta),
                  .losses = {{"n1", {.status = status, .actions = {{"web", "move", "n2"}}}},
                             {"n2", {.status = status, .actions = {{"web", "stop"}}}}},
                  .quorum = votes(2, 2, 1, "2Node", "Name\n")},
                 cluster);
    std::string text;
    for (const CheckFinding& found : cluster.findings) text += found.text + "\n";
    return text;
  };
  using testing::HasSubstr;
  EXPECT_THAT(findings(""), HasSubstr("would stop it if n2 fails"));
  EXPECT_THAT(
      findings(R"(<nvpair id="web-is-managed.xvm-retry" name="is-managed" value="Off"/>)"),
      testing::AllOf(HasSubstr("it waits to leave n1"), testing::Not(HasSubstr("would stop it"))));
}

TEST(NodeLoss, KnowsAMoveThatIsNoMigrationAndAFencingThatHasFailed) {
  const auto outlook = [](const char* action, std::vector<std::string> failed_fencings) {
    ObservedCluster cluster{
        .nodes = {{"n1", {}}, {"n2", {}}},
        .guests = {
            {.resource = "web", .home = "n1", .nodes = {"n1", "n2"}, .migrates_live = true}}};
    const Schedule next{.actions = {{"web", action, "n2"}}};
    apply_losses({.cib = R"(<cib><configuration><resources><primitive id="f" class="stonith"/>
                    <primitive id="web"><meta_attributes><nvpair name="allow-migrate" value="true"/>
                    </meta_attributes></primitive></resources></configuration></cib>)",
                  .losses = {{"n1", next}},
                  .quorum = votes(2, 2, 1, "2Node", "Name\n"),
                  .standbys = {{"n1", next}},
                  .failed_fencings = std::move(failed_fencings)},
                 cluster);
    return judge_failovers(cluster).guests.at(0);
  };
  EXPECT_EQ(outlook("migrate", {}).migrates_live, true);
  EXPECT_EQ(outlook("move", {}).migrates_live, false);
  EXPECT_EQ(outlook("migrate", {"n2"}).recovers, Recovery::yes);
  EXPECT_EQ(outlook("migrate", {"n1"}).recovers, Recovery::unknown);
}

TEST(NodeLoss, KnowsThatPacemakerIgnoresTheNodeList) {
  const auto report = [](const std::string& home, const char* next, std::set<std::string> banned) {
    ObservedCluster cluster{
        .nodes = {{"n1", {}}, {"n2", {}}},
        .guests = {{.resource = "web", .home = home == "n3" ? "" : home, .nodes = {"n1", "n2"}}}};
    CrmStatus status{.resources = {{.id = "web", .nodes = {home}}}};
    for (const char* name : {"n1", "n2", "n3"})
      status.nodes.push_back({.name = name, .online = true});
    Schedule loss{.status = status, .actions = {{"web", "move", next}}};
    loss.banned["web"] = std::move(banned);
    apply_losses({.cib = R"(<cib><configuration><resources><primitive id="f" class="stonith"/>
                    <primitive id="web"><instance_attributes><nvpair name="nodelist" value="n1,n2"/>
                    </instance_attributes></primitive></resources></configuration></cib>)",
                  .losses = {{"n1", loss}},
                  .quorum = votes(3, 3, 2, "Quorate", "Name\n")},
                 cluster);
    return judge_failovers(cluster);
  };
  const auto advises_ban = testing::Contains(
      testing::Field(&CheckFinding::cure, testing::StartsWith("xvm rule add only web ")));
  EXPECT_EQ(report("n1", "n3", {}).guests.at(0).recovers, Recovery::unknown);
  EXPECT_EQ(report("n1", "n2", {}).guests.at(0).recovers, Recovery::yes);
  EXPECT_THAT(report("n1", "n2", {}).findings, advises_ban);
  EXPECT_THAT(report("n1", "n2", {"n3"}).findings, testing::Not(advises_ban));
  EXPECT_EQ(report("n3", "n3", {}).guests.at(0).runs_on, "n3");
}

TEST(NodeLoss, BlamesAFenceDeviceOnlyForABanOfItsOwn) {
  const auto blames_it = [](std::map<std::string, std::set<std::string>> banned) {
    ObservedCluster cluster{.guests = {{.resource = "web", .home = "n1", .nodes = {"n1", "n2"}}}};
    apply_losses({.cib = R"(<cib><configuration><resources><primitive id="f" class="stonith"/>
                    <primitive id="web"/></resources></configuration></cib>)",
                  .losses = {{"n1", Schedule{.banned = std::move(banned)}}},
                  .quorum = votes(2, 2, 1, "2Node", "Name\n")},
                 cluster);
    return std::ranges::any_of(cluster.findings, [](const CheckFinding& found) {
      return found.text.starts_with("n1 cannot be fenced");
    });
  };
  EXPECT_TRUE(blames_it({{"f", {"n2"}}}));
  EXPECT_FALSE(blames_it({{"f", {"n2"}}, {"web", {"n2"}}}));
}

TEST(NodeLoss, ASimulationThatFailedIsUnknown) {
  ObservedCluster cluster{.guests = {{.resource = "web", .home = "n1", .nodes = {"n1", "n2"}}}};
  apply_losses(
      {.cib =
           "<cib><configuration><resources><primitive id='web'/><primitive id='f' class='stonith'/>"
           "</resources></configuration></cib>",
       .losses = {{"n1", read_schedule("")}},
       .quorum = votes(2, 2, 1, "2Node", "Name\n")},
      cluster);
  EXPECT_EQ(judge_failovers(cluster).guests.at(0).recovers, Recovery::unknown);
}

TEST(NodeLoss, WarnsOfTheRebootOfAGuestOnAnotherNode) {
  const auto warns_of = [](const char* action) {
    ObservedCluster cluster{
        .guests = {{.resource = "web", .home = "n1", .nodes = {"n1", "n2", "n3"}}}};
    const ScheduledAction away{.subject = "web", .action = action, .to = "n3", .from = "n1"};
    apply_losses({.cib = "<cib><configuration><resources><primitive id='web'/></resources>"
                         "</configuration></cib>",
                  .losses = {{"n2", Schedule{.actions = {away}}}}},
                 cluster);
    return std::ranges::any_of(cluster.findings, [](const CheckFinding& found) {
      return found.text.starts_with("if n2 fails, it is shut down on n1 and boots on n3");
    });
  };
  EXPECT_TRUE(warns_of("move"));
  EXPECT_FALSE(warns_of("migrate"));
}

}  // namespace
}  // namespace xvm::agent
