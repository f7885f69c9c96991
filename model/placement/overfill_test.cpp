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
  const Places together{{"db", {"n2"}}, {"web", {"n2"}}};
};

TEST_F(Overfill, NeedsAnArrivalAndAStrategyThatCountsMemory) {
  EXPECT_EQ(overfilled_nodes(capacity, apart, together), std::set<std::string>{"n2"});
  EXPECT_TRUE(overfilled_nodes(capacity, together, apart).empty());
  EXPECT_TRUE(overfilled_nodes(capacity, together, together).empty());
  capacity.strategy = "default";
  EXPECT_TRUE(overfilled_nodes(capacity, apart, together).empty());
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
