// A migration failed, the guest runs on at home, and what came of it on the other node could not be
// cleared at that time: the claim still names that node. The next start here finds the guest
// executing and pays (docs/developers/migration.md, step 4; R4, R9). A scenario found that nobody
// did.

#include "model/machine/step.hpp"
#include "model/machine/testing/samples.hpp"
#include "model/vocabulary/testing/observation.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace xvm {
namespace {

using samples::absent;
using samples::off;
using samples::paused;
using samples::peer;
using samples::running;
using samples::self;

// Two nodes; the guest executes here, and its claim remembers a migration with the peer.
class StartAfterAFailedMigration : public testing::Test {
 protected:
  Finish start() {
    machine_ = begin_method({.method = Method::start, .self = self, .nodes = NodeSet::first(2)});
    tell(Begin{});
    for (unsigned answered = 0; answered < 400 && !asked_.empty(); ++answered) {
      const Action next = asked_.front();
      asked_.erase(asked_.begin());
      if (const auto* f = std::get_if<Finish>(&next)) return *f;
      answer(next);
    }
    ADD_FAILURE() << "the start did not end in " << state_name(machine_.top());
    return {};
  }
  bool did(const Action& a) const {
    return std::find(done_.begin(), done_.end(), a) != done_.end();
  }
  bool acted(Verb verb) const { return did(Act{verb, peer}); }

  Observation here_ = running;
  Observation there_ = paused;
  CallOutcome undefine_ = CallOutcome::ok;
  CallOutcome idle_ = CallOutcome::ok;
  bool dies_meanwhile_ = false;  // the guest here, while the job is waited for
  Claim newest_{7, ClaimState::held, self, peer, false};

 private:
  void tell(const Event& event) {
    Outbox out;
    ASSERT_NE(step(machine_, event, out), Taken::impossible) << state_name(machine_.top());
    asked_.insert(asked_.end(), out.begin(), out.end());
    done_.insert(done_.end(), out.begin(), out.end());
  }
  void act(const Act& a) {
    const CallOutcome outcome = a.verb == Verb::undefine ? undefine_ : CallOutcome::ok;
    Observation& seen = a.node == self ? here_ : there_;
    if (outcome == CallOutcome::ok) {
      if (a.verb == Verb::create) seen = running;
      if (a.verb == Verb::destroy) seen = off;
      if (a.verb == Verb::undefine) seen = absent;
    }
    tell(Acted{a.verb, a.node, outcome});
  }
  void answer(const Action& a) {
    if (std::holds_alternative<SilenceProcessMonitor>(a)) tell(ProcessMonitorSilenced{});
    if (std::holds_alternative<ReadFacts>(a)) {
      tell(FactsRead{{.readable = true, .members = NodeSet::first(2)}});
    }
    if (std::holds_alternative<ReadClaim>(a)) tell(ClaimRead{StoreOutcome::ok, newest_});
    if (const auto* o = std::get_if<Observe>(&a)) {
      tell(Observed{o->node, o->node == self ? here_ : there_});
    }
    if (const auto* e = std::get_if<Export>(&a)) tell(Exported{e->node, ExportOutcome::intact});
    if (const auto* q = std::get_if<Quarantine>(&a)) {
      tell(Quarantined{q->node, ExportOutcome::intact});
    }
    if (const auto* j = std::get_if<AwaitIdle>(&a)) {
      if (dies_meanwhile_) here_ = {.activity = Activity::crashed, .defined = true};
      tell(JobIdle{j->node, idle_});
    }
    if (const auto* l = std::get_if<LinkClaim>(&a)) {
      newest_ = l->next;
      tell(ClaimLinked{LinkOutcome::won, l->next});
    }
    if (const auto* act_ = std::get_if<Act>(&a)) act(*act_);
    if (const auto* d = std::get_if<SendShutdown>(&a)) tell(ShutdownSent{d->node, CallOutcome::ok});
  }

  Machine machine_;
  std::vector<Action> asked_;
  std::vector<Action> done_;
};

TEST_F(StartAfterAFailedMigration, DestroysTheCopyThatWaitsThereAndRetiresItsDefinition) {
  EXPECT_EQ(start(), (Finish{Result::success, Reason::already_running, self}));
  EXPECT_TRUE(acted(Verb::destroy) && acted(Verb::undefine));
  EXPECT_TRUE(did(SettleDebts{}));
}

TEST_F(StartAfterAFailedMigration, UsesTheFlagUpOnceNothingIsLeftThere) {
  there_ = absent;
  EXPECT_EQ(start(), (Finish{Result::success, Reason::migrated_here, self}));
  EXPECT_EQ(newest_, (Claim{8, ClaimState::held, self, NodeId::none, false}));
}

TEST_F(StartAfterAFailedMigration, KeepsTheNodeNamedWhileItIsSilent) {
  there_ = {};
  EXPECT_EQ(start().result, Result::success);
  EXPECT_EQ(newest_.other, peer);
}

TEST_F(StartAfterAFailedMigration, OwesTheDefinitionThatIsNotToBeHad) {
  undefine_ = CallOutcome::refused;
  EXPECT_EQ(start().result, Result::success);
  EXPECT_TRUE(did(RecordDebt{Debt::undefine, peer}) && !did(SettleDebts{}));
}

TEST_F(StartAfterAFailedMigration, TouchesNothingWhileAJobRuns) {
  idle_ = CallOutcome::refused;
  EXPECT_EQ(start().result, Result::success);
  EXPECT_TRUE(!acted(Verb::destroy) && newest_.other == peer && !did(SettleDebts{}));
}

TEST_F(StartAfterAFailedMigration, CondemnsTheCopyFirstOnceNothingExecutesHereAnyMore) {
  dies_meanwhile_ = true;
  EXPECT_EQ(start(), (Finish{Result::success, Reason::started, self}));
  EXPECT_TRUE(did(LinkClaim{condemned({7, ClaimState::held, self, peer, false}, peer)}));
}

}  // namespace
}  // namespace xvm
