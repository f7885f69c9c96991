// Starts that were overtaken by another node's claim, or by none at all. Seeds and the exhaustive
// search found them.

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
using samples::peer;
using samples::running;
using samples::self;

constexpr Claim newest_own{3, ClaimState::held, self, NodeId::none, false};
constexpr Claim anew{1, ClaimState::held, self, NodeId::none, false};
constexpr Claim theirs{4, ClaimState::held, peer, NodeId::none, false};

struct OvertakenStart : testing::Test {
  // What the last event led to.
  std::vector<Action> after(const std::vector<Event>& course) {
    Machine machine =
        begin_method({.method = Method::start, .self = self, .nodes = NodeSet::first(2)});
    std::vector<Action> done;
    for (const Event& event : course) {
      Outbox out;
      EXPECT_EQ(step(machine, event, out), Taken::taken) << state_name(machine.top());
      done.assign(out.begin(), out.end());
    }
    return done;
  }
  const FactsRead facts{{.readable = true, .members = NodeSet::first(2)}};
  const Action online_elsewhere{Finish{Result::failed, Reason::online_elsewhere, peer}};
};

// ADMIN was emptied between the quarantine of a leftover and its undefine: the claim is linked
// anew, and the leftover is retired before anything is defined here (S2, R9).
TEST_F(OvertakenStart, RetiresTheLeftoverAllTheSame) {
  EXPECT_EQ(after({Begin{}, ProcessMonitorSilenced{}, ClaimRead{StoreOutcome::ok, newest_own},
                   facts, Observed{self, absent}, Observed{peer, off},
                   ClaimLinked{LinkOutcome::won, renewed(newest_own)}, Observed{self, absent},
                   Observed{peer, off}, Quarantined{peer, ExportOutcome::intact},
                   ClaimRead{StoreOutcome::ok, {}}, ClaimRead{StoreOutcome::ok, {}}, facts,
                   Observed{self, absent}, Observed{peer, off}, ClaimLinked{LinkOutcome::won, anew},
                   Observed{self, absent}, Observed{peer, off}}),
            std::vector<Action>{Quarantine{peer}});
}

// Its node was declared dead, and goes on. With what it knew of the cluster when it began it shut
// the sound guest down that the cluster had started elsewhere, again and again.
TEST_F(OvertakenStart, LeavesTheGuestAloneThatAnotherNodeStartedWhenItsClusterSaysNothingAnyMore) {
  EXPECT_EQ(after({Begin{}, ProcessMonitorSilenced{}, ClaimRead{StoreOutcome::ok, {}}, facts,
                   Observed{self, off}, Observed{peer, absent}, ClaimLinked{LinkOutcome::lost, {}},
                   ClaimRead{StoreOutcome::ok, theirs}, FactsRead{}, Observed{self, off},
                   Observed{peer, running}}),
            std::vector<Action>{online_elsewhere});
}

// Two starts, one of them on such a node, replaced each other's claims until both had looked too
// often.
TEST_F(OvertakenStart, YieldsToTheOtherOneWhenItsClusterSaysNothingAnyMore) {
  EXPECT_EQ(after({Begin{}, ProcessMonitorSilenced{}, ClaimRead{StoreOutcome::ok, theirs},
                   FactsRead{}, Observed{self, off}, Observed{peer, off}}),
            std::vector<Action>{online_elsewhere});
}

}  // namespace
}  // namespace xvm
