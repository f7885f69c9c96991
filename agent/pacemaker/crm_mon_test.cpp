#include "agent/pacemaker/crm_mon.hpp"
#include "agent/system/process/testing/command_folder.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {

namespace {

using testing::ElementsAre;

// As crm_mon 2.1.5 prints it, shortened.
constexpr const char* two_nodes = R"(<pacemaker-result api-version="2.25">
  <nodes>
    <node name="n1" online="true" pending="false" unclean="false" shutdown="true"/>
    <node name="n2" online="true" pending="false" unclean="false" shutdown="false"/>
    <node name="n3" online="true" pending="false" unclean="true" shutdown="false"/>
    <node name="n4" online="false" pending="false" unclean="false" shutdown="false"/>
  </nodes>
  <resources>
    <resource id="web" blocked="true" managed="false" failed="true">
      <node name="n1"/>
      <node name="n2"/>
    </resource>
    <group id="g">
      <resource id="db" blocked="false" managed="true" role="Starting"/>
    </group>
    <resource id="theirs" resource_agent="ocf:heartbeat:VirtualDomain"/>
  </resources>
  <node_history>
    <node name="n1">
      <resource_history id="web" migration-threshold="1000000"/>
      <resource_history id="db" migration-threshold="1000000" fail-count="1000000"/>
    </node>
    <node name="n2">
      <resource_history id="db" migration-threshold="3" fail-count="2"/>
    </node>
  </node_history>
</pacemaker-result>)";

TEST(CrmMon, TakesNoPendingNodeForOneInStandby) {
  const auto status = read_crm_status(R"(<result><nodes><node name="n1" standby="true"/>
    <node name="n2" standby="true" pending="true"/></nodes></result>)")
                          .value_or(CrmStatus{});
  ASSERT_EQ(status.nodes.size(), 2U);
  EXPECT_TRUE(status.nodes[0].standby);
  EXPECT_FALSE(status.nodes[1].standby);
}

CrmStatus sample_status() { return read_crm_status(two_nodes).value_or(CrmStatus{}); }

TEST(CrmStatus, TellsWhoTakesPartAndWhoLeaves) {
  const CrmStatus status = sample_status();
  std::vector<std::string> members;
  for (const char* name : {"n1", "n2", "n3", "n4", "n5"}) {
    if (status.is_member(name)) members.emplace_back(name);
  }
  ASSERT_THAT(members, ElementsAre("n1", "n2"));
  EXPECT_FALSE(status.node("n1")->takes_resources());
  EXPECT_TRUE(status.node("n2")->takes_resources());
}

TEST(CrmStatus, TellsWhatPacemakerDoesWithEachResource) {
  const CrmStatus status = sample_status();
  ASSERT_EQ(status.resources.size(), 3U);
  const CrmResource& web = *status.resource("web");
  EXPECT_THAT(web.nodes, ElementsAre("n1", "n2"));
  EXPECT_TRUE(web.blocked && web.failed && !web.managed && !web.is_pending());
  EXPECT_TRUE(status.resource("db")->is_pending());
  EXPECT_TRUE(status.is_banned("db", "n1"));
  EXPECT_FALSE(status.is_banned("db", "n2") || status.is_banned("web", "n1"));
}

TEST(CrmStatus, KnowsThatOneHardErrorBansANode) {
  const auto is_banned_after = [](const std::string& operation) {
    return read_crm_status(R"(<result><node_history><node name="n1">
      <resource_history id="web" migration-threshold="3" fail-count="1"><operation_history )" +
                           operation + "/></resource_history></node></node_history></result>")
        .value_or(CrmStatus{})
        .is_banned("web", "n1");
  };
  EXPECT_TRUE(is_banned_after(R"(task="monitor" rc="5")"));
  EXPECT_TRUE(is_banned_after(R"(task="monitor" rc="2")"));
  EXPECT_FALSE(is_banned_after(R"(task="monitor" rc="1")"));
  EXPECT_FALSE(is_banned_after(R"(task="monitor" rc="7")"));
  EXPECT_FALSE(is_banned_after(R"(task="probe" rc="5")"));
}

using RealCrmMon = CommandFolder;

TEST_F(RealCrmMon, TellsOfABanFromANodeThatHasOnlyProbed) {
  const std::string cib = put("cib", R"(
    <cib validate-with="pacemaker-3.9" crm_feature_set="3.16.2"
      admin_epoch="0" epoch="1" num_updates="0" have-quorum="1">
    <configuration><crm_config/><nodes><node id="1" uname="n1"/></nodes>
      <resources><primitive id="web" class="ocf" provider="ha-xvm" type="guest"/></resources>
      <constraints/></configuration>
    <status>
      <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1"><instance_attributes id="status-1">
        <nvpair id="count" name="fail-count-web#monitor_1000" value="INFINITY"/>
      </instance_attributes></transient_attributes>
      <lrm id="1"><lrm_resources><lrm_resource id="web" class="ocf" provider="ha-xvm" type="guest">
        <lrm_rsc_op id="web_last_0" operation="monitor" interval="0" call-id="1" rc-code="7"
          op-status="0" transition-key="1:1:7:00000000-0000-0000-0000-000000000000"/>
      </lrm_resource></lrm_resources></lrm>
    </node_state></status></cib>)",
                              0600);
  const std::string program =
      script("crm_mon", "CIB_file=" + cib + " exec " + crm_mon_path + R"( "$@")");
  const CrmMonAnswer answer = ask_with_all_fail_counts(60'000, program);
  EXPECT_TRUE(answer.status && answer.status->is_banned("web", "n1")) << answer.note;
}

TEST(CrmStatus, IsNoneWithoutXml) {
  EXPECT_FALSE(read_crm_status(""));
  EXPECT_FALSE(read_crm_status("crm_mon: Connection to cluster failed"));
}

}  // namespace

}  // namespace xvm::agent
