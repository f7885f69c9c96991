#include "model/node/evacuation.hpp"

#include <gtest/gtest.h>

#include <array>

namespace xvm::node {
namespace {

class AnEvacuation : public testing::Test {
 protected:
  EvacuationStep step_at(std::int64_t now_ms) { return step_evacuation(state_, view_, now_ms); }

  std::array<EvacuationGuest, 3> guests_{{{.reach = storage::Reach::lost_here,
                                           .has_trouble = true,
                                           .wants_move = true,
                                           .migrates_live = true,
                                           .other_nodes = 2},
                                          {.migrates_live = false, .other_nodes = 2},
                                          {.migrates_live = true, .other_nodes = 2}}};
  EvacuationView view_{.guests = guests_};
  EvacuationState state_;
};

TEST_F(AnEvacuation, TriesEachNodeForEachHealthyGuestBeforeItDisplacesAnother) {
  guests_[2].tries = 1;
  EXPECT_EQ(step_at(0), (EvacuationStep{EvacuationMove::migrate, 2, 1}));
  guests_[2].tries = 3;
  for (const std::size_t target : {0U, 1U}) {
    const EvacuationStep step = step_at(1);
    EXPECT_EQ(step, (EvacuationStep{EvacuationMove::migrate, 2, target, true}));
    guests_[2].tries |= step.as_try();
  }
  EXPECT_EQ(step_at(1).move, EvacuationMove::give_up);
}

TEST_F(AnEvacuation, IsLeftToTheServiceUntilThatHasFinished) {
  view_.service = EvacuatingService::at_work;
  EXPECT_EQ(step_at(1).move, EvacuationMove::wait);
  guests_[2].migrates_live = false;
  EXPECT_EQ(step_at(2).move, EvacuationMove::wait) << "Pacemaker has yet to hear that it has left";
  view_.service = EvacuatingService::finished;
  EXPECT_EQ(step_at(3).move, EvacuationMove::give_up);
}

TEST_F(AnEvacuation, WaitsForNoServiceIfNoGuestCanLeave) {
  view_.service = EvacuatingService::at_work;
  guests_[2].migrates_live = false;
  EXPECT_EQ(step_at(1).move, EvacuationMove::give_up);
}

TEST_F(AnEvacuation, ThatHasGivenUpDoesNotBeginAgainForAGuestThatArrives) {
  guests_[2].migrates_live = false;
  EXPECT_EQ(step_at(1).move, EvacuationMove::give_up);
  guests_[2].migrates_live = true;
  EXPECT_EQ(step_at(2).move, EvacuationMove::give_up);
}

TEST_F(AnEvacuation, HasItsWholeTimeAgainAfterTheStorageWasBack) {
  view_.is_migrating = true;
  EXPECT_EQ(step_at(0).move, EvacuationMove::wait);
  EXPECT_EQ(step_at(longest_evacuation_ms).move, EvacuationMove::give_up);
  guests_[0].reach = storage::Reach::readable;
  EXPECT_EQ(step_at(longest_evacuation_ms).move, EvacuationMove::none);
  guests_[0].reach = storage::Reach::lost_here;
  EXPECT_EQ(step_at(longest_evacuation_ms).move, EvacuationMove::wait);
}

TEST_F(AnEvacuation, DoesNotBeginForStorageThatNoNodeReads) {
  guests_[0].reach = storage::Reach::lost;
  EXPECT_EQ(step_at(0).move, EvacuationMove::none);
}

}  // namespace
}  // namespace xvm::node
