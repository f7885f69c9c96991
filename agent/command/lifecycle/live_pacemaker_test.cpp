// The commands of the Pacemaker that is installed, on a configuration in a file.

#include "agent/command/lifecycle/live_pacemaker.hpp"
#include "agent/command/lifecycle/take_over.hpp"
#include "agent/system/process/testing/command_folder.hpp"

#include <gmock/gmock.h>

#include <csignal>

namespace xvm::agent {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Pair;

class LivePacemakerTest : public CommandFolder {
 protected:
  void SetUp() override {
    if (::access("/usr/sbin/crm_diff", X_OK) != 0) GTEST_SKIP() << "Pacemaker is not installed";
    put("cib", R"(<cib crm_feature_set="3.0.14" validate-with="pacemaker-3.0" epoch="5"
 num_updates="3" admin_epoch="0"><configuration><crm_config/><nodes/><resources>
 <primitive id="web" class="ocf" provider="heartbeat" type="VirtualDomain"><instance_attributes
 id="w"><nvpair id="c" name="config" value="/srv/Gäste 1.xml"/></instance_attributes></primitive>
 </resources><constraints/></configuration><status/></cib>)",
        0600);
    ::setenv("CIB_file", at("cib").c_str(), 1);
  }
  void TearDown() override { ::unsetenv("CIB_file"); }

  LivePacemaker cluster{{.state_folder = path_ + "/state"}};
};

TEST_F(LivePacemakerTest, ChangesWhatItHasRead) {
  const std::string present = cluster.configuration();
  const auto plan = pacemaker::plan_take_over(present, {.admin = "/global/xvm"}, {});
  EXPECT_EQ(cluster.forecast(plan.begun).trouble, "");
  EXPECT_EQ(CrmClient{}.commit(present, plan.begun), "");
  const std::string now = cluster.configuration();
  EXPECT_THAT(now, HasSubstr("type=\"guest\""));
  ASSERT_TRUE(pacemaker::unfinished(now));
  EXPECT_EQ(CrmClient{}.commit(now, pacemaker::given_back(now)), "");
  const std::string back = cluster.configuration();
  EXPECT_EQ(CrmClient{}.commit(back, pacemaker::concluded(back)), "");
  EXPECT_THAT(cluster.configuration(), HasSubstr("type=\"VirtualDomain\""));
  EXPECT_THAT(cluster.configuration(), HasSubstr("value=\"/srv/Gäste 1.xml\""));
}

TEST_F(LivePacemakerTest, ChangesNothingThatSomebodyElseChangedMeanwhile) {
  const std::string present = cluster.configuration();
  const auto plan = pacemaker::plan_take_over(present, {.admin = "/global/xvm"}, {});
  ASSERT_EQ(CrmClient{}.commit(present, plan.begun), "");
  const std::string now = cluster.configuration();
  EXPECT_THAT(CrmClient{}.commit(present, plan.begun), HasSubstr("older than existing"));
  EXPECT_EQ(cluster.configuration(), now);
}

// As on a node that has just joined: the others would apply the change, and that one would not.
TEST_F(LivePacemakerTest, ChangesACopyThatHasCountedOtherStatusUpdates) {
  std::string present = cluster.configuration();
  present.insert(present.find("num_updates=\"") + std::string_view("num_updates=\"").size(), "7");
  const auto plan = pacemaker::plan_take_over(present, {.admin = "/global/xvm"}, {});
  EXPECT_EQ(CrmClient{}.commit(present, plan.begun), "");
  EXPECT_THAT(cluster.configuration(), HasSubstr("type=\"guest\""));
}

TEST_F(LivePacemakerTest, KeepsTheResourcesForPeople) {
  const std::string kept = cluster.save(cluster.configuration());
  EXPECT_THAT(kept, HasSubstr("/state/before-take-over-"));
  EXPECT_THAT(get(kept.substr(path_.size() + 1)), HasSubstr("<primitive id=\"web\""));
}

TEST_F(LivePacemakerTest, LetsSignalsWait) {
  ::kill(::getpid(), SIGPIPE);
  EXPECT_FALSE(cluster.is_told_to_end()) << "xvm take-over | head";
  ::kill(::getpid(), SIGTERM);
  EXPECT_TRUE(cluster.is_told_to_end());
  sigset_t asked{};
  ::sigemptyset(&asked);
  ::sigaddset(&asked, SIGTERM);
  int which = 0;
  ::sigwait(&asked, &which);
}

// As Pacemaker 2.1.5 answers.
TEST(Schedule, SaysWhereAllIsAndWhatWouldHappen) {
  const Schedule seen = read_schedule(R"(<pacemaker-result><cluster_status><nodes>
    <node name="n1" online="true" type="member"/><node name="n2" online="false" type="member"/>
    <node name="inside" online="true" type="remote" id_as_resource="app"/></nodes>
    <resources><resource id="ip" nodes_running_on="0"/><group id="g"><resource id="web">
    <node name="n1" id="1" cached="true"/></resource></group></resources></cluster_status>
    <actions><rsc_action action="restart" resource="web" source="n1"/>
    <rsc_action action="start" resource="app" node="n1" reason="unrunnable db start" blocked="true"/>
    <node_action task="fence" node="n2"/></actions></pacemaker-result>)");
  EXPECT_EQ(seen.trouble, "");
  EXPECT_THAT(seen.status.online_hosts(), ElementsAre("n1"));
  EXPECT_THAT(seen.status.places(), ElementsAre(Pair("web", ElementsAre("n1"))));
  EXPECT_THAT(seen.runnable(), ElementsAre(Pair("n2", "fence"), Pair("web", "restart")));
  EXPECT_THAT(read_schedule("crm_simulate: no").trouble, HasSubstr("cannot parse"));
  EXPECT_THAT(read_schedule("<pacemaker-result><cluster_status/></pacemaker-result>").runnable(),
              IsEmpty());
}

}  // namespace
}  // namespace xvm::agent
