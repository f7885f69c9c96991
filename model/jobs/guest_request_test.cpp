#include "model/jobs/guest_request.hpp"

#include "model/jobs/change.hpp"
#include "model/jobs/testing/supervised_guest.hpp"

namespace xvm::jobs {
namespace {

using node::Hold;
using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

struct StoredRequest : SupervisedGuest {
  StoredRequest() {
    s.version = 7;
    guest().takes_jobs = false;
    local().history.is_known = false;  // no sweeps
  }

  // Commits each decision, as Pacemaker would if it had nothing to do.
  std::vector<Call> run(std::int64_t duration_s) {
    std::vector<Call> calls;
    for (const std::int64_t end_s = host.now_s + duration_s; host.now_s <= end_s; ++host.now_s) {
      Decision d = look();
      if (d.guests.front().call != Call::none) calls.push_back(d.guests.front().call);
      host.has_committed = d.next != s.configuration;
      for (const HoldChange& change : std::exchange(d.next.holds, {})) {
        guest().hold = change.hold;
        guest().is_managed = change.hold == Hold::none;
        if (!guest().is_managed) continue;
        ++releases_seen;
        if (fails_again) hold();
      }
      commit(d.next);
      if (settings().role == TargetRole::restarting) break;
    }
    return calls;
  }
  void commit(const Configuration& next) {
    s.version += next != s.configuration ? 1 : 0;
    s.configuration = next;
  }
  void ask(RequestGoal goal, Node source = 0) {
    settings().request = {.goal = goal, .source = source, .target = 1, .id = ++s.version};
  }
  void let_pacemaker_move_it() {
    s.forecast = [](const Configuration& c) {
      const ResourceSettings& own = c.resources.front();
      if (own.role != TargetRole::started) return Plan{{.stops_on = only(0)}};
      const Node target = own.preferred == no_node && c.nodes[0].is_in_standby ? 1 : own.preferred;
      return Plan{target == no_node ? Effect{} : Effect{only(0), only(target), true}};
    };
    s.try_forecast = s.forecast;
  }
  void fail_to_migrate(node::Consent consent) {
    let_pacemaker_move_it();
    commit(plan_change(s, {Command::migrate, {0}, 2, consent}).next);
    hold();
    run(10);
  }
  void fail_to_drain(node::Consent consent) {
    let_pacemaker_move_it();
    commit(plan_change(s, {Command::drain, {}, 0, consent}).next);
    hold();
    fails_again = guest().is_drained = true;
    run(30);
  }

