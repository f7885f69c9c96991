#include "agent/command/operations/guest_operations.hpp"

#include "agent/command/operations/testing/operated_cluster.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::HasSubstr;
using testing::Not;

using GuestOperation = OperatedCluster;

TEST_F(GuestOperation, StartsAllGuestsWhereTheyWereStopped) {
  cluster.prefer("n2", "50");
  EXPECT_EQ(to_text(stop_guests({}, order)), "web-rs: stopped\n");
  EXPECT_EQ(to_text(start_guests({}, order)), "web-rs: running on n1\n");
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("xvm-stopped-on")));
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("cli-prefer")));
}

TEST_F(GuestOperation, CallsNoPausedGuestStarted) {
  order.diagnose = [](const std::string&) { return "it is paused on n1"; };
  EXPECT_FALSE(start_guests({"web-rs"}, order).needs_attention);
  cluster.run(
      R"(./cibadmin --modify --scope status -X '<node_state id="1"><transient_attributes id="1">)"
      R"(<instance_attributes id="s"><nvpair id="p" name="xvm-web-rs" value="paused"/>)"
      R"(</instance_attributes></transient_attributes></node_state>')");
  EXPECT_THAT(to_text(start_guests({"web-rs"}, order)), HasSubstr("it is paused"));
}

TEST_F(GuestOperation, LeavesOffWhatWasOffBeforeAllWereStopped) {
  order.does_not_wait = true;
  EXPECT_TRUE(stop_guests({"web-rs"}, order).has_changed);
  EXPECT_FALSE(stop_guests({}, order).has_changed);
  EXPECT_FALSE(start_guests({}, order).has_changed);
}

TEST_F(GuestOperation, NamesTheGuestsOfOtherAgentsThatOutliveAStopOfAll) {
  add_virtual_domain();
  for (const bool is_dry_run : {true, false}) {
    order.is_dry_run = is_dry_run;
    const Outcome outcome = stop_guests({}, order);
    EXPECT_THAT(to_text(outcome), HasSubstr("warning: vd keeps running on n1"));
    EXPECT_TRUE(outcome.needs_attention);
  }
  EXPECT_FALSE(stop_guests({"web-rs"}, order).needs_attention);
}

TEST_F(GuestOperation, AwaitsTheGuestOfAnotherAgentThatStopsWithOurs) {
  add_virtual_domain();
  cluster.run(R"(./cibadmin -C -o constraints -X '<rsc_order id="o" first="web-rs" then="vd"/>')");
  const Outcome outcome = stop_guests({}, order);
  EXPECT_THAT(to_text(outcome), HasSubstr("vd: stopped"));
  EXPECT_FALSE(outcome.needs_attention);
}

TEST_F(GuestOperation, ChangesNothingInADryRunOrForAnUnmanagedGuest) {
  order.is_dry_run = true;
  EXPECT_THAT(to_text(stop_guests({"web-rs"}, order)), HasSubstr("would stop web-rs"));
  order.is_dry_run = false;
  cluster.set_managed("false");
  EXPECT_THAT(stop_guests({"web-rs"}, order).error, HasSubstr("unmanaged"));
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("target-role")));
}

TEST_F(GuestOperation, WaitsForARestartThatNoServiceWouldFinish) {
  order.does_not_wait = true;
  EXPECT_EQ(to_text(restart_guest("web-rs", "", order)), "web-rs: running on n1\n");
}

TEST_F(GuestOperation, BootsNoGuestForARestartThatItsStopOverrules) {
  ClusterOperation killed(order);
  ASSERT_TRUE(killed.apply({.command = jobs::Command::restart}, {"web-rs"}));
  cluster.run("./happen -S");
  const std::string last_stop = R"(grep 'operation_key="web-rs_stop_0"' cib)";
  const std::string before = cluster.run(last_stop);
  ASSERT_THAT(before, HasSubstr("call-id"));
  EXPECT_EQ(to_text(stop_guests({"web-rs"}, order)), "web-rs: stopped\n");
  EXPECT_EQ(cluster.run(last_stop), before);
}

TEST_F(GuestOperation, LeavesNothingOfARestartOrOfMaintenance) {
  const std::string before = cluster.configuration();
  EXPECT_EQ(to_text(restart_guest("web-rs", "", order)), "web-rs: running on n1\n");
  order.does_not_wait = true;
  EXPECT_TRUE(set_maintenance("web-rs", true, order).has_changed);
  EXPECT_THAT(restart_guest("web-rs", "", order).error, HasSubstr("in maintenance"));
  EXPECT_TRUE(set_maintenance("web-rs", false, order).has_changed);
  EXPECT_EQ(cluster.configuration(), before);
}

TEST_F(GuestOperation, PlansTheStartOfAGuestThatHasDiedInMaintenance) {
  ASSERT_TRUE(set_maintenance("web-rs", true, order).has_changed);
  order.is_dry_run = true;
  EXPECT_TRUE(set_maintenance("web-rs", false, order).planned.empty());
  order.locate = [](const ResourceNames&) { return GuestLocations{{"web-rs", {}}}; };
  EXPECT_THAT(to_text(set_maintenance("web-rs", false, order)), HasSubstr("would start web-rs"));
}

