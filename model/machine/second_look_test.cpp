// A NO-OP start whose only question to its own hypervisor is lost: RGM would stop the sound guest
// for that. It asks once more (R2). A scenario found it.

#include "model/machine/step.hpp"
#include "model/machine/testing/samples.hpp"
#include "model/vocabulary/testing/observation.hpp"

#include <gtest/gtest.h>

#include <vector>

namespace xvm {
namespace {

using samples::absent;
using samples::peer;
using samples::running;
using samples::self;
using samples::silence;

constexpr Claim own_claim{4, ClaimState::held, self, NodeId::none, false};

class StartWithALostAnswer : public testing::Test {
 protected:
  StartWithALostAnswer()
      : machine_(
            begin_method({.method = Method::start, .self = self, .nodes = NodeSet::first(2)})) {
    tell({Begin{}, ProcessMonitorSilenced{}, ClaimRead{StoreOutcome::ok, own_claim}, facts_,
          Observed{self, silence}, Observed{peer, absent}});
  }
  void tell(const std::vector<Event>& events) {
    for (const Event& event : events) {
      last_.clear();
      ASSERT_EQ(step(machine_, event, last_), Taken::taken) << state_name(machine_.top());
    }
  }
  void look_again(const Observation& here) {
    tell({Expired{Timer::repeat}, ClaimRead{StoreOutcome::ok, own_claim}, facts_,
          Observed{self, here}, Observed{peer, absent}});
  }

  FactsRead facts_{{.readable = true, .members = NodeSet::first(2)}};
  Machine machine_;
  Outbox last_;
};

TEST_F(StartWithALostAnswer, AsksOnceMoreAndFindsTheGuest) {
  look_again(running);
  tell({Exported{self, ExportOutcome::intact}});
  EXPECT_EQ(last_[last_.size() - 1],
            Action(Finish{Result::success, Reason::already_running, self}));
}

TEST_F(StartWithALostAnswer, FailsWhenTheHypervisorIsSilentASecondTime) {
  look_again(silence);
  EXPECT_EQ(last_[last_.size() - 1], Action(Finish{Result::failed, Reason::self_unknown, self}));
}

}  // namespace
}  // namespace xvm
