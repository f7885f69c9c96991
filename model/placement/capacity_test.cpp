#include "model/placement/capacity.hpp"

#include <gtest/gtest.h>

namespace xvm::placement {
namespace {

class NodeCapacity : public testing::Test {
 protected:
  std::string written(const std::string& owner, const std::string& name = memory_name) const {
    for (const Attribute& a : update_capacity(capacity, facts).attributes) {
      if (a.owner == owner && a.name == name) return a.value;
    }
    return "nothing";
  }

  Capacity capacity{.settings = CapacitySettings{},
                    .nodes = {{"n1", {}}, {"n2", {}}},
                    .needs = {{"db", {}}},
                    .guests = {"db"}};
  MemoryFacts facts{
      .reports = {{"n1", {.total = 9'024, .domains = {{"", "", "db", memory_name, 3'000}}}}},
      .places = {{"db", {"n1"}}}};
  NodeMemory& n1 = facts.reports["n1"];
};

TEST_F(NodeCapacity, IsWhatTheHostAndUnprotectedGuestsLeave) {
  EXPECT_EQ(written("db"), "3000");
  EXPECT_EQ(written("n1"), "8000");
  n1.domains.push_back({.pool = memory_name, .amount = 500});
  EXPECT_EQ(written("n1"), "7500");
  capacity.settings = {.overcommit = 2, .reserve = 24};
  EXPECT_EQ(written("n1"), "17500");
}

TEST_F(NodeCapacity, IsNeverLessThanItsGuestsNeedNorZeroForLackOfAReport) {
  n1.limit = 2'000;
  EXPECT_EQ(written("n1"), "3000");
  EXPECT_EQ(overcommitment_of(capacity, facts).factor, 1.5);
  EXPECT_EQ(written("n2"), std::to_string(unlimited));
  capacity.nodes["n2"][memory_name] = 100;
  EXPECT_EQ(written("n2"), "nothing");
}

TEST_F(NodeCapacity, CountsHugePagesApartAndWithoutOvercommitment) {
  const std::string pool = n1.domains[0].pool = "xvm-hugepages-2048";
  n1.huge_pages[pool] = 4'096;
  capacity.settings = {.overcommit = 2};
  capacity.needs["db"][memory_name] = 3'000;
  EXPECT_EQ(written("db"), "");
  EXPECT_EQ(written("db", pool), "3000");
  EXPECT_EQ(written("n1", pool), "4096");
}

TEST_F(NodeCapacity, LeavesAnAdministratorsUtilizationAndStrategy) {
  capacity.nodes["n1"]["cpu"] = 8;
  EXPECT_EQ(written("n2", "cpu"), "nothing");
  EXPECT_EQ(written("n2", "hv_memory"), std::to_string(unlimited));
  capacity.strategy = "balanced";
  EXPECT_EQ(written("n2", "hv_memory"), "nothing");
  EXPECT_EQ(written("", strategy_option), "nothing");
}

TEST_F(NodeCapacity, OfAGuestThatIsManagedAgainIsFreedWhileAnotherIsRefreshed) {
  const std::string movable = std::string("movable-") + memory_name;
  capacity.needs = {{"db", {{memory_name, 3'000}}}, {"web", {{memory_name, 1'000}}}};
  capacity.nodes = {{"n1", {{memory_name, 8'000}, {movable, 4'000}}}};
  facts.unmanaged_guests = {"web"};
  std::map<std::string, std::string> changed;
  for (const Attribute& a : reserve_unmanaged(capacity, facts).attributes) {
    EXPECT_EQ(a.name, movable);
    changed[a.owner] = a.value;
  }
  EXPECT_EQ(changed, (decltype(changed){{"db", "3000"}, {"n1", "7000"}}));
}

TEST_F(NodeCapacity, HasHugePagesOnDemandThatCompeteWithOrdinaryMemory) {
  const std::string pool = n1.domains[0].pool = "xvm-hugepages-2048";
  facts.reports["n2"] = {.total = 5'024};
  EXPECT_EQ(written("n2", pool), "0");
  EXPECT_EQ(written("db", all_memory_name), "nothing");
  facts.reports["n2"] = {.total = 5'024, .huge_pages = {{pool, 100}}, .on_demand = {{pool, 9'000}}};
  EXPECT_EQ(written("n2", pool), "4100");
  EXPECT_EQ(written("n2"), "4000");
  EXPECT_EQ(written("n2", all_memory_name), "4100");
  EXPECT_EQ(written("db", all_memory_name), "3000");
}

using Changes = std::map<std::string, std::string>;

Changes changes_in(const Edits& edits) {
  Changes all;
  for (const Attribute& a : edits.attributes) all[a.owner + " " + a.name] = a.value;
  return all;
}

TEST_F(NodeCapacity, IsRestoredWhereItIsMissingOrOutdated) {
  capacity.strategy = "utilization";
  capacity.is_strategy_ours = true;
  capacity.needs["db"] = {{memory_name, 3'000}, {"disks", 2}};
  const std::string no_limit = std::to_string(unlimited);
  EXPECT_EQ(changes_in(restore_amounts(capacity, facts)), (Changes{{"n1 xvm-memory", "8000"},
                                                                   {"n1 disks", no_limit},
                                                                   {"n2 xvm-memory", no_limit},
                                                                   {"n2 disks", no_limit}}));
  capacity.nodes = {{"n1", {{memory_name, 3'000}, {"disks", 4}}}, {"n2", {{memory_name, 1}}}};
  EXPECT_EQ(changes_in(restore_amounts(capacity, facts)), Changes{});
  capacity.nodes["n1"][memory_name] = 2'000;
  EXPECT_EQ(changes_in(restore_amounts(capacity, facts)), (Changes{{"n1 xvm-memory", "8000"}}));
}

TEST_F(NodeCapacity, IsRestoredWithoutTheMemoryOfAnUnmanagedGuest) {
  capacity.strategy = "utilization";
  capacity.nodes.erase("n2");
  capacity.needs = {{"db", {{memory_name, 3'000}}},
                    {"web", {{memory_name, 500}, {"movable-xvm-memory", 500}}}};
  EXPECT_EQ(changes_in(restore_amounts(capacity, facts)),
            (Changes{{"n1 xvm-memory", "8000"}, {"n1 movable-xvm-memory", "5000"}}));
}

TEST_F(NodeCapacity, IsCopiedWithoutTouchingAnAdministratorsAmounts) {
  capacity.needs["db"] = {{memory_name, 1}, {"cpu", 1}, {"gpus", 1}};
  capacity.nodes["n1"] = {{memory_name, 9}, {"cpu", unlimited}, {"gpus", 2}, {"x", unlimited}};
  const std::map<std::string, Amounts> copies{{"n1", {{"movable-xvm-memory", 4}, {"cpu", 8}}}};
  EXPECT_EQ(changes_in(copy_amounts(capacity, copies)),
            (Changes{{"n1 xvm-memory", "9"}, {"n1 movable-xvm-memory", ""}}));
  capacity.settings.reset();
  EXPECT_EQ(changes_in(copy_amounts(capacity, copies)), (Changes{{"n1 movable-xvm-memory", ""}}));
}

}  // namespace
}  // namespace xvm::placement
