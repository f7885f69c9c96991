#include "sim/replay/player.hpp"
#include "sim/replay/shrink.hpp"
#include "sim/replay/testing/recorded_run.hpp"
#include "sim/scenario/parse.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace xvm::sim {

// --- saved run -----------------------------------------------------------------------------------

// A seeded run that was written down as a scenario is the same run: the same number of events until
// the same moment.

namespace {

// The end of a run that went well is made visible by something that never is so.
void fail_at(Scenario& s, std::int64_t us) {
  Condition never{ConditionWord::booted_times, {}};
  never.with.domain = 0;
  never.with.number = 65'535;
  s.statements.push_back({{}, {TriggerKind::at, us, {}}, Expectation{Scope::now, {never}}});
}

// The sanitizers' build, which is not optimised, does less of the same.
#ifdef XVM_SANITIZED
constexpr std::uint64_t seeds = 3;
constexpr std::uint32_t storm_s = 600;
#else
constexpr std::uint64_t seeds = 60;
constexpr std::uint32_t storm_s = 3600;
#endif

TEST(SavedRun, IsTheSameRunEventByEvent) {
  std::uint64_t split = 0;
  for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
    const RecordedRun run = recorded(draw_options(seed));
    SavedRun saved = run.saved();
    ASSERT_EQ(saved.unspoken, 0u) << "seed " << seed;
    if (run.result.ok()) fail_at(saved.scenario, run.result.simulated_us);
    const Parsed parsed = parse(print(saved.scenario));
    ASSERT_TRUE(parsed) << "seed " << seed << ": " << parsed.error().what;
    const Failure again = failure_of(*parsed);
    if (run.may_split_a_moment && again.at_us != run.result.simulated_us) {
      ++split;
      continue;
    }
    EXPECT_EQ(again.impossible, Failure::nowhere)
        << "seed " << seed << ": " << print(*parsed, parsed->statements[again.impossible]);
    EXPECT_EQ(again.events + run.repeated, run.result.events) << "seed " << seed;
    EXPECT_EQ(again.at_us, run.result.simulated_us) << "seed " << seed;
    if (!run.result.ok()) {
      EXPECT_EQ(again.kind, saved.kind) << "seed " << seed;
    }
  }
  EXPECT_LE(split, seeds / 20);
}

TEST(SavedRun, HasTheWholeClusterInItsHeader) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    const RunOptions drawn = draw_options(seed, {.nodes = 4, .domains = 3});
    const Parsed parsed = parse(print(header_of(drawn)));
    ASSERT_TRUE(parsed) << parsed.error().what;
    const RunOptions again = options_for(*parsed, EngineWord::gds, drawn.seed);
    for (unsigned d = 0; d < drawn.formation.domains.size(); ++d) {
      ASSERT_EQ(group_config(again.formation, d), group_config(drawn.formation, d));
      ASSERT_EQ(again.formation.domains[d].policy, drawn.formation.domains[d].policy);
      ASSERT_EQ(again.formation.domains[d].behaviour, drawn.formation.domains[d].behaviour);
      ASSERT_EQ(again.formation.domains[d].on_crash, drawn.formation.domains[d].on_crash);
      ASSERT_EQ(again.formation.domains[d].locks_image, drawn.formation.domains[d].locks_image);
    }
    ASSERT_EQ(again.slow_calls, drawn.slow_calls);
    ASSERT_EQ(again.slow_guests, drawn.slow_guests);
    ASSERT_EQ(again.slow_copies, drawn.slow_copies);
    ASSERT_EQ(again.stragglers, drawn.stragglers);
  }
}

// Each kind of fault and repair has words, and a run of it alone is written down whole.
class SavedFault : public testing::TestWithParam<Fault> {};

TEST_P(SavedFault, HasWordsAndIsTheSameRun) {
  RunOptions options = draw_one_fault(3, GetParam());
  options.storm_s = storm_s;
  options.calm_s = 2 * storm_s;
  const RecordedRun run = recorded(options);
  SavedRun saved = run.saved();
  EXPECT_EQ(saved.unspoken, 0u);
  if (run.result.ok()) fail_at(saved.scenario, run.result.simulated_us);
  const Failure again = failure_of(saved.scenario);
  EXPECT_EQ(again.events + run.repeated, run.result.events) << print(saved.scenario);
  EXPECT_EQ(again.at_us, run.result.simulated_us);
}

