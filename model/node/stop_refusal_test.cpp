#include "model/node/stop_refusal.hpp"

#include <gtest/gtest.h>

namespace xvm::node {
namespace {

TEST(RefusalOfAStop, NeedsAGuestThatNobodyWantsShutDown) {
  EXPECT_TRUE(refuses_stop({.without_failures = Fate::stays, .stays = false}));
  EXPECT_TRUE(refuses_stop({.without_failures = Fate::migrates}));
  EXPECT_FALSE(refuses_stop({.without_failures = Fate::migrates, .stays = false}));
  EXPECT_FALSE(refuses_stop({.without_failures = Fate::shuts_down}));
  EXPECT_FALSE(refuses_stop({.without_failures = Fate::stays, .is_requested = true}));
  EXPECT_FALSE(refuses_stop({.without_failures = Fate::stays, .is_quorate = false}));
  EXPECT_FALSE(refuses_stop({.without_failures = Fate::stays, .node_stops = true}));
  EXPECT_FALSE(refuses_stop({.without_failures = Fate::stays, .was_failed_by_hand = true}));
  EXPECT_FALSE(refuses_stop({.without_failures = Fate::stays, .needs_restart = true}));
  EXPECT_FALSE(refuses_stop({.without_failures = Fate::stays, .is_recorded = false}));
  EXPECT_FALSE(refuses_stop({.without_failures = Fate::stays, .can_block = false}));
}

TEST(RefusalOfAStop, DoesNotMakeAnotherGuestGiveWayInstead) {
  EXPECT_TRUE(refuses_stop({.without_failures = Fate::stays, .has_traces = false}));
  EXPECT_TRUE(refuses_stop({.without_failures = Fate::stays, .displaces_other = true}));
  EXPECT_FALSE(refuses_stop(
      {.without_failures = Fate::stays, .has_traces = false, .displaces_other = true}));
}

}  // namespace
}  // namespace xvm::node
