#include "agent/cluster/survey/guest_problems.hpp"
#include "agent/command/status/situation_text.hpp"
#include "model/vocabulary/testing/observation.hpp"

#include <gmock/gmock.h>

namespace xvm::agent {

namespace {

using samples::absent;
using samples::off;
using samples::running;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

std::vector<std::string> told_of(const Situation& s) { return texts_of(problems_of(s)); }

TEST(NodesWithoutAConnection, GoByWhatTheClusterSays) {
  Situation s{.resource = "web",
              .domain = "web",
              .asked_on = "n2",
              .cluster = "Pacemaker",
              .nodes = {{.node = "n1", .member = true, .online = true, .is_asked = false},
                        {.node = "n2", .seen = absent, .member = true, .online = false}},
              .claim = {.claim = {3, ClaimState::held, "n1", {}, false}}};
  EXPECT_THAT(told_of(s), testing::IsEmpty());
  EXPECT_THAT(to_text(s, ""), testing::HasSubstr("): runs on n1 according to the cluster\n"));
  s.nodes[0].online = false;
  EXPECT_THAT(told_of(s), testing::ElementsAre("n1 has the claim, but it does not run there"));
}

// A guest that runs on n1, as it should be.
class GuestProblems : public testing::Test {
 protected:
  GuestProblems() {
    s.resource = "web-rs";
    s.asked_on = "n1";
    s.nodes = {{.node = "n1", .seen = running, .member = true, .online = true},
               {.node = "n2", .seen = absent, .member = true, .online = false}};
    s.claim.claim = {.epoch = 3, .state = ClaimState::held, .owner = "n1", .other = {}};
    s.exported.intact = true;
  }
  auto says(const std::string& text) const { return ElementsAre(HasSubstr(text)); }

