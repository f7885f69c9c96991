// With the scheduler of the Pacemaker that is installed.
#include "agent/cluster/ocf/placement_trial.hpp"

#include "agent/system/process/command_run.hpp"
#include "agent/system/process/testing/command_folder.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

namespace xvm::agent::pacemaker {
namespace {

class PlacementTrial : public CommandFolder {
 protected:
  void SetUp() override {
    if (::access(scheduler, X_OK) != 0) GTEST_SKIP() << "Pacemaker is not installed";
  }

  // The guest is in a group. n2 is in standby.
  std::string nodes_for_web(const std::string& constraints, const char* symmetric = "true") {
    std::string states;
    for (const char id : {'1', '2', '3'}) {
      states += fmt::format(
          "<node_state id='{0}' uname='n{0}' in_ccm='true' crmd='online' join='member' "
          "expected='member'/>",
          id);
    }
    const std::string cib = fmt::format(
        R"(<cib crm_feature_set="3.0.14" validate-with="pacemaker-3.0" epoch="5" num_updates="3"
 admin_epoch="0" have-quorum="1"><configuration><crm_config><cluster_property_set id="o">
 <nvpair id="o1" name="stonith-enabled" value="false"/><nvpair id="o2" name="symmetric-cluster"
 value="{}"/></cluster_property_set></crm_config><nodes><node id="1" uname="n1"/><node id="2"
 uname="n2"><instance_attributes id="a"><nvpair id="a1" name="standby" value="on"/>
 </instance_attributes></node><node id="3" uname="n3"/></nodes><resources>
 <primitive id="disk" class="ocf" provider="pacemaker" type="Dummy"/><group id="vm">
 <primitive id="fs" class="ocf" provider="pacemaker" type="Dummy"/>
 <primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/></group></resources>
 <constraints>{}</constraints></configuration><status>{}</status></cib>)",
        symmetric, constraints, states);
    std::string nodes;
    for (const char* node : {"n1", "n2", "n3"}) {
      const CommandRun run =
          run_command({.program = scheduler,
                       .words = {"--run", "--output-as=xml", "-x",
                                 put("cib", confined_to(cib, {"web"}, node), 0600)},
                       .timeout_ms = 60'000,
                       .kept_bytes = std::size_t{1} << 20U});
      pugi::xml_document answer;
      EXPECT_TRUE(run.succeeded() && answer.load_string(run.output.c_str())) << run.note;
      nodes += answer.select_node("//rsc_action[@resource='web']/@node").attribute().value();
    }
    return nodes;
  }

  static constexpr const char* scheduler = "/usr/sbin/crm_simulate";
};

TEST_F(PlacementTrial, PassesOverWhatIsTemporary) {
  EXPECT_EQ(nodes_for_web("<rsc_location id='cli-ban-vm' rsc='vm' node='n3' score='-INFINITY'/>"
                          "<rsc_location id='l' rsc='disk' node='n1' score='INFINITY'/>"
                          "<rsc_colocation id='c' rsc='vm' with-rsc='disk' score='INFINITY'/>"),
            "n1n2n3");
}

TEST_F(PlacementTrial, FindsBansRulesAndClustersThatAreOptIn) {
  EXPECT_EQ(nodes_for_web("<rsc_location id='l' rsc='web' node='n3' score='-INFINITY'/>"), "n1n2");
  EXPECT_EQ(nodes_for_web("<rsc_location id='l' rsc-pattern='.*'><rule id='r' score='-INFINITY'>"
                          "<expression id='e' attribute='#uname' operation='eq' value='n1'/>"
                          "</rule></rsc_location>"),
            "n2n3");
  EXPECT_EQ(nodes_for_web("<rsc_location id='l' rsc='vm' node='n2' score='0'/>", "false"), "n2");
}

}  // namespace
}  // namespace xvm::agent::pacemaker