std::vector<Fault> every_fault() {
  std::vector<Fault> all;
  for (std::size_t i = 0; i < first_service_fault; ++i) all.push_back(static_cast<Fault>(i));
  std::erase(all, Fault::claim_rolled_back);
  return all;
}

INSTANTIATE_TEST_SUITE_P(Shrink, SavedFault, testing::ValuesIn(every_fault()),
                         [](const testing::TestParamInfo<Fault>& which) {
                           std::string name(to_text(which.param));
                           for (char& c : name) c = c == '-' ? '_' : c;
                           return name;
                         });

}  // namespace

// --- failure file --------------------------------------------------------------------------------

// What a failing run leaves behind. No run is known to fail: a moment at which a domain was down
// is taken for the end of the run.

namespace {

using testing::HasSubstr;
using testing::MatchesRegex;

class FailureFile : public testing::Test {
 protected:
  ~FailureFile() override { std::filesystem::remove_all(folder_); }

  // Of domain d1: whether it is disabled there and left alone for `quiet_us`.
  static bool stays_disabled(const std::vector<Done>& done, std::size_t i) {
    const Done& d = done[i];
    const bool disables = d.choice.kind == Kind::command && d.choice.domain == 0 &&
                          static_cast<rgm::Verb>(d.choice.detail) == rgm::Verb::disable;
    return disables && (i + 1 == done.size() || done[i + 1].at_us > d.at_us + quiet_us);
  }
  // d1 executes nowhere at the end, for its group was disabled before.
  static RecordedRun failed() {
    for (std::uint64_t seed = 1;; ++seed) {
      RunOptions options = draw_one_fault(seed, Fault::guest_reboot, {.nodes = 3, .domains = 3});
      options.formation = alike({.nodes = 3, .domains = 3});
      options.formation.faults_of_a_kind = 255;
      options.slow_calls = options.slow_guests = options.slow_copies = 1;
      RecordedRun run = recorded(options);
      for (std::size_t i = 5; i < run.done.size(); ++i) {
        if (!stays_disabled(run.done, i)) continue;
        run.result = {};
        run.result.simulated_us = run.done[i].at_us + quiet_us;
        run.result.unfit = Unfit::nowhere;
        run.result.unfit_reason = NoRecovery::disabled;
        run.done.resize(i + 1);
        return run;
      }
    }
  }
  std::string save(const RecordedRun& run) const {
    return save_failure(run.options, run.done, run.result, folder_);
  }

  static std::string name_of(const RecordedRun& run) {
    return "/seed-" + std::to_string(run.options.seed) + "-3x3.scn";
  }
  Scenario saved(const RecordedRun& run) const {
    std::string trouble;
    const auto scenario = read_scenario(folder_ + name_of(run), trouble);
    EXPECT_TRUE(scenario) << trouble;
    return scenario.value_or(Scenario{});
  }

  static constexpr std::int64_t quiet_us = 120 * second;
  std::string folder_ = testing::TempDir() + "failures-" + std::to_string(getpid());
};

TEST_F(FailureFile, IsTheShrunkScenarioAndSaysHowToRepeatIt) {
  const RecordedRun run = failed();
  EXPECT_THAT(save(run), HasSubstr("again: xvm-sim replay " + folder_ + name_of(run) + "\n"));
  const Scenario least = saved(run);
  EXPECT_LE(least.statements.size(), 2u) << print(least);
  EXPECT_EQ(failure_of(least).kind, "expect d1 runs (disabled)");
}

TEST_F(FailureFile, SaysFromHowMuchItWasShrunk) {
  const RecordedRun run = failed();
  save(run);
  EXPECT_THAT(saved(run).description,
              MatchesRegex("Faults, .* Shrunk from [0-9]+ statements to [0-9]+\\."));
}

TEST_F(FailureFile, IsWrittenUnshrunkWhenTheScenarioIsAnotherRun) {
  RecordedRun run = failed();
  run.done.clear();
  EXPECT_THAT(save(run), HasSubstr("it does not fail, so it was not shrunk"));
}

TEST_F(FailureFile, ThatCannotBeWrittenIsSaidInOneLine) {
  std::ofstream(folder_) << "a file";
  EXPECT_THAT(save(failed()), HasSubstr("not saved: " + folder_));
}

TEST_F(FailureFile, LeavesNothingElseBehind) {
  save(failed());
  const std::filesystem::directory_iterator files(folder_);
  EXPECT_EQ(std::distance(begin(files), end(files)), 1);
}

}  // namespace

}  // namespace xvm::sim
