#include "agent/cluster/controller/node_controller.hpp"

#include "agent/cluster/controller/testing/controlled_cluster.hpp"
#include "agent/cluster/ocf/new_hold.hpp"
#include "agent/guest/history/request.hpp"
#include "model/jobs/change.hpp"
#include "model/text/json_parse.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using node::Hold;
using testing::HasSubstr;
using testing::Not;

class Controller : public ControlledCluster {
 protected:
  void hold() const { EXPECT_EQ(pacemaker::take_hold(crm, {"web-rs"}).error, ""); }
  bool stays_held(Seen there = Seen::unknown) {
    access.observe = [there](auto&&...) { return there; };
    EXPECT_EQ(review(node::HoldPurpose::retry), "");
    return marks().holds.contains("web-rs");
  }
  void stop_pacemaker_on_n1() const {
    cluster.run(R"(sed -i '/"fencing"/s/false/true/; /node_state id="1"/{s/"online"/"offline"/;)"
                R"(s/"member"/"down"/g}' cib)");
  }
};

TEST_F(Controller, RefreshesAFailedGuestBeforeItsHoldEnds) {
  const std::string before = cluster.configuration();
  hold();
  cluster.fail();
  EXPECT_THAT(cluster.run("./crm_mon -1"), HasSubstr("unmanaged"));
  EXPECT_FALSE(stays_held());
  EXPECT_EQ(cluster.said(), "--refresh --resource web-rs --force\n");
  EXPECT_EQ(cluster.configuration(), before);
}

TEST_F(Controller, KeepsAHoldWhileAnActionRuns) {
  hold();
  cluster.begin_action();
  EXPECT_THAT(review(node::HoldPurpose::retry, 0), HasSubstr("still busy"));
  EXPECT_TRUE(marks().holds.contains("web-rs"));
}

TEST_F(Controller, GivesAnAdministratorsIsManagedBack) {
  cluster.set_managed("true");
  const std::string before = cluster.configuration();
  hold();
  EXPECT_THAT(cluster.run("./crm_mon -1"), HasSubstr("unmanaged"));
  EXPECT_FALSE(stays_held());
  EXPECT_EQ(cluster.configuration(), before);
}

TEST_F(Controller, LeavesAGuestUnmanagedThatAnAdministratorWantsSoBeforeOrAfterTheHold) {
  for (const bool was_first : {true, false}) {
    cluster.set_managed(was_first ? "false" : "true");
    hold();
    if (!was_first) cluster.set_managed("false");
    EXPECT_EQ(review(node::HoldPurpose::retry), "");
    EXPECT_THAT(cluster.configuration(), HasSubstr(R"(name="is-managed" value="false")"));
  }
}

TEST_F(Controller, EndsNoHoldAfterTheConfigurationOrTheMembersHaveChanged) {
  hold();
  const std::string before = get("cib");
  for (const bool has_left : {false, true}) {
    put("cib", before, 0600);
    const CibSnapshot s(crm, before);
    jobs::Configuration released = s.configuration;
    released.holds = {{0, Hold::none}};
    has_left ? stop_pacemaker_on_n1() : cluster.put_in_standby("n2");
    EXPECT_NE(change_cib(crm, [&] { return s.change_to(released); }), "");
    EXPECT_TRUE(marks().holds.contains("web-rs"));
  }
}

TEST_F(Controller, KeepsAGuestThatWouldMoveAfterACancellationUntilItsNodeIsGone) {
  hold();
  cluster.put_in_standby("n1");
  EXPECT_TRUE(fulfils("cancel n1 n2"));
  EXPECT_TRUE(stays_held());
  EXPECT_EQ(marks().holds["web-rs"], Hold::stay);
  stop_pacemaker_on_n1();
  cluster.run(R"(./cibadmin --delete --xpath '//node_state[@id="1"]/lrm')");
  EXPECT_FALSE(stays_held());
}

TEST_F(Controller, GetsNoNodeFencedWherePacemakerWasStopped) {
  cluster.add("<primitive id='fence' class='stonith' type='fence_any'/>",
              "<rsc_location id='at' rsc='fence' node='n2' score='INFINITY'/>");
  hold();
  stop_pacemaker_on_n1();
  EXPECT_TRUE(stays_held());
  EXPECT_TRUE(stays_held(Seen::executing));
  cluster.command("crm_resource", "true");  // its refresh would bring n1 back
  EXPECT_FALSE(stays_held(Seen::defined));
  EXPECT_THAT(cluster.run("./crm_simulate -x cib -R"), Not(HasSubstr("Fence")));
  cluster.run("./happen -S");
  EXPECT_EQ(cluster.node_of("web-rs"), "n2");
}

