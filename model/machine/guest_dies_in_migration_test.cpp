// The guest panics while its memory flows. A crashed domain migrates like any other and then reads
// "running" on the target: the copy is aborted, and what arrives all the same is not committed
// (R10; docs/developers/migration.md). A scenario found that it was.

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
using samples::paused;
using samples::peer;
using samples::running;
using samples::self;

constexpr Observation crashed{.activity = Activity::crashed, .defined = true};
constexpr Observation dying{.activity = Activity::dying};
constexpr Claim on_its_way{2, ClaimState::moving, self, peer, false};
const Facts facts{.readable = true,
                  .on_off = OnOffSwitch::enabled,
                  .rg_state = RgState::pending_offline,
                  .targets = TargetNodes::one,
                  .target = peer,
                  .members = NodeSet::first(2)};

// A stop that switches the guest to the peer; its memory flows.
class GuestInMidCopy : public testing::Test {
 protected:
  explicit GuestInMidCopy(OnMigrateFail on_fail = OnMigrateFail::shutdown)
      : machine_(begin_method({.method = Method::stop,
                               .self = self,
                               .nodes = NodeSet::first(2),
                               .failover = FailoverType::migrate_live,
                               .on_migrate_fail = on_fail})) {
    tell({Begin{}, FactsRead{facts}, ClaimRead{StoreOutcome::ok, first_claim},
          Observed{self, running}, Exported{self, ExportOutcome::intact}, TargetChecked{peer, {}},
          ClaimLinked{LinkOutcome::won, on_its_way}, ClaimRead{StoreOutcome::ok, on_its_way}});
  }
  void tell(const std::vector<Event>& events) {
    for (const Event& event : events) {
      Outbox out;
      ASSERT_EQ(step(machine_, event, out), Taken::taken) << state_name(machine_.top());
      done_.insert(done_.end(), out.begin(), out.end());
    }
  }
  void settle_with(const Observation& source, const Observation& target) {
    tell({Migrated{CallOutcome::unknown}, FactsRead{facts}, JobIdle{self, CallOutcome::ok},
          Observed{self, source}, Observed{peer, target}});
  }
  bool did(const Action& a) const {
    return std::find(done_.begin(), done_.end(), a) != done_.end();
  }

  Machine machine_;
  std::vector<Action> done_;
};
class GuestInMidCopyThatShouldStay : public GuestInMidCopy {
 protected:
  GuestInMidCopyThatShouldStay() : GuestInMidCopy(OnMigrateFail::stay) {}
};

// The rest of a roll back whose target has nothing.
const std::vector<Event>& rolled_back() {
  static const Claim owed = held_after_migration(on_its_way, self, peer, true);
  static const Claim paid = held_after_migration(owed, self, peer, false);
  static const std::vector<Event> events{ClaimLinked{LinkOutcome::won, owed},
                                         JobIdle{self, CallOutcome::ok},
                                         Observed{self, crashed},
                                         Observed{peer, absent},
                                         ClaimLinked{LinkOutcome::won, paid},
                                         ClaimRead{StoreOutcome::ok, paid},
                                         Observed{self, crashed}};
  return events;
}

TEST_F(GuestInMidCopy, IsWatchedAsLongAsTheCopyTakes) {
  EXPECT_TRUE(did(Watch{self}) && !did(Unwatch{self}));
  tell({Migrated{CallOutcome::ok}});
  EXPECT_TRUE(did(Unwatch{self}));
}

TEST_F(GuestInMidCopy, HasItsCopyAbortedOnceItIsSeenCrashed) {
  tell({Observed{self, running}, Observed{self, {}}});
  EXPECT_FALSE(did(AbortJob{self}));
  tell({Observed{self, crashed}});
  EXPECT_TRUE(did(AbortJob{self}));
}

TEST_F(GuestInMidCopy, IsNotTakenForDeadBecauseItsXenDomainDiesBehindIt) {
  tell({Observed{self, dying}});
  EXPECT_FALSE(did(AbortJob{self}));
}

TEST_F(GuestInMidCopy, IsNotCommittedWhenItArrivesDead) {
  tell({Observed{self, crashed}});
  settle_with(absent, paused);
  EXPECT_TRUE(did(LinkClaim{condemned(on_its_way, peer)}));
}

TEST_F(GuestInMidCopy, IsCommittedWhenItArrivesAlive) {
  settle_with(absent, paused);
  EXPECT_TRUE(did(LinkClaim{held_after_migration(on_its_way, peer, self, true)}));
}

TEST_F(GuestInMidCopyThatShouldStay, IsShutDownBecauseACorpseNeedNotStay) {
  tell({Observed{self, crashed}});
  settle_with(crashed, absent);
  tell(rolled_back());
  EXPECT_FALSE(machine_.finished());
}

}  // namespace
}  // namespace xvm
