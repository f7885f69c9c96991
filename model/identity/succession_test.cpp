#include "model/identity/succession.hpp"

#include <gtest/gtest.h>

namespace xvm::identity {
namespace {

TEST(FormerGuest, IsGivenUpOnlyWhereItCannotRun) {
  for (const Seen seen :
       {Seen::executing, Seen::paused, Seen::incomplete, Seen::dead, Seen::unknown}) {
    EXPECT_FALSE(lets_go(seen, true));
    EXPECT_EQ(lets_go(seen, false), seen == Seen::unknown);
    EXPECT_EQ(judge_notes(Method::start, true, seen, true), Notes::keep);
    EXPECT_EQ(judge_notes(Method::start, false, seen, true), Notes::forget);
  }
  EXPECT_TRUE(lets_go(Seen::absent, true));
  EXPECT_TRUE(lets_go(Seen::defined, true));
}

TEST(FormerGuest, IsUndefinedOnlyForItsNameAndNeverByAProbe) {
  EXPECT_EQ(judge_notes(Method::start, true, Seen::defined, true), Notes::retire);
  EXPECT_EQ(judge_notes(Method::reconcile, false, Seen::defined, true), Notes::retire);
  EXPECT_EQ(judge_notes(Method::probe, true, Seen::defined, true), Notes::later);
  EXPECT_EQ(judge_notes(Method::start, true, Seen::defined, false), Notes::forget);
}

TEST(Guest, ChangesItsResourceOnlyWhenThatHasLetGo) {
  EXPECT_EQ(judge_transfer({}), Transfer::refuse);
  EXPECT_EQ(judge_transfer({.holds_it = true}), Transfer::refuse);
  EXPECT_EQ(judge_transfer({.is_leaving = true, .holds_it = true}), Transfer::wait);
  EXPECT_EQ(judge_transfer({.is_leaving = true}), Transfer::take);
  EXPECT_EQ(judge_transfer({.is_gone = true, .holds_it = true}), Transfer::take);
  EXPECT_EQ(judge_transfer({.claims_another = true, .holds_it = true}), Transfer::take);
}

}  // namespace
}  // namespace xvm::identity
