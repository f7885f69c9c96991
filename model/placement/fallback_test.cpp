#include "model/placement/fallback.hpp"

#include <gtest/gtest.h>

namespace xvm::placement {
namespace {

// db runs on n1, and web should run apart from it.
class FallbackOfPartner : public testing::Test {
 protected:
  std::string of_db() const { return choose_fallbacks(capacity, facts)["db"]; }

  Capacity capacity{.nodes = {{"n1", {}}, {"n2", {}}, {"n3", {}}, {"n4", {}}},
                    .needs = {{"db", {}}, {"web", {}}}};
  MemoryFacts facts{.places = {{"db", {"n1"}}, {"web", {"n2"}}},
                    .priorities = {{"db", 0}, {"web", 0}},
                    .sticky_guests = {"db", "web"},
                    .open_nodes = {"n1", "n2", "n3", "n4"},
                    .rules = {{"xvm-rule-web-apart-db", RuleKind::apart, false, "web", "db"}}};
};

TEST_F(FallbackOfPartner, MeetsItsRule) {
  EXPECT_EQ(of_db(), "n3");
  EXPECT_FALSE(choose_fallbacks(capacity, facts).contains("web"));
  facts.rules[0].kind = RuleKind::together;
  EXPECT_EQ(of_db(), "n2");
}

TEST_F(FallbackOfPartner, StaysWhileItIsAsGoodAsAny) {
  capacity.fallbacks["db"] = "n4";
  EXPECT_EQ(of_db(), "n4");
  facts.places["web"] = {"n4"};
  EXPECT_EQ(of_db(), "n2");
}

TEST_F(FallbackOfPartner, IsNoNodeThatItWouldOverfill) {
  capacity.needs["db"][memory_name] = 2;
  capacity.nodes["n4"][memory_name] = 2;
  EXPECT_EQ(of_db(), "n4");
}

TEST_F(FallbackOfPartner, IsNoNodeThatAnotherRuleForbids) {
  facts.rules.push_back({.kind = RuleKind::avoid, .resource = "db", .nodes = {"n3", "n4"}});
  EXPECT_EQ(of_db(), "");
}

TEST_F(FallbackOfPartner, IsNoneIfAllOtherNodesAreAlike) {
  facts.places["web"] = {"n1"};
  EXPECT_EQ(of_db(), "");
}

TEST_F(FallbackOfPartner, IsNoneIfThatWouldMoveIt) {
  facts.sticky_guests.erase("db");
  EXPECT_EQ(of_db(), "");
}

TEST_F(FallbackOfPartner, GoesWithItsRule) {
  capacity.fallbacks["db"] = "n3";
  facts.rules.clear();
  EXPECT_EQ(update_capacity(capacity, facts).attributes,
            (std::vector<Attribute>{{Section::fallback, "db"}}));
}

}  // namespace
}  // namespace xvm::placement
