#include "model/node/hold.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace xvm::node {
namespace {

std::vector<HoldView> every_hold_view() {
  std::vector<HoldView> all;
  for (unsigned n = 0; n < 4 * 6 * 4 * 3 * 7 * 256; ++n) {
    unsigned rest = n;
    const auto take = [&rest](unsigned of) {
      const unsigned digit = rest % of;
      rest /= of;
      return digit;
    };
    all.push_back({static_cast<Hold>(take(4)), static_cast<HoldPurpose>(take(6)),
                   static_cast<Place>(take(4)), take(2) == 1, take(2) == 1, take(2) == 1,
                   take(2) == 1, static_cast<Outlook>(take(3)), static_cast<Seen>(take(7)),
                   take(2) == 1, take(2) == 1, take(2) == 1, take(2) == 1});
  }
  return all;
}

TEST(EveryHold, IsChangedOnlyIfOursAndWithQuorum) {
  for (const HoldView& v : every_hold_view()) {
    const HoldMove move = judge_hold(v);
    if (move == HoldMove::done || move == HoldMove::wait) continue;
    EXPECT_TRUE(v.is_quorate);
    const bool cancels = v.hold == Hold::foreign && v.purpose == HoldPurpose::cancel;
    EXPECT_TRUE(is_ours(v.hold) || (cancels && move == HoldMove::refresh));
  }
}

TEST(EveryHold, EndsOnAMemberOnlyWhenPacemakerKnowsThatTheGuestIsWellOrItIsDown) {
  for (const HoldView& v : every_hold_view()) {
    if (v.place != Place::member) continue;
    const HoldMove move = judge_hold(v);
    EXPECT_FALSE(v.is_busy && move != HoldMove::wait && move != HoldMove::done);
    const bool is_down =
        v.there == Seen::dead || proves_inactive(v.there) || v.purpose == HoldPurpose::recover;
    const bool is_stuck = v.has_lasted && is_paused_copy(v.there);
    EXPECT_FALSE(v.has_traces && move == HoldMove::release && !is_down && !is_stuck &&
                 !v.is_disabled);
  }
}

TEST(HoldOfADisabledGuest, EndsAfterOneRefreshIfItsMigrationHasJustFailed) {
  HoldView v{.hold = Hold::retry, .has_traces = true, .is_disabled = true};
  EXPECT_EQ(judge_hold(v), HoldMove::release);
  v.is_multiple_active = true;
  EXPECT_EQ(judge_hold(v), HoldMove::refresh);
  v.has_refreshed = true;
  EXPECT_EQ(judge_hold(v), HoldMove::release);
}

TEST(EveryHold, OnAMemberNeedsNoRescue) {
  for (const HoldView& v : every_hold_view()) {
    if (v.place != Place::member || v.purpose != HoldPurpose::rescue) continue;
    EXPECT_EQ(judge_hold(v), HoldMove::done);
  }
}

TEST(EveryHold, OfOursEndsWhenTheGuestOrItsNodeIsGone) {
  for (const HoldView& v : every_hold_view()) {
    const bool is_gone = v.place == Place::lost || (v.place == Place::nowhere && !v.is_busy);
    if (!is_ours(v.hold) || !v.is_quorate || !is_gone) continue;
    const bool may_run_unseen = v.place == Place::nowhere && !v.has_refreshed;
    EXPECT_EQ(judge_hold(v), may_run_unseen ? HoldMove::refresh : HoldMove::release);
  }
}

TEST(EveryHold, GetsNoNodeFencedThatAnswersOrMayStillBeShuttingDown) {
  for (const HoldView& v : every_hold_view()) {
    if (v.place != Place::left) continue;
    const HoldMove move = judge_hold(v);
    EXPECT_FALSE(move == HoldMove::release && (v.there != Seen::unknown || !v.is_overdue));
    EXPECT_FALSE(move == HoldMove::forget_node && !proves_inactive(v.there) &&
                 v.there != Seen::dead);
  }
}

TEST(FailedMigration, IsHeldUnlessTheGuestIsGoneOrItsNodeStops) {
  EXPECT_TRUE(takes_hold({Result::failed, Reason::migration_failed}));
  EXPECT_TRUE(takes_hold({Result::failed, Reason::unsettled}));
  EXPECT_FALSE(takes_hold({Result::success, Reason::migrated_away}));
  EXPECT_FALSE(takes_hold({Result::failed, Reason::nowhere}));
  EXPECT_FALSE(takes_hold({Result::failed, Reason::migration_failed, true, false, true}));
}

TEST(FailedMigration, ThatMayRebootIsHeldOnlyIfNoOtherNodeCouldBootTheGuest) {
  EXPECT_TRUE(takes_hold({Result::failed, Reason::nowhere_else, false}));
  EXPECT_TRUE(takes_hold({Result::failed, Reason::admin_unreadable, false}));
  EXPECT_FALSE(takes_hold({Result::failed, Reason::migration_failed, false}));
  EXPECT_FALSE(takes_hold({Result::failed, Reason::nowhere_else, false, true}));
}

TEST(HoldOfAGuestThatNoNodeTakes, OutlastsARetry) {
  EXPECT_EQ(
      judge_hold({.hold = Hold::retry, .purpose = HoldPurpose::retry, .outlook = Outlook::stops}),
      HoldMove::done);
}

TEST(HoldOfAGuestThatWouldMove, EndsByItsKindAndPurpose) {
  struct Case {
    Hold hold;
    HoldPurpose purpose;
    HoldMove move;
  };
  for (const Case& c : {Case{Hold::retry, HoldPurpose::retry, HoldMove::release},
                        Case{Hold::retry, HoldPurpose::check, HoldMove::done},
                        Case{Hold::retry, HoldPurpose::cancel, HoldMove::make_stay},
                        Case{Hold::retry, HoldPurpose::let_move, HoldMove::release},
                        Case{Hold::stay, HoldPurpose::retry, HoldMove::done},
                        Case{Hold::stay, HoldPurpose::cancel, HoldMove::done},
                        Case{Hold::stay, HoldPurpose::let_move, HoldMove::release}}) {
    EXPECT_EQ(judge_hold({.hold = c.hold, .purpose = c.purpose, .outlook = Outlook::moves}),
              c.move);
    EXPECT_EQ(judge_hold({.hold = c.hold, .purpose = c.purpose}), HoldMove::release);
  }
}

TEST(HoldOfAGuestThatAMigrationLeftPaused, EndsOnceNoReconcileHasSettledIt) {
  HoldView view{.hold = Hold::stay,
                .has_traces = true,
                .there = seen_of_both(Seen::incomplete, Seen::paused),
                .is_multiple_active = true};
  EXPECT_EQ(judge_hold(view), HoldMove::refresh);
  view.has_lasted = true;
  EXPECT_EQ(judge_hold(view), HoldMove::release);
  view.there = seen_of_both(Seen::executing, Seen::paused);
  EXPECT_EQ(judge_hold(view), HoldMove::refresh);
  view.there = Seen::paused;
  EXPECT_EQ(judge_hold(view), HoldMove::refresh) << "a person may have paused the guest";
  view.is_multiple_active = false;
  EXPECT_EQ(judge_hold(view), HoldMove::release);
}

TEST(TwoCopies, AreDownOnlyIfOneHasCrashedAndTheOtherCannotBeTheGuest) {
  EXPECT_EQ(seen_of_both(Seen::paused, Seen::dead), Seen::dead);
  EXPECT_EQ(seen_of_both(Seen::dead, Seen::executing), Seen::unknown);
  EXPECT_EQ(seen_of_both(Seen::dead, Seen::unknown), Seen::unknown);
  EXPECT_EQ(seen_of_both(Seen::absent, Seen::paused), Seen::unknown);
}

StaleHistory stale_beside(Seen on_member, Place place, Seen there) {
  Copies copies;
  copies.add(Place::member, on_member);
  copies.add(place, there);
  return copies.stale();
}

TEST(CopiesOfAHeldGuest, ShowAStaleHistoryBesideOneThatExecutes) {
  EXPECT_EQ(stale_beside(Seen::executing, Place::left, Seen::unknown), StaleHistory::on_left_node);
  EXPECT_EQ(stale_beside(Seen::executing, Place::member, Seen::absent), StaleHistory::on_member);
  EXPECT_EQ(stale_beside(Seen::paused, Place::left, Seen::unknown), StaleHistory::none);
  EXPECT_EQ(stale_beside(Seen::executing, Place::left, Seen::executing), StaleHistory::none);
  EXPECT_EQ(stale_beside(Seen::executing, Place::lost, Seen::absent), StaleHistory::none);
  EXPECT_EQ(stale_beside(Seen::executing, Place::member, Seen::unknown), StaleHistory::none);
}

TEST(ACrashedGuest, WaitsForItsSourceOnlyWhileThatMayRunIt) {
  const auto move = [](Seen on_source, bool is_overdue) {
    return judge_hold({.hold = Hold::retry,
                       .has_traces = true,
                       .is_overdue = is_overdue,
                       .stale = stale_beside(Seen::dead, Place::left, on_source)});
  };
  EXPECT_EQ(move(Seen::absent, false), HoldMove::forget_node);
  EXPECT_EQ(move(Seen::unknown, false), HoldMove::refresh);
  EXPECT_EQ(move(Seen::unknown, true), HoldMove::release);
  EXPECT_EQ(move(Seen::executing, true), HoldMove::refresh);
}

TEST(GuestLeftBehind, IsRecoveredWithoutAFencingWhenItCrashes) {
  EXPECT_EQ(judge_hold({.hold = Hold::stay, .place = Place::left, .there = Seen::dead}),
            HoldMove::forget_node);
}

TEST(EveryHold, EndsOnAMemberAtOnceWhenTheTicketIsLost) {
  for (HoldView v : every_hold_view()) {
    if (v.place != Place::member || v.purpose == HoldPurpose::rescue) continue;
    v.lacks_ticket = true;
    EXPECT_EQ(judge_hold(v) == HoldMove::release, is_ours(v.hold));
  }
}

TEST(AHold, ShutsDownAGuestWithoutItsTicketOnANodeThatHasLeft) {
  HoldView v{.hold = Hold::stay, .place = Place::left, .there = Seen::executing};
  EXPECT_EQ(judge_hold(v), HoldMove::done);
  v.lacks_ticket = true;
  EXPECT_EQ(judge_hold(v), HoldMove::shut_down);
}

}  // namespace
}  // namespace xvm::node