TEST_F(Controller, RemovesOurConstraintOnlyAfterItsMove) {
  cluster.ask_for_migration();
  EXPECT_FALSE(fulfils("settle n1 -", 0));
  EXPECT_THAT(cluster.configuration(), HasSubstr("cli-prefer"));
  cluster.run("./crm_resource --wait");
  EXPECT_TRUE(fulfils("settle n1 -"));
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("cli-prefer")));
}

TEST_F(Controller, LeavesTheConstraintOfAnAdministratorsMove) {
  cluster.ask_for_migration();
  cluster.run("./crm_resource -r web-rs --move --node n2 && ./crm_resource --wait");
  EXPECT_TRUE(fulfils("settle n1 -"));
  EXPECT_THAT(cluster.configuration(), HasSubstr("cli-prefer"));
}

TEST_F(Controller, LeavesItsConstraintToTheAdministratorIfTheGuestWouldGoBack) {
  cluster.prefer("n1", "1000");
  cluster.ask_for_migration();
  cluster.run("./crm_resource --wait");
  EXPECT_TRUE(fulfils("settle n1 -"));
  EXPECT_THAT(cluster.configuration(), HasSubstr(R"(node="n2" score="INFINITY")"));
}

TEST_F(Controller, StoresARequestThatPacemakerGivesBackWhole) {
  own_request() = {.user = "root", .node = "n2", .at_ms = 1, .reason = "größer \"日本語\" <&>"};
  const CibSnapshot s(crm, get("cib"));
  const jobs::PlannedChange plan =
      plan_change(s, {.command = jobs::Command::stop, .guests = {0}, .is_forced = true});
  EXPECT_EQ(change_cib(crm, [&] { return s.change_to(plan.next); }), "");
  const std::string reason = std::exchange(own_request(), {}).value_or(Request{}).reason;
  const auto stored = json::parse<Request>(marks().job_marks["web-rs"].request);
  EXPECT_EQ(stored.value_or(Request{}).reason, reason);
}

TEST_F(Controller, MigratesInSpiteOfAnEarlierMoveAndBan) {
  cluster.run("./crm_resource -r web-rs --ban --node n2");
  cluster.run(
      R"(./cibadmin -C -o constraints -X '<rsc_location id="cli-prefer-web-rs" rsc="web-rs" )"
      R"(node="n1" score="INFINITY"/>')");
  const CibSnapshot s(crm, get("cib"));
  const jobs::PlannedChange plan = plan_change(s, {jobs::Command::migrate, {0}, 1});
  EXPECT_EQ(change_cib(crm, [&] { return s.change_to(plan.next); }), "");
  cluster.run("./happen -S");
  EXPECT_THAT(cluster.run("./crm_mon -1"), HasSubstr("Started n2"));
}

TEST_F(Controller, ForgetsASourceThatHasLeftOnceTheGuestRunsOnAMember) {
  hold();
  cluster.run("./happen -i web-rs_start_0@n2=0");
  stop_pacemaker_on_n1();
  cluster.run("./cibadmin --query --scope status >well");
  EXPECT_EQ(crm.status().value_or(CrmStatus{}).active_on("web-rs").size(), 2U);
  access.observe = [](const Options&, const std::string& node) {
    return node == "n2" ? Seen::executing : Seen::unknown;
  };
  EXPECT_EQ(review(node::HoldPurpose::retry), "");
  EXPECT_FALSE(marks().holds.contains("web-rs"));
  EXPECT_THAT(crm.status().value_or(CrmStatus{}).active_on("web-rs"), testing::ElementsAre("n2"));
}

TEST_F(Controller, AsksNoNodeForARefreshWhereOnlyCorosyncRuns) {
  stop_pacemaker_on_n1();
  EXPECT_EQ(crm.refresh("web-rs").note, "");
  EXPECT_EQ(cluster.said(), "--refresh --resource web-rs --force --node n2\n");
}

}  // namespace
}  // namespace xvm::agent
