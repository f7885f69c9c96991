#include "agent/guest/control/last_decision.hpp"
#include "agent/guest/driver/method_recorder.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <fcntl.h>
#include <gmock/gmock.h>

namespace xvm::agent {

namespace {

using TallyTest = RealFolder;

Decision ended(Method method, Result result, Reason reason, std::uint64_t took_ms) {
  Decision d;
  d.method = method;
  d.result = result;
  d.reason = reason;
  d.took_ms = took_ms;
  return d;
}

TEST_F(TallyTest, CountsEachEndOfEachMethod) {
  const Decision stopped = ended(Method::stop, Result::success, Reason::stopped, 40);
  add_to_tally(path_, stopped, {});
  add_to_tally(path_, stopped, {});
  add_to_tally(path_, ended(Method::start, Result::failed, Reason::managed_save, 5), {});
  EXPECT_THAT(
      read_tally(path_).methods,
      testing::ElementsAre(MethodCount{Method::stop, Result::success, Reason::stopped, 2, 80},
                           MethodCount{Method::start, Result::failed, Reason::managed_save, 1, 5}));
}

TEST_F(TallyTest, KnowsTheMovesAndThoseWhosePauseWasSeen) {
  const Decision moved = ended(Method::hand_over, Result::success, Reason::migrated_away, 2'000);
  add_to_tally(path_, moved, Move{1'800, 90});
  add_to_tally(path_, moved, Move{1'000, {}});
  const MoveCount moves = read_tally(path_).moves;
  EXPECT_EQ(moves, (MoveCount{2, 2'800, 1, 90, 1'000, {}}));
}

TEST_F(TallyTest, BeginsAnewWhereNobodyUnderstandsIt) {
  put("decision.tally", "{torn");
  add_to_tally(path_, ended(Method::stop, Result::success, Reason::stopped, 1), {});
  EXPECT_THAT(read_tally(path_).methods, testing::SizeIs(1));
}

using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

class LastDecisionTest : public RealFolder {
 protected:
  LastDecisionTest() {
    for (const char* name : {"admin", "admin/web-rs", "state", "state/web-rs"}) {
      std::filesystem::create_directory(path_ + "/" + name);
    }
    put("config", "DOMAIN=web\nFAILOVER=normal\nADMIN=" + path_ +
                      "/admin\nURI=test:///default\nNODELIST=n1,n2\n");
    options.resource = "web-rs";
    options.group = "web-rg";
    options.config = path_ + "/config";
    options.state_folder = path_ + "/state";
    options.cluster_commands = path_ + "/none";
    options.node = "n1";
    options.method = Method::start;
    prepared = prepare_resource(options);
    EXPECT_THAT(prepared.errors, IsEmpty());
  }

  void leave(Result result, Reason reason) {
    leave_decision(options, prepared, {.result = result, .reason = reason}, CallTime());
  }
  std::vector<KeptDecision> here() const { return read_decisions(path_ + "/state/web-rs"); }
  std::vector<KeptDecision> on_admin() const { return read_decisions(path_ + "/admin/web-rs"); }
  void make_old(const std::string& name) const {
    const timespec then[2] = {{1'000'000'000, 0}, {1'000'000'000, 0}};
    EXPECT_EQ(::utimensat(AT_FDCWD, (path_ + "/state/web-rs/" + name).c_str(), then, 0), 0);
  }

  Options options;
  Prepared prepared;
};

TEST_F(LastDecisionTest, IsKeptOnThisNodeAndForTheOthers) {
  leave(Result::failed, Reason::peer_not_proven);
  ASSERT_THAT(here(), SizeIs(1));
  EXPECT_EQ(here()[0].decision.reason, Reason::peer_not_proven);
  EXPECT_EQ(here()[0].decision.node, "n1");
  ASSERT_THAT(on_admin(), SizeIs(1));
  EXPECT_EQ(on_admin()[0].decision, here()[0].decision);
}

TEST_F(LastDecisionTest, IsOneForEachMethod) {
  for (const Method method : {Method::start, Method::stop, Method::start}) {
    options.method = method;
    leave(Result::success, Reason::started);
  }
  EXPECT_THAT(here(), SizeIs(2));
}

TEST_F(LastDecisionTest, IsWrittenByAProbeOnlyWhenItsVerdictIsNews) {
  options.method = Method::probe;
  leave(Result::success, Reason::healthy);
  std::filesystem::remove(path_ + "/admin/web-rs/decision.n1.probe");
  leave(Result::success, Reason::healthy);
  EXPECT_THAT(on_admin(), IsEmpty());
  leave(Result::not_running, Reason::shut_off);
  EXPECT_THAT(on_admin(), SizeIs(1));
}

TEST_F(LastDecisionTest, SaysWhenAProbeLastFoundTheSame) {
  options.method = Method::probe;
  leave(Result::success, Reason::healthy);
  make_old("decision.n1.probe");
  EXPECT_THAT(here()[0].seen, HasSubstr("2001-"));
  leave(Result::success, Reason::healthy);
  EXPECT_GE(here()[0].seen, here()[0].decision.ended);
}

TEST_F(LastDecisionTest, OfAValidateIsNone) {
  options.method = Method::validate;
  leave(Result::success, Reason::valid);
  EXPECT_THAT(here(), IsEmpty());
}

TEST_F(LastDecisionTest, TellsWhyAMethodWasRefused) {
  leave_refusal(options, prepared, "another method runs", CallTime());
  ASSERT_THAT(here(), SizeIs(1));
  EXPECT_EQ(here()[0].decision.refusal, "another method runs");
}

TEST_F(LastDecisionTest, LeavesTheConfigurationThatTheMethodHad) {
  leave(Result::success, Reason::started);
  const ParseResult kept = load(path_ + "/state/web-rs/configuration");
  ASSERT_TRUE(kept.ok());
  EXPECT_EQ(kept.config.rs, "web-rs");
  EXPECT_EQ(kept.config.rg, "web-rg");
  EXPECT_EQ(kept.config.nodelist, prepared.resource->nodes);
}

TEST_F(LastDecisionTest, IsKeptHereWhereAdminIsAway) {
  std::filesystem::remove_all(path_ + "/admin");
  leave(Result::success, Reason::stopped);
  EXPECT_THAT(here(), SizeIs(1));
}

TEST_F(LastDecisionTest, PassesOverFilesThatNobodyUnderstands) {
  leave(Result::success, Reason::started);
  put("state/web-rs/decision.n1.stop", "{torn");
  EXPECT_THAT(here(), SizeIs(1));
}

TEST(AMethodsStory, KeepsItsBeginAndItsEnd) {
  MethodStory story;
  for (int i = 0; i < 100; ++i) story.tell(std::to_string(i));
  const std::vector<std::string> lines = story.lines();
  EXPECT_THAT(lines, SizeIs(MethodStory::first_kept + 1 + MethodStory::last_kept));
  EXPECT_EQ(lines.front(), "0");
  EXPECT_EQ(lines[MethodStory::first_kept], "... (68 more) ...");
  EXPECT_EQ(lines.back(), "99");
}

TEST(AMethodsStory, TellsOnceWhatIsSaidAgain) {
  MethodStory story;
  for (int i = 0; i < 5; ++i) story.tell("observe n1: connection refused");
  EXPECT_THAT(story.lines(), SizeIs(1));
}

}  // namespace

}  // namespace xvm::agent
