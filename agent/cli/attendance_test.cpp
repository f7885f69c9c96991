#include "agent/cli/attendance.hpp"

#include "agent/cli/testing/file_cluster.hpp"
#include "agent/control/last_decision.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/pacemaker/held_guest.hpp"
#include "agent/pacemaker/utilization_note.hpp"
#include "agent/process/testing/command_folder.hpp"
#include "model/records/record_text.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST(ViewOfAGuest, IsNoneUnlessThisNodeTakesPartAndTheResourceIsOurs) {
  const KnownGuest guest{.resource = "web", .node = "n1"};
  const PacemakerSight well{.members = {"n1"}, .guests = {{"web", {}}}};
  EXPECT_TRUE(view_of(guest, well, {}));
  std::vector<PacemakerSight> others(4, well);
  others[0].members = {"n2"};
  others[1].leaving = {"n1"};
  others[2].guests["web"].given_back = true;
  others[3].guests.clear();
  for (const PacemakerSight& sight : others) EXPECT_FALSE(view_of(guest, sight, {}));
}

TEST(ViewOfAGuest, TellsWhetherItsFailedStartMayPass) {
  const PacemakerSight sight{.members = {"n1"}, .guests = {{"web", {.banned = {"n1"}}}}};
  const auto may_pass = [&](Reason reason) {
    const auto view = view_of({"web", "n1", reason}, sight, {});
    return view && view->is_banned_here && view->failure_may_pass;
  };
  EXPECT_TRUE(may_pass(Reason::admin_unreadable));
  EXPECT_FALSE(may_pass(Reason::no_definition));
}

class Attendance : public CommandFolder {
 protected:
  Attendance() {
    common.state_folder = at("state");
    EXPECT_TRUE(folder.create());
    put("state/web-rs/configuration", "DOMAIN=web\n", 0600);
    programs.xvm = script("xvm", "echo $1 $2 >> " + at("calls"));
  }
  void this_node_is(const std::string& node) const {
    const Decision start{
        .resource = "web-rs", .node = node, .method = Method::start, .result = Result::success};
    put("state/web-rs/decision." + node + ".start", *records::print_record(start), 0600);
  }
  void look() const { attend(common, programs, 1, tell); }

  FileCluster cluster{path_};
  HostPrograms programs = cluster.programs();
  LocalFolder folder{at("state"), "web-rs"};
  Options common;
  Tell tell = [](const std::string&) {};
};

TEST_F(Attendance, SweepsWhereAnotherNodeRunsTheGuest) {
  this_node_is("n2");
  look();
  EXPECT_EQ(get("calls"), "reconcile web-rs\n");
}

TEST_F(Attendance, ReleasesTheHoldOfANodeThatDied) {
  this_node_is("n2");
  EXPECT_EQ(pacemaker::take_hold({programs.cibadmin}, "web-rs"), "");
  look();
  EXPECT_THAT(cluster.configuration(), HasSubstr("is-managed"));
  cluster.run(R"(./cibadmin --delete --xpath '//node_state[@id="1"]')");
  look();
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("is-managed")));
}

TEST_F(Attendance, ReleasesTheHoldsOfItsNodeBeforePacemakerStops) {
  this_node_is("n1");
  EXPECT_EQ(pacemaker::take_hold({programs.cibadmin}, "web-rs"), "");
  cluster.put_in_standby("n1");
  release_holds(common, programs, 180, tell);
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("is-managed")));
}

TEST_F(Attendance, MovesTheNoteOfAnEarlierVersionIntoTheConfiguration) {
  this_node_is("n1");
  cluster.set_managed("false");
  put("state/web-rs/held", "1\n", 0600);
  look();
  EXPECT_THAT(cluster.configuration(), HasSubstr(".xvm-retry"));
  EXPECT_FALSE(pacemaker::is_held(folder));
}

TEST_F(Attendance, RemovesTheConstraintOfASwitchThatWasKilled) {
  this_node_is("n1");
  EXPECT_EQ(make_wish("web-rs", "n2", programs, {}).trouble, "");
  look();
  EXPECT_THAT(cluster.configuration(), HasSubstr("cli-prefer"));
  cluster.run("./crm_resource --wait");
  look();
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("cli-prefer")));
}

TEST_F(Attendance, WritesTheUtilizationThatAStartNotedOnceTheClusterIsIdle) {
  this_node_is("n1");
  EXPECT_EQ(pacemaker::note_utilization(folder, {2, 512}), "");
  ::setenv("CIB_file", at("cib").c_str(), 1);
  cluster.command("crm_resource", "exit 124");
  look();
  EXPECT_THAT(cluster.configuration(), Not(HasSubstr("hv_memory")));
  cluster.command("crm_resource", "exit 0");
  look();
  ::unsetenv("CIB_file");
  EXPECT_THAT(cluster.configuration(), HasSubstr(R"(name="hv_memory" value="512")"));
  EXPECT_FALSE(pacemaker::noted_utilization(folder));
}

}  // namespace
}  // namespace xvm::agent
