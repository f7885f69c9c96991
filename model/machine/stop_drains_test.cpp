// A stop waits for a call that an earlier method issued and was killed over (R14): not for one
// answer only, but as long as its phases last. A story of a straggler found that it gave up after
// 10 s.

#include "model/machine/step.hpp"
#include "model/machine/testing/samples.hpp"
#include "model/vocabulary/testing/observation.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace xvm {
namespace {

using samples::off;
using samples::self;

// The guest is off, and something still runs for it here.
class StopThatDrains : public testing::Test {
 protected:
  StopThatDrains()
      : machine_(begin_method({.method = Method::stop, .self = self, .nodes = NodeSet::of(self)})) {
    const Claim mine{7, ClaimState::held, self, NodeId::none, false};
    tell(Begin{});
    tell(FactsRead{{.readable = true, .members = NodeSet::of(self)}});
    tell(ClaimRead{StoreOutcome::ok, mine});
    tell(Observed{self, off});
    tell(Exported{self, ExportOutcome::intact});
  }
  void tell(const Event& event) {
    out_.clear();
    ASSERT_NE(step(machine_, event, out_), Taken::impossible) << state_name(machine_.top());
  }
  std::vector<Action> asked() const { return {out_.begin(), out_.end()}; }

  Machine machine_;
  Outbox out_;
};

TEST_F(StopThatDrains, AsksAgainWhileACallIsUnderWay) {
  tell(JobIdle{self, CallOutcome::refused});
  EXPECT_EQ(asked(), std::vector<Action>{AwaitIdle{self}});
}

TEST_F(StopThatDrains, GivesUpAtTheEndOfTheImmediatePhase) {
  tell(JobIdle{self, CallOutcome::refused});
  tell(Expired{Timer::immediate});
  tell(JobIdle{self, CallOutcome::refused});
  EXPECT_EQ(out_[out_.size() - 1], (Action{Finish{Result::failed, Reason::job_busy, self}}));
}

TEST_F(StopThatDrains, GivesUpAtOnceWhenNobodyKnows) {
  tell(JobIdle{self, CallOutcome::unknown});
  EXPECT_TRUE(machine_.finished());
}

}  // namespace
}  // namespace xvm
