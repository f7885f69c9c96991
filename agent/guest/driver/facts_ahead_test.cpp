#include "agent/guest/driver/facts_ahead.hpp"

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

// Answers when it is told to, first with one member and then with two.
struct SlowCluster final : ClusterFacts {
  std::atomic<unsigned> questions = 0;
  std::atomic<unsigned> allowed = 0;
  Facts read() override {
    const unsigned question = ++questions;
    questions.notify_all();
    for (unsigned now = allowed; now < question; now = allowed) allowed.wait(now);
    return {.readable = true, .members = NodeSet::first(question == 1 ? 1 : 2)};
  }
  void answer_up_to(unsigned question) {
    allowed = question;
    allowed.notify_all();
  }
  CallOutcome silence_process_monitor() override { return CallOutcome::ok; }
  ElsewhereTold ask_to_stay() override { return {}; }
};

// The first answer takes longer than an answer may be old; `age` later the guest is to be resumed.
NodeSet members_on_a_busy_host(std::chrono::milliseconds oldest, std::chrono::milliseconds age) {
  const auto cluster = std::make_shared<SlowCluster>();
  const auto ahead = std::make_shared<FactsAhead>(oldest);
  ahead->follow(cluster, [] { return true; });
  cluster->questions.wait(0);
  std::this_thread::sleep_for(oldest);
  cluster->answer_up_to(1);
  cluster->questions.wait(1);
  std::this_thread::sleep_for(age);
  auto taken = std::async(std::launch::async, [&] { return ahead->take(*cluster); });
  taken.wait_for(oldest);
  cluster->answer_up_to(~0U);
  return taken.get().members;
}

TEST(FactsAhead, KeepNoGuestWaitingForASlowCluster) {
  EXPECT_EQ(members_on_a_busy_host(std::chrono::seconds(2), {}), NodeSet::first(1));
}

TEST(FactsAhead, ServeNoAnswerThatIsTooOld) {
  constexpr std::chrono::milliseconds oldest(10);
  EXPECT_EQ(members_on_a_busy_host(oldest, 2 * oldest), NodeSet::first(2));
}

}  // namespace
}  // namespace xvm::agent
