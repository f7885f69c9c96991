#include "ci/tests/replay/performance.hpp"

#include "sim/scenario/parse.hpp"

#include <gmock/gmock.h>

namespace xvm::lab {
namespace {

using ::testing::HasSubstr;

sim::Scenario scenario(const std::string& statements, const std::string& options = "") {
  const sim::Parsed parsed =
      sim::parse("name: a\ndescription: b\norigin: c\nengine: gds\nnodes: n1 n2\ndomain: web" +
                 options + "\n\n" + statements);
  EXPECT_TRUE(parsed) << parsed.error().what;
  return *parsed;
}

TEST(Refusal, NamesTheFirstDeedThatNoLabCanDo) {
  const auto no = refusal(scenario("power-off n1\nadmin silent\n"), sim::EngineWord::gds);
  ASSERT_TRUE(no);
  EXPECT_EQ(no->line, 9u);
  EXPECT_THAT(no->what, HasSubstr("'admin silent'"));
}

TEST(Refusal, NamesAnOptionThatCannotBeSet) {
  const auto no = refusal(scenario("power-off n1\n", " image-lock=yes"), sim::EngineWord::gds);
  ASSERT_TRUE(no);
  EXPECT_THAT(no->what, HasSubstr("image-lock"));
}

TEST(Refusal, LetsAStoryOfPowerAndMovesPass) {
  EXPECT_FALSE(refusal(scenario("switch web to n2\nwhen web migrates: power-off n2\n"),
                       sim::EngineWord::gds));
}

TEST(RealPace, ShortensWaitsAndLengthensBounds) {
  const sim::Scenario s =
      at_real_pace(scenario("after 60 s: power-off n1\nwithin 30 s: expect web runs on n2\n"));
  EXPECT_EQ(s.statements[0].trigger.us, 6'000'000);
  EXPECT_EQ(s.statements[1].trigger.us, 120'000'000);
}

TEST(RealPace, LetsANodeBootOnlyWhenItsDeathWasNoticed) {
  const sim::Scenario s = at_real_pace(scenario("power-off n1\nafter 60 s: boot n1\n"));
  ASSERT_EQ(s.statements.size(), 3u);
  EXPECT_EQ(s.statements[1].trigger.conditions.at(0).word, sim::ConditionWord::node_gone);
}

TEST(RealPace, LetsAStormPassOverANodeThatCannotBootYet) {
  sim::Scenario s = scenario("power-off n1\nafter 60 s: boot n1\ncut libvirtd of n2\n");
  s.storm = true;
  EXPECT_FALSE(refusal(s, sim::EngineWord::gds));
  EXPECT_EQ(at_real_pace(s).statements.size(), 3u);
}

TEST(RealPace, IsSlowerOnEmulatedMachines) {
  const sim::Scenario s =
      at_real_pace(scenario("after 60 s: power-off n1\nwithin 30 s: expect web runs on n2\n",
                            " stop-timeout=600s"),
                   Platform::xen);
  EXPECT_EQ(s.domains[0].options[0].number, 200);
  EXPECT_EQ(s.statements[0].trigger.us, 6'000'000);
  EXPECT_EQ(s.statements[1].trigger.us, 300'000'000);
}

TEST(SpareNodes, AreThoseBehindTheLastThatALineSpeaksOf) {
  sim::Scenario s = scenario("switch web to n2\n");
  s.nodes = {"n1", "n2", "n3", "n4"};
  EXPECT_EQ(without_spare_nodes(s).nodes.size(), 2u);
  s.domains[0].options = {
      {.word = sim::OptionWord::prefer, .nodes = {static_cast<NodeId>(2)}, .affinities = {}}};
  EXPECT_EQ(without_spare_nodes(s).nodes.size(), 3u);
}

TEST(SpareNodes, LeaveTwoNodesToAStoryOfOne) {
  sim::Scenario s = scenario("power-off n1\n");
  s.nodes.push_back("n3");
  EXPECT_EQ(without_spare_nodes(s).nodes.size(), 2u);
}

}  // namespace
}  // namespace xvm::lab
