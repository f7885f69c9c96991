#include "agent/pacemaker/transition_graph.hpp"

#include "agent/pacemaker/client.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>
#include <pugixml.hpp>

namespace xvm::agent {
namespace {

// Three unprobed resources on a node, of which one is cloned.
std::string cib_with(std::string_view constraints, std::string_view history = "") {
  return fmt::format(R"(
<cib validate-with="pacemaker-3.0" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1">
<configuration><crm_config><cluster_property_set id="o">
<nvpair id="o1" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"/></nodes><resources>
<primitive id="a" {0}><operations><op id="m" name="monitor" interval="1s"/></operations></primitive>
<primitive id="b" {0}/><clone id="all"><primitive id="c" {0}/></clone>
</resources><constraints>{1}</constraints></configuration>
<status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
<lrm id="1"><lrm_resources>{2}</lrm_resources></lrm></node_state></status></cib>)",
                     R"(class="ocf" provider="pacemaker" type="Dummy")", constraints, history);
}

std::string found_stopped(std::string_view id) {
  return fmt::format(R"(<lrm_resource id="{0}" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="{0}_last_0" operation="monitor" interval="0" call-id="1" op-status="0" rc-code="7"
transition-key="1:1:7:x" transition-magic="0:7;1:1:7:x"/></lrm_resource>)",
                     id);
}

// What Pacemaker's own execution of the graph comes to.
Transition simulated(const std::string& cib) {
  const Descriptor input = text_as_input(cib);
  const CommandRun run = run_command({.program = "/usr/sbin/crm_simulate",
                                      .words = {"--xml-pipe", "--simulate", "--output-as=xml"},
                                      .input = input.get()});
  pugi::xml_document answer;
  EXPECT_TRUE(answer.load_string(run.output.c_str())) << run.note;
  Transition transition{.is_futile = !answer.select_node("//transition/rsc_action")};
  for (const pugi::xpath_node& probe :
       answer.select_nodes("//transition/rsc_action[@op='monitor' and not(@interval)]")) {
    const std::string instance = probe.node().attribute("resource").value();
    transition.probed.insert(instance.substr(0, instance.find(':')));
  }
  return transition;
}

TEST(TransitionGraph, TellsWhatPacemakersSimulationRuns) {
  if (::access("/usr/sbin/crm_simulate", X_OK) != 0) GTEST_SKIP() << "no crm_simulate here";
  const std::string loop = R"(<rsc_order id="ab" first="a" then="b"/>
<rsc_order id="bc" first="b" then="all"/><rsc_order id="ca" first="all" then="a"/>)";
  const std::string known = found_stopped("a") + found_stopped("b") + found_stopped("c");
  const struct {
    std::string cib;
    Transition expected;
  } cases[] = {{cib_with(""), {{"a", "b", "c"}, false}},
               {cib_with("", found_stopped("b")), {{"a", "c"}, false}},
               {cib_with("", known), {{}, false}},
               {cib_with(loop, known), {{}, true}}};
  for (const auto& [cib, expected] : cases) {
    const Schedule schedule = CrmClient{}.schedule(cib);
    ASSERT_EQ(schedule.trouble, "");
    for (const Transition& found :
         {Transition{schedule.probed, schedule.is_futile}, simulated(cib)}) {
      EXPECT_EQ(found.probed, expected.probed) << cib;
      EXPECT_EQ(found.is_futile, expected.is_futile) << cib;
    }
  }
}

TEST(TransitionGraph, ThatIsMissingOrCutShortIsUnknown) {
  EXPECT_FALSE(read_transition_graph(""));
  EXPECT_FALSE(read_transition_graph("<transition_graph><synapse id='0'>"));
  EXPECT_TRUE(
      read_transition_graph("<transition_graph/>").value_or(Transition{{}, false}).is_futile);
}

}  // namespace
}  // namespace xvm::agent