TEST_F(GuestOperation, NeedsConsentIfAGuestThatWasMovedInMaintenanceDrivesAnotherAway) {
  cluster.add_guest("db", "n2");
  cluster.run("./crm_resource -r db --meta -p allow-migrate -v false");
  cluster.add("", R"(<rsc_colocation id="c" rsc="db" with-rsc="web-rs" score="-INFINITY"/>)");
  ASSERT_TRUE(set_maintenance("web-rs", true, order).has_changed);
  const std::string before = cluster.configuration();
  order.locate = [](const ResourceNames&) { return GuestLocations{{"web-rs", {"n2"}}}; };
  EXPECT_THAT(set_maintenance("web-rs", false, order).error, HasSubstr("would reboot db"));
  EXPECT_EQ(cluster.configuration(), before);
  order.is_dry_run = order.consent.reboot = true;
  EXPECT_THAT(to_text(set_maintenance("web-rs", false, order)), HasSubstr("would move db to n1"));
}

TEST_F(GuestOperation, NeedsConsentIfASilentNodeMayHaveAGuestThatDrivesAnotherAway) {
  cluster.add_guest("db", "n2");
  cluster.run("./crm_resource -r db --meta -p allow-migrate -v false");
  ASSERT_TRUE(set_maintenance("web-rs", true, order).has_changed);
  order.locate = [](const ResourceNames&) {
    return GuestLocations{{"web-rs", {.maybe_on = {"n2"}}}};
  };
  order.is_dry_run = true;
  EXPECT_EQ(set_maintenance("web-rs", false, order).error, "");
  order.is_dry_run = false;
  cluster.add("", R"(<rsc_colocation id="c" rsc="db" with-rsc="web-rs" score="-INFINITY"/>)");
  const std::string before = cluster.configuration();
  EXPECT_THAT(set_maintenance("web-rs", false, order).error,
              testing::AllOf(HasSubstr("web-rs may run on n2"), HasSubstr("would reboot db")));
  order.locate = [](const ResourceNames&) { return GuestLocations{}; };
  EXPECT_THAT(set_maintenance("web-rs", false, order).error, HasSubstr("would reboot db"));
  EXPECT_EQ(cluster.configuration(), before);
}

TEST_F(GuestOperation, NeedsConsentIfAGuestThatWasStartedInMaintenanceDrivesAnotherAway) {
  cluster.add_guest("db", "n2");
  cluster.run("./crm_resource -r db --meta -p allow-migrate -v false");
  cluster.run("./crm_resource -r web-rs --meta -p target-role -v Stopped");
  cluster.add("", R"(<rsc_colocation id="c" rsc="db" with-rsc="web-rs" score="-INFINITY"/>)");
  ASSERT_TRUE(set_maintenance("web-rs", true, order).has_changed);
  order.is_dry_run = true;
  order.locate = [](const ResourceNames&) { return GuestLocations{{"web-rs", {"n1"}}}; };
  EXPECT_EQ(set_maintenance("web-rs", false, order).error, "");
  order.locate = [](const ResourceNames&) { return GuestLocations{{"web-rs", {"n2"}}}; };
  EXPECT_THAT(set_maintenance("web-rs", false, order).error, HasSubstr("would reboot db"));
}

TEST_F(GuestOperation, NeedsConsentIfAGuestIsMovedWhileAnotherIsProbed) {
  cluster.add_guest("db", "n2");
  cluster.add_guest("app", "n1");
  cluster.run("./crm_resource -r db --meta -p allow-migrate -v false");
  cluster.add(R"(<primitive id="ip" class="ocf" provider="pacemaker" type="Dummy"/>)",
              R"(<rsc_colocation id="ip-with" rsc="ip" with-rsc="app" score="INFINITY"/>)"
              R"(<rsc_colocation id="c" rsc="db" with-rsc="web-rs" score="-INFINITY"/>)");
  for (const char* guest : {"app", "web-rs"})
    ASSERT_TRUE(set_maintenance(guest, true, order).has_changed);
  int looks = 0;
  order.locate = [&](const ResourceNames&) {
    return GuestLocations{{"app", {"n1"}}, {"web-rs", {++looks == 1 ? "n1" : "n2"}}};
  };
  EXPECT_THAT(set_maintenance("", false, order).error, HasSubstr("would reboot db"));
  EXPECT_EQ(looks, 2);
}

TEST_F(GuestOperation, DoesNotEndTheMaintenanceOfAnUnfinishedRelease) {
  cluster.add(
      "<primitive id='web-rs'><meta_attributes id='ha-xvm-release.web-rs'>"
      "<nvpair id='on' name='maintenance' value='true'/></meta_attributes></primitive>",
      "");
  const std::string before = cluster.configuration();
  EXPECT_THAT(set_maintenance("web-rs", false, order).error, HasSubstr("xvm release --resume"));
  EXPECT_EQ(cluster.configuration(), before);
}

}  // namespace
}  // namespace xvm::agent
