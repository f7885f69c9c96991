#include "model/placement/balance.hpp"

#include <gmock/gmock.h>

#include <random>

namespace xvm::placement {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Pair;
using testing::SizeIs;

class Balance : public testing::Test {
 protected:
  void add_nodes(std::size_t count) {
    for (std::size_t n = 1; n <= count; ++n) facts.reports["n" + std::to_string(n)].total = 65'536;
  }
  void add(const std::string& guest, const std::string& node, std::uint32_t mib = 1'024) {
    facts.reports[node].domains.push_back({.resource = guest, .amount = mib});
    facts.places[guest] = {node};
    for (const auto& [name, report] : facts.reports) facts.targets[guest].insert(name);
  }
  // The reports stay as they were.
  Moves rebalance() {
    Moves moves = plan_balance(facts);
    for (const auto& [guest, node] : moves) facts.places[guest] = {node};
    return moves;
  }
  std::ptrdiff_t guests_on(const std::string& node) const {
    return std::ranges::count_if(facts.places,
                                 [&](const auto& g) { return g.second.contains(node); });
  }

  BalanceFacts facts;
};

TEST_F(Balance, SpreadsTheGuestsOfAFailoverOnce) {
  add_nodes(3);
  for (int i = 0; i < 9; ++i) add("vm" + std::to_string(i), "n1");
  EXPECT_THAT(rebalance(), SizeIs(6));
  EXPECT_EQ(guests_on("n2"), 3);
  EXPECT_THAT(rebalance(), IsEmpty());
}

TEST_F(Balance, MovesOneLargeGuestRatherThanManySmallOnes) {
  add_nodes(2);
  for (const char* guest : {"a", "b", "c", "d"}) add(guest, "n1");
  add("large", "n1", 4'096);
  EXPECT_THAT(rebalance(), ElementsAre(Pair("large", "n2")));
}

TEST_F(Balance, FindsAShorterPlanThanTheBestStepEachTimeGives) {
  add_nodes(2);
  add("vm0", "n2", 2'048);
  add("vm1", "n1");
  add("vm2", "n1");
  add("vm3", "n1", 3'072);
  add("vm4", "n1", 7'168);
  EXPECT_THAT(rebalance(), ElementsAre(Pair("vm0", "n1"), Pair("vm4", "n2")));
}

TEST_F(Balance, GoesByTheSizeOfEachNodeAndCountsUnprotectedGuests) {
  add_nodes(2);
  facts.reports["n2"].total *= 3;
  facts.reports["n2"].domains.push_back({.name = "build", .amount = 2'048});
  for (int i = 0; i < 6; ++i) add("vm" + std::to_string(i), "n1");
  EXPECT_THAT(rebalance(), SizeIs(4));
}

TEST_F(Balance, LeavesASmallDifferenceAlone) {
  add_nodes(2);
  for (int i = 0; i < 40; ++i) add("vm" + std::to_string(i), i < 21 ? "n1" : "n2");
  EXPECT_THAT(rebalance(), IsEmpty());
}

TEST_F(Balance, MendsARuleAlthoughTheMemoryIsEven) {
  add_nodes(2);
  add("db", "n1");
  add("replica", "n1");
  add("web", "n2");
  add("mail", "n2");
  facts.rules = {{"", RuleKind::apart, false, "replica", "db"}};
  facts.targets.erase("db");
  EXPECT_THAT(rebalance(), ElementsAre(Pair("mail", "n1"), Pair("replica", "n2")));
}

TEST_F(Balance, BreaksNoRuleAndOverfillsNoNode) {
  add_nodes(3);
  for (const char* guest : {"a", "b", "c", "d"}) add(guest, "n1");
  facts.rules = {{"", RuleKind::together, false, "a", "b"},
                 {"", RuleKind::prefer, false, "c", "", {"n1"}},
                 {"", RuleKind::avoid, true, "d", "", {"n2"}}};
  facts.rooms = {{"n3", 1'000}};
  EXPECT_THAT(rebalance(), IsEmpty());
  facts.rooms.clear();
  EXPECT_THAT(rebalance(), ElementsAre(Pair("d", "n3")));
}

TEST_F(Balance, SendsNoGuestToWhereOneThatItMustAvoidHasYetToLeave) {
  add_nodes(3);
  add("a", "n1");
  add("b", "n2");
  facts.rules = {{"", RuleKind::apart, true, "a", "b"},
                 {"", RuleKind::prefer, false, "a", "", {"n2"}},
                 {"", RuleKind::prefer, false, "b", "", {"n3"}}};
  EXPECT_THAT(rebalance(), ElementsAre(Pair("b", "n3")));
  EXPECT_THAT(rebalance(), ElementsAre(Pair("a", "n2")));
}

TEST_F(Balance, HasNothingLeftToDoInAnyCluster) {
  std::mt19937 dice(116);  // NOLINT(cert-msc32-c,cert-msc51-cpp): a failure has to repeat
  for (int round = 0; round < 300; ++round) {
    facts = {};
    const std::size_t nodes = 2 + dice() % 5;
    const std::size_t guests = 2 + dice() % 30;
    const auto any_guest = [&] { return "vm" + std::to_string(dice() % guests); };
    add_nodes(nodes);
    for (std::size_t i = 0; i < guests; ++i) {
      add("vm" + std::to_string(i), "n" + std::to_string(1 + dice() % (1 + dice() % nodes)),
          128U << dice() % 4);
    }
    for (int i = 0; i < 4; ++i) {
      const Rule rule{"", static_cast<RuleKind>(dice() % 2), false, any_guest(), any_guest()};
      if (rule.resource != rule.partner) facts.rules.push_back(rule);
    }
    const Places before = facts.places;
    rebalance();
    ASSERT_THAT(rebalance(), IsEmpty()) << "round " << round;
    for (const Rule& rule : facts.rules)
      ASSERT_GE(is_met(rule, facts.places), is_met(rule, before)) << "round " << round;
  }
}

}  // namespace
}  // namespace xvm::placement
