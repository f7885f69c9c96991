#include "model/attendance/pulse.hpp"

#include <gtest/gtest.h>

namespace xvm::attendance {
namespace {

constexpr std::uint32_t heartbeat_s = 30;
const records::Stamp boot{"boot", 1'000};

struct GuestInside : ::testing::Test {
  // A look every 10 s.
  void look(Reply agent, std::uint64_t deeds = 100) {
    now.at_ms += 10'000;
    note = judge_pulse(note, boot, {agent, deeds}, now);
  }
  void look_again(int times, Reply agent) {
    for (int i = 0; i < times; ++i) look(agent);
  }
  bool is_dead() const { return is_lifeless(note, now, heartbeat_s); }

  PulseNote note;
  records::Stamp now = boot;
};

TEST_F(GuestInside, IsDeadWhenItsAgentFellSilentAndNothingMoves) {
  look(Reply::answers);
  look_again(3, Reply::silent);
  EXPECT_FALSE(is_dead()) << "silent for 20 s";
  look(Reply::silent);
  EXPECT_TRUE(is_dead());
}

TEST_F(GuestInside, LivesWhileItUsesADiskOrSends) {
  look(Reply::answers);
  for (std::uint64_t deeds = 101; deeds < 120; ++deeds) {
    look(Reply::silent, deeds);
    EXPECT_FALSE(is_dead());
  }
}

TEST_F(GuestInside, IsNotJudgedByAnAgentThatNeverAnswered) {
  look_again(20, Reply::silent);
  EXPECT_FALSE(is_dead()) << "it boots, or its agent is broken";
  look_again(20, Reply::absent);
  EXPECT_FALSE(is_dead());
}

TEST_F(GuestInside, IsNotJudgedByWhatWasSeenBeforeItsStart) {
  look(Reply::answers);
  look_again(3, Reply::silent);
  note = judge_pulse(note, records::Stamp{"boot", 99'000}, {Reply::silent, 100}, now);
  now.at_ms += 60'000;
  EXPECT_FALSE(is_dead());
}

// Nobody looked while the cluster was in maintenance.
TEST_F(GuestInside, IsNotDeadAtTheFirstLookAfterALongPause) {
  look(Reply::answers);
  look(Reply::silent);
  now.at_ms += 3'600'000;
  look(Reply::silent);
  EXPECT_FALSE(is_dead());
}

TEST_F(GuestInside, IsAliveAgainWhenItsAgentAnswers) {
  look(Reply::answers);
  look_again(9, Reply::silent);
  look(Reply::answers);
  EXPECT_FALSE(is_dead());
  look(Reply::silent);
  EXPECT_FALSE(is_dead());
}

TEST(StartedGuest, IsReadyOnlyWhenItsPluginSaysSo) {
  EXPECT_EQ(judge_readiness(Result::success, Reason::plugin_said), Readiness::ready);
  EXPECT_EQ(judge_readiness(Result::success, Reason::healthy), Readiness::not_yet);
  for (const Result result : {Result::failed, Result::degraded, Result::plugin}) {
    EXPECT_EQ(judge_readiness(result, Reason::plugin_said), Readiness::not_yet);
  }
  for (const Result result : {Result::not_running, Result::unhealthy}) {
    EXPECT_EQ(judge_readiness(result, Reason::none), Readiness::lost);
  }
}

}  // namespace
}  // namespace xvm::attendance
