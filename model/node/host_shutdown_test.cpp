#include "model/node/host_shutdown.hpp"

#include <gtest/gtest.h>

namespace xvm::node {
namespace {

constexpr HostShutdown reboot_after(std::int64_t elapsed_s, std::int64_t whole_s = 1'800) {
  return {elapsed_s, whole_s - elapsed_s, true};
}

TEST(AHostThatShutsDown, GivesUpItsCopiesAtHalfTime) {
  EXPECT_FALSE(reboot_after(899).gives_up_copies());
  EXPECT_TRUE(reboot_after(900).gives_up_copies());
  EXPECT_TRUE(reboot_after(90, 180).gives_up_copies());
}

TEST(AHostThatShutsDown, LeavesTheDefaultGraceWholeAfterItsCopiesAndAfterTheLastCall) {
  EXPECT_EQ(reboot_after(900).grace_s(default_grace_s), default_grace_s);
  EXPECT_FALSE(reboot_after(1'349).is_last_call());
  EXPECT_TRUE(reboot_after(1'800 - default_grace_s).is_last_call());
}

TEST(AHostThatShutsDown, LeavesTimeForEachGuestOfAChain) {
  for (const std::int64_t whole_s : {180, 1'800, 7'200}) {
    HostShutdown now = reboot_after(whole_s / 2, whole_s);
    for (int guest = 0; guest < 3; ++guest) {
      const std::int64_t grace_s = now.grace_s(86'400);
      EXPECT_GT(grace_s, 0);
      now = reboot_after(now.elapsed_s + grace_s, whole_s);
      EXPECT_GT(now.left_s, 0);
    }
  }
}

TEST(AHostThatShutsDown, CutsNoPowerForADeadlineThatWasNotEnforced) {
  EXPECT_EQ(reboot_after(2'000).grace_s(420), 420);
}

TEST(AHostThatStaysUp, LeavesTheGuestsAloneThatKeepTheirDisks) {
  const HostShutdown pacemaker_stops{.elapsed_s = 1'700, .left_s = 100};
  EXPECT_FALSE(pacemaker_stops.is_last_call());
  EXPECT_FALSE(stops_before_storage({.is_surely_on_it = false}, pacemaker_stops));
  EXPECT_TRUE(stops_before_storage({}, pacemaker_stops));
  EXPECT_TRUE(stops_before_storage({.is_surely_on_it = false}, reboot_after(0)));
  EXPECT_FALSE(stops_storage_everywhere(pacemaker_stops, true, "stop"));
}

TEST(AHostThatTakesTheQuorumAlong, ShutsDownWhatTheOthersWouldKill) {
  EXPECT_TRUE(stops_storage_everywhere(reboot_after(0), true, ""));
  EXPECT_FALSE(stops_storage_everywhere(reboot_after(0), true, "freeze"));
  EXPECT_FALSE(stops_storage_everywhere(reboot_after(0), false, "stop"));
  EXPECT_TRUE(stops_before_storage({.is_here = false}, reboot_after(0)));
  EXPECT_FALSE(stops_before_storage({.is_here = false, .is_surely_on_it = false}, reboot_after(0)));
}

TEST(AGuestOnStorageThatStops, IsAskedForAsLongAsItMayListen) {
  EXPECT_EQ(judge_before_storage({}, {Activity::running}, true), PowerMove::ask);
  EXPECT_EQ(judge_before_storage({}, {Activity::unknown}, true, 60), PowerMove::ask);
  EXPECT_EQ(judge_before_storage({}, {Activity::running}, false), PowerMove::cut);
  EXPECT_EQ(judge_before_storage({}, {Activity::inactive}, false), PowerMove::done);
}

TEST(AGuestOnStorageThatStops, IsResumedOnlyIfItCannotBeAStaleCopy) {
  const Observation suspended{Activity::paused, PauseReason::user};
  EXPECT_EQ(judge_before_storage({}, suspended, true), PowerMove::resume);
  EXPECT_EQ(judge_before_storage({.has_resource = true}, suspended, true), PowerMove::cut);
  EXPECT_EQ(judge_before_storage({}, {Activity::paused, PauseReason::io_error}, true),
            PowerMove::cut);
}

TEST(AGuestOnStorageThatStops, IsNeverDestroyedByAnotherNode) {
  const GuestOnStorage away{.is_here = false};
  EXPECT_EQ(judge_before_storage(away, {Activity::running}, false), PowerMove::give_up);
  EXPECT_EQ(judge_before_storage(away, {Activity::unknown}, true, 5), PowerMove::ask);
  EXPECT_EQ(judge_before_storage(away, {Activity::unknown}, true, 15), PowerMove::give_up);
}

}  // namespace
}  // namespace xvm::node
