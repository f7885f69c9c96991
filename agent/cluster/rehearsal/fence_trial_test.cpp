#include "agent/cluster/rehearsal/fence_trial.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

TEST(StatusRequest, NamesThePlugAsPacemakerDoesAndNoOtherAction) {
  const std::string takes_plug = "<r><parameter name='port'/><parameter name='plug'/></r>";
  EXPECT_EQ(status_request({{"pcmk_host_map", "n2:7; N1=3,4"},
                            {"action", "off"},
                            {"ip", "pdu"},
                            {"x", "\naction=off"}},
                           takes_plug, "n1"),
            "ip=pdu\nnodename=n1\nplug=3,4\naction=status\n");
  EXPECT_EQ(status_request({{"plug", "9"}}, takes_plug, "n1"),
            "nodename=n1\nplug=9\naction=status\n");
  EXPECT_EQ(status_request({{"pcmk_host_argument", "none"}}, takes_plug, "n1"),
            "nodename=n1\naction=status\n");
}

TEST(FenceTrial, KnowsAnActionThatTheAgentLacks) {
  const std::string metadata = "<r><actions><action name='off'/></actions></r>";
  EXPECT_EQ(unknown_action({}, {{"pcmk_reboot_action", "off"}}, metadata), "");
  EXPECT_EQ(unknown_action({}, {{"pcmk_off_action", "poweroff"}}, metadata), "");
  EXPECT_EQ(unknown_action({}, {{"pcmk_reboot_action", "poweroff"}}, metadata),
            "pcmk_reboot_action=poweroff is no action of its agent");
}

TEST(FenceTrial, KnowsAnotherNodesPlugAndADelayThatIsTooLong) {
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string("<c><nodes><node uname='n1'/><node uname='n2'/></nodes></c>"));
  const auto fault = [&](const char* name, const char* value) {
    return fault_of_settings(cib.first_child(), {{name, value}}, "n1");
  };
  EXPECT_EQ(fault("pcmk_host_map", "n1:1;n2:2"), "");
  EXPECT_NE(fault("pcmk_host_map", "n1:1;n2:1"), "");
  EXPECT_NE(fault("pcmk_host_map", "n1:n2;n2:n1"), "");
  EXPECT_EQ(fault("pcmk_reboot_action", "status"),
            "pcmk_reboot_action=status switches nothing off");
  EXPECT_EQ(fault("privlvl", "operator"), "");
  EXPECT_NE(fault("privlvl", "USER"), "");
  EXPECT_EQ(fault("pcmk_reboot_timeout", "500ms"), "the fencing timeout is only 500ms");
  EXPECT_EQ(fault("pcmk_delay_base", "n1:10s;n2:90s"), "");
  EXPECT_EQ(fault("pcmk_delay_base", "1min"),
            "its delay of 60 s uses up the fencing timeout of 60 s");
}

TEST(FenceTrial, GoesByTheLevelsOfTheNode) {
  using pacemaker::fencing_levels;
  using pacemaker::FencingLevels;
  pugi::xml_document cib;
  ASSERT_TRUE(cib.load_string(R"(<configuration><fencing-topology>
    <fencing-level target="n1" index="1" devices="ipmi"/>
    <fencing-level target="n1" index="2" devices="pdu1,pdu2"/>
    <fencing-level target-pattern="^n" index="1" devices="pdu1"/>
    </fencing-topology></configuration>)"));
  EXPECT_EQ(fencing_levels(cib.first_child(), "n2"), (FencingLevels{{1, {"pdu1"}}}));
  EXPECT_TRUE(fencing_levels(cib.first_child(), "other").empty());
  const std::vector<Trial> trials = trials_of_levels(
      fencing_levels(cib.first_child(), "n1"),
      {{TrialType::fencing, "n1", "pdu1", "no answer"}, {TrialType::fencing, "n1", "pdu2", ""}},
      "n1");
  ASSERT_EQ(trials.size(), 2);
  EXPECT_EQ(trials[0].failure, "ipmi: no such device can fence it from there");
  EXPECT_EQ(trials[1].failure, "pdu1: no answer");
}

}  // namespace
}  // namespace xvm::agent
