#include "sim/replay/shrink.hpp"
#include "sim/replay/testing/recorded_run.hpp"
#include "sim/scenario/parse.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <numeric>

namespace xvm::sim {

// --- ddmin ---------------------------------------------------------------------------------------

namespace {

using testing::ElementsAre;
using testing::IsEmpty;

std::vector<int> numbers(int count) {
  std::vector<int> all(static_cast<std::size_t>(count));
  std::iota(all.begin(), all.end(), 0);
  return all;
}

bool has(const std::vector<int>& some, int number) {
  return std::find(some.begin(), some.end(), number) != some.end();
}

TEST(Ddmin, KeepsWhatTheFailureNeedsAndNothingElse) {
  const auto least = ddmin(numbers(200), [](const std::vector<int>& some) {
    return has(some, 3) && has(some, 77) && has(some, 199);
  });
  EXPECT_THAT(least, ElementsAre(3, 77, 199));
}

TEST(Ddmin, LeavesNothingWhenNothingIsNeeded) {
  EXPECT_THAT(ddmin(numbers(9), [](const std::vector<int>&) { return true; }), IsEmpty());
}

TEST(Ddmin, NeedsFewTriesForASingleCulprit) {
  int tries = 0;
  ddmin(numbers(1024), [&](const std::vector<int>& some) { return ++tries, has(some, 700); });
  EXPECT_LT(tries, 60);
}

TEST(Ddmin, KeepsWhatTheTestItselfLeftOut) {
  // Odd numbers make no sense without the even one before them.
  const auto fails = [](std::vector<int>& some) {
    std::erase_if(some, [all = some](int n) { return n % 2 == 1 && !has(all, n - 1); });
    return has(some, 6) && has(some, 7);
  };
  EXPECT_THAT(ddmin(numbers(40), fails), ElementsAre(6, 7));
}

}  // namespace

// --- smaller -------------------------------------------------------------------------------------

namespace {

using testing::HasSubstr;
using testing::Not;

constexpr const char* story = R"(name: a
description: b
origin: c
engine: gds
nodes: n1 n2 n3
domain: web stop-timeout=120s prefer=n3,n2
domain: db apart-from=web
domain: app with=db failover=normal
slow-calls: 5

at 12345678 us: switch web to n3
at 61 s: power-off n2
when db runs on n3: kill agent of app on n3
expect never web runs on n1
)";

class SmallerScenario : public testing::Test {
 protected:
  static Scenario read(const std::string& text) {
    const Parsed parsed = parse(text);
    EXPECT_TRUE(parsed) << parsed.error().what << "\n" << text;
    return *parsed;
  }
  Scenario s_ = read(story);
};

TEST_F(SmallerScenario, WithoutADomainLosesWhatNamesIt) {
  const std::string text = print(without_domain(s_, 1));
  EXPECT_THAT(text, Not(HasSubstr("db")));
  EXPECT_THAT(text, HasSubstr("domain: app failover=normal\n"));
  EXPECT_THAT(text, HasSubstr("switch web to n3\n"));
}

TEST_F(SmallerScenario, WithoutANodeNamesTheOthersAsBefore) {
  const std::string text = print(without_node(s_, NodeId{1}));
  EXPECT_THAT(text, HasSubstr("nodes: n1 n3\ndomain: web stop-timeout=120s prefer=n3\n"));
  EXPECT_THAT(text, HasSubstr("switch web to n3\nwhen db runs on n3: kill agent of app on n3\n"));
}

TEST_F(SmallerScenario, CanBeReadAgain) {
  for (DomainPlace d = 0; d < 3; ++d) read(print(without_domain(s_, d)));
  for (unsigned n = 0; n < 3; ++n) read(print(without_node(s_, static_cast<NodeId>(n))));
}

TEST_F(SmallerScenario, KeepsItsLastDomainAndNode) {
  Scenario one = without_domain(without_domain(s_, 2), 1);
  one = without_node(without_node(one, NodeId{2}), NodeId{1});
  EXPECT_EQ(without_domain(one, 0), one);
  EXPECT_EQ(without_node(one, NodeId{0}), one);
}

TEST_F(SmallerScenario, KeepsTheOptionsThatItIsToldTo) {
  const std::vector<OptionPlace> all = options_of(s_);
  EXPECT_EQ(all.size(), 5u);
  EXPECT_EQ(with_options(s_, all), s_);
  EXPECT_THAT(print(with_options(s_, {{2, 1}})),
              HasSubstr("domain: web\ndomain: db\ndomain: app failover=normal\n"));
}

TEST_F(SmallerScenario, HasUsualLatencies) {
  const std::vector<Scenario> usual = usual_headers(s_);
  ASSERT_EQ(usual.size(), 1u);
  EXPECT_EQ(usual[0].slow_calls, 1);
}

TEST_F(SmallerScenario, HasTheRoundestTimeFirst) {
  const std::vector<Scenario> rounder = rounder_times(s_, 0);
  ASSERT_FALSE(rounder.empty());
  EXPECT_EQ(rounder.front().statements[0].trigger.us, 0);
  EXPECT_EQ(rounder.back().statements[0].trigger.us, 12'346'000);
}

TEST_F(SmallerScenario, NeverGoesBackBeforeTheStatementInFront) {
  s_.statements[0].trigger.us = 60'500'000;
  for (const Scenario& rounder : rounder_times(s_, 1)) {
    EXPECT_GE(rounder.statements[1].trigger.us, 60'500'000);
  }
}

TEST_F(SmallerScenario, LeavesTimesAloneThatAreNone) {
  EXPECT_THAT(rounder_times(s_, 2), IsEmpty());
}

TEST_F(SmallerScenario, SaysPlainlyWhatOnlyTheSimulatorCanName) {
  Deed& deed = std::get<Deed>(s_.statements[2].what);
  deed.word = DeedWord::lose_call_number;
  const std::vector<Scenario> plainer = plainer_deeds(s_, 2);
  ASSERT_EQ(plainer.size(), 1u);
  EXPECT_THAT(print(plainer[0]), HasSubstr(": lose the call of app on n3\n"));
}

}  // namespace

