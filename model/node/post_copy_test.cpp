#include "model/node/post_copy.hpp"

#include <gtest/gtest.h>

namespace xvm::node {
namespace {

constexpr Observation half{.activity = Activity::incomplete, .pause = PauseReason::postcopy};

TEST(BrokenPostCopy, IsNotGivenUpForSilence) {
  for (const Seen target : {Seen::unknown, Seen::executing, Seen::paused, Seen::incomplete}) {
    EXPECT_EQ(judge_post_copy({half, target}), PostCopyMove::resume);
    EXPECT_EQ(judge_post_copy({{}, target}), PostCopyMove::look_again);
  }
}

TEST(BrokenPostCopy, IsGivenUpWhenOneHalfIsGone) {
  for (const Observation& source : {half, Observation{}}) {
    EXPECT_EQ(judge_post_copy({source, Seen::absent}), PostCopyMove::give_up);
    EXPECT_EQ(judge_post_copy({source, Seen::defined}), PostCopyMove::give_up);
    EXPECT_EQ(judge_post_copy({source, Seen::unknown, true}), PostCopyMove::give_up);
  }
  for (const Activity source : {Activity::inactive, Activity::running, Activity::paused}) {
    EXPECT_EQ(judge_post_copy({{.activity = source}, Seen::paused}), PostCopyMove::give_up);
  }
}

TEST(BrokenPostCopy, GetsNewTimeOnlyAfterAResumeThatHasRun) {
  EXPECT_TRUE(is_new_break({half, Seen::incomplete}, 400'000));
  EXPECT_FALSE(is_new_break({half, Seen::incomplete}, 300));
  EXPECT_FALSE(is_new_break({half, Seen::unknown}, 130'000));
}

}  // namespace
}  // namespace xvm::node
