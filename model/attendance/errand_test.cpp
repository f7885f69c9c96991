#include "model/attendance/errand.hpp"

#include <gmock/gmock.h>

#include <bitset>
#include <vector>

namespace xvm::attendance {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

struct Attended : testing::Test {
  // The seconds, counted from now, at which that errand is due.
  std::vector<std::int64_t> times_of(Errand errand, std::int64_t duration_s) {
    std::vector<std::int64_t> times;
    for (std::int64_t s = 0; s <= duration_s; ++s) {
      if (next_errand(view, memory, ++now_s) == errand) times.push_back(s);
    }
    return times;
  }
  void runs_here() { view = {.place = Place::member, .nodes = 1, .is_here = true}; }
  void runs_elsewhere() { view = {.place = Place::member, .nodes = 2, .is_elsewhere = true}; }

  GuestView view;
  GuestMemory memory;
  std::int64_t now_s = 0;
};

TEST_F(Attended, GuestThatWasNeverHereIsSweptOnceAnHour) {
  runs_elsewhere();
  EXPECT_THAT(times_of(Errand::sweep, 3'700), ElementsAre(0, 3'600));
}

TEST_F(Attended, GuestThatWasHereIsSweptThreeTimesAfterEachMove) {
  for (int move = 0; move < 2; ++move) {
    runs_here();
    EXPECT_THAT(times_of(Errand::sweep, 10), IsEmpty());
    runs_elsewhere();
    view.was_here = true;
    EXPECT_THAT(times_of(Errand::sweep, 100), ElementsAre(0, 1, 2));
  }
}

TEST_F(Attended, SweepThatFailedIsRepeatedAfterAMinute) {
  runs_elsewhere();
  EXPECT_THAT(times_of(Errand::sweep, 0), ElementsAre(0));
  memory.sweep_failed(now_s);
  EXPECT_THAT(times_of(Errand::sweep, 200), ElementsAre(59));
}

TEST_F(Attended, HeldGuestMayTryToLeaveEverLater) {
  runs_here();
  view.hold = Hold::retry;
  EXPECT_THAT(times_of(Errand::tend_hold, 2'800), ElementsAre(60, 181, 422, 903, 1'804, 2'705));
}

TEST_F(Attended, HoldIsTheBusinessOfOtherNodesOnlyWithoutItsNode) {
  runs_elsewhere();
  view.hold = Hold::stay;
  EXPECT_THAT(times_of(Errand::tend_hold, 1'000), IsEmpty());
  for (const Place place : {Place::lost, Place::nowhere, Place::left}) {
    view.place = place;
    EXPECT_THAT(times_of(Errand::rescue, 0), ElementsAre(0));
  }
  EXPECT_FALSE(memory.is_overdue(now_s + 359));
  EXPECT_TRUE(memory.is_overdue(now_s + 360));
}

TEST_F(Attended, HoldIsTendedAtOnceWhenANodeIsLost) {
  runs_here();
  view.hold = Hold::retry;
  view.members = 2;
  EXPECT_THAT(times_of(Errand::tend_hold, 500), ElementsAre(60, 181, 422));
  view.members = 1;
  EXPECT_THAT(times_of(Errand::tend_hold, 100), ElementsAre(0, 61));
}

TEST_F(Attended, FoundGuestIsAdoptedUntilThatWorks) {
  runs_here();
  view.was_found = true;
  EXPECT_THAT(times_of(Errand::adopt, 70), ElementsAre(0, 30, 60));
}

TEST_F(Attended, StartIsAllowedEverLaterIfItsFailureMayPass) {
  view = {.is_banned_here = true, .start_failed = true};
  EXPECT_THAT(times_of(Errand::allow_start, 300), IsEmpty());
  view.failure_may_pass = true;
  EXPECT_THAT(times_of(Errand::allow_start, 300), ElementsAre(10, 31, 72, 133, 194, 255));
}

bool is_permitted(Errand errand, const GuestView& v) {
  switch (errand) {
    case Errand::none: return true;
    case Errand::convert_hold: return v.has_hold_note && !v.is_pending;
    case Errand::tend_hold: return is_ours(v.hold) && v.is_here && !v.is_pending;
    case Errand::rescue: return is_ours(v.hold) && v.place != Place::member;
    case Errand::tend_wish: return v.has_wish && !v.is_pending;
    case Errand::adopt:
      return v.was_found && v.is_here && !v.is_elsewhere && v.is_managed && !v.is_blocked &&
             !v.is_pending;
    case Errand::allow_start: return v.is_managed && !v.is_pending && v.failure_may_pass;
    case Errand::write_utilization: return v.is_calm && !v.is_pending && v.has_utilization_note;
    case Errand::sweep:
      return v.is_calm && v.is_elsewhere && !v.is_here && !v.is_pending && !v.is_blocked;
  }
  return false;
}

TEST(EveryErrand, HasItsCause) {
  for (unsigned n = 0; n < 1U << 18; ++n) {
    const std::bitset<14> is(n >> 4);
    const GuestView v{.place = static_cast<Place>(n % 4),
                      .is_here = is[0],
                      .is_elsewhere = is[1],
                      .is_managed = is[2],
                      .is_blocked = is[3],
                      .is_pending = is[4],
                      .is_banned_here = is[5],
                      .hold = static_cast<Hold>(n / 4 % 4),
                      .has_wish = is[6],
                      .was_found = is[7],
                      .was_here = is[8],
                      .start_failed = is[9],
                      .failure_may_pass = is[10],
                      .has_hold_note = is[11],
                      .has_utilization_note = is[12],
                      .is_calm = is[13]};
    GuestMemory memory;
    for (const std::int64_t now_s : {1, 1'000}) {
      ASSERT_TRUE(is_permitted(next_errand(v, memory, now_s), v)) << n;
    }
  }
}

}  // namespace
}  // namespace xvm::attendance
