#include "agent/driver/facts_ahead.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <thread>

namespace xvm::agent {
namespace {

// Has two members when it is first asked, and one from then on.
struct ShrinkingCluster final : ClusterFacts {
  std::atomic<unsigned> questions = 0;
  std::promise<void> asked;
  std::promise<void> asked_thrice;
  Facts read() override {
    const unsigned question = ++questions;
    const bool is_first = question == 1;
    if (is_first) asked.set_value();
    if (question == 3) asked_thrice.set_value();
    Facts facts;
    facts.readable = true;
    facts.members = NodeSet::first(is_first ? 2 : 1);
    return facts;
  }
  CallOutcome silence_process_monitor() override { return CallOutcome::ok; }
  ElsewhereTold ask_to_stay() override { return {}; }
};

// The cluster is asked during the copy, and not while the guest stands still after it.
TEST(FactsAhead, ServeOnceAndOnlyAfterACopyThatWentWell) {
  for (const bool went_well : {true, false}) {
    const auto cluster = std::make_shared<ShrinkingCluster>();
    const auto ahead = std::make_shared<FactsAhead>(std::chrono::minutes(10));
    const std::future<void> asked = cluster->asked.get_future();
    ahead->follow(cluster, [] { return true; });
    ASSERT_EQ(asked.wait_for(std::chrono::seconds(30)), std::future_status::ready);
    if (!went_well) ahead->forget();
    EXPECT_EQ(ahead->take(*cluster).members, NodeSet::first(went_well ? 2 : 1));
    EXPECT_EQ(ahead->take(*cluster).members, NodeSet::first(1));
  }
}

TEST(FactsAhead, NoticeATargetThatLeavesDuringALongCopy) {
  const auto cluster = std::make_shared<ShrinkingCluster>();
  const auto ahead = std::make_shared<FactsAhead>(std::chrono::milliseconds(10));
  const std::future<void> asked = cluster->asked_thrice.get_future();
  ahead->follow(cluster, [] { return true; });
  ASSERT_EQ(asked.wait_for(std::chrono::seconds(30)), std::future_status::ready);
  EXPECT_EQ(ahead->take(*cluster).members, NodeSet::first(1));
}

// Its first answer comes when it is told to.
struct SlowCluster final : ClusterFacts {
  std::atomic<unsigned> questions = 0;
  std::promise<void> asked;
  std::promise<void> may_answer;
  Facts read() override {
    const bool is_first = ++questions == 1;
    if (is_first) {
      asked.set_value();
      may_answer.get_future().wait_for(std::chrono::seconds(5));
    }
    return {.readable = true, .members = NodeSet::first(is_first ? 2 : 1)};
  }
  CallOutcome silence_process_monitor() override { return CallOutcome::ok; }
  ElsewhereTold ask_to_stay() override { return {}; }
};

TEST(FactsAhead, ServeNoAnswerToAQuestionThatIsTooOld) {
  const auto cluster = std::make_shared<SlowCluster>();
  const auto ahead = std::make_shared<FactsAhead>(std::chrono::milliseconds(10));
  const std::future<void> asked = cluster->asked.get_future();
  ahead->follow(cluster, [] { return true; });
  ASSERT_EQ(asked.wait_for(std::chrono::seconds(30)), std::future_status::ready);
  std::this_thread::sleep_for(std::chrono::milliseconds(20));
  EXPECT_EQ(ahead->take(*cluster).members, NodeSet::first(1));
  cluster->may_answer.set_value();
}

}  // namespace
}  // namespace xvm::agent
