#include "sim/attendance/search.hpp"

#include <gmock/gmock.h>

namespace xvm::sim::attendance {
namespace {

#ifdef XVM_SANITIZED
constexpr std::uint8_t deeds = 3;
#else
constexpr std::uint8_t deeds = 5;
#endif

TEST(TendedCluster, ComesToNoHarmAndAlwaysSettles) {
  const Findings found = search({}, deeds);
  EXPECT_EQ(found.harm, Harm::none) << found.story;
  EXPECT_FALSE(found.is_stuck) << found.story;
  EXPECT_THAT(found.steps,
              testing::IsSupersetOf({"xvm switch", "xvm switch --cancel", "the command is killed",
                                     "no other node could boot it", "its node dies", "fence",
                                     "its host is off", "attend writes", "migrate_from"}));
  RecordProperty("states", static_cast<int>(found.states));
}

TEST(PlantedFlaw, OnlyTheGuestsNodeReleasesIt) {
  const auto errand = [](const GuestView& v, GuestMemory& m, std::int64_t now_s) {
    const Errand next = next_errand(v, m, now_s);
    return next == Errand::rescue && !v.is_here ? Errand::none : next;
  };
  EXPECT_TRUE(search({.errand = errand}, deeds).is_stuck);
}

TEST(PlantedFlaw, OnlyTheCommandRemovesItsWish) {
  const auto errand = [](const GuestView& v, GuestMemory& m, std::int64_t now_s) {
    const Errand next = next_errand(v, m, now_s);
    return next == Errand::tend_wish ? Errand::none : next;
  };
  EXPECT_TRUE(search({.errand = errand}, deeds).is_stuck);
}

TEST(PlantedFlaw, AWriteIgnoresWhatChangedSinceItsLook) {
  EXPECT_THAT(search({.writes_are_conditional = false}, deeds).harm,
              testing::AnyOf(Harm::foreign_hold_removed, Harm::foreign_wish_removed));
}

TEST(PlantedFlaw, AHoldEndsWithoutARefresh) {
  const auto hold = [](const HoldView& v) {
    return judge_hold(v) == HoldMove::refresh && is_ours(v.hold) ? HoldMove::release
                                                                 : judge_hold(v);
  };
  EXPECT_EQ(search({.hold = hold}, deeds).harm, Harm::rebooted);
}

TEST(PlantedFlaw, AHoldEndsOnANodeThatLeft) {
  const auto hold = [](const HoldView& v) {
    return v.place == Place::left && is_ours(v.hold) ? HoldMove::release : judge_hold(v);
  };
  EXPECT_EQ(search({.hold = hold}, deeds).harm, Harm::running_guest_fenced);
}

TEST(PlantedFlaw, ARescueGoesOnWhenTheGuestIsFoundAgain) {
  const auto hold = [](const HoldView& v) {
    HoldView flawed = v;
    if (v.purpose == HoldPurpose::rescue) flawed.purpose = HoldPurpose::attend;
    return judge_hold(flawed);
  };
  EXPECT_EQ(search({.hold = hold}, deeds).harm, Harm::released_early);
}

TEST(PlantedFlaw, AWishGoesAtOnce) {
  const auto wish = [](const WishView& v) { return v.is_ours ? WishMove::remove : WishMove::done; };
  EXPECT_EQ(search({.wish = wish}, deeds).harm, Harm::wish_changed_in_migration);
}

TEST(PlantedFlaw, ASwitchDoesNotWait) {
  const auto begin = [](const SwitchView&) { return SwitchMove::wish; };
  EXPECT_EQ(search({.begin = begin}, deeds).harm, Harm::wish_changed_in_migration);
}

TEST(PlantedFlaw, AnAdoptionIsAnOrdinaryStart) {
  EXPECT_EQ(search({.adoption = [](Verb) { return true; }}, deeds).harm, Harm::booted_by_adoption);
}

}  // namespace
}  // namespace xvm::sim::attendance
