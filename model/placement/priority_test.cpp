#include "model/placement/priority.hpp"

#include <gtest/gtest.h>

namespace xvm::placement {
namespace {

using Derived = std::map<std::string, std::string>;

Derived derived_of(const Ranks& ranks, bool is_capacity_on = true) {
  Derived all;
  for (const Attribute& a : derive_priorities(ranks, is_capacity_on).attributes)
    all[a.owner] = a.value + "/" + a.name;
  return all;
}

Rank guest_of(long priority, std::set<std::string> needs = {}, std::string group = {}) {
  return {true, std::move(group), std::move(needs), priority, priority};
}

TEST(DerivedPriority, ReachesEveryGuestThatIsNeededEvenInACircle) {
  EXPECT_EQ(derived_of({{"db", guest_of(10, {"mount"})},
                        {"mount", {.needs = {"filer"}}},
                        {"filer", guest_of(2, {"db", "vault", "clone"})},
                        {"vault", guest_of(20)},
                        {"report", guest_of(1, {"db"})}}),
            (Derived{{"filer", "10/2"}}));
}

TEST(DerivedPriority, OfAGroupIsThatOfItsHighestGuestUnlessItsOwnIsHigher) {
  Ranks ranks{{"shop", {}},
              {"toy", guest_of(-5, {}, "shop")},
              {"address", {.group = "shop", .needs = {"toy"}}}};
  EXPECT_EQ(derived_of(ranks), (Derived{{"shop", "-5/"}}));
  ranks["db"] = guest_of(10, {}, "shop");
  EXPECT_EQ(derived_of(ranks), (Derived{{"shop", "10/"}}));
  ranks["shop"] = {.priority = 20, .own = 20};
  EXPECT_EQ(derived_of(ranks), Derived{});
}

TEST(DerivedPriority, IsWrittenOnceAndEndsWithItsCause) {
  Ranks ranks{{"db", guest_of(10, {"dns"})}, {"dns", guest_of(2)}};
  ranks["dns"].derived = 10;
  ranks["dns"].is_marked = true;
  EXPECT_EQ(derived_of(ranks), Derived{});
  EXPECT_EQ(derived_of(ranks, false), (Derived{{"dns", "/2"}}));
  ranks["db"].needs.clear();
  EXPECT_EQ(derived_of(ranks), (Derived{{"dns", "/2"}}));
}

}  // namespace
}  // namespace xvm::placement