// --- shrink --------------------------------------------------------------------------------------

// A long story is made short, and still fails in the same way.

namespace {

Scenario read(const std::string& text) {
  const Parsed parsed = parse(text);
  EXPECT_TRUE(parsed) << parsed.error().what;
  return *parsed;
}

// --- planted: a judge of its own, which knows nothing of clusters --------------------------------

bool says(const Scenario& s, const std::string& deed) {
  return print(s).find(": " + deed + "\n") != std::string::npos;
}

// Fails when node n2 stood still and n3 was booted, and cannot boot what has power.
Failure planted(const Scenario& s) {
  Failure f;
  for (std::size_t i = 0; i < s.statements.size(); ++i) {
    const auto* deed = std::get_if<Deed>(&s.statements[i].what);
    if (deed == nullptr || deed->word != DeedWord::boot) continue;
    Scenario before = s;
    before.statements.resize(i);
    if (!says(before, "power-off n3")) return {"", i, 0, 0};
  }
  if (says(s, "freeze n2") && says(s, "boot n3")) f.kind = "planted";
  return f;
}

Scenario long_story() {
  std::string text =
      "name: a\ndescription: b\norigin: c\nengine: gds-80 gds\nnodes: n1 n2 n3 n4\n"
      "domain: web stop-timeout=60s\ndomain: db apart-from=web\nseed: 99\nslow-calls: 7\n\n";
  for (int i = 0; i < 120; ++i) {
    const std::string at = "at " + std::to_string(1'000'001 * (i + 1)) + " us: ";
    text += at +
            (i == 31   ? "power-off n3"
             : i == 77 ? "boot n3"
             : i == 50 ? "freeze n2"
                       : (i % 3 == 0 ? "switch web to n4" : "restart db")) +
            "\n";
  }
  return read(text + "timeline gds:\n  nothing\n");
}

TEST(Shrink, LeavesTheFewStatementsThatThePlantedFaultNeeds) {
  const Shrunk least = shrink(long_story(), planted);
  EXPECT_EQ(least.kind, "planted");
  ASSERT_EQ(least.scenario.statements.size(), 3u) << print(least.scenario);
  EXPECT_EQ(least.scenario.domains.size(), 1u);
  EXPECT_EQ(least.scenario.nodes, (std::vector<std::string>{"n2", "n3"}));
}

TEST(Shrink, LeavesOutOptionsAndRoundsTimes) {
  const std::string text = print(shrink(long_story(), planted).scenario);
  EXPECT_THAT(text, HasSubstr("engine: gds-80\nnodes: n2 n3\ndomain: web\n\nat 0 s: "));
}

TEST(Shrink, EndsTheSameEveryTime) {
  const Shrunk one = shrink(long_story(), planted);
  const Shrunk other = shrink(long_story(), planted);
  EXPECT_EQ(one.scenario, other.scenario);
  EXPECT_EQ(one.tries, other.tries);
}

TEST(Shrink, TriesNoMoreThanItMay) {
  std::uint64_t told = 0;
  const ShrinkWays ways{.most_tries = 20, .tell = [&](const Shrinking& s) { told = s.tries; }};
  EXPECT_LE(shrink(long_story(), planted, ways).tries, 20u);
  EXPECT_LE(told, 20u);
}

TEST(Shrink, OfWhatDoesNotFailSaysSo) {
  const Shrunk none = shrink(long_story(), [](const Scenario&) { return Failure{}; });
  EXPECT_EQ(none.kind, "");
}

// --- on the simulated cluster --------------------------------------------------------------------

// The sanitizers' build, which is not optimised, stops half-way.
#ifdef XVM_SANITIZED
constexpr std::uint64_t tries = 25;
constexpr std::size_t few = 60;
#else
constexpr std::uint64_t tries = 1500;
constexpr std::size_t few = 4;
#endif

// What happens in such runs all the time counts as a violation here.
Scenario with_claim(const Scenario& s, const std::string& never) {
  const std::string text = print(s);
  const std::size_t statements = text.find("\n\n") + 2;
  return read(text.substr(0, statements) + "expect never " + never + "\n" +
              text.substr(statements));
}

TEST(ShrinkOfARealRun, FindsTheOneCommandThatStopsADomain) {
  const Scenario run = with_claim(recorded(draw_options(5)).saved().scenario, "stop of d1 begins");
  ASSERT_GT(run.statements.size(), 20u);
  const Shrunk least = shrink(run, failure_of, {.most_tries = tries});
  EXPECT_EQ(least.kind, "expect never stop of d1 begins");
  EXPECT_LE(least.scenario.statements.size(), few) << print(least.scenario);
  EXPECT_EQ(failure_of(read(print(least.scenario))).kind, least.kind);
}

TEST(ShrinkOfARealRun, NeedsAFaultForASecondBoot) {
  const Scenario run = with_claim(recorded(draw_options(8)).saved().scenario, "d2 booted 2 times");
  const Shrunk least = shrink(run, failure_of, {.most_tries = tries});
  ASSERT_EQ(least.kind, "expect never d2 booted 2 times");
  EXPECT_LE(least.scenario.statements.size(), few) << print(least.scenario);
}

}  // namespace

}  // namespace xvm::sim
