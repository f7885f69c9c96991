#include "model/methods/examination.hpp"

#include <gtest/gtest.h>

namespace xvm {
namespace {

using storage::Reach;

constexpr ProbeVerdict well_guest{ProbeMove::examine, Result::success, Reason::healthy};
constexpr ProbeVerdict paused_guest{ProbeMove::examine, Result::degraded, Reason::healthy_paused};

Setting with_policy(OnIoError policy) {
  Setting setting;
  setting.examines = true;
  setting.on_io_error = policy;
  return setting;
}

ProbeVerdict after_io_error(OnIoError policy, const Examined& examined) {
  return judge_examined(with_policy(policy), paused_guest, true, examined);
}

ProbeVerdict while_running(OnIoError policy, const Examined& examined) {
  return judge_examined(with_policy(policy), well_guest, false, examined);
}

TEST(Examination, IsNotForAGuestThatIsOffOrThatSomebodyPaused) {
  const auto is_due = [](Result result, Reason reason, bool waits_for_disk) {
    return needs_examination(with_policy(OnIoError::resume), {ProbeMove::finish, result, reason},
                             waits_for_disk);
  };
  EXPECT_TRUE(is_due(Result::success, Reason::healthy, false));
  EXPECT_TRUE(is_due(Result::degraded, Reason::healthy_paused, true));
  EXPECT_FALSE(is_due(Result::degraded, Reason::healthy_paused, false));
  EXPECT_FALSE(is_due(Result::not_running, Reason::shut_off, false));
}

TEST(Examination, ResumesOnlyWhatMayBeResumed) {
  EXPECT_EQ(after_io_error(OnIoError::resume, {.may_resume = true}).move, ProbeMove::resume);
  EXPECT_EQ(after_io_error(OnIoError::resume, {}).move, ProbeMove::finish);
  EXPECT_EQ(after_io_error(OnIoError::leave, {.may_resume = true}).move, ProbeMove::finish);
}

TEST(Examination, RebootsAfterAnIoErrorOnlyWhereANodeReadsTheStorage) {
  for (const OnIoError policy : {OnIoError::restart, OnIoError::move}) {
    EXPECT_EQ(after_io_error(policy, {.reach = Reach::lost}).result, Result::degraded);
  }
  EXPECT_EQ(after_io_error(OnIoError::restart, {.reach = Reach::lost_here}).result,
            Result::unhealthy);
  EXPECT_EQ(after_io_error(OnIoError::move, {.reach = Reach::lost_here}).plugin,
            wants_another_node);
}

TEST(Examination, LeavesHungStorageOnlyOnRequestAndForANodeThatReadsIt) {
  Examined hung{.trouble = Reason::storage_unavailable, .reach = Reach::lost_here};
  EXPECT_EQ(while_running(OnIoError::leave, hung).result, Result::degraded);
  EXPECT_EQ(while_running(OnIoError::move, hung).plugin, wants_another_node);
  hung.reach = Reach::lost;
  EXPECT_EQ(while_running(OnIoError::move, hung).result, Result::degraded);
}

TEST(Examination, TakesNoGuestForDeadThatWaitsForItsDisk) {
  Examined silent{.is_lifeless = true};
  EXPECT_EQ(while_running(OnIoError::leave, silent).result, Result::unhealthy);
  silent.trouble = Reason::storage_unavailable;
  EXPECT_EQ(while_running(OnIoError::leave, silent).result, Result::degraded);
}

}  // namespace
}  // namespace xvm
