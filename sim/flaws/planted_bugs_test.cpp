// Every planted bug is found by each engine that claims to find it; the page is what the program
// prints.
#include "sim/flaws/planted_bugs.hpp"

#include <gtest/gtest.h>

#include <fstream>
#include <iterator>

namespace xvm::sim {
namespace {

const std::string source = XVM_SOURCE_DIR;
const std::string scenarios = source + "/scenarios";

struct Case {
  const PlantedBug* bug;
  Claimed claim;
};

std::vector<Case> cases() {
  std::vector<Case> all;
  for (const PlantedBug& bug : planted_bugs()) {
    for (const Claimed& claim : claims_of(bug)) {
      // proptests/planted_bugs_test.cpp proves these.
      if (claim.engine != Finder::properties) all.push_back({&bug, claim});
    }
  }
  return all;
}

class APlantedBug : public testing::TestWithParam<Case> {};

TEST_P(APlantedBug, IsFound) {
  const auto& [bug, claim] = GetParam();
  const Catch c = prove(*bug, claim.engine, scenarios);
  EXPECT_TRUE(c.is_caught) << bug->name << " should trip " << claim.trips << ", but "
                           << (c.by.empty() ? "nothing" : c.by) << " did: xvm-flaws --plant "
                           << bug->name << " " << c.repeat;
}

INSTANTIATE_TEST_SUITE_P(By, APlantedBug, testing::ValuesIn(cases()), [](const auto& tested) {
  std::string name(tested.param.bug->name);
  std::replace(name.begin(), name.end(), '-', '_');
  return std::string(to_text(tested.param.claim.engine)) + "_" + name;
});

TEST(PlantedBugs, AreEachFoundByAnEngine) {
  for (const PlantedBug& bug : planted_bugs()) EXPECT_FALSE(claims_of(bug).empty()) << bug.name;
}

TEST(PlantedBugs, ThatStandBehindOtherRulesBreakNothingInAnyCourseOfTwoNodes) {
  for (const PlantedBug& bug : planted_bugs()) {
    if (bug.behind.empty()) continue;
    for (const Bounds& bounds : harmless_bounds()) {
      const Catch c = search_for(bug, bounds);
      EXPECT_TRUE(c.is_complete && c.by.empty()) << bug.name << ": " << c.by << " by " << c.repeat;
    }
  }
}

// Else a search would claim what is not the bug's doing.
TEST(TheShippedMachine, BreaksNothingWhereASearchFindsAPlantedBug) {
  std::vector<Bounds> visited;  // several bugs share theirs
  for (const PlantedBug& bug : planted_bugs()) {
    const BySearch& claim = bug.finds.search;
    const bool is_new = std::find(visited.begin(), visited.end(), claim.bounds) == visited.end();
    if (claim.trips.empty() || !is_new) continue;
    visited.push_back(claim.bounds);
    const Catch c = catch_by_search(claim.bounds, "");
    EXPECT_EQ(c.by, "") << bug.name << ": " << c.repeat;
  }
}

TEST(PlantedBugs, HaveARowForEveryFlaw) {
  for (std::size_t i = 0; i < enum_count<Flaw>; ++i) {
    EXPECT_NE(find_bug(to_text(static_cast<Flaw>(i))), nullptr) << to_text(static_cast<Flaw>(i));
  }
}

TEST(PlantedBugs, AreGoneWhenTheirScenarioIsOver) {
  const PlantedBug& bug = *find_bug("plain-migration");
  ASSERT_TRUE(prove(bug, Finder::scenario, scenarios).is_caught);
  EXPECT_FALSE(
      catch_by_scenario(scenarios + "/" + std::string(bug.finds.scenario.file), "").is_caught);
}

TEST(Counterexamples, AreWhatTheProgramPrints) {
  std::ifstream file(source + "/docs/developers/counterexamples.md", std::ios::binary);
  const std::string page{std::istreambuf_iterator<char>(file), {}};
  EXPECT_TRUE(page == counterexamples_page(scenarios))
      << "renew it with: xvm-flaws page -o docs/developers/counterexamples.md";
}

}  // namespace
}  // namespace xvm::sim
