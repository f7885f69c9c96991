#include "agent/service/service_loop.hpp"

#include "agent/cluster/node/take_over_lock.hpp"
#include "agent/cluster/node/testing/file_cluster.hpp"
#include "agent/cluster/ocf/new_hold.hpp"
#include "agent/cluster/ocf/utilization_note.hpp"
#include "agent/command/host/hold_release.hpp"
#include "agent/guest/control/last_decision.hpp"
#include "agent/resource/ocf/arrival.hpp"
#include "agent/system/process/testing/command_folder.hpp"
#include "model/records/record_text.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::HasSubstr;
using testing::Not;

class ServiceLoop : public CommandFolder {
 protected:
  ServiceLoop() {
    common.state_folder = at("state");
    EXPECT_TRUE(folder.create());
    put("state/web-rs/configuration", "DOMAIN=web\n", 0600);
    programs.xvm = script("xvm", "echo $1 $2 >> " + at("calls"));
  }
  void this_node_is(const std::string& node) const {
    const Decision start{
        .resource = "web-rs", .node = node, .method = Method::start, .result = Result::success};
    std::filesystem::remove(at("state/web-rs/decision.n1.start"));
    put("state/web-rs/decision." + node + ".start", *records::print_record(start), 0600);
  }
  ControllerSetup setup() const { return {programs, access, tell, common}; }
  void look() const { run_rounds(setup(), 1); }

  FileCluster cluster{path_};
  HostPrograms programs = cluster.programs();
  LocalFolder folder{at("state"), "web-rs"};
  Options common;
  GuestAccess access{.observe = [](auto&&...) { return Seen::unknown; }};
  Tell tell = [](const std::string&) {};
};

TEST_F(ServiceLoop, SweepsWhereAnotherNodeRunsTheGuest) {
  this_node_is("n2");
  look();
  EXPECT_EQ(get("calls"), "reconcile web-rs\n");
}

TEST_F(ServiceLoop, LeavesAGuestAloneThatWasGivenBackToAnotherAgent) {
  this_node_is("n2");
  cluster.run(R"(sed -i 's/provider="ha-xvm"/provider="heartbeat"/; )"
              R"(s/type="guest"/type="VirtualDomain"/' cib)");
  look();
  EXPECT_EQ(get("calls"), "");
}

TEST_F(ServiceLoop, EndsAHoldBesideAReconcileThatHangs) {
  this_node_is("n1");
  cluster.add(R"(<primitive id="a" class="ocf" provider="ha-xvm" type="guest"/>)",
              R"(<rsc_location id="a-home" rsc="a" node="n2" score="9"/>)");
  ASSERT_TRUE(LocalFolder(at("state"), "a").create());
  put("state/a/decision.n1.probe",
      *records::print_record(Decision{
          .resource = "a", .node = "n1", .method = Method::probe, .result = Result::not_running}),
      0600);
  ASSERT_EQ(pacemaker::take_hold(programs.crm, {"web-rs"}).error, "");
  programs.xvm = script("xvm", "while grep -q is-managed " + at("cib") +
                                   "; do sleep 0.2; done; echo $1 $2 >> " + at("calls"));
  look();
  EXPECT_EQ(get("calls"), "reconcile a\n");
}

TEST_F(ServiceLoop, FinishesATakeOverOnlyIfItWasKilled) {
  {
    const NodeLock running = lock_take_over(at("state"));
    EXPECT_FALSE(was_take_over_killed(at("state")));
  }
  EXPECT_FALSE(was_take_over_killed(at("state")));
  ASSERT_TRUE(lock_take_over(at("state")).leave("running"));
  look();
  EXPECT_EQ(get("calls"), "take-over --from\n");
}

TEST_F(ServiceLoop, FinishesTheTakeOverOfANodeThatDied) {
  cluster.command("crm_node", "echo n2");
  cluster.run(
      "./crm_attribute --set-name xvm-take-over --name xvm-take-over --update "
      "'%3Ctake-over node=%22n1%22%2F%3E'");
  look();
  EXPECT_EQ(get("calls"), "");
  cluster.run(R"(./cibadmin --delete --xpath '//node_state[@id="1"]')");
  look();
  EXPECT_EQ(get("calls"), "take-over --from\n");
}

TEST_F(ServiceLoop, IsExpectedToChangeTheClusterWhileAGuestIsHeld) {
  const std::string calm = programs.crm.circumstances();
  EXPECT_FALSE(pacemaker::may_plan_anew(calm, calm));
  EXPECT_EQ(pacemaker::take_hold(programs.crm, {"web-rs"}).error, "");
  const std::string held = programs.crm.circumstances();
  EXPECT_TRUE(pacemaker::may_plan_anew(held, held));
  EXPECT_TRUE(pacemaker::may_plan_anew("", ""));
}

TEST_F(ServiceLoop, ReleasesTheHoldOfANodeThatDied) {
  this_node_is("n2");
  EXPECT_EQ(pacemaker::take_hold(programs.crm, {"web-rs"}).error, "");
  look();
  EXPECT_THAT(cluster.configuration(), HasSubstr("is-managed"));
  cluster.run(R"(./cibadmin --delete --xpath '//node_state[@id="1"]')");
  cluster.run("./cibadmin --query --scope status >well");  // a refresh does not bring n1 back
  look();
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("is-managed")));
}

