#include "agent/cluster/gds/resource_group_manager.hpp"
#include "agent/cluster/gds/testing/fake_cluster.hpp"
#include "agent/guest/control/method_budget.hpp"

#include <gtest/gtest.h>

namespace xvm::agent {

namespace {

using std::chrono::milliseconds;

TEST(CallTime, IsTheUsualOneInAnUnhurriedMethod) {
  EXPECT_EQ(CallTime().bound_ms(10'000), 10'000);
  EXPECT_EQ(CallTime().share_ms(10'000), 10'000);
}

TEST(CallTime, IsAShareOfAShortBudget) {
  EXPECT_EQ(CallTime(20'000).share_ms(10'000), 2'000);
  EXPECT_EQ(CallTime(20'000).bound_ms(10'000), 2'000);
}

TEST(CallTime, IsWholeFromWhereItIsSaid) {
  EXPECT_EQ(CallTime(30'000, Clock::now(), 30'000).bound_ms(10'000), 10'000);
}

TEST(CallTime, GetsShorterAsTheBudgetRunsOutAndEndsBeforeIt) {
  EXPECT_LE(CallTime(20'000, Clock::now() - milliseconds(19'000)).bound_ms(10'000), 250);
  EXPECT_EQ(CallTime(20'000, Clock::now() - milliseconds(20'000)).bound_ms(10'000), 0);
}

TEST(CallTime, LeavesHalfOfALongBudgetToACreate) {
  EXPECT_EQ(CallTime(120'000).call_bounds().create_ms, 120'000);
  EXPECT_GT(CallTime(1'200'000).call_bounds().create_ms, 500'000);
}

TEST(CallTime, SaysWhatIsLeftWhateverIsUsual) {
  EXPECT_GT(CallTime(20'000).left_ms(), 18'000);
  EXPECT_EQ(CallTime(20'000, Clock::now() - milliseconds(20'000)).left_ms(), 0);
}

using testing::AllOf;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Not;

class Budget : public FakeCluster {
 protected:
  Budget() {
    answer("STOP_TIMEOUT", "600");
    answer("START_TIMEOUT", "250");
    answer("TYPE", "SUNW.gds:6");
    options.resource = "web-rs";
    options.group = "web-rg";
    options.cluster_commands = path_;
    options.find_cluster = find_resource_group_manager;
    options.state_folder = path_ + "/state";
    options.method = Method::stop;
  }
  MethodBudget budget() const { return method_budget(options); }
  // As a method does when its resource is known.
  void keep(const MethodBudget& told) const {
    const LocalFolder folder(options.state_folder, options.resource);
    EXPECT_TRUE(folder.create());
    EXPECT_EQ(write_timeouts(folder, told.known), "");
  }
  void nothing_answers() const {
    for (const char* tag : {"STOP_TIMEOUT", "START_TIMEOUT", "TYPE"}) hangs(tag);
  }

  Options options;
};

TEST_F(Budget, OfAStopIsEightyPercentOfStopTimeoutThroughSunwGds) {
  const MethodBudget b = budget();
  EXPECT_EQ(b.ms, 480'000);
  EXPECT_EQ(b.line, "time limit 480 s (Stop_timeout 600 s, 80% under SUNW.gds)");
  EXPECT_FALSE(b.assumed);
}

TEST_F(Budget, OfAStopIsAllOfStopTimeoutUnderOrclGds) {
  answer("TYPE", "ORCL.gds:2");
  EXPECT_EQ(budget().ms, 600'000);
  EXPECT_EQ(budget().line, "time limit 600 s (Stop_timeout 600 s)");
}

TEST_F(Budget, OfAStopUnderATypeThatNobodyKnowsIsEightyPercent) {
  answer("TYPE", "SUNW.xvm:1");
  EXPECT_EQ(
      budget().line,
      "time limit 480 s (Stop_timeout 600 s, 80% as under SUNW.gds, resource type SUNW.xvm:1)");
}

TEST_F(Budget, IsReadAnewAtEveryStop) {
  keep(budget());
  answer("STOP_TIMEOUT", "20");
  EXPECT_EQ(budget().ms, 16'000);
}

TEST_F(Budget, OfAStartIsStartTimeout) {
  options.method = Method::start;
  EXPECT_EQ(budget().line, "time limit 250 s (Start_timeout 250 s)");
  EXPECT_EQ(budget().ms, 250'000);
}

TEST_F(Budget, CostsTwoCommandsAtAStopAndOneAtAStart) {
  budget();
  const std::string stop = said();
  EXPECT_EQ(std::count(stop.begin(), stop.end(), '\n'), 2) << stop;
  options.method = Method::start;
  budget();
  EXPECT_THAT(said().substr(stop.size()),
              "scha_resource_get -O START_TIMEOUT -R web-rs -G web-rg\n");
}

TEST_F(Budget, OfOtherMethodsAsksNobody) {
  for (const Method method : {Method::probe, Method::validate, Method::reconcile}) {
    options.method = method;
    EXPECT_EQ(budget().ms, method == Method::probe ? 30'000 : 300'000);
    EXPECT_THAT(budget().line, IsEmpty());
  }
  EXPECT_THAT(said(), IsEmpty());
}

TEST_F(Budget, IsAsTheCommandLineSaysWhateverTheClusterHas) {
  options.stop_timeout_s = 100;
  EXPECT_EQ(budget().line,
            "time limit 80 s (Stop_timeout 100 s from --stop-timeout, 80% under SUNW.gds)");
  EXPECT_THAT(said(), Not(HasSubstr("STOP_TIMEOUT")));
}

TEST_F(Budget, AsksForNoTypeThatTheCommandLineGives) {
  options.type = "ORCL.gds";
  EXPECT_EQ(budget().ms, 600'000);
  options.through_sunw_gds = true;
  EXPECT_EQ(budget().ms, 480'000);
  EXPECT_THAT(said(), Not(HasSubstr("TYPE ")));
}

TEST_F(Budget, AsksNothingWhenAllIsGiven) {
  options.stop_timeout_s = 100;
  options.through_sunw_gds = true;
  EXPECT_EQ(budget().ms, 80'000);
  options.method = Method::start;
  options.start_timeout_s = 50;
  EXPECT_EQ(budget().ms, 50'000);
  EXPECT_THAT(said(), IsEmpty());
}

TEST_F(Budget, IsNotWaitedForWhenTheClusterHangs) {
  nothing_answers();
  const TimeTaken taken;
  EXPECT_TRUE(budget().assumed);
  EXPECT_LT(taken.ms(), 20'000);  // they hang for 1000 s; the machine may be slow
}

TEST_F(Budget, IsWhatTheClusterToldLastWhenItIsSilent) {
  keep(budget());
  nothing_answers();
  const MethodBudget b = budget();
  EXPECT_EQ(b.ms, 480'000);
  EXPECT_TRUE(b.assumed);
  EXPECT_THAT(b.line, AllOf(HasSubstr("Stop_timeout 600 s as last reported"), HasSubstr("80%"),
                            HasSubstr("STOP_TIMEOUT: ")));
  EXPECT_FALSE(b.is_news);
}

TEST_F(Budget, WithNothingKnownIsTheShortestThatAnyDefaultGives) {
  nothing_answers();
  const MethodBudget b = budget();
  EXPECT_EQ(b.ms, 240'000);
  EXPECT_THAT(b.line, AllOf(HasSubstr("time limit 240 s (Stop_timeout 300 s assumed"),
                            HasSubstr("resource type unknown"), HasSubstr("TYPE: ")));
}

TEST_F(Budget, WithOnlyTheTypeMissingIsEightyPercent) {
  is_no_tag("TYPE");
  const MethodBudget b = budget();
  EXPECT_EQ(b.ms, 480'000);
  EXPECT_TRUE(b.assumed);
}

TEST_F(Budget, RemembersTheTypeToo) {
  answer("TYPE", "ORCL.gds:2");
  keep(budget());
  is_no_tag("TYPE");
  EXPECT_EQ(budget().ms, 600'000);
}

TEST_F(Budget, OfAStartDoesNotBorrowStopTimeout) {
  keep(budget());
  nothing_answers();
  options.method = Method::start;
  EXPECT_EQ(budget().ms, 300'000);
}

TEST_F(Budget, IsNewsOnlyWhenTheClusterTellsSomethingElse) {
  const MethodBudget first = budget();
  EXPECT_TRUE(first.is_news);
  keep(first);
  EXPECT_FALSE(budget().is_news);
  answer("STOP_TIMEOUT", "700");
  EXPECT_TRUE(budget().is_news);
}

TEST_F(Budget, IsNotConfusedByAFileOfTimeoutsThatIsTorn) {
  keep(budget());
  put("state/web-rs/timeouts", "{\"stop_timeout_s\": 9", 0600);
  nothing_answers();
  EXPECT_EQ(budget().ms, 240'000);
}

TEST_F(Budget, WithoutAClusterIsTheDesignsSixHundredSeconds) {
  options.cluster_commands = path_ + "/nowhere";
  const MethodBudget b = budget();
  EXPECT_EQ(b.line, "time limit 600 s (Stop_timeout 600 s assumed, no cluster found)");
  EXPECT_FALSE(b.assumed || b.is_news);
  options.through_sunw_gds = true;
  EXPECT_EQ(budget().ms, 480'000);
  options.method = Method::start;
  EXPECT_EQ(budget().ms, 300'000);
}

TEST_F(Budget, AsksNobodyAboutAResourceThatIsNoName) {
  options.resource = "../web";
  budget();
  EXPECT_THAT(said(), IsEmpty());
}

}  // namespace

}  // namespace xvm::agent
