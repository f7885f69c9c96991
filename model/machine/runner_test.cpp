// What stands between a machine and its calls, with a host that writes down what it is asked for.
#include "model/machine/runner.hpp"
#include "model/machine/testing/samples.hpp"
#include "model/vocabulary/testing/observation.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <vector>

namespace xvm {
namespace {

using samples::off;
using samples::peer;
using samples::running;
using samples::self;
using testing::ElementsAre;
using testing::IsEmpty;

// Its machine asks for what a test says.
class RunnerTest : public testing::Test {
 public:
  const Outbox& step(xvm::Run&, const Event& event) {
    heard.push_back(event);
    out_ = next;
    next.clear();
    return out_;
  }
  void ask(const Action& action, Asker asker) {
    if (asker == Asker::watch) {
      looks = looks.with(std::get<Observe>(action).node);
    } else {
      asked.push_back(action);
    }
  }
  void arm(Timer) {}
  bool is_looking(NodeId node) const { return looks.contains(node); }
  void forget_look(NodeId node) { looks = looks.without(node); }
  void watch(NodeId) {}
  void unwatch(NodeId) {}
  void finish(const Finish&) { run.machine.depth = 0; }

 protected:
  void do_next(const Action& action) {
    next.push(action);
    feed(run, Begin{}, *this);
    heard.clear();
  }

  xvm::Run run{begin_method({.method = Method::stop, .self = self, .nodes = NodeSet::first(2)})};
  Outbox next;
  std::vector<Event> heard;
  std::vector<Action> asked;
  NodeSet looks;

 private:
  Outbox out_;
};

TEST_F(RunnerTest, ATimerThatRanOutIsNotArmed) {
  do_next(ArmTimer{Timer::graceful});
  ASSERT_TRUE(run.armed.contains(Timer::graceful));
  run_out(run, Timer::graceful, *this);
  EXPECT_FALSE(run.armed.contains(Timer::graceful));
  EXPECT_THAT(heard, ElementsAre(Event(Expired{Timer::graceful})));
}

TEST_F(RunnerTest, APhaseThatIsOverLeavesNoTimer) {
  do_next(ArmTimer{Timer::graceful});
  do_next(DisarmTimers{});
  EXPECT_EQ(run.armed, TimerSet{});
}

TEST_F(RunnerTest, OnlyAWatchedNodeIsLookedAtAndOnceAtATime) {
  look(run, peer, *this);
  EXPECT_TRUE(looks.empty());
  do_next(Watch{peer});
  look(run, peer, *this);
  look(run, peer, *this);
  EXPECT_TRUE(looks.contains(peer));
  EXPECT_THAT(asked, IsEmpty());
}

TEST_F(RunnerTest, WhatAWatchSawCountsWhileItLasts) {
  do_next(Watch{peer});
  answer(run, Observed{peer, running}, Asker::watch, *this);
  EXPECT_THAT(heard, ElementsAre(Event(Observed{peer, running})));
  do_next(Unwatch{peer});
  answer(run, Observed{peer, off}, Asker::watch, *this);
  EXPECT_THAT(heard, IsEmpty());
  answer(run, Observed{peer, off}, Asker::machine, *this);
  EXPECT_THAT(heard, ElementsAre(Event(Observed{peer, off})));
}

// What was seen before it began is old.
TEST_F(RunnerTest, ANewWatchForgetsTheLookOfTheOld) {
  do_next(Watch{peer});
  look(run, peer, *this);
  do_next(Watch{peer});
  EXPECT_FALSE(looks.contains(peer));
}

TEST_F(RunnerTest, NothingIsToldAfterTheEnd) {
  do_next(Finish{Result::success, Reason::stopped, self});
  answer(run, Observed{self, running}, Asker::machine, *this);
  EXPECT_THAT(heard, IsEmpty());
}

// --- silence and bounds --------------------------------------------------------------------------

struct Silence {
  Action action;
  Event unknown;
};

TEST(SilenceOf, IsUnknownInTheFormThatWasAskedFor) {
  const Claim next = samples::first_claim;
  const Silence silences[] = {
      {Observe{peer}, Observed{peer, {}}},
      {Define{self}, Defined{self, CallOutcome::unknown}},
      {SendShutdown{self}, ShutdownSent{self, CallOutcome::unknown}},
      {Act{Verb::undefine, peer}, Acted{Verb::undefine, peer, CallOutcome::unknown}},
      {StartMigration{self, peer, true}, Migrated{CallOutcome::unknown}},
      {AbortJob{self}, JobAborted{CallOutcome::unknown}},
      {AwaitIdle{self}, JobIdle{self, CallOutcome::unknown}},
      {AskWitness{self}, Witnessed{self, Witness::unknown}},
      {CheckTarget{self, peer}, TargetChecked{peer, TargetReport{}.with(TargetFault::no_answer)}},
      {ReadClaim{}, ClaimRead{StoreOutcome::unreadable, {}}},
      {LinkClaim{next}, ClaimLinked{LinkOutcome::unknown, next}},
      {Export{self}, Exported{self, ExportOutcome::failed}},
      {Quarantine{peer}, Quarantined{peer, ExportOutcome::failed}},
      {ReadFacts{}, FactsRead{Facts{}}},
      {SilenceProcessMonitor{}, ProcessMonitorSilenced{CallOutcome::unknown}},
      {RunPlugin{}, PluginReturned{PluginEnd::timed_out, 0}},
      {Inspect{Subject::host},
       Inspected{Subject::host, FindingSet{}.with(Finding::hypervisor_silent)}}};
  for (const Silence& s : silences) EXPECT_EQ(silence_of(s.action), s.unknown);
}

TEST(SilenceOf, ANoteIsNothing) {
  EXPECT_EQ(silence_of(RecordDebt{Debt::undefine, peer}), std::nullopt);
  EXPECT_EQ(silence_of(SettleDebts{}), std::nullopt);
}

TEST(BoundOf, ACreateIsLongerThanThatOfOtherActs) {
  const CallBounds bounds;
  EXPECT_EQ(bound_ms(Act{Verb::create, self}, bounds), bounds.create_ms);
  EXPECT_EQ(bound_ms(Act{Verb::destroy, self}, bounds), bounds.act_ms);
}

TEST(BoundOf, AShutdownRequestOutlastsAGuestAgentButNotTheGracefulPhase) {
  EXPECT_GT(bound_ms(SendShutdown{self}, call_bounds(600'000, 0, 100'000)), 60'000);
  EXPECT_LT(bound_ms(SendShutdown{self}, call_bounds(60'000, 0, 100'000)), 42'000);
}

TEST(BoundOf, ALookAtAStrangerIsShortAndShorterWhenItWasSilent) {
  const CallBounds bounds;
  EXPECT_EQ(bound_ms(Observe{peer}, bounds), bounds.question_ms);
  EXPECT_EQ(bound_ms(Observe{peer}, bounds, {.is_member = false}), bounds.stranger_ms);
  EXPECT_EQ(bound_ms(Observe{peer}, bounds, {.is_member = false, .was_silent = true}),
            bounds.silent_stranger_ms);
}

TEST(BoundOf, AMigrationReachesBeyondItsAbort) {
  const CallBounds bounds;
  const Action migration = StartMigration{self, peer, true};
  EXPECT_EQ(bound_ms(migration, bounds, {.until_abort_ms = 5'000}),
            5'000 + bounds.migration_return_ms);
  EXPECT_EQ(bound_ms(migration, bounds, {.until_abort_ms = -5'000}), bounds.migration_return_ms);
}

}  // namespace
}  // namespace xvm
