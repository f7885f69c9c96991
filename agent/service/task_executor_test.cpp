#include "agent/service/task_executor.hpp"

#include "agent/crm/guest_hold.hpp"
#include "agent/pacemaker/new_hold.hpp"
#include "agent/process/testing/command_folder.hpp"
#include "agent/service/guest_status.hpp"
#include "agent/service/testing/file_cluster.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using node::Hold;
using node::Task;
using testing::HasSubstr;
using testing::Not;

class Tasks : public CommandFolder {
 protected:
  Cibadmin cibadmin() const { return crm.cib(); }
  void hold() const { EXPECT_EQ(pacemaker::take_hold(crm, {"web-rs"}).error, ""); }
  TaskResult run(Task task, std::int64_t timeout_s = 180, Seen there = Seen::unknown) const {
    return run_task(begin_task(task), {.resource = "web-rs",
                                       .crm = crm,
                                       .deadline = in_seconds(timeout_s),
                                       .node = "n2",
                                       .observe = [there](const std::string&) { return there; },
                                       .perform = [](node::Request) { return node::Reply{}; }});
  }
  bool stays_held(Seen there = Seen::unknown) const {
    return run(Task::retry_migration, 180, there).run.leaves_hold();
  }
  Marks marks() const {
    pugi::xml_document cib;
    EXPECT_TRUE(cib.load_string(cluster.configuration().c_str()));
    return marks_in(cib.child("configuration"));
  }
  void stop_pacemaker_on_n1() const {
    cluster.run(R"(sed -i '/"fencing"/s/false/true/; /node_state id="1"/{s/"online"/"offline"/;)"
                R"(s/"member"/"down"/g}' cib)");
  }

  FileCluster cluster{path_};
  CrmClient crm = cluster.programs().crm;
};

TEST_F(Tasks, RefreshesAFailedGuestBeforeItsHoldEnds) {
  const std::string before = cluster.configuration();
  hold();
  cluster.fail();
  EXPECT_THAT(cluster.run("./crm_mon -1"), HasSubstr("unmanaged"));
  EXPECT_FALSE(stays_held());
  EXPECT_EQ(cluster.said(), "--refresh --resource web-rs --force\n");
  EXPECT_EQ(cluster.configuration(), before);
}

TEST_F(Tasks, KeepsAHoldWhileAnActionRuns) {
  hold();
  cluster.begin_action();
  EXPECT_THAT(run(Task::retry_migration, 0).trouble, HasSubstr("still busy"));
  EXPECT_TRUE(marks().holds.contains("web-rs"));
}

TEST_F(Tasks, GivesAnAdministratorsIsManagedBack) {
  cluster.set_managed("true");
  const std::string before = cluster.configuration();
  hold();
  EXPECT_THAT(cluster.run("./crm_mon -1"), HasSubstr("unmanaged"));
  EXPECT_FALSE(stays_held());
  EXPECT_EQ(cluster.configuration(), before);
}

TEST_F(Tasks, LeavesAGuestUnmanagedThatAnAdministratorWantsSoBeforeOrAfterTheHold) {
  for (const bool was_first : {true, false}) {
    cluster.set_managed(was_first ? "false" : "true");
    hold();
    if (!was_first) cluster.set_managed("false");
    EXPECT_EQ(run(Task::retry_migration).trouble, "");
    EXPECT_THAT(cluster.configuration(), HasSubstr(R"(name="is-managed" value="false")"));
  }
}

TEST_F(Tasks, ChangesNothingAfterALookThatIsOutdated) {
  hold();
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string(get("cib").c_str()));
  cluster.put_in_standby("n2");
  (void)pacemaker::change_hold(cibadmin(), pacemaker::find_primitive(cib, "web-rs"), Hold::none);
  EXPECT_TRUE(marks().holds.contains("web-rs"));
}

TEST_F(Tasks, KeepsAGuestThatWouldMoveAfterACancellationUntilItsNodeIsGone) {
  hold();
  cluster.put_in_standby("n1");
  EXPECT_TRUE(run(Task::cancel_migration).run.leaves_hold());
  EXPECT_TRUE(stays_held());
  EXPECT_EQ(marks().holds["web-rs"], Hold::stay);
  stop_pacemaker_on_n1();
  cluster.run(R"(./cibadmin --delete --xpath '//node_state[@id="1"]/lrm')");
  EXPECT_FALSE(stays_held());
}

TEST_F(Tasks, GetsNoNodeFencedWherePacemakerWasStopped) {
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

TEST_F(Tasks, RemovesOurConstraintOnlyAfterItsMove) {
  cluster.ask_for_migration();
  EXPECT_NE(run(Task::review_constraint, 0).trouble, "");
  EXPECT_TRUE(marks().constraints.contains("web-rs"));
  cluster.run("./crm_resource --wait");
  EXPECT_EQ(run(Task::review_constraint, 0).trouble, "");
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("cli-prefer")));
}

TEST_F(Tasks, LeavesTheConstraintOfAnAdministratorsMove) {
  cluster.ask_for_migration();
  cluster.run("./crm_resource -r web-rs --move --node n2 && ./crm_resource --wait");
  EXPECT_EQ(run(Task::review_constraint, 0).trouble, "");
  EXPECT_THAT(cluster.configuration(), HasSubstr("cli-prefer"));
}

TEST_F(Tasks, MigratesInSpiteOfAnEarlierMoveAndBan) {
  cluster.run("./crm_resource -r web-rs --ban --node n2");
  cluster.run(
      R"(./cibadmin -C -o constraints -X '<rsc_location id="cli-prefer-web-rs" rsc="web-rs" )"
      R"(node="n1" score="INFINITY"/>')");
  EXPECT_EQ(run(Task::migrate).trouble, "");
  EXPECT_THAT(cluster.run("./crm_mon -1"), HasSubstr("Started n2"));
}

TEST_F(Tasks, ForgetsASourceThatHasLeftOnceTheGuestRunsOnAMember) {
  hold();
  cluster.run("./happen -i web-rs_start_0@n2=0");
  stop_pacemaker_on_n1();
  cluster.run("./cibadmin --query --scope status >well");
  EXPECT_EQ(crm.status().value_or(CrmStatus{}).active_on("web-rs").size(), 2U);
  const auto observe = [](const std::string& node) {
    return node == "n2" ? Seen::executing : Seen::unknown;
  };
  const TaskOrder order{
      .resource = "web-rs", .crm = crm, .deadline = in_seconds(60), .observe = observe};
  EXPECT_FALSE(run_task(begin_task(Task::retry_migration), order).run.leaves_hold());
  EXPECT_THAT(crm.status().value_or(CrmStatus{}).active_on("web-rs"), testing::ElementsAre("n2"));
}

TEST_F(Tasks, AsksNoNodeForARefreshWhereOnlyCorosyncRuns) {
  stop_pacemaker_on_n1();
  EXPECT_EQ(crm.refresh("web-rs").note, "");
  EXPECT_EQ(cluster.said(), "--refresh --resource web-rs --force --node n2\n");
}

}  // namespace
}  // namespace xvm::agent
