#include "model/node/stop_refusal.hpp"

#include "model/node/task_choice.hpp"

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

TEST(RefusalOfAStop, IsClearedAfterARefreshEvenIfNoFailureIsSeen) {
  const Reply forgotten{.status = {.has_refused = true}};
  const Reply failed{.status = {.has_refused = true, .has_unfinished_stop = true}};
  TaskRun run = begin_task(Task::clear_refusal);
  using enum Request;
  for (const auto& [reply, next] :
       {std::pair(forgotten, refresh), std::pair(Reply{}, pause), std::pair(Reply{}, read_status),
        std::pair(failed, pause), std::pair(Reply{}, read_status),
        std::pair(forgotten, restore_on_fail), std::pair(Reply{}, read_status),
        std::pair(Reply{}, none)}) {
    step_task(run, reply);
    ASSERT_EQ(run.request, next);
  }
  EXPECT_EQ(run.end, TaskEnd::done);
}

TEST(RefusalOfAStop, IsClearedByAnotherNodeIfItLasts) {
  GuestView view{.place = Place::member, .is_blocked = true, .has_refused = true};
  GuestMemory other;
  EXPECT_EQ(next_task(view, other, 1), Task::none);
  EXPECT_EQ(next_task(view, other, 21), Task::clear_refusal);
  view.is_here = true;
  GuestMemory own;
  EXPECT_EQ(next_task(view, own, 1), Task::clear_refusal);
}

}  // namespace
}  // namespace xvm::node
