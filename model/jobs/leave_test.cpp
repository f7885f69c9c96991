#include "model/jobs/testing/supervised_guest.hpp"

namespace xvm::jobs {
namespace {

using node::Hold;
using testing::IsEmpty;

struct Leave : SupervisedGuest {
  Leave() { host.leave = {.began_s = 1, .timeout_s = 120, .longest_s = 900}; }
};

TEST_F(Leave, ClearsARefusalBeforeItReleasesTheGuest) {
  hold(Hold::stay);
  forecast = migrates_away;
  guest().has_refused = true;
  EXPECT_THAT(times_of(Call::restore_on_fail, 1), testing::SizeIs(1));
  EXPECT_THAT(releases_in(5), IsEmpty());
  guest().has_refused = false;
  EXPECT_THAT(releases_in(1), testing::SizeIs(1));
}

TEST_F(Leave, WaitsForARefusalThatHasOutlastedItsHoldOnAnyNode) {
  guest().nodes = 2;
  guest().has_refused = true;
  EXPECT_THAT(times_of(Call::restore_on_fail, 3), testing::Not(IsEmpty()));
  EXPECT_TRUE(look().delays_leave);
  guest().has_refused = false;
  EXPECT_THAT(times_when([](const Decision& d) { return !d.delays_leave; }, 3),
              testing::Not(IsEmpty()));
}

TEST_F(Leave, WaitsForAGuestElsewhereOnlyWhileLibvirtShowsACopyHere) {
  hold();
  guest().nodes = 2;
  answer.seen = Seen::paused;
  EXPECT_THAT(times_when([](const Decision& d) { return !d.delays_leave; }, 10), IsEmpty());
  answer.seen = Seen::absent;
  (void)look();
  EXPECT_FALSE(look().delays_leave);
}

TEST_F(Leave, OutwaitsAStopThatPacemakerHasForgotten) {
  guest().nodes = 0;
  local().history.is_stopping = true;
  EXPECT_THAT(times_when([](const Decision& d) { return !d.delays_leave; }, 600), IsEmpty());
  EXPECT_GT(host.leave.value_or(node::LeaveTimeout{}).left_s(host.now_s), 0);
  local().history.is_stopping = false;
  EXPECT_FALSE(look().delays_leave);
}

TEST_F(Leave, WaitsForNoProbeInItsLastTryButGetsNoNodeFenced) {
  hold();
  guest().is_busy = true;
  answer.seen = Seen::executing;
  EXPECT_THAT(releases_in(89), IsEmpty());
  guest().nodes = 3;
  EXPECT_THAT(releases_in(5), IsEmpty());
  guest().nodes = 1;
  EXPECT_THAT(releases_in(5), testing::Not(IsEmpty()));
}

}  // namespace
}  // namespace xvm::jobs
