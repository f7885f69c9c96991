// A migration that is still under way, or was begun late, when a stop takes stock: what the stop
// does then must neither destroy the evidence of how it ended nor overlook that it goes on.

#include "model/machine/step.hpp"
#include "model/machine/testing/samples.hpp"
#include "model/vocabulary/testing/observation.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace xvm {
namespace {

using samples::absent;
using samples::first_claim;
using samples::off;
using samples::peer;
using samples::running;
using samples::self;
using samples::silence;

constexpr Observation half_gone{.activity = Activity::incomplete, .defined = true};
constexpr Claim away = moving(first_claim, self, peer);
constexpr Claim back = held_after_migration(away, self, peer, true);

class Stop : public testing::Test {
 protected:
  explicit Stop(Facts facts = {.readable = true, .members = NodeSet::first(2)})
      : facts_(facts),
        machine_(begin_method({.method = Method::stop,
                               .self = self,
                               .nodes = NodeSet::first(2),
                               .failover = FailoverType::migrate_live,
                               .last_seen = first_claim})) {
    tell({Begin{}, FactsRead{facts_}, ClaimRead{StoreOutcome::ok, first_claim}});
  }
  void tell(const std::vector<Event>& events) {
    for (const Event& event : events) {
      Outbox out;
      ASSERT_EQ(step(machine_, event, out), Taken::taken) << state_name(machine_.top());
      done_.insert(done_.end(), out.begin(), out.end());
    }
  }
  bool did(const Action& a) const {
    return std::find(done_.begin(), done_.end(), a) != done_.end();
  }

  Facts facts_;
  Machine machine_;
  std::vector<Action> done_;
};

// It switches the guest to the peer, and the call has just come back with nothing known.
class StopAfterACutMigration : public Stop {
 protected:
  StopAfterACutMigration()
      : Stop({.readable = true,
              .on_off = OnOffSwitch::enabled,
              .rg_state = RgState::pending_offline,
              .targets = TargetNodes::one,
              .target = peer,
              .members = NodeSet::first(2)}) {
    tell({Observed{self, running}, Exported{self, ExportOutcome::intact}, TargetChecked{peer, {}},
          ClaimLinked{LinkOutcome::won, away}, ClaimRead{StoreOutcome::ok, away},
          Migrated{CallOutcome::unknown}, FactsRead{facts_}, JobIdle{self, CallOutcome::ok}});
  }
};

// S1b: "absent and undefined" would tell the next start that the copy is complete.
TEST_F(StopAfterACutMigration, LeavesTheDefinitionThatIsEvidenceThoughAdminIsGone) {
  tell({Observed{self, running}, Observed{peer, silence},
        ClaimLinked{LinkOutcome::failed, back},  // it tries again until it is out of time
        Expired{Timer::settle_limit}, FactsRead{facts_}, JobIdle{self, CallOutcome::ok},
        Observed{self, running}, Observed{peer, silence}, ClaimLinked{LinkOutcome::failed, back},
        ClaimRead{StoreOutcome::unreadable, {}}, Observed{self, running},
        Exported{self, ExportOutcome::local_only}, Observed{self, running}, Observed{self, off},
        JobIdle{self, CallOutcome::ok}});
  EXPECT_TRUE(did(RecordDebt{Debt::undefine, self}));
  EXPECT_FALSE(did(Act{Verb::undefine, self}));
}

// R14: a request that was on its way arrived after the first question for the job.
TEST_F(StopAfterACutMigration, GivesUpACopyThatBeganWhileItTookTheGuestBack) {
  tell({Observed{self, running}, Observed{peer, absent}, ClaimLinked{LinkOutcome::won, back}});
  EXPECT_FALSE(did(AbortJob{self}));
  tell({JobIdle{self, CallOutcome::refused}});
  EXPECT_TRUE(did(AbortJob{self}));
  tell({Expired{Timer::settle_poll}, JobIdle{self, CallOutcome::ok}, Observed{self, running},
        Observed{peer, absent}});
  EXPECT_TRUE(did(LinkClaim{held_after_migration(back, self, peer, false)}));
}

TEST_F(StopAfterACutMigration, StopsSettlingIfThatCopyOutlastsItsTime) {
  tell({Observed{self, running}, Observed{peer, absent}, ClaimLinked{LinkOutcome::won, back},
        JobIdle{self, CallOutcome::refused}, Expired{Timer::settle_limit}});
  done_.clear();
  tell({JobIdle{self, CallOutcome::refused}});
  EXPECT_FALSE(did(AbortJob{self}));
  EXPECT_TRUE(did(ReadClaim{}));
}

// R4: the sweep of a node settles a migration in the moment in which its own method does.
TEST(HandOver, SucceedsWhenAJanitorWasFasterToSettleIt) {
  const Facts facts{.readable = true, .members = NodeSet::first(2)};
  const Claim owed = held_after_migration(away, peer, self, true);
  const Claim paid = held_after_migration(owed, peer, self, false);
  Machine machine = begin_method({.method = Method::hand_over,
                                  .engine = Engine::pacemaker,
                                  .self = self,
                                  .nodes = NodeSet::first(2),
                                  .failover = FailoverType::migrate_live,
                                  .hand_over_to = peer});
  const std::vector<Event> events{Begin{},
                                  FactsRead{facts},
                                  ClaimRead{StoreOutcome::ok, first_claim},
                                  Observed{self, running},
                                  Exported{self, ExportOutcome::intact},
                                  TargetChecked{peer, {}},
                                  ClaimLinked{LinkOutcome::won, away},
                                  ClaimRead{StoreOutcome::ok, away},
                                  Migrated{CallOutcome::ok},
                                  FactsRead{facts},
                                  JobIdle{self, CallOutcome::ok},
                                  Observed{self, absent},
                                  Observed{peer, {.activity = Activity::paused}},
                                  ClaimLinked{LinkOutcome::lost, owed},
                                  ClaimRead{StoreOutcome::ok, paid},
                                  Observed{self, absent}};
  Outbox out;
  for (const Event& event : events) {
    out.clear();
    ASSERT_EQ(step(machine, event, out), Taken::taken) << state_name(machine.top());
  }
  ASSERT_TRUE(machine.finished());
  EXPECT_EQ(out[out.size() - 1], Action(Finish{Result::success, Reason::migrated_away, peer}));
}

// S6: the source of a migration by hand cannot listen; once that is given up it is a sound guest.
TEST_F(Stop, AsksAGuestThatGoesOnAfterAllBeforeItIsDestroyed) {
  tell({Observed{self, half_gone}, Exported{self, ExportOutcome::intact}, Observed{self, half_gone},
        ClaimRead{StoreOutcome::ok, first_claim},
        Acted{Verb::destroy, self, CallOutcome::unknown}});
  EXPECT_FALSE(did(SendShutdown{self}));
  tell({Observed{self, running}});
  EXPECT_TRUE(did(SendShutdown{self}));
}

TEST_F(Stop, DestroysAGuestThatHadItsGracefulPhase) {
  tell({Observed{self, running}, Exported{self, ExportOutcome::intact}, Observed{self, running},
        Expired{Timer::graceful}, ClaimRead{StoreOutcome::ok, first_claim},
        Acted{Verb::destroy, self, CallOutcome::unknown}, Observed{self, running},
        Expired{Timer::repeat}});
  EXPECT_EQ(std::count(done_.begin(), done_.end(), Action(SendShutdown{self})), 1);
}

}  // namespace
}  // namespace xvm
