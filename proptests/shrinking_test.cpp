// Whatever makes a list or a scenario fail: what shrinking leaves still fails, needs every item
// that is left, and is part of what there was.
#include "proptests/testing/any_scenario.hpp"
#include "proptests/testing/property.hpp"

#include "sim/replay/shrink.hpp"

#include <set>

namespace xvm {
namespace {

using namespace sim;

using Numbers = std::vector<int>;

bool is_part_of(const Numbers& some, const Numbers& all) {
  return std::includes(all.begin(), all.end(), some.begin(), some.end());
}

template <class Fails>
void expect_least(const Numbers& all, const Fails& fails) {
  const Numbers least = ddmin(all, fails);
  RC_ASSERT(fails(least));
  RC_ASSERT(is_part_of(least, all));
  for (std::size_t i = 0; i < least.size(); ++i) {
    RC_ASSERT(!fails(without_part(least, i, i + 1)));
  }
}

Numbers draw_numbers() {
  const auto drawn = *list_of(1, 60, [](Dice& dice) { return static_cast<int>(dice.below(100)); });
  const std::set<int> sorted(drawn.begin(), drawn.end());
  return {sorted.begin(), sorted.end()};
}

TEST(Ddmin, FindsExactlyTheItemsThatAreNeededTogether) {
  EXPECT_TRUE(holds(5'000, [] {
    const Numbers all = draw_numbers();
    Dice dice(*any_seed());
    Numbers needed;
    for (const int n : all) {
      if (dice.percent(10)) needed.push_back(n);
    }
    RC_ASSERT(ddmin(all, [&](const Numbers& some) { return is_part_of(needed, some); }) == needed);
  }));
}

// Some failures go away when more is left out, and come back later.
TEST(Ddmin, LeavesNothingOutOfPlaceWhenAFailureComesAndGoes) {
  EXPECT_TRUE(holds(5'000, [] {
    const Numbers all = draw_numbers();
    const std::uint64_t whim = *any_seed();
    expect_least(all, [&](const Numbers& some) {
      std::uint64_t mixed = whim;
      for (const int n : some) mixed = Dice(mixed + static_cast<std::uint64_t>(n)).roll();
      return some == all || Dice(mixed).percent(20);
    });
  }));
}

// --- scenarios -----------------------------------------------------------------------------------

bool says(const Statement& statement, DeedWord word) {
  const auto* deed = std::get_if<Deed>(&statement.what);
  return deed != nullptr && deed->word == word;
}
std::set<DeedWord> deeds_of(const Scenario& s) {
  std::set<DeedWord> words;
  for (const Statement& statement : s.statements) {
    if (const auto* deed = std::get_if<Deed>(&statement.what)) words.insert(deed->word);
  }
  return words;
}

TEST(AShrunkScenario, FailsAsBeforeAndNeedsEveryStatementThatIsLeft) {
  EXPECT_TRUE(holds(300, [] {
    const Scenario s = any_scenario(*any_seed(), *any_statements());
    Dice dice(*any_seed());
    std::set<DeedWord> culprits;
    for (const DeedWord word : deeds_of(s)) {
      if (dice.percent(30)) culprits.insert(word);
    }
    const auto judge = [&](const Scenario& some) {
      const std::set<DeedWord> words = deeds_of(some);
      const bool fails =
          std::includes(words.begin(), words.end(), culprits.begin(), culprits.end());
      return Failure{.kind = fails ? "it fails" : "", .impossible = Failure::nowhere};
    };
    const Shrunk least = shrink(s, judge);
    RC_ASSERT(least.kind == "it fails");
    RC_ASSERT(judge(least.scenario).kind == "it fails");
    RC_ASSERT(least.scenario.statements.size() == culprits.size());
    for (const DeedWord word : culprits) {
      RC_ASSERT(std::any_of(least.scenario.statements.begin(), least.scenario.statements.end(),
                            [word](const Statement& st) { return says(st, word); }));
    }
  }));
}

}  // namespace
}  // namespace xvm
