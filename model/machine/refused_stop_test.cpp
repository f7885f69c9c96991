// R23: what Pacemaker's stop does with a guest that may be healthy.

#include "model/machine/step.hpp"
#include "model/machine/testing/samples.hpp"
#include "model/vocabulary/testing/observation.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace xvm {
namespace {

using samples::peer;
using samples::running;
using samples::self;

class RefusedStop : public testing::Test {
 protected:
  // The last action, once the stop has read the claim and been told these.
  Action after(const std::vector<Event>& then) const {
    std::vector<Event> events{Begin{}, FactsRead{facts}, read};
    events.insert(events.end(), then.begin(), then.end());
    Machine machine = begin_method(setting);
    Outbox out;
    for (const Event& event : events) {
      out.clear();
      EXPECT_EQ(step(machine, event, out), Taken::taken) << state_name(machine.top());
    }
    return out[out.size() - 1];
  }

  Setting setting{.method = Method::stop,
                  .engine = Engine::pacemaker,
                  .self = self,
                  .nodes = NodeSet::first(2),
                  .may_refuse = true};
  Facts facts{.readable = true, .members = NodeSet::first(2)};
  ClaimRead read{StoreOutcome::ok, {1, ClaimState::held, self, NodeId::none, false}};
  const Observed here{self, running};
  const Action asks = RefuseStop{};
  const Action shuts_down = Export{self};
};

TEST_F(RefusedStop, FailsOnceTheClusterToleratesThat) {
  EXPECT_EQ(after({here}), asks);
  const Action end = after({here, StopRefused{CallOutcome::ok}});
  ASSERT_TRUE(std::holds_alternative<Finish>(end));
  EXPECT_EQ(std::get<Finish>(end).result, Result::failed);
  EXPECT_EQ(std::get<Finish>(end).reason, Reason::stop_refused);
  EXPECT_EQ(after({here, StopRefused{CallOutcome::refused}, read, here}), shuts_down);
}

TEST_F(RefusedStop, IsConsideredAgainIfAnotherNodeResumesTheCopy) {
  read.newest.owner = peer;
  const Observed paused{self, {.activity = Activity::paused, .pause = PauseReason::user}};
  EXPECT_EQ(after({paused}), shuts_down);
  const ClaimRead ours{StoreOutcome::ok, {3, ClaimState::held, self, NodeId::none, false}};
  EXPECT_EQ(after({paused, Exported{self, ExportOutcome::intact}, here, ours, here}), asks);
}

// The claim of that migration was rolled back.
TEST_F(RefusedStop, IsConsideredAgainIfAnAbortResumesTheSource) {
  read.newest.owner = peer;
  const Observed sent{self, {.activity = Activity::paused, .pause = PauseReason::migration}};
  EXPECT_EQ(after({sent}), shuts_down);
  EXPECT_EQ(after({sent, Exported{self, ExportOutcome::intact}, here, read, here}), asks);
}

TEST_F(RefusedStop, AsksASilentClusterTwice) {
  const StopRefused silence{CallOutcome::unknown};
  EXPECT_EQ(after({here, silence, read, here}), asks);
  EXPECT_EQ(after({here, silence, read, here, silence, read, here}), shuts_down);
}

TEST_F(RefusedStop, IsNoneOfAGuestThatHasFailed) {
  EXPECT_EQ(after({Observed{self, {.activity = Activity::crashed}}}), shuts_down);
  facts.last_plugin_ok = false;
  EXPECT_EQ(after({here}), shuts_down);
  facts.last_plugin_ok = true;
  setting.may_refuse = false;
  EXPECT_EQ(after({here}), shuts_down);
}

TEST_F(RefusedStop, IsNoneOfAGuestThatCannotBeResumedAfterItsMigration) {
  read = {StoreOutcome::ok, {3, ClaimState::held, self, peer, true}};
  const Observed paused{self, {.activity = Activity::paused, .pause = PauseReason::user}};
  const Observed gone{peer, {.activity = Activity::inactive}};
  const Observed silent{peer, {}};
  const JobIdle idle{self, CallOutcome::ok};
  const Expired limit{Timer::settle_limit};
  const Acted failed{Verb::resume, self, CallOutcome::unknown};
  EXPECT_EQ(after({paused, idle, paused, gone, read, failed, paused, gone, limit, paused, gone,
                   read, paused, gone, read, paused}),
            shuts_down);
  EXPECT_EQ(after({paused, idle, paused, silent, limit, paused, silent, read, paused, silent}),
            asks);
}

TEST_F(RefusedStop, IsNoneOfAGuestThatExecutesTwice) {
  facts.online = NodeSet::of(peer);
  EXPECT_EQ(after({here, Observed{peer, running}, read, here}), shuts_down);
  EXPECT_EQ(after({here, Observed{peer, {.activity = Activity::paused}}}), asks);
  EXPECT_EQ(after({here, Observed{peer, {}}}), Action{RefuseStop{NodeSet::of(peer)}});
}

TEST_F(RefusedStop, GoesByTheEmulatorWhenTheHypervisorIsSilent) {
  const Observed silence{self, {}};
  EXPECT_EQ(after({silence, Witnessed{self, Witness::alive}}), asks);
  EXPECT_EQ(after({silence, Witnessed{self, Witness::unknown}}), asks);
  read.newest = {};
  EXPECT_EQ(after({silence, Witnessed{self, Witness::unknown}}), asks);
  setting.unknown_grace_over = true;
  EXPECT_NE(after({silence, Witnessed{self, Witness::unknown}}), asks);
}

}  // namespace
}  // namespace xvm