  bool fails_again = false;
  int releases_seen = 0;
};

TEST_F(StoredRequest, ToCancelAbortsNothingWithoutItsHold) {
  ask(RequestGoal::cancel);
  answer.ok = false;
  EXPECT_THAT(run(100), ElementsAre(Call::hold));
  EXPECT_FALSE(is_unfinished(s, 0));
}

TEST_F(StoredRequest, ToCancelRemovesTheConstraintOnlyIfTheGuestHasStayed) {
  for (const bool has_arrived : {false, true}) {
    for (const bool moves_again : {false, true}) {
      ask(RequestGoal::cancel);
      settings().constraint = node::Constraint::foreign;
      settings().preferred = 1;
      guest().is_managed = guest().has_action = moves_again;
      answer.has_arrived = has_arrived;
      EXPECT_THAT(run(10), ElementsAre(Call::hold, Call::abort_migration));
      EXPECT_EQ(settings().preferred == 1, has_arrived || moves_again);
      EXPECT_FALSE(settings().request.exists());
    }
  }
}

TEST_F(StoredRequest, IsServedByOneOtherNodeAtOnceIfItsSourceHasNoService) {
  s.nodes[1].service = Service::absent;
  guest().nodes = 2;
  for (const Node self : {Node{2}, Node{0}}) {
    host.self = self;
    ask(RequestGoal::probe, 1);
    EXPECT_THAT(run(3), SizeIs(self == 0 ? 1 : 0));
  }
}

TEST_F(StoredRequest, IsTakenOverFromAServiceThatIgnoresIt) {
  guest().nodes = 2;
  ask(RequestGoal::probe, 1);
  EXPECT_THAT(times_of(Call::refresh, 15), ElementsAre(10));
}

TEST_F(StoredRequest, ProbesNoGuestWithoutAHoldWhileItsFollowerOnlySeemsStopped) {
  s.resources.push_back({.kind = ResourceKind::primitive, .is_unprobed = true});
  s.configuration.resources.emplace_back();
  s.plan.emplace_back();
  s.dependencies.push_back({1, 0, node::Tie::order});
  ask(RequestGoal::probe);
  EXPECT_THAT(run(5), IsEmpty());
  s.resources.back() = {.kind = ResourceKind::primitive, .nodes = 1};
  EXPECT_THAT(run(0), ElementsAre(Call::hold));
}

TEST_F(StoredRequest, IsServedByACommandOnlyIfNoNodeHasAService) {
  host.self = no_node;
  ask(RequestGoal::probe);
  s.nodes[0].service = s.nodes[1].service = Service::absent;
  EXPECT_THAT(run(100), IsEmpty());
  s.nodes[2].service = Service::absent;
  EXPECT_THAT(run(3), ElementsAre(Call::refresh));
}

TEST_F(StoredRequest, IsNotCarriedOutAgainAfterARestore) {
  ask(RequestGoal::cancel);
  const GuestRequest saved = settings().request;
  run(10);
  settings().request = saved;
  ++s.version;
  EXPECT_THAT(run(10), IsEmpty());
  EXPECT_FALSE(settings().request.exists());
}

TEST_F(StoredRequest, ToSettleHasAHoldCheckedAtOnce) {
  hold(Hold::stay);
  forecast = migrates_away;
  ask(RequestGoal::settle);
  run(3);
  EXPECT_FALSE(is_unfinished(s, 0));
  EXPECT_EQ(guest().hold, Hold::stay);
  forecast = {};
  ask(RequestGoal::settle);
  run(3);
  EXPECT_EQ(guest().hold, Hold::none);
}

TEST_F(StoredRequest, EndsInTheSameChangeAsTheConstraintOfItsMigration) {
  let_pacemaker_move_it();
  commit(plan_change(s, {Command::migrate, {0}, 2}).next);
  guest().has_action = true;
  run(100);
  EXPECT_TRUE(settings().request.exists());
  guest() = {.nodes = 4, .place = node::Place::member};
  EXPECT_EQ(look().next.resources.front(), ResourceSettings{});
}

TEST_F(StoredRequest, RebootsAGuestOnTheTargetOfPacemakersFailedMigration) {
  fail_to_migrate({.reboot = true});
  EXPECT_EQ(settings().role, TargetRole::restarting);
  EXPECT_EQ(settings().preferred, 2);
}

TEST_F(StoredRequest, RebootsNoGuestWithoutConsentOrAfterAPersonsAbort) {
  fail_to_migrate({});
  EXPECT_EQ(settings(), ResourceSettings{});
  local().history.was_cancelled = true;
  fail_to_migrate({.reboot = true});
  EXPECT_EQ(settings(), ResourceSettings{});
}

TEST_F(StoredRequest, RebootsNoGuestThatWasHeldOnItsArrivalAndHasComeBack) {
  let_pacemaker_move_it();
  commit(plan_change(s, {Command::migrate, {0}, 2, {.reboot = true}}).next);
  hold();
  guest().is_busy = true;
  for (const Nodes nodes : {only(0) | only(2), only(2)}) {
    guest().nodes = nodes;
    run(1);
  }
  guest() = {.nodes = only(0), .place = node::Place::member};
  run(10);
  EXPECT_EQ(settings(), ResourceSettings{});
}

TEST_F(StoredRequest, ExpiresIfPacemakerNeverBeginsWhatItPlans) {
  ask(RequestGoal::migrate);
  guest().has_action = guest().is_pending = true;
  const auto ends = [](const Decision& d) { return !d.next.resources.front().request.exists(); };
  EXPECT_THAT(times_when(ends, 10'000), IsEmpty());
  guest().is_pending = false;
  EXPECT_THAT(times_when(ends, 1'800), ElementsAre(1'800));
}

TEST_F(StoredRequest, ExpiresIfPacemakerCannotFinishStoppingOnAnyNode) {
  ask(RequestGoal::migrate);
  for (NodeState& n : s.nodes) n.is_stopping = true;
  const auto ends = [](const Decision& d) { return !d.next.resources.front().request.exists(); };
  EXPECT_THAT(times_when(ends, 1'800), ElementsAre(1'800));
}

TEST_F(StoredRequest, LosesItsConsentToALaterCommand) {
  let_pacemaker_move_it();
  commit(plan_change(s, {Command::migrate, {0}, 2, {.reboot = true}}).next);
  commit(plan_change(s, {Command::migrate, {0}, 1}).next);
  EXPECT_FALSE(settings().request.consent.reboot);
}

TEST_F(StoredRequest, OfADrainRebootsAHeldGuestAfterEachNodeHasHadItsTurn) {
  answer.could_boot = true;
  fail_to_drain({.reboot = true});
  EXPECT_EQ(releases_seen, 2);
  EXPECT_EQ(settings().role, TargetRole::restarting);
}

TEST_F(StoredRequest, OfADrainLeavesAGuestHeldThatCanBootNowhere) {
  fail_to_drain({.reboot = true});
  EXPECT_EQ(settings().role, TargetRole::started);
  EXPECT_FALSE(is_unfinished(s, 0));
}

TEST_F(StoredRequest, OfARepeatedDrainEndsTheHoldOfACancellation) {
  let_pacemaker_move_it();
  hold(Hold::stay);
  commit(plan_change(s, {Command::drain, {}, 0}).next);
  run(3);
  EXPECT_EQ(guest().hold, Hold::none);
}

}  // namespace
}  // namespace xvm::jobs
