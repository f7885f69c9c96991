#include "agent/cluster/gds/gds_facts.hpp"
#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/cluster/gds/testing/fake_cluster.hpp"
#include "agent/guest/store/admin_folder.hpp"
#include "agent/system/process/testing/command_folder.hpp"
#include "model/records/resource_records.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace xvm::agent {

namespace {

TEST(NodeNames, AreTheSameWithAndWithoutDomain) {
  EXPECT_TRUE(same_node("n1", "n1"));
  EXPECT_TRUE(same_node("n1", "N1"));
  EXPECT_TRUE(same_node("n1.example.org", "n1"));
  EXPECT_TRUE(same_node("n1", "n1.example.org"));
  EXPECT_TRUE(same_node("n1.example.org", "n1.Example.org"));
}

TEST(NodeNames, DifferInTheirFirstLabelOrInTheirDomains) {
  EXPECT_FALSE(same_node("n1", "n2"));
  EXPECT_FALSE(same_node("n1", "n10"));
  EXPECT_FALSE(same_node("n1.example.org", "n10"));
  EXPECT_FALSE(same_node("n1.east", "n1.west"));
  EXPECT_FALSE(same_node("", ""));
}

TEST(NodeNames, ArePositionsOfTheNodeList) {
  EXPECT_EQ(node_called("n2", {"n1", "n2.example.org"}), NodeId{1});
  EXPECT_EQ(node_called("n3", {"n1", "n2"}), NodeId::none);
}

TEST(NodeNames, ThatFitTwoNodesFitNone) {
  EXPECT_EQ(node_called("n1", {"n1.east", "n1.west"}), NodeId::none);
  EXPECT_EQ(name_in_cluster("n1", {"n1.east", "n1.west"}), "");
  EXPECT_EQ(node_called("n1", {"n1.east", "n1"}), NodeId{1});  // letter by letter
}

TEST(NodeNames, AreSaidAsTheClusterSaysThem) {
  EXPECT_EQ(name_in_cluster("n1", {"n2.east", "n1.east"}), "n1.east");
  EXPECT_EQ(name_in_cluster("n1.east", {"n2", "n1"}), "n1");
  EXPECT_EQ(name_in_cluster("n3", {"n2", "n1"}), "");
}

using testing::AllOf;
using testing::HasSubstr;

class MethodTimeout : public FakeCluster {
 protected:
  MethodTimeout() {
    answer("STOP_TIMEOUT", "600");
    answer("START_TIMEOUT", "250");
    answer("TYPE", "SUNW.gds:6");
  }
  TimeoutAnswer ask(const std::string& tag, bool type, std::uint32_t bound_ms = 20'000) const {
    return ask_timeout(ClusterCommands(settings(), bound_ms), {"web-rs", "web-rg", tag, type});
  }
  TimeoutAnswer when_it_answers(const std::string& lines) const {
    answer("STOP_TIMEOUT", lines);
    return ask("STOP_TIMEOUT", false);
  }
};

TEST_F(MethodTimeout, AndTypeAreAsTheClusterHasThem) {
  const TimeoutAnswer told = ask("STOP_TIMEOUT", true);
  EXPECT_EQ(told.timeout_s, 600);
  EXPECT_EQ(told.type, "SUNW.gds:6");
  EXPECT_EQ(told.note, "");
  EXPECT_THAT(said(), AllOf(HasSubstr("scha_resource_get -O STOP_TIMEOUT -R web-rs -G web-rg"),
                            HasSubstr("scha_resource_get -O TYPE -R web-rs -G web-rg")));
}

TEST_F(MethodTimeout, CostsOneCommandForEachThingThatIsAsked) {
  EXPECT_EQ(ask("START_TIMEOUT", false).timeout_s, 250);
  EXPECT_EQ(said(), "scha_resource_get -O START_TIMEOUT -R web-rs -G web-rg\n");
  EXPECT_EQ(ask("", true).type, "SUNW.gds:6");
}

TEST_F(MethodTimeout, OfAnUnusualFormSaysNothing) {
  for (const char* odd : {"", "0", "-5", "600 s", "10m", "600\n600", "99999999999999999999"}) {
    const TimeoutAnswer told = when_it_answers(odd);
    EXPECT_EQ(told.timeout_s, std::nullopt) << odd;
    EXPECT_THAT(told.note, HasSubstr("STOP_TIMEOUT: ")) << odd;
  }
}

TEST_F(MethodTimeout, ThatHangsDoesNotHideTheType) {
  hangs("STOP_TIMEOUT");
  const TimeTaken taken;
  const TimeoutAnswer told = ask("STOP_TIMEOUT", true, 1'000);
  EXPECT_EQ(told.timeout_s, std::nullopt);
  EXPECT_EQ(told.type, "SUNW.gds:6");
  EXPECT_THAT(told.note, HasSubstr("STOP_TIMEOUT: "));
  EXPECT_LT(taken.ms(), 10'000);
}

TEST_F(MethodTimeout, ThatIsRefusedIsNotedWithTheReason) {
  is_no_tag("STOP_TIMEOUT");
  EXPECT_THAT(ask("STOP_TIMEOUT", true).note,
              AllOf(HasSubstr("STOP_TIMEOUT"), HasSubstr("SCHA_ERR_TAG")));
}

TEST(StopCommand, HasAllOfItsTimeoutUnderTypesThatAreMadeFromOrclGdsOnly) {
  EXPECT_TRUE(stop_has_all("ORCL.gds"));
  EXPECT_TRUE(stop_has_all("ORCL.gds:2"));
  EXPECT_TRUE(stop_has_all("ORCL.xvm:1"));
  for (const char* other : {"SUNW.gds", "SUNW.gds:6", "SUNW.xvm", "gds", "", "XORCL.gds"}) {
    EXPECT_FALSE(stop_has_all(other)) << other;
  }
}

class SwitchHintFile : public CommandFolder {
 protected:
  SwitchHintFile() {
    EXPECT_TRUE(admin().create());
    claim(1);
  }
  AdminFolder admin() const { return {path_, "web-rs"}; }
  static records::NodeNames names() { return *records::NodeNames::of({"n1", "n2"}); }
  void claim(std::uint32_t epoch) const {
    const ClaimIdentity identity{"web-rs", "4dea22b3-1d52-d8f3-2516-782e98ab3fa0", "n1"};
    const Claim next{epoch, ClaimState::held, NodeId{0}, NodeId::none, false};
    EXPECT_EQ(ClaimStore(admin(), names(), identity).link(next, "then").linked.outcome,
              LinkOutcome::won);
  }
  void hint(const std::string& resource, const std::string& target, std::uint32_t epoch) const {
    const records::SwitchHint hint{resource, target, "n1", epoch, "then"};
    EXPECT_TRUE(admin().write_hint(*records::print_record(hint)));
  }
  SwitchTarget read() const { return hinted_target(admin(), names(), "web-rs"); }
  std::string why_not() const {
    EXPECT_EQ(read().target, std::nullopt);
    return read().note;
  }
};

TEST_F(SwitchHintFile, NamesTheTarget) {
  hint("web-rs", "n2", 1);
  EXPECT_EQ(read().target, NodeId{1});
  EXPECT_EQ(read().note, "");
}

TEST_F(SwitchHintFile, NeedNotBeThere) { EXPECT_EQ(why_not(), ""); }

TEST_F(SwitchHintFile, OfAnOlderClaimDoesNotCount) {
  hint("web-rs", "n2", 1);
  claim(2);
  EXPECT_THAT(why_not(), HasSubstr("written for claim 1, but the latest is 2"));
}

// Written while claim 1 was moving; settling links claim 2, and claim 3 when nothing is owed.
TEST_F(SwitchHintFile, CallsTheMoveOffWhereItNamesTheNodeThatTheGuestIsLeaving) {
  const auto called_off = [&] { return is_called_off(admin(), names(), "web-rs", NodeId{0}); };
  EXPECT_FALSE(called_off());
  hint("web-rs", "n1", 1);
  EXPECT_FALSE(called_off()) << "that of a switch to where the guest is";
  for (const std::uint32_t settled : {2u, 3u}) {
    claim(settled);
    EXPECT_TRUE(called_off());
  }
  claim(4);
  EXPECT_FALSE(called_off()) << "of an older move";
  hint("web-rs", "n2", 2);
  EXPECT_FALSE(called_off());
}

TEST_F(SwitchHintFile, OfAnotherResourceDoesNotCount) {
  hint("db-rs", "n2", 1);
  EXPECT_THAT(why_not(), HasSubstr("'db-rs'"));
}

TEST_F(SwitchHintFile, ThatNamesAStrangerDoesNotCount) {
  hint("web-rs", "n9", 1);
  EXPECT_THAT(why_not(), HasSubstr("'n9' is not one of n1 n2"));
}

TEST_F(SwitchHintFile, ThatIsDamagedDoesNotCount) {
  EXPECT_TRUE(admin().write_hint("{\"record\":\"switch"));
  EXPECT_THAT(why_not(), HasSubstr("ignoring the target"));
}

TEST_F(SwitchHintFile, DoesNotCountWhenTheClaimCannotBeRead) {
  hint("web-rs", "n2", 0);  // as if no claim were there
  std::filesystem::remove(admin().path() + "/claim.0000000001");
  put("web-rs/claim.0000000001", "torn", 0600);
  EXPECT_THAT(why_not(), HasSubstr("claim.0000000001"));
}

TEST_F(SwitchHintFile, OfAnAdminThatIsAwayDoesNotCount) {
  std::filesystem::remove_all(admin().path());
  EXPECT_THAT(why_not(), HasSubstr("web-rs"));
}

using GdsFactsOf = FakeCluster;
constexpr NodeSet all_three = NodeSet::first(3);

TEST_F(GdsFactsOf, ASwitchAreComplete) {
  EXPECT_EQ(read(), (Facts{.readable = true,
                           .on_off = OnOffSwitch::enabled,
                           .rg_state = RgState::pending_offline,
                           .targets = TargetNodes::one,
                           .target = n2,
                           .members = all_three}));
}

// R16: a stop that fails must cost nothing else.
TEST_F(GdsFactsOf, AResourceLetASoundGuestStayUnlessItsNodeWouldBeResetOrGoesDown) {
  const auto may_stay = [&](GdsSources sources = {}) {
    return facts_of(subject(), std::move(sources)).ask_to_stay().may_stay;
  };
  answer("FAILOVER_MODE", "SOFT");
  EXPECT_TRUE(may_stay());
  EXPECT_FALSE(may_stay({.host_goes_down = [] { return true; }}));
  answer("FAILOVER_MODE", "HARD");
  EXPECT_FALSE(may_stay());
  is_no_tag("FAILOVER_MODE");
  EXPECT_FALSE(may_stay());
}

TEST_F(GdsFactsOf, AResourceAreAskedWithItsNameAndGroup) {
  read();
  for (const char* line :
       {"scha_resource_get -O ON_OFF_SWITCH -R web-rs -G web-rg\n",
        "scha_resourcegroup_get -O RG_STATE -G web-rg\n",
        "scha_resourcegroup_get -O TARGET_NODES -G web-rg\n",
        "scha_resource_get -O STATUS -R web-rs -G web-rg\n", "scha_cluster_get -O ALL_NODENAMES\n",
        "scha_cluster_get -O NODESTATE_NODE n3\n",
        "scha_resourcegroup_get -O RG_STATE_NODE -G web-rg n3\n"}) {
    EXPECT_THAT(said(), HasSubstr(line));
  }
  EXPECT_THAT(said(), testing::Not(HasSubstr("_NODE n1")));
}

TEST_F(GdsFactsOf, ANodeThatIsDownNeitherMakeItAMemberNorOnline) {
  answer("NODESTATE_NODE.n2", "DOWN");
  answer("RG_STATE_NODE.n2", "ONLINE");
  const Facts f = read();
  EXPECT_TRUE(f.readable);
  EXPECT_EQ(f.members, NodeSet::of(n1).with(n3));
  EXPECT_TRUE(f.online.empty());
}

TEST_F(GdsFactsOf, AGroupThatMayBeElsewhereSayOnline) {
  for (const char* state : {"ONLINE", "ONLINE_FAULTED", "ERROR_STOP_FAILED"}) {
    answer("RG_STATE_NODE.n2", state);
    EXPECT_EQ(read().online, NodeSet::of(n2)) << state;
    EXPECT_TRUE(read().methods.empty()) << state;
  }
  for (const char* state : {"PENDING_ONLINE", "PENDING_OFFLINE"}) {
    answer("RG_STATE_NODE.n2", state);
    EXPECT_EQ(read().online, NodeSet::of(n2)) << state;
    EXPECT_EQ(read().methods, NodeSet::of(n2)) << state;
  }
}

TEST_F(GdsFactsOf, AMemberWhoseGroupStateIsUnreadableSayOnlineThere) {
  for (const char* shell : {"echo CHEESE", "exit 18", "kill -KILL $$"}) {
    does("RG_STATE_NODE.n3", shell);
    const Facts f = read();
    EXPECT_TRUE(f.readable) << shell;
    EXPECT_EQ(f.online, NodeSet::of(n3)) << shell;
    EXPECT_EQ(f.methods, NodeSet::of(n3)) << shell;
  }
}

TEST_F(GdsFactsOf, ANodeWhoseStateIsUnreadableAreUnreadable) {
  for (const char* shell : {"echo MAYBE", "exit 11", "echo UP; exit 1"}) {
    answer("NODESTATE_NODE.n2", "DOWN");
    does("NODESTATE_NODE.n3", shell);
    const Facts f = read();
    EXPECT_FALSE(f.readable) << shell;
    EXPECT_EQ(f.members, all_three) << shell;
  }
}

TEST_F(GdsFactsOf, AClusterWithoutANodeOfTheListAreUnreadable) {
  answer("ALL_NODENAMES", "n1\nn2");
  std::string noted;
  EXPECT_FALSE(read({.note = [&](const std::string& line) { noted += line; }}).readable);
  EXPECT_EQ(noted, "cluster query: NODELIST: the cluster has no node 'n3'");
}

TEST_F(GdsFactsOf, NodesWithDomainFitNamesWithoutAndTheOtherWayRound) {
  answer("ALL_NODENAMES", "n1\nn2.east\nn3");
  answer("NODESTATE_NODE.n2.east", "UP");
  answer("RG_STATE_NODE.n2.east", "ONLINE");
  answer("TARGET_NODES", "n3");
  const Facts f = facts_of({"web-rs", "web-rg", {"n1", "n2", "n3.east"}, n1}).read();
  EXPECT_TRUE(f.readable);
  EXPECT_EQ(f.online, NodeSet::of(n2));
  EXPECT_EQ(f.target, n3);
}

TEST_F(GdsFactsOf, AClusterThatHidesItsNamesAreReadWithThoseOfTheList) {
  does("ALL_NODENAMES", "exit 18");
  EXPECT_TRUE(read().readable);
  EXPECT_EQ(read().members, all_three);
}

TEST_F(GdsFactsOf, AResourceInTroubleSaySo) {
  for (const char* status : {"DEGRADED\nplugin exits with 50", "FAULTED\n", "GARBAGE"}) {
    answer("STATUS", status);
    EXPECT_FALSE(read().status_ok) << status;
  }
  does("STATUS", "exit 14");
  EXPECT_FALSE(read().status_ok);
  answer("STATUS", "UNKNOWN\nStopping");
  EXPECT_TRUE(read().status_ok);
}

TEST_F(GdsFactsOf, TheLastPluginProbeComeFromTheNode) {
  EXPECT_TRUE(read().last_plugin_ok);
  EXPECT_TRUE(read({.last_plugin_ok = [] { return true; }}).last_plugin_ok);
  EXPECT_FALSE(read({.last_plugin_ok = [] { return false; }}).last_plugin_ok);
}

TEST_F(GdsFactsOf, AStopTellEmptyOneAndSeveralTargetsApart) {
  answer("TARGET_NODES", "");
  EXPECT_EQ(read().targets, TargetNodes::empty);
  answer("TARGET_NODES", "n2\nn3");
  EXPECT_EQ(read().targets, TargetNodes::several);
  answer("TARGET_NODES", "n9");
  EXPECT_EQ(read().targets, TargetNodes::one);
  EXPECT_EQ(read().target, NodeId::none);
}

TEST_F(GdsFactsOf, AnOldClusterUseTheHintOfTheSwitch) {
  is_no_tag("TARGET_NODES");
  EXPECT_EQ(read().targets, TargetNodes::unavailable);
  EXPECT_EQ(read({.hinted_target = [] { return std::nullopt; }}).targets, TargetNodes::unavailable);
  const Facts f = read({.hinted_target = [] { return n3; }});
  EXPECT_EQ(f.targets, TargetNodes::one);
  EXPECT_EQ(f.target, n3);
}

TEST_F(GdsFactsOf, AnOldClusterWithoutAHintSayWhyNothingCanBeMigrated) {
  is_no_tag("TARGET_NODES");
  std::vector<std::string> lines;
  read({.hinted_target = [] { return std::nullopt; },
        .note = [&](const std::string& line) { lines.push_back(line); }});
  EXPECT_THAT(lines, testing::ElementsAre(HasSubstr("does not report the target of this switch")));
}

TEST_F(GdsFactsOf, AStopThatIsNoSwitchDoNotAskForTheHint) {
  is_no_tag("TARGET_NODES");
  bool asked = false;
  const GdsSources sources{.hinted_target = [&]() -> std::optional<NodeId> {
    asked = true;
    return n2;
  }};
  answer("RG_STATE", "ONLINE");
  EXPECT_EQ(read(sources).targets, TargetNodes::unavailable);
  answer("RG_STATE", "PENDING_OFFLINE");
  answer("ON_OFF_SWITCH", "DISABLED");
  EXPECT_EQ(read(sources).targets, TargetNodes::unavailable);
  EXPECT_FALSE(asked);
}

TEST_F(GdsFactsOf, ASilentClusterDoNotUseTheHint) {
  hangs("TARGET_NODES");
  EXPECT_EQ(read({.hinted_target = [] { return n2; }}, 1'000).targets, TargetNodes::unavailable);
}

TEST_F(GdsFactsOf, AClusterThatAnswersNeverUseTheHint) {
  answer("TARGET_NODES", "");
  EXPECT_EQ(read({.hinted_target = [] { return n2; }}).targets, TargetNodes::empty);
}

TEST_F(GdsFactsOf, AHangingClusterComeBackInTimeAndSayNothing) {
  for (const char* tag : {"ON_OFF_SWITCH", "RG_STATE", "TARGET_NODES", "STATUS", "ALL_NODENAMES",
                          "NODESTATE_NODE.n2", "RG_STATE_NODE.n2"}) {
    hangs(tag);
  }
  const TimeTaken time;
  EXPECT_EQ(read({}, 500), (Facts{.members = all_three,
                                  .online = NodeSet::of(n2).with(n3),
                                  .methods = NodeSet::of(n2).with(n3),
                                  .status_ok = false}));
  EXPECT_LT(time.ms(), 5'000);
}

TEST_F(GdsFactsOf, ABrokenInstallationSayNothing) {
  std::filesystem::remove(at("scha_resource_get"));
  std::filesystem::remove(at("scha_cluster_get"));
  const Facts f = read();
  EXPECT_FALSE(f.readable);
  EXPECT_EQ(f.on_off, OnOffSwitch::unreadable);
  EXPECT_FALSE(f.status_ok);
}

TEST_F(GdsFactsOf, EveryUnreadableAnswerAreOneLineForTheLog) {
  answer("ON_OFF_SWITCH", "ENABLED\nmore");
  std::vector<std::string> lines;
  read({.note = [&](const std::string& line) { lines.push_back(line); }});
  EXPECT_THAT(lines, testing::ElementsAre(
                         "cluster query: ON_OFF_SWITCH: unexpected output 'ENABLED\\nmore'"));
}

}  // namespace

}  // namespace xvm::agent
