#include "model/placement/stickiness.hpp"

#include <gtest/gtest.h>

namespace xvm::placement {
namespace {

// ip must run with web, which runs apart from app, which runs apart from db.
class DerivedStickiness : public testing::Test {
 protected:
  std::string derived(bool may_lower = true) const {
    std::string text;
    for (const Attribute& a : derive_stickiness(all, may_lower)) text += a.owner + "=" + a.value;
    return text;
  }

  Stickinesses all{{"ip", {.value = 100}},
                   {"web", {.is_guest = true, .value = 100, .dependents = {{"ip", true}}}},
                   {"app", {.is_guest = true, .value = 100, .dependents = {{"web", false}}}},
                   {"db", {.is_guest = true, .value = 100, .dependents = {{"app", false}}}}};
};

TEST_F(DerivedStickiness, OutweighsTheChainAtItsEndOnly) {
  EXPECT_EQ(derived(), "db=1400");
  all["db"].derived = 1'400;
  EXPECT_EQ(derived(), "");
}

TEST_F(DerivedStickiness, GoesWithTheChainIfThatIsAllowed) {
  all["db"].derived = 1'400;
  all["app"].dependents.clear();
  EXPECT_EQ(derived(false), "");
  EXPECT_EQ(derived(), "db=");
}

TEST_F(DerivedStickiness, IsAlsoForWhatAGuestMustRunWith) {
  all["db"] = {.dependents = {{"app", true}}};
  EXPECT_EQ(derived(), "db=1300");
  all["db"].dependents["app"] = false;
  EXPECT_EQ(derived(), "");
}

TEST_F(DerivedStickiness, SettlesInALoop) {
  all["web"].dependents["db"] = false;
  for (const Attribute& a : derive_stickiness(all, true)) all[a.owner].derived = std::stol(a.value);
  EXPECT_EQ(derived(), "");
}

}  // namespace
}  // namespace xvm::placement
