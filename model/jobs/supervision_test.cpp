#include "model/jobs/testing/supervised_guest.hpp"

namespace xvm::jobs {
namespace {

using node::Hold;
using node::Place;
using testing::ElementsAre;
using testing::IsEmpty;

using Supervision = SupervisedGuest;

TEST_F(Supervision, AnIdleNodeAsksForNoLook) {
  const Decision d = look();
  EXPECT_EQ(d.wake_s, 0);
  EXPECT_EQ(d.look_s, idle_look_s);
}

TEST_F(Supervision, AFoundGuestIsAdoptedEverLaterAndThenSwept) {
  local().history.note(Method::probe, Result::success, Reason::healthy);
  EXPECT_THAT(times_of(Call::adopt, 29), ElementsAre(0));
  EXPECT_THAT(times_of(Call::reconcile, 10), ElementsAre(0));
  EXPECT_THAT(times_of(Call::adopt, 200), ElementsAre(49, 169));
}

TEST_F(Supervision, ManyFoundGuestsAreAdoptedAFewAtATime) {
  local().history.note(Method::probe, Result::success, Reason::healthy);
  s.resources.resize(30, ResourceState(guest()));
  s.configuration.resources.resize(30);
  s.plan.resize(30);
  host.guests.resize(30, LocalGuest(local()));
  const auto adoptions_begun = [this] {
    const Decision d = decide(s, host);
    for (Resource r = 0; r < d.guests.size(); ++r)
      host.guests[r].is_calling |= d.guests[r].call != Call::none;
    return std::ranges::count(d.guests, Call::adopt, &GuestStep::call);
  };
  EXPECT_EQ(adoptions_begun(), 4);
  EXPECT_EQ(adoptions_begun(), 0);
  local().is_calling = false;
  EXPECT_EQ(adoptions_begun(), 1);
}

TEST_F(Supervision, TheHoldForTheProbeAtTheEndOfAMaintenanceIsLeftToItsCommand) {
  hold();
  settings().is_in_maintenance = true;
  answer.seen = Seen::executing;
  EXPECT_THAT(times_when(releases, 59), IsEmpty());
  EXPECT_THAT(times_when(releases, 5), testing::Not(IsEmpty()));
}

TEST_F(Supervision, TheClaimOfAPausedGuestIsReadAgain) {
  local().history.note(Method::start, Result::success, Reason::started);
  EXPECT_THAT(times_of(Call::reconcile, 100), IsEmpty());
  local().history.note(Method::probe, Result::degraded, Reason::healthy_paused);
  EXPECT_THAT(times_of(Call::reconcile, 0), ElementsAre(0));
}

TEST_F(Supervision, AGuestThatWasNeverHereIsSweptOnceAnHourUnlessThatFails) {
  guest().nodes = 2;
  EXPECT_THAT(times_of(Call::reconcile, 7'199), ElementsAre(0, 3'600));
  answer.ok = false;
  EXPECT_THAT(times_of(Call::reconcile, 100), ElementsAre(0, 60));
}

TEST_F(Supervision, AGuestThatWasHereIsSweptThreeTimesAfterEachMove) {
  local().history.was_here = true;
  for (int move = 0; move < 2; ++move) {
    guest().nodes = 1;
    EXPECT_THAT(times_of(Call::reconcile, 10), IsEmpty());
    guest().nodes = 2;
    EXPECT_THAT(times_of(Call::reconcile, 100), ElementsAre(10, 20, 30));
  }
}

TEST_F(Supervision, GuestsThatWereNeverHereAreSweptAtHalfThePace) {
  guest().nodes = 2;
  s.resources.resize(6, guest());
  s.configuration.resources.resize(6);
  s.plan.resize(6);
  for (const bool was_here : {false, true}) {
    host = {.self = 0};
    host.guests.assign(6, {.history = {.is_known = true, .was_here = was_here}});
    EXPECT_EQ(std::ranges::count(look().guests, Call::reconcile, &GuestStep::call),
              was_here ? 4 : 2);
  }
}

TEST_F(Supervision, SweepsWaitForADrain) {
  guest().nodes = 2;
  s.configuration.nodes[2].drain.stage = DrainStage::migrating;
  EXPECT_THAT(times_of(Call::reconcile, 100), IsEmpty());
}

TEST_F(Supervision, ANodeWherePacemakerStopsDoesNothing) {
  guest().nodes = 2;
  s.nodes[0].is_stopping = true;
  EXPECT_THAT(times_of(Call::reconcile, 100), IsEmpty());
}

TEST_F(Supervision, AHeldGuestTriesEachOtherNodeAtOnceAndThenEverLater) {
  hold();
  forecast = migrates_away;
  std::vector<std::int64_t> pauses_min;
  std::int64_t last_s = 0;
  for (const std::int64_t at_s : releases_in(3'000))
    pauses_min.push_back((at_s - std::exchange(last_s, at_s)) / 60);
  EXPECT_THAT(pauses_min, ElementsAre(0, 0, 1, 2, 4, 5, 5, 5, 5, 5, 5, 5, 5));
}

TEST_F(Supervision, ACopyThatHasFailedIsRepeatedLessOftenThanARefusal) {
  hold();
  forecast = migrates_away;
  releases_in(3'000);
  guest() = {.nodes = 1, .is_pending = true, .place = Place::member, .is_busy = true};
  s.plan = {migrates_away};
  releases_in(120);
  guest() = {.nodes = 1, .place = Place::member};
  s.plan = {{}};
  hold();
  EXPECT_THAT(releases_in(1'600), ElementsAre(testing::Ge(600), testing::Ge(1'500)));
}

TEST_F(Supervision, ANewMoveHasNewAttemptsWhoeverHasEndedTheLastHold) {
  hold();
  forecast = migrates_away;
  releases_in(3'000);
  guest() = {.nodes = 1, .place = Place::member};
  releases_in(60);
  hold();
  EXPECT_THAT(releases_in(30), testing::SizeIs(2));
}

TEST_F(Supervision, AMomentInWhichTheGuestMayStayUsesUpNoNodesTurn) {
  hold();
  EXPECT_THAT(releases_in(1), testing::Not(IsEmpty()));
  forecast = migrates_away;
  EXPECT_THAT(releases_in(30), testing::SizeIs(2));
}

TEST_F(Supervision, AttemptsOutlastAMomentInWhichTheGuestMayStay) {
  hold();
  forecast = migrates_away;
  releases_in(3'000);
  const int attempts = local().memory.attempts;
  forecast = {};
  s.nodes[2].is_member = false;
  EXPECT_THAT(releases_in(1), testing::Not(IsEmpty()));
  guest() = {.nodes = 1, .place = Place::member};
  s.nodes[2].is_member = true;
  releases_in(5);
  EXPECT_GT(local().memory.attempts, attempts);
  hold();
  forecast = migrates_away;
  EXPECT_THAT(releases_in(290), IsEmpty());
}

TEST_F(Supervision, AHoldIsCheckedAtOnceWhenANodeIsLost) {
  hold(Hold::stay);
  forecast = migrates_away;
  EXPECT_THAT(releases_in(10), IsEmpty());
  forecast = {};
  EXPECT_THAT(releases_in(10), IsEmpty());
  s.nodes[1].is_member = false;
  EXPECT_THAT(releases_in(0), ElementsAre(0));
}

TEST_F(Supervision, AHeldGuestThatHasFailedIsRecoveredAtOnce) {
  hold(Hold::stay);
  guest().is_failed = guest().has_traces = true;
  EXPECT_THAT(releases_in(100), IsEmpty()) << "only its migration has";
  local().memory.review = {};
  local().history.note(Method::probe, Result::unhealthy, Reason::guest_crashed);
  EXPECT_THAT(releases_in(0), ElementsAre(0));
}

TEST_F(Supervision, AHoldIsTheBusinessOfOtherNodesOnlyWithoutItsNode) {
  hold(Hold::stay);
  guest().nodes = 2;
  EXPECT_THAT(releases_in(1'000), IsEmpty());
  s.nodes[1] = {.is_member = false, .is_unclean = true};
  guest().place = Place::lost;
  EXPECT_THAT(releases_in(0), ElementsAre(0));
}

TEST_F(Supervision, AHoldIsEndedByAnotherNodeWherePacemakerCannotStop) {
  hold(Hold::stay);
  guest().nodes = 2;
  forecast = {.stops_on = 2, .starts_on = 1};
  s.nodes[1].is_stopping = true;
  EXPECT_THAT(releases_in(30), IsEmpty());
  s.resources.push_back({.nodes = 2, .is_managed = false, .is_blocked = true});
  s.configuration.resources.emplace_back();
  s.plan.emplace_back();
  EXPECT_THAT(releases_in(30), ElementsAre(0, 20));
}

TEST_F(Supervision, AHeldGuestThatStaysActiveOnTwoNodesIsSweptAndAdopted) {
  hold(Hold::stay);
  guest().nodes = 3;
  guest().is_failed = guest().has_traces = true;
  EXPECT_THAT(times_of(Call::reconcile, 60), testing::SizeIs(1));
  EXPECT_THAT(times_of(Call::adopt, 100), testing::Not(IsEmpty()));
}

TEST_F(Supervision, AMigrationGivesWayOnceToARecovery) {
  local().history.is_sending = true;
  EXPECT_THAT(times_of(Call::hold, 100), IsEmpty());
  s.nodes[2] = {.is_member = false, .is_unclean = true};
  EXPECT_THAT(times_of(Call::abort_migration, 100), ElementsAre(20));
}

TEST_F(Supervision, AMigrationThatBeginsUnderTheHoldGivesWayToo) {
  local().history.is_sending = true;
  s.nodes[2] = {.is_member = false, .is_unclean = true};
  EXPECT_THAT(times_of(Call::abort_migration, 30), ElementsAre(20));
  hold();
  guest().is_busy = guest().is_pending = true;
  EXPECT_THAT(times_of(Call::abort_migration, 120), testing::Not(IsEmpty()));
}

TEST_F(Supervision, TheTargetHasAGuestProbedOnceTheSourceOfItsMigrationIsLost) {
  guest().nodes = 2;
  guest().sent_to = 0;
  EXPECT_THAT(times_of(Call::probe_here, 30), IsEmpty());
  // The fencing has erased the migration before the next look.
  guest() = {};
  s.nodes[1].is_member = false;
  s.nodes[0].is_member = false;  // until a DC is elected
  EXPECT_THAT(times_of(Call::probe_here, 30), ElementsAre(0));
  s.nodes[0].is_member = true;
  EXPECT_THAT(times_of(Call::probe_here, 100), ElementsAre(0));
}

TEST_F(Supervision, ATargetInStandbyHasTheGuestProbedAndAgainWhenTheSourceIsLost) {
  guest().nodes = 2;
  guest().sent_to = 0;
  guest().is_migrating = true;
  EXPECT_THAT(times_of(Call::probe_here, 30), IsEmpty());
  s.configuration.nodes[0].is_in_standby = true;
  EXPECT_THAT(times_of(Call::probe_here, 100), ElementsAre(0));
  s.nodes[1].is_member = false;
  EXPECT_THAT(times_of(Call::probe_here, 100), ElementsAre(0));
}

TEST_F(Supervision, AControllerThatStartsAfterTheLossOfTheSourceHasTheGuestProbedToo) {
  guest() = {.nodes = 3, .unconfirmed = 1, .senders = 2};
  s.nodes[1] = {.is_member = false, .is_unclean = true};
  EXPECT_THAT(times_of(Call::probe_here, 100), ElementsAre(0));
}

TEST_F(Supervision, ATargetThatHasMissedTheMigrationHasTheGuestProbedToo) {
  EXPECT_THAT(times_of(Call::probe_here, 30), IsEmpty());
  guest() = {.nodes = 1, .unconfirmed = 1, .senders = 2};
  EXPECT_THAT(times_of(Call::probe_here, 100), ElementsAre(0));
}

TEST_F(Supervision, TheTargetHasAGuestProbedThatPacemakerListsOnNeitherSide) {
  guest().nodes = 2;
  guest().sent_to = 0;
  EXPECT_THAT(times_of(Call::probe_here, 30), IsEmpty());
  guest() = {.nodes = 4};
  EXPECT_THAT(times_of(Call::probe_here, 100), ElementsAre(0));
}

TEST_F(Supervision, TheTargetHasAGuestProbedThatOnlyTheSourcesHistoryListsThere) {
  for (const bool has_arrived : {true, false}) {
    guest() = {.nodes = 2, .sent_to = 0};
    EXPECT_THAT(times_of(Call::probe_here, 30), IsEmpty());
    guest() = {.nodes = 1};
    local().history.has_arrived = has_arrived;
    EXPECT_EQ(times_of(Call::probe_here, 100).size(), has_arrived ? 0U : 1U);
  }
}

TEST_F(Supervision, TheSourceKeepsItsHistoryIfTheTargetIsLost) {
  local().history.note(Method::probe, Result::success, Reason::healthy);
  guest() = {.nodes = 3, .is_migrating = true, .unconfirmed = 2, .senders = 1};
  s.nodes[1].is_member = false;
  EXPECT_THAT(times_of(Call::probe_here, 100), IsEmpty());
}

TEST_F(Supervision, ARefusalIsClearedByAnotherNodeIfItLasts) {
  guest().nodes = 2;
  guest().has_refused = true;
  EXPECT_THAT(times_of(Call::refresh, 30), ElementsAre(20));
}

TEST_F(Supervision, AStartIsAllowedEverLaterIfItsFailureMayPass) {
  guest().nodes = 2;
  local().is_banned_here = true;
  local().history.note(Method::start, Result::failed, Reason::no_definition);
  EXPECT_THAT(times_of(Call::clear_fail_count, 300), IsEmpty());
  local().history.note(Method::start, Result::failed, Reason::admin_unreadable);
  EXPECT_THAT(times_of(Call::clear_fail_count, 300), ElementsAre(10, 30, 70, 130, 190, 250));
}

TEST_F(Supervision, AGuestThatNoNodeTakesAnyMoreIsTriedEverLater) {
  guest() = {};
  local().has_failed_here = local().is_banned_here = true;
  EXPECT_THAT(times_of(Call::refresh, 400), ElementsAre(10, 30, 70, 150, 310));
  settings().role = TargetRole::stopped;
  EXPECT_THAT(times_of(Call::refresh, 2'000), IsEmpty());
}

TEST_F(Supervision, AMigrationByHandDoesNotCountAgainstTheNode) {
  guest().nodes = 2;
  local().has_failed_here = true;
  local().history.note(Method::probe, Result::unhealthy, Reason::guest_crashed);
  EXPECT_THAT(times_of(Call::clear_fail_count, 100), IsEmpty());
  local().history.note(Method::probe, Result::not_running, Reason::migrated_away);
  EXPECT_THAT(times_of(Call::clear_fail_count, 20), ElementsAre(10));
}

using SickNode = SupervisedGuest;

TEST_F(SickNode, LeavesTimeToDeleteADisabledGuestBeforeItBansIt) {
  s.version = 7;
  guest() = {.faults = {1, 0, 0}};
  forecast = {.starts_on = only(1)};
  const auto bans = [](const Decision& d) { return d.next.resources.front().health_bans != 0; };
  settings().role = TargetRole::stopped;
  EXPECT_THAT(times_when(bans, 10), testing::ElementsAre(10));
  ++s.version;
  settings().role = TargetRole::started;
  EXPECT_TRUE(bans(look()));
}

}  // namespace
}  // namespace xvm::jobs
