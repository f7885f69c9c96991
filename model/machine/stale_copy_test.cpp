// R4: a copy that executes beside the owner's is destroyed, and no other one.

#include "model/machine/step.hpp"
#include "model/machine/testing/samples.hpp"
#include "model/vocabulary/testing/observation.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace xvm {
namespace {

using samples::peer;
using samples::self;

class StaleCopy : public testing::TestWithParam<Method> {
 protected:
  // Answers the method until it ends, or begins a graceful shutdown.
  void run() {
    Machine machine = begin_method(setting);
    std::vector<Event> events{Begin{}};
    for (std::size_t i = 0; i < events.size() && !machine.finished(); ++i) {
      Outbox out;
      ASSERT_EQ(step(machine, events[i], out), Taken::taken) << state_name(machine.top());
      for (const Action& action : out) {
        actions.push_back(action);
        if (const std::optional<Event> event = answer(action)) events.push_back(*event);
      }
    }
  }
  std::optional<Event> answer(const Action& action) {
    if (std::holds_alternative<ReadFacts>(action)) return FactsRead{facts};
    if (std::holds_alternative<ReadClaim>(action)) return read;
    if (const auto* a = std::get_if<AwaitIdle>(&action)) return JobIdle{a->node, CallOutcome::ok};
    if (const auto* a = std::get_if<Observe>(&action))
      return Observed{a->node,
                      {.activity = a->node == self ? here : there, .pause = PauseReason::io_error}};
    if (action != destroys) return std::nullopt;
    if (can_be_destroyed) here = Activity::inactive;
    return Acted{Verb::destroy, self, CallOutcome::ok};
  }
  bool did(const Action& action) const { return std::ranges::count(actions, action) > 0; }
  bool is_kept() {
    actions.clear();
    run();
    return !did(destroys);
  }
  Result result() const { return std::get<Finish>(actions.back()).result; }

  Setting setting{.method = GetParam(),
                  .engine = Engine::pacemaker,
                  .self = self,
                  .nodes = NodeSet::first(2),
                  .last_seen = {4, ClaimState::held, self, NodeId::none, false},
                  .is_initial = GetParam() == Method::probe,
                  .doubts_claim = true};
  Facts facts{.readable = true, .members = NodeSet::first(2), .online = NodeSet::of(peer)};
  ClaimRead read{StoreOutcome::ok, held(setting.last_seen, peer)};
  Activity here = Activity::running;
  Activity there = Activity::running;
  bool can_be_destroyed = true;
  std::vector<Action> actions;
  const Action destroys = Act{Verb::destroy, self};
};

TEST_P(StaleCopy, IsDestroyedAndReported) {
  EXPECT_FALSE(is_kept());
  EXPECT_TRUE(did(Report{Reason::overlap, peer}));
  EXPECT_EQ(result(), GetParam() == Method::probe ? Result::not_running : Result::success);
}

TEST_P(StaleCopy, IsDestroyedByTheProbeAlsoIfItsDiskHasPausedIt) {
  here = Activity::paused;
  // A stop's request to shut down is refused then, which ends in a destroy too.
  EXPECT_EQ(is_kept(), GetParam() == Method::stop);
}

TEST_P(StaleCopy, IsNotShutDownIfItSurvives) {
  can_be_destroyed = false;
  run();
  EXPECT_FALSE(did(Export{self}));
  EXPECT_NE(result(), Result::success);
  EXPECT_NE(result(), Result::not_running);
}

TEST_P(StaleCopy, IsNoneUnlessTheOwnerIsSeenExecuting) {
  for (const Activity other :
       {Activity::inactive, Activity::unknown, Activity::paused, Activity::crashed}) {
    there = other;
    EXPECT_TRUE(is_kept()) << to_text(other);
  }
}

TEST_P(StaleCopy, IsNoneByAClaimOlderThanThisNodeKnows) {
  read.newest.epoch = 3;
  EXPECT_TRUE(is_kept());
}

TEST_P(StaleCopy, IsNoneWithoutAReadableAndSettledClaim) {
  read.newest = moving(read.newest, peer, self);
  EXPECT_TRUE(is_kept());
  setting.last_seen = held(setting.last_seen, peer);
  read = {StoreOutcome::unreadable, {}};
  EXPECT_TRUE(is_kept());
}

// The claim may name this very host by its former name.
TEST_P(StaleCopy, IsNoneUnlessPacemakerHasTheGuestOnTheOwner) {
  facts.online = {};
  EXPECT_TRUE(is_kept());
}

INSTANTIATE_TEST_SUITE_P(, StaleCopy,
                         testing::Values(Method::probe, Method::stop, Method::reconcile));

}  // namespace
}  // namespace xvm
