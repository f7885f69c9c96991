#include "model/placement/overfill.hpp"

#include <gtest/gtest.h>

namespace xvm::placement {
namespace {

class Overfill : public testing::Test {
 protected:
  Capacity capacity{.settings = CapacitySettings{},
                    .strategy = "utilization",
                    .nodes = {{"n1", {{memory_name, 300}}}, {"n2", {{memory_name, 300}}}},
                    .needs = {{"db", {{memory_name, 200}}}, {"web", {{memory_name, 200}}}}};
  const Places apart{{"db", {"n1"}}, {"web", {"n2"}}};
};

TEST_F(Overfill, NeedsAStrategyThatCountsMemory) {
  EXPECT_TRUE(can_be_overfilled(capacity));
  capacity.strategy = "default";
  EXPECT_FALSE(can_be_overfilled(capacity));
}

TEST_F(Overfill, DisplacesAGuestOnlyForAHigherPriorityThatDoesNotFitBesideIt) {
  const Places swapped{{"db", {"n2"}}, {"web", {"n1"}}};
  const MemoryFacts facts{.places = apart, .priorities = {{"db", 1}, {"web", 0}}};
  EXPECT_EQ(displaced_guests(capacity, facts, swapped), std::set<std::string>{"web"});
  capacity.nodes["n2"][memory_name] = 400;
  EXPECT_TRUE(displaced_guests(capacity, facts, swapped).empty());
}

TEST_F(Overfill, LetsAMigrationWaitOnlyForAStopThatMakesRoom) {
  Departure db{.guest = "db", .target = "n2", .places = apart, .timeout_ms = 100'000};
  EXPECT_EQ(judge_departure(capacity, db), DepartureMove::wait);
  db.waited_ms = 10'000;
  EXPECT_EQ(judge_departure(capacity, db), DepartureMove::fail);
  db.stopping = {"web"};
  EXPECT_EQ(judge_departure(capacity, db), DepartureMove::wait);
  db.waited_ms = 50'000;
  EXPECT_EQ(judge_departure(capacity, db), DepartureMove::fail);
  db.places = {{"db", {"n1", "n2"}}};
  EXPECT_EQ(judge_departure(capacity, db), DepartureMove::migrate) << "it is counted once";
}

}  // namespace
}  // namespace xvm::placement
