#include "model/machine/testing/walk.hpp"
#include "model/machine/testing/narration.hpp"
#include "model/tables/catalogue.hpp"

#include <gtest/gtest.h>

#include <cstdlib>
#include <set>
#include <string>

namespace xvm {
namespace {

// What a walk went through, and its story.
class ToldWalk {
 public:
  explicit ToldWalk(std::uint64_t seed)
      : seed_(seed),
        walk_(seed, [this](const Machine& before, const Event& event, const Outbox& out,
                           const Machine& after) { note(before, event, out, after); }) {}

  bool is_good() { return walk_.run() == WalkEnd::finished; }
  std::string why() const {
    const std::string seed = std::to_string(seed_);
    return "walk " + seed + ", method " + std::string(to_text(walk_.setting().method)) + ": " +
           walk_.what() + "\nrepeat with: XVM_SEED=" + seed +
           " model_adversary_test --gtest_filter='Adversaries.*'\n" + story_.text();
  }
  const Walk& walk() const { return walk_; }

  std::set<std::pair<Table, std::uint8_t>> visited;
  std::set<std::pair<Result, Reason>> results;

 private:
  void note(const Machine& before, const Event& event, const Outbox& out, const Machine& after) {
    story_.tell(before, event, out);
    for (std::uint8_t i = 0; i < after.depth; ++i) {
      visited.insert({after.frames[i].table, after.frames[i].state});
    }
    if (after.finished()) results.insert({after.context.result, after.context.reason});
  }

  std::uint64_t seed_;
  Narration story_;
  Walk walk_;
};

// Enough of them to visit every state of every table; fewer in the sanitizers' build, which is
// twenty times slower.
#ifdef XVM_SANITIZED
constexpr std::uint64_t usual_walks = 25'000;
#else
constexpr std::uint64_t usual_walks = 105'000;
#endif

// XVM_SEED=n walks walk n alone; XVM_WALKS=n walks more of them than a quick test does.
class Adversaries : public testing::Test {
 protected:
  static std::uint64_t number(const char* name, std::uint64_t otherwise) {
    const char* text = std::getenv(name);
    return text == nullptr ? otherwise : std::strtoull(text, nullptr, 10);
  }

  void walk_all() {
    const bool alone = std::getenv("XVM_SEED") != nullptr;
    const std::uint64_t first = number("XVM_SEED", 0);
    const std::uint64_t count = alone ? 1 : number("XVM_WALKS", usual_walks);
    for (std::uint64_t seed = first; seed < first + count; ++seed) {
      ToldWalk walk(seed);
      const bool good = walk.is_good();
      EXPECT_TRUE(good) << walk.why();
      if (!good) return;  // the first story is enough to read
      gather(walk);
    }
  }

  void gather(const ToldWalk& told) {
    visited_.insert(told.visited.begin(), told.visited.end());
    results_.insert(told.results.begin(), told.results.end());
    const Walk& walk = told.walk();
    steps_ += walk.steps();
    longest_ = std::max(longest_, walk.fair_used());
    for (std::size_t i = 0; i < exercised_.size(); ++i) {
      exercised_[i] += walk.conduct().exercised[i];
    }
  }

  std::set<std::pair<Table, std::uint8_t>> visited_;
  std::set<std::pair<Result, Reason>> results_;
  std::array<std::uint64_t, enum_count<ConductRule>> exercised_{};
  unsigned longest_ = 0;
  std::uint64_t steps_ = 0;
};

TEST_F(Adversaries, NeverFindAHoleABrokenRuleOrAMethodThatDoesNotEnd) {
  walk_all();
  RecordProperty("steps", std::to_string(steps_));
  RecordProperty("longest_fair_end", std::to_string(longest_));
  RecordProperty("different_results", std::to_string(results_.size()));
  if (HasFailure() || std::getenv("XVM_SEED") != nullptr) return;
  for (std::size_t i = 0; i < exercised_.size(); ++i) {
    EXPECT_GT(exercised_[i], 0u) << "never judged: " << to_text(static_cast<ConductRule>(i));
  }
  EXPECT_GT(longest_, 0u) << "every method ended before its adversary had to be fair";
  for (const TableView& table : catalogue()) {
    for (std::size_t s = 0; s < table.states.size(); ++s) {
      const auto state = static_cast<std::uint8_t>(s);
      const bool passing = table.states[s] == "Done" || table.states[s] == "Idle";
      EXPECT_TRUE(passing || visited_.contains({table.table, state}))
          << "never visited: " << table.name << "/" << table.states[s];
    }
  }
}

}  // namespace

}  // namespace xvm
