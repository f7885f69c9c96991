// Cases that walks found once: walk 36654 of an early adversary, and seed 904 of the simulator.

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
using samples::third;

// R15: a disable takes down the copy that the last stop migrated to `third`. Half-way somebody else
// begins a migration from here, so this stop settles that one: it looks at self and peer, and must
// not wait for an answer about `third` as well.
TEST(OvertakenStop, SettlesWithoutWaitingForTheNodeThatItShutDownBefore) {
  const Claim away{7, ClaimState::held, third, self, false};
  const Claim newer = moving(away, self, peer);
  const Facts disabled{
      .readable = true, .on_off = OnOffSwitch::disabled, .members = NodeSet::first(3)};
  const std::vector<Event> events{Begin{},
                                  FactsRead{disabled},
                                  ClaimRead{StoreOutcome::ok, away},
                                  Observed{self, absent},
                                  Exported{third, ExportOutcome::intact},
                                  Observed{third, running},
                                  ShutdownSent{third, CallOutcome::ok},
                                  Observed{third, absent},
                                  JobIdle{third, CallOutcome::ok},
                                  ClaimRead{StoreOutcome::ok, newer},
                                  ClaimRead{StoreOutcome::ok, newer},
                                  Observed{self, running},
                                  FactsRead{disabled},
                                  JobIdle{self, CallOutcome::ok},
                                  Observed{self, running},
                                  Observed{peer, absent}};
  Machine machine =
      begin_method({.method = Method::stop, .self = self, .nodes = NodeSet::first(3)});
  Outbox out;
  for (const Event& event : events) {
    out.clear();
    ASSERT_EQ(step(machine, event, out), Taken::taken) << state_name(machine.top());
  }
  ASSERT_EQ(out.size(), 1u) << "it waits for an answer that nobody owes";
  EXPECT_EQ(out[0], Action{LinkClaim{held_after_migration(newer, self, peer, true)}});
}

// ADMIN is away when a switch begins, so the guest is shut down; it is back when the graceful phase
// is over. What is left of B is the shutdown's: a migration that begins now would not be over in
// time.
TEST(OvertakenStop, DoesNotMigrateAGuestThatItAskedToShutDown) {
  const Claim mine{7, ClaimState::held, self, NodeId::none, false};
  const Facts to_the_peer{.readable = true,
                          .on_off = OnOffSwitch::enabled,
                          .rg_state = RgState::pending_offline,
                          .targets = TargetNodes::one,
                          .target = peer,
                          .members = NodeSet::first(3)};
  const std::vector<Event> events{Begin{},
                                  FactsRead{to_the_peer},
                                  ClaimRead{StoreOutcome::unreadable, {}},
                                  Observed{self, running},
                                  Exported{self, ExportOutcome::local_only},
                                  Observed{self, running},
                                  ShutdownSent{self, CallOutcome::ok},
                                  Expired{Timer::graceful},
                                  ClaimRead{StoreOutcome::ok, mine},
                                  ClaimRead{StoreOutcome::ok, mine},
                                  Observed{self, running},
                                  Exported{self, ExportOutcome::intact}};
  Machine machine = begin_method({.method = Method::stop,
                                  .self = self,
                                  .nodes = NodeSet::first(3),
                                  .failover = FailoverType::migrate_live});
  Outbox out;
  for (const Event& event : events) {
    out.clear();
    ASSERT_EQ(step(machine, event, out), Taken::taken) << state_name(machine.top());
  }
  ASSERT_EQ(out.size(), 1u);
  EXPECT_EQ(out[0], Action{Observe{self}}) << "the first look of a shutdown";
}

}  // namespace
}  // namespace xvm