TEST_F(ServiceLoop, KeepsTheHoldOfAGuestThatOnlyARefreshFinds) {
  this_node_is("n2");
  EXPECT_EQ(pacemaker::take_hold(programs.crm, {"web-rs"}).error, "");
  cluster.run(R"(./cibadmin --delete --xpath '//node_state[@id="1"]')");
  look();
  EXPECT_THAT(cluster.configuration(), HasSubstr("is-managed"));
}

TEST_F(ServiceLoop, ReleasesTheHoldsOfItsNodeBeforePacemakerStops) {
  this_node_is("n1");
  EXPECT_EQ(pacemaker::take_hold(programs.crm, {"web-rs"}).error, "");
  cluster.put_in_standby("n1");
  release_holds(setup(), 180);
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("is-managed")));
}

TEST_F(ServiceLoop, ReleasesAGuestThatOnlyLibvirtShowsOnItsStoppingNode) {
  this_node_is("n2");
  EXPECT_EQ(pacemaker::take_hold(programs.crm, {"web-rs"}).error, "");
  release_holds(setup(), 180);
  EXPECT_THAT(cluster.configuration(), HasSubstr("is-managed"));
  access.observe = [](auto&&...) { return Seen::executing; };
  release_holds(setup(), 180);
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("is-managed")));
}

TEST_F(ServiceLoop, EndsAHoldThatNeedsAGuestWhichHasJustStartedOnItsStoppingNode) {
  this_node_is("n2");
  EXPECT_EQ(pacemaker::take_hold(programs.crm, {"web-rs"}).error, "");
  cluster.add_guest("db", "n2");
  cluster.add("", R"(<rsc_order id="order" first="db" then="web-rs"/>)");
  release_holds(setup(), 180);
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("is-managed")));
}

TEST_F(ServiceLoop, WaitsForAMigrationToItsStoppingNodeAlthoughNothingIsHeld) {
  this_node_is("n2");
  std::string told;
  tell = [&](const std::string& line) { told = line; };
  release_holds(setup(), 180);
  EXPECT_EQ(told, "");
  cluster.run(R"(sed -i '/operation="start"/a <lrm_rsc_op id="sending" operation="migrate_to" )"
              R"(call-id="9" op-status="-1" rc-code="193" interval="0" migrate_source="n1" )"
              R"(migrate_target="n2"/>' cib)");
  // The wait for a running action counts only up to the host's deadline.
  programs.systemctl = script("systemctl", R"([ $1 = show ] || exec echo 1 pacemaker.service stop
    printf 'ActiveState=deactivating\nActiveExitTimestampMonotonic=1\nTimeoutStopUSec=1s\n')");
  release_holds(setup(), 180);
  EXPECT_THAT(told, HasSubstr("web-rs is still migrating to this node"));
}

TEST_F(ServiceLoop, DoesNotTakeAnUnreadableConfigurationForOneWithoutHolds) {
  this_node_is("n1");
  EXPECT_EQ(pacemaker::take_hold(programs.crm, {"web-rs"}).error, "");
  cluster.command("cibadmin", "exit 124");
  std::string told;
  tell = [&](const std::string& line) { told = line; };
  release_holds(setup(), 0);
  EXPECT_THAT(told, HasSubstr("does not tell which guests are held"));
  cluster.command("cibadmin",
                  R"(mkdir once && exit 124; CIB_file=cib exec /usr/sbin/cibadmin "$@")");
  release_holds(setup(), 180);
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("is-managed")));
}

TEST_F(ServiceLoop, RetriesAnotherNodeThanPacemakersChoice) {
  this_node_is("n1");
  cluster.add_third_node();
  cluster.prefer("n2", "20");
  EXPECT_EQ(pacemaker::take_hold(programs.crm, {"web-rs"}).error, "");
  cluster.put_in_standby("n1");
  run_rounds(setup(), 2);
  EXPECT_THAT(cluster.configuration(), HasSubstr(R"(node="n3" score="+1000000")"));
}

TEST_F(ServiceLoop, RemovesTheConstraintOfASwitchThatWasKilled) {
  this_node_is("n1");
  cluster.ask_for_migration();
  look();
  EXPECT_THAT(cluster.configuration(), HasSubstr("cli-prefer"));
  cluster.run("./crm_resource --wait");
  this_node_is("n2");
  look();
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("cli-prefer")));
}

TEST_F(ServiceLoop, WritesTheUtilizationThatAStartNotedOnceTheClusterIsIdle) {
  this_node_is("n1");
  EXPECT_EQ(pacemaker::note_utilization(folder, {2, 512}), "");
  cluster.command("crm_resource", "exit 124");
  look();
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("hv_memory")));
  cluster.command("crm_resource",
                  R"([ $1 = --wait ] || CIB_file=cib exec /usr/sbin/crm_resource "$@")");
  look();
  EXPECT_THAT(cluster.configuration(), HasSubstr(R"(name="hv_memory" value="512")"));
  EXPECT_FALSE(pacemaker::noted_utilization(folder));
}

}  // namespace
}  // namespace xvm::agent
