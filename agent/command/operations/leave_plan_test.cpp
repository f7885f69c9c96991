#include "agent/command/operations/leave_plan.hpp"
#include "agent/command/status/situation_text.hpp"
#include "model/vocabulary/testing/observation.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {
namespace {

using samples::absent;
using samples::running;
using testing::HasSubstr;

Situation running_on(const std::string& resource, const std::string& node) {
  Situation s{.resource = resource, .domain = resource};
  for (const char* name : {"n1", "n2", "n3"}) {
    const bool is_home = name == node;
    s.nodes.push_back(
        {.node = name, .seen = is_home ? running : absent, .member = true, .online = is_home});
  }
  return s;
}

// As crm_simulate 2.1.5 prints it, shortened: n2 is emptied.
constexpr const char* simulated = R"(<pacemaker-result api-version="2.25">
  <cluster_status><nodes><node name="n1"/></nodes></cluster_status>
  <actions>
    <rsc_action action="migrate" resource="web" source="n2" dest="n3"/>
    <rsc_action action="move" resource="mail" source="n2" dest="n1"/>
    <rsc_action action="stop" resource="db" node="n2" reason="node availability"/>
    <rsc_action action="migrate" resource="test" source="n3" dest="n1"/>
  </actions>
</pacemaker-result>)";

constexpr const char* configuration = R"(<cib><configuration>
  <rsc_defaults><meta_attributes><nvpair name="allow-migrate" value="true"/></meta_attributes>
  </rsc_defaults>
  <resources>
    <group id="all"><primitive id="web"/>
      <meta_attributes><nvpair name="allow-migrate" value="false"/></meta_attributes></group>
    <primitive id="mail">
      <meta_attributes><nvpair name="allow-migrate" value="false"/></meta_attributes></primitive>
    <primitive id="test"/><primitive id="db"/>
  </resources></configuration></cib>)";

Schedule goal_of_drain() {
  Schedule goal = read_schedule(simulated);
  goal.cib = configuration;
  return goal;
}

std::string plan_by_pacemaker(const std::vector<Situation>& all) {
  const Schedule goal = goal_of_drain();
  return to_text(plan_leaving("n2", all, &goal));
}

TEST(LeavePlan, SaysWherePacemakerMovesAGuest) {
  EXPECT_EQ(plan_by_pacemaker({running_on("web", "n2")}), "web  migrates to n3 while it runs\n");
}

TEST(LeavePlan, SaysWhyAGuestIsShutDown) {
  EXPECT_EQ(plan_by_pacemaker({running_on("mail", "n2")}),
            "mail  is shut down, and boots on n1: its meta attribute allow-migrate is not true\n");
  EXPECT_EQ(plan_by_pacemaker({running_on("db", "n2")}),
            "db  is shut down, and stays off: Pacemaker has no other node for it\n");
}

TEST(LeavePlan, NamesGuestsOfOtherNodesThatMakeRoom) {
  EXPECT_EQ(plan_by_pacemaker({running_on("test", "n3"), running_on("idle", "n1")}),
            "test  on n3 makes room: migrates to n1 while it runs\n");
}

TEST(LeavePlan, DoesNotTakeTheTargetOfARunningMigrationForTheGuestsNode) {
  Situation s = running_on("web", "n2");
  s.nodes[0].seen.activity = Activity::incomplete;
  EXPECT_EQ(plan_by_pacemaker({s}),
            "web  migrates to n3 while it runs: a migration is under way\n");
}

TEST(LeavePlan, SaysWhoStays) {
  Situation s = running_on("idle", "n2");
  s.order = Order::unmanaged;
  EXPECT_THAT(plan_by_pacemaker({s}), HasSubstr("idle  keeps running on n2: it is unmanaged"));
}

TEST(LeavePlan, WarnsOfATargetThatCannotRunTheGuest) {
  Situation s = running_on("web", "n2");
  s.nodes[2].lacks = {"no /srv/iso/tools.iso"};
  const Schedule goal = goal_of_drain();
  const LeavePlan plan = plan_leaving("n2", {s}, &goal);
  EXPECT_THAT(to_text(plan), HasSubstr("! it cannot run there: no /srv/iso/tools.iso"));
  EXPECT_THAT(to_text(plan), HasSubstr("fails to migrate to n3\n"));
  EXPECT_FALSE(plan.is_well());
}

TEST(LeavePlan, GoesByTheNodeListWithoutPacemaker) {
  Situation s = running_on("web", "n1");
  s.nodes[1].member = false;
  const std::string text = to_text(plan_leaving("n1", {s}, nullptr));
  EXPECT_THAT(text, HasSubstr("web  is shut down, and boots on n3"));
  EXPECT_THAT(text, HasSubstr("xvm migrate web --to n3 migrates it"));
}

TEST(LeavePlan, SaysThatAnEmptyNodeIsEmpty) {
  EXPECT_EQ(plan_by_pacemaker({running_on("web", "n1")}).substr(0, 4), "web ");
  EXPECT_EQ(plan_by_pacemaker({running_on("idle", "n1")}), "no protected guest runs on n2\n");
}

TEST(StorageLossInPlan, ReplacesTheMoveAndNamesAGuestWithoutAResource) {
  LeavePlan plan{"n1", {{.resource = "web-rs", .how = Leaving::moves, .from = "n1", .to = "n2"}}};
  add_storage_losses({{LossCause::lacks_rules, "n1", "images", "web", "web-rs"},
                      {LossCause::unprotected, "n1", "images", "build"}},
                     plan);
  ASSERT_EQ(plan.guests.size(), 2U);
  EXPECT_EQ(plan.guests[0].how, Leaving::ends);
  EXPECT_EQ(plan.guests[1].resource, "build");
  EXPECT_FALSE(plan.is_well());
}

}  // namespace

}  // namespace xvm::agent
