#include "model/node/heartbeat.hpp"

#include <gtest/gtest.h>

namespace xvm::node {
namespace {

constexpr std::uint32_t heartbeat_s = 30;
const records::Stamp boot{"boot", 1'000};

struct GuestInside : ::testing::Test {
  // A look every 10 s.
  void look(AgentReply agent, std::uint64_t deeds = 100) {
    now.at_ms += 10'000;
    note = note_heartbeat(note, boot, {agent, deeds}, now);
  }
  void look_again(int times, AgentReply agent) {
    for (int i = 0; i < times; ++i) look(agent);
  }
  bool is_dead() const { return is_lifeless(note, now, heartbeat_s); }

  HeartbeatNote note;
  records::Stamp now = boot;
};

TEST_F(GuestInside, IsDeadWhenItsAgentFellSilentAndNothingMoves) {
  look(AgentReply::answers);
  look_again(3, AgentReply::silent);
  EXPECT_FALSE(is_dead()) << "silent for 20 s";
  look(AgentReply::silent);
  EXPECT_TRUE(is_dead());
}

TEST_F(GuestInside, LivesWhileItUsesADiskOrSends) {
  look(AgentReply::answers);
  for (std::uint64_t deeds = 101; deeds < 120; ++deeds) {
    look(AgentReply::silent, deeds);
    EXPECT_FALSE(is_dead());
  }
}

TEST_F(GuestInside, IsNotJudgedByAnAgentThatNeverAnswered) {
  look_again(20, AgentReply::silent);
  EXPECT_FALSE(is_dead()) << "it boots, or its agent is broken";
  look_again(20, AgentReply::absent);
  EXPECT_FALSE(is_dead());
}

TEST_F(GuestInside, IsNotJudgedByWhatWasSeenBeforeItsStart) {
  look(AgentReply::answers);
  look_again(3, AgentReply::silent);
  note = note_heartbeat(note, records::Stamp{"boot", 99'000}, {AgentReply::silent, 100}, now);
  now.at_ms += 60'000;
  EXPECT_FALSE(is_dead());
}

// Nobody looked while the cluster was in maintenance.
TEST_F(GuestInside, IsNotDeadAtTheFirstLookAfterALongPause) {
  look(AgentReply::answers);
  look(AgentReply::silent);
  now.at_ms += 3'600'000;
  look(AgentReply::silent);
  EXPECT_FALSE(is_dead());
}

TEST_F(GuestInside, IsAliveAgainWhenItsAgentAnswers) {
  look(AgentReply::answers);
  look_again(9, AgentReply::silent);
  look(AgentReply::answers);
  EXPECT_FALSE(is_dead());
  look(AgentReply::silent);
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

TEST(HeartbeatNote, IsNotSavedForTheDeedsOfAGuestThatAnswers) {
  const HeartbeatNote stored{.has_answered = true, .deeds = 1};
  const HeartbeatNote later{.has_answered = true, .deeds = 2};
  EXPECT_FALSE(needs_saving(later, stored, AgentReply::answers));
  EXPECT_TRUE(needs_saving(later, stored, AgentReply::silent));
  EXPECT_TRUE(needs_saving(later, {}, AgentReply::answers));
}

}  // namespace
}  // namespace xvm::node
