#include "agent/cluster/ocf/pacemaker.hpp"

#include "agent/guest/control/method_call.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>

namespace xvm::agent::pacemaker {

// The status is Pacemaker's own: its crm_mon reads a cluster's recorded state from a file.

namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

// n1 runs vm1, n2 starts vm2, n3 is lost and not fenced yet, n4 left in order.
CrmStatus recorded() {
  ::setenv("CIB_file", XVM_SOURCE_DIR "/agent/cluster/ocf/recorded/four_nodes.xml", 1);
  const CrmMonAnswer answer = ask_crm_mon(20'000);
  ::unsetenv("CIB_file");
  EXPECT_EQ(answer.note, "");
  return answer.status.value_or(CrmStatus{});
}

const FactsSubject subject{"vm1", {"n1", "n2", "n3", "n4"}, NodeId{1}};

TEST(ClusterStatus, TakesNobodyForDeadWhoIsNotFenced) {
  const CrmStatus status = recorded();
  const auto dead = testing::Property(&CrmNode::is_proven_dead, true);
  const auto online = testing::Property(&CrmNode::is_online, true);
  EXPECT_THAT(status.nodes, ElementsAre(online, online, Not(AnyOf(online, dead)), dead));
  EXPECT_THAT(status.active_on("vm1"), ElementsAre("n1"));
}

TEST(ClusterStatus, ProvesTheGuestOffOnUnaskedNodesOnlyWhereItIsSure) {
  const auto members = [](NodeId self) {
    const FactsSubject unconnected{"vm1", subject.nodes, self, {}, NodeSet::first(4)};
    return facts_of(recorded(), unconnected).members;
  };
  EXPECT_EQ(members(NodeId{0}), NodeSet{0b0101});  // not n2, which was probed
  EXPECT_EQ(members(NodeId{1}), NodeSet{0b0111});  // n1 runs it
}

TEST(ClusterStatus, HoldsAStartThatRuns) {
  EXPECT_THAT(recorded().active_on("vm2"), ElementsAre("n2"));
}

TEST(ClusterStatus, IsNoneWithoutACluster) {
  ::setenv("CIB_file", "/no/such/file", 1);
  const CrmMonAnswer answer = ask_crm_mon(20'000);
  ::unsetenv("CIB_file");
  EXPECT_FALSE(answer.status);
  EXPECT_THAT(answer.note, testing::Not(IsEmpty()));
  EXPECT_THAT(ask_crm_mon(20'000, "/bin/true").note, HasSubstr("valid XML"));
}

TEST(PacemakerFacts, KnowWhoMayBeAliveAndWhereTheGuestIs) {
  const Facts facts = facts_of(recorded(), subject);
  EXPECT_TRUE(facts.readable);
  EXPECT_EQ(facts.members, NodeSet::first(3));
  EXPECT_EQ(facts.online, NodeSet::of(NodeId{0}));
}

// R14: a janitor must not settle the migration that a method is just carrying out.
TEST(PacemakerFacts, TellThatAMethodRunsWhileAnActionIsPending) {
  EXPECT_TRUE(facts_of(recorded(), subject).methods.empty());
  EXPECT_FALSE(facts_of(recorded(), {"vm2", subject.nodes, subject.self}).methods.empty());
}

TEST(PacemakerFacts, AreUnreadableWhenANodeIsNoneOfTheCluster) {
  FactsSubject with_stranger = subject;
  with_stranger.nodes.emplace_back("n9");
  const Facts facts = facts_of(recorded(), with_stranger);
  EXPECT_FALSE(facts.readable);
  EXPECT_EQ(facts.members, NodeSet::first(5));
}

TEST(PacemakerFacts, CountEveryNodeAsAMemberWhenNobodyAnswers) {
  std::string said;
  PacemakerFacts facts(subject, {.ask =
                                     [] {
                                       return CrmMonAnswer{{}, false, "no answer"};
                                     },
                                 .note = [&](const std::string& line) { said = line; }});
  EXPECT_FALSE(facts.read().readable);
  EXPECT_EQ(facts.read().members, NodeSet::first(4));
  EXPECT_EQ(said, "cluster facts: no answer");
}

// A monitor that meets a start fails, and Pacemaker would restart the guest.
TEST(PacemakerLock, OfAnAdoptionIsNoStart) {
  Options o;
  o.method = Method::start;
  o.cluster = std::make_shared<Pacemaker>(FactsSources{});
  EXPECT_EQ(lock_of(o), Method::start);
  o.adopts = true;
  EXPECT_EQ(lock_of(o), Method::reconcile);
  o.cluster = nullptr;  // SUNW.gds calls probes while its start runs
  EXPECT_EQ(lock_of(o), Method::start);
}

TEST(PacemakerFacts, OfANodeThatIsAloneNeedNoCluster) {
  PacemakerFacts facts({"vm1", {"n1"}, NodeId{0}}, {.ask = [] {
                         return CrmMonAnswer{{}, true, "no cluster"};
                       }});
  EXPECT_TRUE(facts.read().readable);
}

}  // namespace

}  // namespace xvm::agent::pacemaker
