#include "sim/explore/search.hpp"
#include "sim/explore/testing/counting_toy.hpp"

#include <gtest/gtest.h>

namespace xvm::sim::explore {
namespace {

struct Counted {
  ToySize size;
  std::uint64_t states;
  std::uint64_t transitions;
  std::uint32_t depth;
};

// Spin and TLC come to the same numbers (docs/developers/simulator.md).
constexpr Counted counted[] = {
    {{2, 1, 1}, 84, 196, 12},
    {{2, 1, 2}, 148, 418, 14},
    {{2, 2, 2}, 3'560, 15'546, 24},
    {{3, 1, 2}, 471, 1'782, 19},
    {{3, 2, 3}, 39'173, 249'666, 36},
    {{3, 2, 6}, 82'055, 568'158, 42},
#if !defined(XVM_SANITIZED)
    {{3, 3, 4}, 3'672'695, 33'172'485, 53},
#endif
};

TEST(ASearch, CountsTheStatesAndTransitionsThatOtherEnginesCount) {
  for (const Counted& c : counted) {
    CountingToy toy(c.size);
    Search search(toy);
    EXPECT_EQ(search.run(), Outcome::complete);
    EXPECT_EQ(search.tally().states, c.states);
    EXPECT_EQ(search.tally().transitions, c.transitions);
    EXPECT_EQ(search.tally().depth, c.depth);
  }
}

std::uint64_t symmetric_states(unsigned nodes, unsigned domains, unsigned crashes) {
  CountingToy toy({nodes, domains, crashes, true});
  Search search(toy);
  search.run();
  return search.tally().states;
}

TEST(ASearch, VisitsOneOfTheStatesThatAreAlikeButForNames) {
  EXPECT_EQ(symmetric_states(3, 1, 2), 112u);
  EXPECT_EQ(symmetric_states(3, 2, 3), 3'804u);
  EXPECT_EQ(symmetric_states(3, 2, 6), 7'986u);
  EXPECT_EQ(symmetric_states(3, 3, 4), 111'315u);
}

TEST(ASearch, SaysThatItIsIncompleteAtAMemoryLimit) {
  CountingToy toy({3, 3, 4});
  Search search(toy, {.memory_bytes = 4u << 20});
  EXPECT_EQ(search.run(), Outcome::incomplete);
  EXPECT_LE(search.tally().bytes, 4u << 20);
}

// Counts up by one or by three; 10 is a violation.
struct Steps {
  template <class Push>
  void begin(Push&& push) const {
    push(0);
  }
  template <class Push>
  bool expand(std::uint64_t s, Push&& push) const {
    for (const std::uint64_t next : {s + 1, s + 3}) {
      push(next);
      if (next == 10) return false;
    }
    return true;
  }
  std::size_t bytes() const { return 0; }
};

TEST(ASearch, FindsAShortestWayToAViolation) {
  Steps steps;
  Search search(steps);
  EXPECT_EQ(search.run(), Outcome::violated);
  EXPECT_EQ(search.path(), (std::vector<std::uint64_t>{0, 1, 4, 7, 10}));
}

// Counts up to 9, where it ends; from 5 it can fall into 20, 21, 20 ...
struct Trap {
  bool is_open = true;
  template <class Push>
  void begin(Push&& push) const {
    push(0);
  }
  template <class Push>
  bool expand(std::uint64_t s, Push&& push) const {
    if (s < 9) push(s + 1);
    if (s == 5 && is_open) push(20);
    if (s >= 20) push(s ^ 1);
    return true;
  }
  template <class IsKnown>
  bool leads_to_end(std::uint64_t s, IsKnown&& is_known) const {
    bool ends = s == 9;
    expand(s, [&](std::uint64_t next) { ends = ends || is_known(next); });
    return ends;
  }
  std::size_t bytes() const { return 0; }
};

TEST(ASearch, FindsWhereTheModelGoesOnForever) {
  Trap trap;
  Search search(trap);
  EXPECT_EQ(search.run(), Outcome::complete);
  EXPECT_TRUE(search.goes_on_forever());
  EXPECT_EQ(search.path(), (std::vector<std::uint64_t>{0, 1, 2, 3, 4, 5, 20}));
}

TEST(ASearch, AcceptsWhatCanAlwaysComeToAnEnd) {
  Trap trap{.is_open = false};
  Search search(trap);
  EXPECT_EQ(search.run(), Outcome::complete);
  EXPECT_FALSE(search.goes_on_forever());
}

std::uint64_t states_within(std::uint64_t limit) {
  CountingToy toy({3, 3, 4});
  Search search(toy, {.states = limit});
  return search.run() == Outcome::incomplete ? search.tally().states : 0;
}

TEST(ASearch, EndsAtTheSameStateEachTimeAtALimitOfStates) {
  EXPECT_EQ(states_within(10'000), states_within(10'000));
  EXPECT_GE(states_within(10'000), 10'000u);
}

}  // namespace

}  // namespace xvm::sim::explore
