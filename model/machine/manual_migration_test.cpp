// No claim tells of a migration that was begun manually, or whose claim was lost.

#include "model/machine/step.hpp"
#include "model/machine/testing/samples.hpp"
#include "model/vocabulary/testing/observation.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <functional>
#include <vector>

namespace xvm {
namespace {

using samples::absent;
using samples::peer;
using samples::running;
using samples::self;

constexpr Observation incomplete{.activity = Activity::incomplete};
constexpr Observation copied{.activity = Activity::paused, .defined = true};

struct Cluster {
  Claim claim;
  std::function<Observation(NodeId)> observe;
  CallOutcome idle = CallOutcome::ok;
};

// What a reconcile does first to the copy on its own node.
std::optional<Verb> first_act(Cluster cluster) {
  const NodeSet nodes = NodeSet::first(3);
  Machine machine = begin_method(
      {.method = Method::reconcile, .self = self, .nodes = nodes, .doubts_claim = true});
  for (std::deque<Event> answers{Begin{}}; !answers.empty(); answers.pop_front()) {
    Outbox out;
    EXPECT_NE(step(machine, answers.front(), out), Taken::impossible);
    for (const Action& a : out) {
      if (const auto* act = std::get_if<Act>(&a)) return act->verb;
      if (const auto* link = std::get_if<LinkClaim>(&a)) {
        cluster.claim = link->next;
        answers.emplace_back(ClaimLinked{LinkOutcome::won, link->next});
      } else if (const auto* job = std::get_if<AwaitIdle>(&a)) {
        answers.emplace_back(JobIdle{job->node, cluster.idle});
      } else if (const auto* look = std::get_if<Observe>(&a)) {
        answers.emplace_back(Observed{look->node, cluster.observe(look->node)});
      } else if (std::holds_alternative<ReadFacts>(a)) {
        answers.emplace_back(FactsRead{{.readable = true, .members = nodes}});
      } else if (std::holds_alternative<ReadClaim>(a)) {
        answers.emplace_back(ClaimRead{StoreOutcome::ok, cluster.claim});
      }
    }
  }
  EXPECT_TRUE(machine.finished());
  return std::nullopt;
}

Observation in_mid_migration(NodeId n) {
  return std::array{incomplete, running, absent}.at(index(n));
}

TEST(AReconcile, DestroysWhatAFailedMigrationHasLeft) {
  EXPECT_EQ(first_act({held({}, peer), in_mid_migration}), Verb::destroy);
}

TEST(AReconcile, LeavesARunningMigrationAlone) {
  EXPECT_EQ(first_act({held({}, peer), in_mid_migration, CallOutcome::refused}), std::nullopt);
}

TEST(AReconcile, DoesNotDestroyACopyThatHasBecomeTheGuestSinceItsSurvey) {
  const auto arrives = [observations = 0](NodeId n) mutable {
    if (++observations <= 3) return in_mid_migration(n);
    return n == self ? running : absent;
  };
  EXPECT_EQ(first_act({held({}, peer), arrives}), std::nullopt);
}

TEST(AReconcile, DoesNotResumeACopyWhoseSourceWentOnToAThirdNode) {
  const auto act_beside = [](Observation on_third) {
    const auto observe = [&](NodeId n) {
      return std::array{copied, absent, on_third}.at(index(n));
    };
    return first_act({moving({}, peer, self), observe});
  };
  EXPECT_EQ(act_beside(absent), Verb::resume);
  EXPECT_EQ(act_beside(running), Verb::destroy);
}

// Its target may still read the lost claim, and would take an absent source for the proof.
TEST(AStop, KeepsTheDefinitionWhereTheClaimOfAMigrationWasLost) {
  const auto keeps = [](Claim read) {
    const Claim remembered = moving({}, self, peer);
    Machine machine = begin_method({.method = Method::stop,
                                    .self = self,
                                    .nodes = NodeSet::first(3),
                                    .last_seen = remembered,
                                    .doubts_claim = true});
    Outbox out;
    for (const Event& event : std::vector<Event>{
             Begin{}, FactsRead{}, ClaimRead{StoreOutcome::ok, read},
             Observed{self, {.activity = Activity::inactive, .defined = true}},
             Exported{self, ExportOutcome::intact}, JobIdle{self, CallOutcome::ok}}) {
      out.clear();
      EXPECT_EQ(step(machine, event, out), Taken::taken);
    }
    return std::ranges::count(out, Action{RecordDebt{Debt::undefine, self}}) != 0;
  };
  EXPECT_TRUE(keeps({}));
  EXPECT_FALSE(keeps(held(moving({}, self, peer), self)));
}

}  // namespace
}  // namespace xvm