  Situation s;
};

TEST_F(GuestProblems, AreNoneWhereAllIsWell) { EXPECT_THAT(told_of(s), IsEmpty()); }

TEST_F(GuestProblems, AdviseAConfirmationOnlyAfterAFailedFencing) {
  s.cluster = "Pacemaker";
  s.nodes[0] = {.node = "n1", .member = false, .is_unclean = true};
  EXPECT_THAT(told_of(s), testing::Each(testing::Not(HasSubstr("--confirm"))));
  s.nodes[0].has_failed_fencing = true;
  EXPECT_THAT(told_of(s).front(), HasSubstr("--confirm n1"));
  s.lacks_quorum = true;
  EXPECT_THAT(told_of(s), says("no quorum"));
}

TEST_F(GuestProblems, SayWhereToStartPacemakerForAGuestThatWasLeftBehind) {
  s.cluster = "Pacemaker";
  s.is_held = true;
  s.nodes[0].member = false;
  EXPECT_THAT(told_of(s), says("systemctl start pacemaker on n1"));
  s.nodes[0].member = s.nodes[0].is_pending = true;
  EXPECT_THAT(told_of(s), says("systemctl start pacemaker on n1"));
}

TEST_F(GuestProblems, NameTheStopThatARecoveryWaitsFor) {
  const std::string agent = "ocf:ha-xvm:guest";
  CrmStatus status{.nodes = {{.name = "n1", .online = true}, {.name = "n2", .online = true}},
                   .resources = {{.id = "db", .agent = agent, .role = "Stopping", .nodes = {"n1"}},
                                 {.id = "app", .agent = agent, .nodes = {"n1"}},
                                 {.id = "web", .agent = agent, .nodes = {"n2"}}}};
  const auto told_of_guest = [&](const char* name) {
    Resource resource;
    resource.name = name;
    s.delaying_stop = sight_of(status, resource).delaying_stop;
    return told_of(s);
  };
  EXPECT_THAT(told_of_guest("db"), IsEmpty());
  status.nodes[1].unclean = true;
  EXPECT_THAT(told_of_guest("db"), says("until the stop of db on n1"));
  EXPECT_THAT(told_of_guest("web"), says("until the stop of db on n1"));
  EXPECT_THAT(told_of_guest("app"), IsEmpty());
}

TEST_F(GuestProblems, BeginWithAGuestThatRunsTwice) {
  s.nodes[1].seen = running;
  EXPECT_THAT(told_of(s).front(), HasSubstr("IT RUNS TWICE, on n1 and n2"));
}

TEST_F(GuestProblems, BeginWithTheFencingThatARecoveryWaitsFor) {
  s.nodes[0] = {.node = "n1", .member = false, .online = true, .is_unclean = true};
  EXPECT_THAT(told_of(s).front(), HasSubstr("starts it nowhere until n1 is fenced"));
  EXPECT_THAT(told_of(s), testing::Not(testing::Contains(HasSubstr("offline or fenced"))));
}

TEST_F(GuestProblems, NameAFailedResourceAndDoNotDoubtAFencedNode) {
  s.cluster = "Pacemaker";
  s.nodes[0] = {.node = "n1", .member = false, .online = false};
  s.failed_resources = {"proxy"};
  EXPECT_THAT(told_of(s), ElementsAre(HasSubstr("on no node; it may need proxy"),
                                      HasSubstr("n1: offline or fenced")));
}

TEST_F(GuestProblems, DoNotCallAMigrationUnfinishedThatRuns) {
  s.claim.claim = {.epoch = 4, .state = ClaimState::moving, .owner = "n1", .other = "n2"};
  EXPECT_THAT(told_of(s), says("a migration between n1 and n2 is not finished"));
  s.copy = "from n1 to n2: 43 % of 96 MiB copied";
  EXPECT_THAT(told_of(s), IsEmpty());
}

TEST_F(GuestProblems, NameWhatANodeLacksForTheGuest) {
  s.nodes[1].lacks = {"no /srv/iso/tools.iso", "no active network lan7"};
  EXPECT_THAT(told_of(s),
              says("it cannot run on n2: no /srv/iso/tools.iso; no active network lan7"));
}

TEST_F(GuestProblems, NameStorageThatHangsOrIsWaitedFor) {
  s.nodes[0].storage = {{"web", Reason::storage_unavailable, "/a", "/a does not answer"}};
  EXPECT_THAT(told_of(s), says("its storage is unavailable on n1: /a does not answer"));
  s.nodes[0].seen = off;
  s.nodes[0].online = false;
  EXPECT_THAT(told_of(s), says("its start waits on n1: /a does not answer"));
}

TEST_F(GuestProblems, DoNotBelieveAnOldLookWhereTheGuestRuns) {
  s.nodes[0].lacks = {"no /srv/iso/tools.iso"};
  EXPECT_THAT(told_of(s), IsEmpty());
}

TEST_F(GuestProblems, NameAClaimThatNobodyServes) {
  s.nodes[0].seen = off;
  s.nodes[0].online = false;
  EXPECT_THAT(told_of(s), says("n1 has the claim, but it does not run there"));
}

TEST_F(GuestProblems, NameAGuestThatRunsWhereItHasNoClaim) {
  s.claim.claim.owner = "n2";
  EXPECT_THAT(told_of(s), says("it runs on n1, but n2 has the claim"));
}

TEST_F(GuestProblems, DoNotTakeASilentOwnerForStopped) {
  s.nodes[0] = {.node = "n1", .trouble = "no answer in 2 s"};
  EXPECT_THAT(told_of(s), ElementsAre(HasSubstr("cannot tell whether it runs: n1"),
                                      HasSubstr("n1: no answer in 2 s")));
}

TEST_F(GuestProblems, SayThatTheGuestLivesWhereOnlyItsHypervisorIsSilent) {
  s.nodes[0] = {.node = "n1", .trouble = "no answer in 2 s", .emulator = Witness::alive};
  EXPECT_THAT(told_of(s).back(), HasSubstr("the guest's emulator is running there"));
}

TEST_F(GuestProblems, NameAMissingExport) {
  s.exported.intact = false;
  EXPECT_THAT(told_of(s), says("not saved in ADMIN, so it cannot fail over: run xvm reconcile"));
  s.has_admin = false;
  EXPECT_THAT(told_of(s), says("its definition is not saved, so"));
  s.exported.is_known = false;
  EXPECT_THAT(told_of(s), IsEmpty());
}

TEST_F(GuestProblems, AskNoExportOfADisabledGuestThatCanStart) {
  s.order = Order::disabled;
  s.has_admin = s.exported.intact = false;
  s.nodes[0] = {.node = "n1", .seen = off, .member = true, .online = false};
  s.claim.claim.state = ClaimState::released;
  EXPECT_THAT(told_of(s), IsEmpty());
  s.nodes[0].seen = absent;
  EXPECT_THAT(told_of(s), says("no node has its definition, so it cannot start"));
}

TEST_F(GuestProblems, OnlySayThatPacemakerStartsTheGuest) {
  s.nodes[0].seen = off;
  EXPECT_THAT(told_of(s), testing::SizeIs(2));
  s.action = "starting";
  s.cluster = "Pacemaker";
  EXPECT_THAT(told_of(s), says("it does not run yet: Pacemaker is starting it"));
  s.nodes[0].seen = s.nodes[1].seen = running;
  EXPECT_THAT(told_of(s), says("IT RUNS TWICE"));
}

TEST_F(GuestProblems, AreNoneForAGuestThatMayStayPoweredOff) {
  s.nodes[0].seen = off;
  s.nodes[0].decisions = {{.decision = {.result = Result::success, .reason = Reason::powered_off}}};
  EXPECT_THAT(told_of(s), IsEmpty());
}

TEST_F(GuestProblems, NameDebts) {
  s.owed = {{"n2", Debt::undefine, "n1", 2}};
  EXPECT_THAT(told_of(s), says("n2 could not finish: undefine on n1 (claim 2)"));
}

TEST_F(GuestProblems, ADestroyIsOwedOnlyWhileTheCopyMayExist) {
  const OwedByNode debt{"n1", Debt::destroy_copy, "n2", 2};
  EXPECT_TRUE(is_obsolete(debt, s));
  s.nodes[1].seen = {};
  EXPECT_FALSE(is_obsolete(debt, s));
  s.nodes[1].seen = {.activity = Activity::paused};
  EXPECT_FALSE(is_obsolete(debt, s));
}

TEST_F(GuestProblems, NameAGuestThatWasStartedByHand) {
  s.claim.claim = {};
  s.exported.intact = true;
  EXPECT_THAT(told_of(s), says("no node has the claim: run xvm adopt web-rs there"));
}

TEST_F(GuestProblems, NameAMigrationThatWasCutShort) {
  s.claim.claim = {.epoch = 4, .state = ClaimState::moving, .owner = "n1", .other = "n2"};
  EXPECT_THAT(told_of(s), says("a migration between n1 and n2 is not finished"));
}

TEST_F(GuestProblems, AreNotNeededForAShutdownThatTheHeadlineShows) {
  s.action = "stopping";
  s.job = "shutting-down";
  EXPECT_THAT(told_of(s), testing::IsEmpty());
  EXPECT_THAT(to_text(s, ""), testing::HasSubstr("runs on n1; stopping\n"));
}

TEST_F(GuestProblems, NameASecondDefinition) {
  s.nodes[1].seen = off;
  EXPECT_THAT(told_of(s), says("defined on n1 and n2"));
}

TEST_F(GuestProblems, NameWhatTheClusterBelievesWrongly) {
  s.nodes[0].online = false;
  EXPECT_THAT(told_of(s), says("it runs on n1, but the cluster does not know"));
}

TEST_F(GuestProblems, NameAMethodThatFailed) {
  s.nodes[0].decisions = {{.decision = {.method = Method::stop, .result = Result::failed}}};
  EXPECT_THAT(told_of(s),
              says("the last stop on n1 failed: no reason given; see xvm explain web-rs"));
}

TEST_F(GuestProblems, AreNoneForAFailedMigrationThatLeftTheGuestRunning) {
  s.nodes[0].decisions = {{.decision = {.method = Method::hand_over, .result = Result::failed}}};
  auto& story = s.nodes[0].decisions[0].decision.story;
  story = {"because: libvirt 78/10: canceled by client"};
  EXPECT_THAT(told_of(s), IsEmpty());
  story = {"because: aborted: no progress; libvirt 78/10: canceled by client"};
  EXPECT_THAT(told_of(s), IsEmpty());
  s.is_blocked = true;
  EXPECT_THAT(told_of(s), testing::Contains(HasSubstr("the last hand-over on n1 failed")));
}

TEST_F(GuestProblems, SayHowToUnblock) {
  s.is_blocked = true;
  EXPECT_THAT(told_of(s), says("pacemaker.md, A blocked guest"));
}

TEST_F(GuestProblems, AreNoneForTheProbeOfANodeThatNeverHadTheGuest) {
  s.nodes[1].decisions = {{.decision = {.refusal = "domain 'web' not found"}}};
  EXPECT_THAT(told_of(s), IsEmpty());
  s.nodes[0].decisions = s.nodes[1].decisions;
  EXPECT_THAT(told_of(s), says("the last probe on n1 failed"));
}

TEST_F(GuestProblems, SayWhyAMethodFailed) {
  s.nodes[0].decisions = {{.decision = {.method = Method::start,
                                        .result = Result::failed,
                                        .reason = Reason::not_executing,
                                        .story = {"because: no such disk"}}}};
  EXPECT_THAT(told_of(s), says("the last start on n1 failed: no such disk; see xvm explain"));
}

TEST_F(GuestProblems, NameAFailedStartBehindTheStopThatFollowedIt) {
  s.nodes[0] = {.node = "n1", .seen = absent};
  s.claim.claim.state = ClaimState::released;
  s.nodes[0].decisions = {
      {.decision = {.node = "n1", .method = Method::stop, .result = Result::success, .ended = "2"}},
      {.decision = {
           .node = "n1", .method = Method::start, .result = Result::failed, .ended = "1"}}};
  EXPECT_THAT(told_of(s), says("the last start on n1 failed"));
  EXPECT_THAT(explain(s, std::nullopt, ""), testing::StartsWith("web-rs: start"));
  s.nodes[1].decisions = {
      {.decision = {.method = Method::start, .result = Result::success, .ended = "3"}}};
  EXPECT_THAT(told_of(s), IsEmpty());
}

TEST_F(GuestProblems, AreSilentAboutWhatIsOffOnPurpose) {
  s.nodes[0].seen = off;
  for (const Order order : {Order::disabled, Order::unmanaged, Order::deleted}) {
    s.order = order;
    EXPECT_THAT(told_of(s), IsEmpty()) << xvm::to_text(order);
  }
  s.nodes[0].seen = s.nodes[1].seen = running;
  EXPECT_THAT(told_of(s).front(), HasSubstr("IT RUNS TWICE"));
}

// Its resource was renamed: the old name has no guest that somebody should look after.
TEST_F(GuestProblems, OfAGuestThatAnotherResourceTookOverAreThere) {
  s.order = Order::deleted;
  s.claim.claim = {.epoch = 4, .state = ClaimState::released, .owner = "n1", .other = {}};
  EXPECT_THAT(told_of(s), ::testing::Not(IsEmpty()));
  s.new_owner = "site-rs";
  EXPECT_THAT(told_of(s), IsEmpty());
}

TEST_F(GuestProblems, OfAGuestThatWasStoppedInOrderAreNone) {
  s.nodes[0] = {.node = "n1", .seen = absent, .member = true, .online = false};
  s.claim.claim = {.epoch = 4, .state = ClaimState::released, .owner = "n1", .other = {}};
  EXPECT_THAT(told_of(s), IsEmpty());
}

}  // namespace

}  // namespace xvm::agent
