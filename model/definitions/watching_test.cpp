#include "model/definitions/watching.hpp"

#include <gtest/gtest.h>

namespace xvm::definitions {
namespace {

TEST(Watching, BeginsOnceACopyIsCompleteAndBeforeItExecutes) {
  EXPECT_FALSE(begins_watching({.seen = Seen::incomplete}));
  EXPECT_TRUE(begins_watching({.seen = Seen::paused}));
  EXPECT_TRUE(begins_watching({.seen = Seen::executing}));
  EXPECT_FALSE(begins_watching({.seen = Seen::defined}));
}

TEST(Watching, IsLeftToAStartThatRuns) {
  EXPECT_FALSE(begins_watching({.seen = Seen::executing, .is_being_started = true}));
}

TEST(Watching, NeverSpreadsTheBlankTpmOfAManualStart) {
  NewcomerView view{.seen = Seen::executing, .has_firmware_state = true};
  EXPECT_TRUE(begins_watching(view));
  view.was_booted_here = true;
  EXPECT_FALSE(begins_watching(view));
  view.is_home = true;
  EXPECT_TRUE(begins_watching(view));
}

}  // namespace
}  // namespace xvm::definitions
