// A target that the check refuses: no failed migration, so ON_MIGRATE_FAIL has no say in it. What
// becomes of the guest then is a question of who could boot it (R16).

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

constexpr Claim mine{1, ClaimState::held, self, NodeId::none, false};

// The last actions of a switch to `peer`, which does not answer, and of what follows.
Outbox switch_to_a_silent_target(OnMigrateFail on_migrate_fail,
                                 const std::vector<Event>& then = {}) {
  const Facts facts{.readable = true,
                    .on_off = OnOffSwitch::enabled,
                    .rg_state = RgState::pending_offline,
                    .targets = TargetNodes::one,
                    .target = peer,
                    .members = NodeSet::first(2)};
  std::vector<Event> events{Begin{},
                            FactsRead{facts},
                            ClaimRead{StoreOutcome::ok, mine},
                            Observed{self, running},
                            Exported{self, ExportOutcome::intact},
                            TargetChecked{peer, TargetReport{}.with(TargetFault::no_answer)}};
  events.insert(events.end(), then.begin(), then.end());
  Machine machine = begin_method({.method = Method::stop,
                                  .self = self,
                                  .nodes = NodeSet::first(2),
                                  .failover = FailoverType::migrate_live,
                                  .on_migrate_fail = on_migrate_fail});
  Outbox out;
  for (const Event& event : events) {
    out.clear();
    EXPECT_EQ(step(machine, event, out), Taken::taken) << state_name(machine.top());
  }
  return out;
}

const Finish* finish_in(const Outbox& out) {
  for (const Action& action : out) {
    if (const auto* finish = std::get_if<Finish>(&action)) return finish;
  }
  return nullptr;
}

TEST(RefusedTarget, IsNoFailedMigrationSoTheGuestIsShutDownAlsoWhereThatWouldStay) {
  for (const OnMigrateFail choice : {OnMigrateFail::stay, OnMigrateFail::shutdown}) {
    EXPECT_EQ(finish_in(switch_to_a_silent_target(choice)), nullptr);
  }
}

// The guest is found at home, and `told` is the answer to who could boot it.
Outbox after_asking(const ElsewhereTold& told) {
  const ClaimRead read{StoreOutcome::ok, mine};
  const Observed here{self, running};
  return switch_to_a_silent_target(OnMigrateFail::shutdown, {read, here, told, read, here});
}

TEST(RefusedTarget, LeavesAGuestAtHomeThatNobodyElseCouldBoot) {
  const Outbox out = after_asking({.homes = {}, .may_stay = true});
  ASSERT_NE(finish_in(out), nullptr);
  EXPECT_EQ(*finish_in(out), (Finish{Result::failed, Reason::nowhere_else, self}));
}

TEST(RefusedTarget, LeavesAGuestAtHomeWhoseMoveWasCalledOff) {
  const Outbox out =
      after_asking({.homes = NodeSet::of(peer), .may_stay = true, .called_off = true});
  ASSERT_NE(finish_in(out), nullptr);
  EXPECT_EQ(finish_in(out)->reason, Reason::called_off);
}

TEST(RefusedTarget, ShutsTheGuestDownWhereAnotherNodeCouldBootItOrTheNodeWouldBeReset) {
  for (const ElsewhereTold& told :
       {ElsewhereTold{.homes = NodeSet::of(peer), .may_stay = true},
        ElsewhereTold{.homes = {}, .may_stay = false, .called_off = true}}) {
    const Outbox out = after_asking(told);
    ASSERT_EQ(out.size(), 1u);
    EXPECT_TRUE(std::holds_alternative<Export>(out[0]));  // the first step of a shutdown
  }
}

}  // namespace
}  // namespace xvm
