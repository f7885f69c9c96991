// With scripts in the place of the follower. live_cib_contract_test.cpp has the real one.
#include "agent/pacemaker/live_cib.hpp"

#include "agent/system/process/testing/command_folder.hpp"

#include <cstdio>
#include <future>

namespace xvm::agent {
namespace {

using namespace std::chrono_literals;
using testing::HasSubstr;
using End = CibWatch::End;

class FollowedCib : public CommandFolder {
 protected:
  CrmClient followed_by(const std::string& steps) const {
    script("cibadmin", "echo not connected >&2; exit 102");
    const std::string program = script("xvm", "cd " + path_ + R"sh(; echo $$ >pid
asked() { [ -n "$(head -c 1)" ] || exit; }
copy() {
  text="<cib epoch='$1'><configuration><nodes><node id='n$1'/></nodes></configuration></cib>"
  printf 'cib %s\n%scurrent 1\n' ${#text} "$text"
}
)sh" + steps);
    return {path_, 20'000, std::make_shared<LiveCib>(program)};
  }
  static CibWatch::Clock::time_point in(std::chrono::milliseconds time) {
    return CibWatch::Clock::now() + time;
  }
};

TEST_F(FollowedCib, AnswersQueriesFromTheCopyThatWasConfirmed) {
  const Cibadmin cib = followed_by("asked; copy 1; while asked; do echo current 1; done").cib();
  EXPECT_THAT(cib.query().output, HasSubstr("<cib epoch='1'>"));
  EXPECT_THAT(cib.query("configuration").output, testing::StartsWith("<configuration>"));
  EXPECT_THAT(cib.query("nodes").output, testing::StartsWith("<nodes>"));
  EXPECT_FALSE(cib.query("resources").succeeded());
  EXPECT_TRUE(cib.has("//node[@id='n1']"));
  EXPECT_FALSE(cib.has("//node[@id='n2']"));
}

TEST_F(FollowedCib, IsUnknownWithoutAConfirmationAndEndsTheFollower) {
  const CrmClient crm = followed_by("asked; copy 1; sleep 600");
  ASSERT_TRUE(crm.cib().query().succeeded());
  const CommandRun run = crm.within(200).cib().query();
  EXPECT_EQ(run.end, CommandEnd::timed_out);
  EXPECT_EQ(run.output, "");
  EXPECT_TRUE(is_gone(std::stoi(get("pid"))));
}

TEST_F(FollowedCib, DoesNotTakeTheAnswerToAnEarlierRequest) {
  const CrmClient crm = followed_by("asked; touch asked; asked; copy 1; sleep 0.3; copy 2; asked");
  const std::jthread earlier([&] { (void)crm.cib().query(); });
  while (!std::filesystem::exists(at("asked"))) std::this_thread::sleep_for(10ms);
  EXPECT_THAT(crm.cib().query().output, HasSubstr("n2"));
}

TEST_F(FollowedCib, AsksCibadminAfterAnyFailureOfTheFollower) {
  for (const char* failure : {"exit", "echo unsupported", "echo nonsense", "echo cib 99; exit",
                              "printf 'cib 6\\n<cib/>current 1\\n'"}) {
    const CrmClient crm = followed_by(std::string("asked; copy 1; asked; ") + failure + "; asked");
    ASSERT_TRUE(crm.cib().query().succeeded());
    EXPECT_THAT(crm.cib().query().note, HasSubstr("not connected")) << failure;
  }
}

TEST_F(FollowedCib, AnnouncesALossAndANewConnectionWhichKnowsNoOldCopy) {
  const CrmClient crm = followed_by(
      "echo subscribed; asked; [ -e once ] && echo current 1 && asked; touch once; copy 1; asked");
  CibWatch watch(crm, 1h);
  ASSERT_TRUE(crm.cib().query().succeeded());
  EXPECT_TRUE(watch.has_new_configuration());
  EXPECT_FALSE(watch.has_new_configuration());
  EXPECT_FALSE(crm.cib().query().succeeded());
  EXPECT_TRUE(watch.has_new_configuration());
  EXPECT_EQ(watch.await(CibPart::configuration, in(30s)), End::change);
  EXPECT_FALSE(crm.cib().query().succeeded());
}

TEST_F(FollowedCib, WakesEachReaderOnceForABurstOfItsPart) {
  const CrmClient crm =
      followed_by("echo subscribed; asked; copy 1; asked; yes status | head -500; copy 2; asked");
  CibWatch whole(crm, 1ms);
  CibWatch configuration(crm, 1ms);
  ASSERT_TRUE(crm.cib().query().succeeded());
  ASSERT_TRUE(whole.has_new_configuration() && configuration.has_new_configuration());
  ASSERT_TRUE(crm.cib().query().succeeded());
  const TimeTaken taken;
  EXPECT_EQ(whole.await(CibPart::whole, in(60s)), End::change);
  EXPECT_LT(taken.ms(), 30'000);
  EXPECT_EQ(whole.await(CibPart::whole, in(100ms)), End::deadline);
  EXPECT_EQ(configuration.await(CibPart::configuration, in(100ms)), End::deadline);
}

TEST_F(FollowedCib, DoesNotHoldUpTheEndOfTheProgram) {
  std::future<int> flushed;
  const CrmClient crm = followed_by("asked; copy 1; asked");
  ASSERT_TRUE(crm.cib().query().succeeded());
  std::this_thread::sleep_for(100ms);
  flushed = std::async(std::launch::async, [] { return std::fflush(nullptr); });
  EXPECT_EQ(flushed.wait_for(20s), std::future_status::ready);
}

TEST_F(FollowedCib, IsPolledWithoutASubscription) {
  CibWatch watch(CrmClient{}, 200ms);
  const TimeTaken taken;
  EXPECT_TRUE(watch.has_new_configuration());
  EXPECT_EQ(watch.await(CibPart::configuration, in(60s)), End::change);
  EXPECT_THAT(taken.ms(), testing::AllOf(testing::Ge(200), testing::Lt(30'000)));
}

TEST_F(FollowedCib, KeepsAnInterruptionThatCameBeforeTheWait) {
  CibWatch watch(CrmClient{}, 1h);
  EXPECT_TRUE(watch.has_new_configuration());
  watch.interrupter()();
  EXPECT_EQ(watch.await(CibPart::whole, in(60s)), End::interrupted);
  EXPECT_EQ(watch.await(CibPart::whole, in(10ms)), End::deadline);
}

}  // namespace
}  // namespace xvm::agent
