#include "agent/command/status/situation_text.hpp"

#include "agent/cluster/survey/cluster_sight.hpp"
#include "agent/cluster/survey/situation.hpp"
#include "agent/command/status/present_state.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::agent {
namespace {

using testing::AllOf;
using testing::EndsWith;
using testing::HasSubstr;
using testing::StartsWith;

constexpr const char* now = "2026-12-18T02:00:00Z";

Decision decided(const std::string& node, Method method, Result result, Reason reason,
                 const std::string& ended) {
  return {.resource = "web-rs",
          .node = node,
          .method = method,
          .result = result,
          .reason = reason,
          .ended = ended,
          .took_ms = 12'300,
          .story = {"n1: running -> link claim 3: held by n1"}};
}

Situation night() {
  return {.resource = "web-rs",
          .domain = "web",
          .asked_on = "n1",
          .cluster = "Pacemaker",
          .nodes = {{.node = "n1",
                     .seen = {.activity = Activity::running, .defined = true},
                     .member = true,
                     .online = true,
                     .decisions = {{decided("n1", Method::probe, Result::success, Reason::healthy,
                                            "2026-12-18T01:59:00Z")},
                                   {decided("n1", Method::start, Result::success, Reason::started,
                                            "2026-12-18T01:50:00Z")}}},
                    {.node = "n2",
                     .trouble = "no answer in 2 s",
                     .member = false,
                     .decisions = {{decided("n2", Method::stop, Result::failed,
                                            Reason::still_active, "2026-12-18T01:45:00Z")}}}},
          .claim = {.claim = {.epoch = 3, .state = ClaimState::held, .owner = "n1", .other = {}},
                    .writer = "n1",
                    .written = "2026-12-18T01:50:00Z"},
          .exported = {.intact = true, .writer = "n1", .written = "2026-12-15T01:50:00Z"},
          .findings = {{ProblemType::node_unreachable, "n2: no answer in 2 s", "n2"}}};
}

TEST(Status, ShowsAllAtOneLook) {
  EXPECT_EQ(to_text(night(), now),
            "web-rs (guest web): runs on n1\n"
            "  n1  running                    member, online  probe: success, healthy, 60 s ago\n"
            "  n2  unknown: no answer in 2 s  not a member    stop: failed, still-active, 15 min "
            "ago\n"
            "  claim: n1 (claim 3, 10 min ago); export: by n1, 3 days ago\n"
            "  ! n2: no answer in 2 s\n");
}

TEST(Status, ShowsNoFaultOnANodeThatHasNeverHadTheGuest) {
  Situation s = night();
  Decision probe = decided("n2", Method::probe, Result::failed, Reason::absent_here, now);
  probe.refusal = "DOMAIN: domain 'web' not found";
  s.nodes[1] = {.node = "n2", .seen = {.activity = Activity::inactive}, .decisions = {{probe}}};
  EXPECT_THAT(to_text(s, now), HasSubstr("probe: not-running, 0 s ago"));
  s.nodes[1].seen.defined = true;
  EXPECT_THAT(to_text(s, now), HasSubstr("probe: refused, 0 s ago"));
  s.nodes[1].seen.defined = false;
  s.nodes[1].decisions[0].decision.refusal = "another method runs";
  EXPECT_THAT(to_text(s, now), HasSubstr("probe: refused, 0 s ago"));
}

TEST(Status, DoesNotCallAGuestOffWhileANodeIsSilent) {
  Situation s = night();
  s.nodes[0].seen = {.activity = Activity::inactive};
  EXPECT_THAT(to_text(s, now), StartsWith("web-rs (guest web): not seen running; some nodes"));
  s.nodes[1].seen = {.activity = Activity::inactive};
  EXPECT_THAT(to_text(s, now), StartsWith("web-rs (guest web): is off\n"));
}

TEST(Status, ShowsForeignWordsAsText) {
  Situation s = night();
  s.domain = "web\x1b[2J";
  s.nodes[1].trouble = "libvirt 38/7: \x1b]0;title\x07 refused";
  s.findings = {{ProblemType::down, "a\nb"}};
  const std::string text = to_text(s, now);
  EXPECT_THAT(text, AllOf(HasSubstr("guest web\\x1b[2J)"), HasSubstr("! a\\nb\n"),
                          HasSubstr("unknown: \\x1b]0;title\\x07 refused")));
  EXPECT_EQ(text.find('\x1b'), std::string::npos);
}

TEST(Status, SaysWhatIsSoOnPurpose) {
  Situation s = night();
  s.order = Order::disabled;
  EXPECT_THAT(to_text(s, now), StartsWith("web-rs (guest web): runs on n1; disabled\n"));
}

TEST(Explanation, PromisesNoRestartWhereTheClusterLeavesTheGuestAlone) {
  Situation s = night();
  s.nodes[0].decisions = {
      {decided("n1", Method::probe, Result::not_running, Reason::shut_off, now)}};
  EXPECT_THAT(explain(s, std::nullopt, now), HasSubstr("nothing: it is restarted"));
  s.order = Order::unmanaged;
  EXPECT_THAT(explain(s, std::nullopt, now), HasSubstr("to do:   Pacemaker does not restart it"));
  s.order = Order::disabled;
  EXPECT_THAT(explain(s, std::nullopt, now), HasSubstr("nothing: the resource is disabled"));
  s.nodes[0].decisions = {
      {decided("n1", Method::probe, Result::unhealthy, Reason::unknown_too_long, now)}};
  EXPECT_THAT(explain(s, std::nullopt, now), HasSubstr("to do:   restart libvirtd"));
}

TEST(Explanation, GivesTheWordsOfWhoRefusedAndTheirCure) {
  Situation s = night();
  s.nodes[1].decisions[0].decision.story = {"because: libvirt 49/18: Storage pool not found: x"};
  EXPECT_THAT(explain(s, Method::stop, now),
              AllOf(HasSubstr("  because: Storage pool not found: x\n  to do:   "),
                    HasSubstr("virsh pool-define")));
}

TEST(Explanation, OfACancelledMigrationAsksForNothing) {
  Situation s = night();
  s.nodes[1].decisions[0].decision.story = {"because: libvirt 78/10: canceled by client"};
  EXPECT_THAT(explain(s, Method::stop, now),
              AllOf(HasSubstr("was cancelled"), HasSubstr("to do:   nothing\n")));
}

TEST(Explanation, ShowsTheStateMachineOnlyOnRequest) {
  EXPECT_THAT(explain(night(), std::nullopt, now), testing::Not(HasSubstr("link claim")));
}

TEST(Explanation, IsOfTheLastMethodThatMatters) {
  EXPECT_THAT(explain(night(), std::nullopt, now, true),
              AllOf(StartsWith("web-rs: start on n1 ended 10 min ago (2026-12-18T01:50:00Z) after "
                               "12.3 s\n  start: success, started\n  means:   "
                               "the guest was started on this node\n"),
                    HasSubstr("    n1: running -> link claim 3: held by n1\n"),
                    HasSubstr("    stop: failed, still-active on n2, 15 min ago\n")));
}

TEST(Explanation, OfAHeldGuestIsOfItsFailedMigration) {
  Situation s = night();
  s.is_held = true;
  s.nodes[0].decisions.push_back({decided("n1", Method::hand_over, Result::failed,
                                          Reason::migration_failed, "2026-12-18T01:49:00Z")});
  EXPECT_THAT(explain(s, std::nullopt, now), StartsWith("web-rs: hand-over on n1 ended"));
}

TEST(Explanation, IsOfTheMethodThatIsAskedFor) {
  EXPECT_THAT(explain(night(), Method::stop, now), StartsWith("web-rs: stop on n2 ended"));
  EXPECT_EQ(explain(night(), Method::hand_over, now),
            "web-rs: no hand-over is recorded on any node\n");
}

TEST(Explanation, TellsWhyAMethodNeverBegan) {
  Situation s = night();
  s.nodes[0].decisions[1].decision.refusal = "another method runs";
  EXPECT_THAT(explain(s, Method::start, now),
              HasSubstr("start: refused\n  because: another method runs\n"));
}

TEST(Ages, AreCountedInWhatAPersonCounts) {
  EXPECT_EQ(age_of("2026-12-18T01:59:30Z", now), "30 s ago");
  EXPECT_EQ(age_of("2026-12-17T22:00:00Z", now), "4 h ago");
  EXPECT_EQ(age_of("2026-12-18T03:00:00Z", now), "2026-12-18T03:00:00Z");
  EXPECT_EQ(age_of("", now), "at an unknown time");
}

TEST(PresentState, LeadsWithNowAndNamesWhoWasNotAsked) {
  Situation s = night();
  s.findings.clear();
  s.nodes.back().seen = {};
  s.nodes.back().member = false;
  const History history{
      .events = {{.time = "then", .text = "first"}, {.time = "now", .text = "last"}}};
  EXPECT_EQ(
      present_state(s, history, ""),
      headline_of(s) +
          "  history:   now: last\n             then: first\n  to do now: nothing\n  not asked: " +
          s.nodes.back().node + ": not a member\n");
}

}  // namespace
}  // namespace xvm::agent
