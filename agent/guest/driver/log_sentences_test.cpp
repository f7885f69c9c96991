#include "agent/guest/driver/log_sentences.hpp"

#include <gtest/gtest.h>

#include <initializer_list>

namespace xvm::agent {
namespace {

constexpr NodeId first_node{0};
constexpr NodeId second_node{1};

std::string sentence_for(const Event& event, std::initializer_list<Action> actions) {
  Outbox out;
  for (const Action& action : actions) out.push(action);
  return step_sentence(event, out, {"n1", "n2"});
}

TEST(LogSentence, SaysWhyTheAgentActs) {
  EXPECT_EQ(sentence_for(Expired{Timer::graceful}, {Act{Verb::destroy, first_node}}),
            "the graceful shutdown timed out; destroying the guest on n1");
  EXPECT_EQ(
      sentence_for(Observed{first_node, {}},
                   {LinkClaim{{.epoch = 3, .state = ClaimState::released, .owner = second_node}}}),
      "the guest's state on n1 is unknown; recording that n2 has released the guest (claim 3)");
}

TEST(LogSentence, LeavesOutQuestionsAndTimers) {
  EXPECT_EQ(sentence_for(Expired{Timer::graceful}, {Observe{first_node}}), "");
  EXPECT_EQ(sentence_for(Begin{}, {ArmTimer{Timer::migration_limit},
                                   StartMigration{first_node, second_node, true}}),
            "starting a live migration from n1 to n2");
}

TEST(LogSentence, OfAVerdictStartsWithItsCodesAndEndsWithItsCause) {
  EXPECT_EQ(verdict_sentence({Result::failed, Reason::self_unknown, first_node},
                             "Connection refused", {"n1"}),
            "failed: self-unknown (n1) - the local hypervisor is unresponsive: "
            "Connection refused");
}

}  // namespace
}  // namespace xvm::agent
