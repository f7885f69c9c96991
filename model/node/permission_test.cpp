#include "model/node/permission.hpp"

#include <gtest/gtest.h>

#include <bitset>

namespace xvm::node {
namespace {

TEST(Adoption, NeitherBootsNorResumesNorDestroys) {
  for (const Verb verb : {Verb::create, Verb::resume, Verb::destroy}) {
    EXPECT_TRUE(refusal_in_adoption(Act{verb, NodeId{0}}));
  }
  EXPECT_TRUE(refusal_in_adoption(SendShutdown{NodeId{0}}));
  EXPECT_TRUE(refusal_in_adoption(StartMigration{}));
  EXPECT_FALSE(refusal_in_adoption(Act{Verb::undefine, NodeId{0}}));
}

TEST(EveryCare, PermitsWhatTheTableSays) {
  struct Case {
    Care care;
    bool shuts_down;
    bool shuts_down_with_host;
    bool resumes;
  };
  for (const Case& c :
       {Case{Care::no_cluster, true, true, true}, Case{Care::silent, false, true, false},
        Case{Care::managed, false, false, true}, Case{Care::unmanaged, true, true, false}}) {
    EXPECT_EQ(may_shut_down(c.care, false), c.shuts_down);
    EXPECT_EQ(may_shut_down(c.care, true), c.shuts_down_with_host);
    EXPECT_EQ(may_resume(c.care), c.resumes);
  }
}

TEST(Drain, RebootsAndStopsOnlyWithConsentToEach) {
  EXPECT_TRUE(may_drain(false, false, {}));
  EXPECT_FALSE(may_drain(true, false, {.stop = true}));
  EXPECT_TRUE(may_drain(true, false, {.reboot = true}));
  EXPECT_FALSE(may_drain(false, true, {.reboot = true}));
  EXPECT_TRUE(may_drain(false, true, {.stop = true}));
}

TEST(EveryBlockedGuest, IsShutDownOnlyAfterAnotherTry) {
  for (unsigned n = 0; n < 16; ++n) {
    const std::bitset<4> is(n);
    const BlockedView v{is[0], is[1], is[2], is[3]};
    const bool holds_up = v.node_leaves && v.is_blocked_here && !v.is_pending;
    EXPECT_EQ(judge_blocked(v) == BlockedMove::retry, holds_up && !v.was_retried) << n;
    EXPECT_EQ(judge_blocked(v) == BlockedMove::shut_down, holds_up && v.was_retried) << n;
  }
}

}  // namespace
}  // namespace xvm::node
