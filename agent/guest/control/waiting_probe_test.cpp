#include "agent/guest/control/waiting_probe.hpp"
#include "agent/guest/driver/driver.hpp"
#include "agent/guest/driver/job.hpp"
#include "agent/guest/driver/node_state.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include "agent/guest/control/job_lease.hpp"

#include <algorithm>
#include <vector>

namespace xvm::agent {

namespace {

MonitorTurn turn_at(std::uint64_t at_ms) {
  return {.caller = "1234 5 boot pid:[1]",
          .interval_ms = 10'000,
          .at = {"boot", at_ms},
          .result = Result::success,
          .reason = Reason::healthy};
}

TEST(MonitorTurns, FollowWhenTheIntervalIsOver) {
  const MonitorTurn last = turn_at(50'000);
  EXPECT_TRUE(follows(turn_at(60'000), last));
  EXPECT_TRUE(follows(turn_at(59'750), last)) << "GLib groups its timers";
  EXPECT_TRUE(follows(turn_at(61'900), last)) << "the node is busy";
}

// The cluster orders the monitor anew and waits for its answer.
TEST(MonitorTurns, DoNotFollowWhenTheMonitorWasOrderedAnew) {
  const MonitorTurn last = turn_at(50'000);
  EXPECT_FALSE(follows(turn_at(50'400), last));
  EXPECT_FALSE(follows(turn_at(90'000), last));
  EXPECT_FALSE(follows(turn_at(40'000), last));
  MonitorTurn other = turn_at(60'000);
  other.interval_ms = 5'000;
  EXPECT_FALSE(follows(other, last));
  other = turn_at(60'000);
  other.caller = "1234 6 boot pid:[1]";
  EXPECT_FALSE(follows(other, last)) << "Pacemaker was restarted";
  other = turn_at(60'000);
  other.at.boot = "next";
  EXPECT_FALSE(follows(other, last));
}

TEST(MonitorTurns, FollowWheneverTheIntervalIsNotTold) {
  MonitorTurn last = turn_at(50'000);
  last.interval_ms = 0;
  MonitorTurn now = turn_at(500'000);
  now.interval_ms = 0;
  EXPECT_TRUE(follows(now, last));
}

struct TurnNote : RealFolder {
  LocalFolder folder{path_, "r"};
};

TEST_F(TurnNote, IsThereOnce) {
  EXPECT_FALSE(take_turn(folder));
  ASSERT_TRUE(folder.create());
  leave_turn(folder, turn_at(7));
  EXPECT_EQ(take_turn(folder), turn_at(7));
  EXPECT_FALSE(take_turn(folder));
}

TEST_F(TurnNote, ThatWasCutShortIsNone) {
  ASSERT_TRUE(folder.create());
  leave_turn(folder, turn_at(7));
  std::filesystem::resize_file(folder.path() + "/last-monitor", 40);
  EXPECT_FALSE(take_turn(folder));
}

using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::Ge;
using testing::Le;
using testing::SizeIs;

// A monitor of Pacemaker every 10 s. Its probes are answered from a list, and what it would hear
// comes at once or when the wait is over.
struct WaitingProbe : RealFolder {
  WaitingProbe() {
    options.state_folder = path_;
    options.resource = "r";
    options.budget_ms = call.budget_ms = 3'000;
    call.turn = {.caller = "executor", .interval_ms = 2'000, .at = stamp_now()};
    EXPECT_TRUE(folder.create());
    config.wait_for_events = true;
  }

  void monitored_before(Result result = Result::success, Reason reason = Reason::healthy) {
    MonitorTurn last = call.turn;
    last.at.at_ms -= last.interval_ms;
    last.result = result;
    last.reason = reason;
    leave_turn(folder, last);
  }

  Finish monitor() {
    const Probe probe = [this](const Options& o) {
      asked.push_back(o);
      call.began -= look_takes;
      const Finish f = answers[std::min(asked.size(), answers.size()) - 1];
      CallResult r{.finish = f};
      const auto resource = std::make_shared<Resource>();
      resource->config = config;
      r.resource = resource;
      return r;
    };
    const MakeEars make_ears = [this](const Resource&, bool executes) {
      heard_from.push_back(executes);
      return [this](Clock::time_point until) {
        if (events-- > 0) return true;
        waited_until.push_back(until - call.began);
        call.began -= until - Clock::now();  // the time passes
        return false;
      };
    };
    return probe_and_wait(options, call, probe, make_ears).finish;
  }

  static constexpr Finish well{Result::success, Reason::healthy, NodeId::none};
  static constexpr Finish off{Result::not_running, Reason::shut_off, NodeId::none};
  static constexpr Finish paused{Result::degraded, Reason::healthy_paused, NodeId::none};

  Options options;
  MonitorCall call;
  Config config;
  LocalFolder folder{path_, "r"};
  std::vector<Finish> answers{well};
  int events = 0;
  Clock::duration look_takes{};

  std::vector<Options> asked;
  std::vector<bool> heard_from;
  std::vector<Clock::duration> waited_until;
};

TEST_F(WaitingProbe, AnswersAtOnceWhenItIsTheFirst) {
  EXPECT_EQ(monitor(), well);
  EXPECT_THAT(heard_from, SizeIs(0));
  EXPECT_TRUE(take_turn(folder)) << "the next one is not the first";
}

TEST_F(WaitingProbe, LooksAgainWithinASecondOfTheEndOfALease) {
  constexpr Finish vouched{Result::success, Reason::method_running, NodeId::none};
  options.budget_ms = call.budget_ms = 30'000;
  call.turn.interval_ms = 1'000;
  monitored_before();
  answers = {vouched, off};
  EXPECT_EQ(monitor(), off);
  EXPECT_THAT(heard_from, SizeIs(0));
}

TEST_F(WaitingProbe, AsksNoHypervisorWhileItsLeaseStands) {
  constexpr Finish vouched{Result::success, Reason::method_running, NodeId::none};
  options.budget_ms = call.budget_ms = 4'500;
  call.turn.interval_ms = 1'000;
  monitored_before();
  ASSERT_EQ(JobLease(folder).begin("n2"), "");
  events = 3;
  answers = {well, vouched, off};
  EXPECT_EQ(monitor(), vouched);
  EXPECT_THAT(asked, SizeIs(2));
}

TEST_F(WaitingProbe, ListensUntilShortlyBeforeItsTimeout) {
  monitored_before();
  EXPECT_EQ(monitor(), well);
  EXPECT_THAT(heard_from, ElementsAre(true));
  ASSERT_THAT(waited_until, SizeIs(1));
  EXPECT_EQ(waited_until[0], milliseconds(1'000));
  EXPECT_THAT(asked, SizeIs(1));
}

TEST_F(WaitingProbe, AnswersWhatAnEventMeans) {
  monitored_before();
  events = 1;
  answers = {well, off};
  EXPECT_EQ(monitor(), off);
  EXPECT_FALSE(take_turn(folder)) << "the cluster will act, and wait for the next";
}

TEST_F(WaitingProbe, GoesOnAfterAnEventThatMeansNothing) {
  monitored_before();
  events = 2;
  EXPECT_EQ(monitor(), well);
  EXPECT_THAT(asked, SizeIs(3));
  EXPECT_THAT(waited_until, SizeIs(1));
}

TEST_F(WaitingProbe, TellsAtOnceWhatChangedBetweenTwoMonitors) {
  monitored_before();
  answers = {paused};
  EXPECT_EQ(monitor(), paused);
  EXPECT_THAT(heard_from, SizeIs(0));
}

TEST_F(WaitingProbe, ListensToAPausedGuestForItsRecovery) {
  monitored_before(Result::degraded, Reason::healthy_paused);
  events = 1;
  answers = {paused, well};
  EXPECT_EQ(monitor(), well);
  EXPECT_THAT(heard_from, ElementsAre(false));
}

TEST_F(WaitingProbe, DoesNotWaitForAFault) {
  monitored_before();
  answers = {off};
  EXPECT_EQ(monitor(), off);
  EXPECT_THAT(heard_from, SizeIs(0));
}

TEST_F(WaitingProbe, PollsWhereItIsToldTo) {
  config.wait_for_events = false;
  monitored_before();
  EXPECT_EQ(monitor(), well);
  EXPECT_THAT(heard_from, SizeIs(0));
  EXPECT_FALSE(take_turn(folder));
}

TEST_F(WaitingProbe, LooksByItselfOnceInAnInterval) {
  options.budget_ms = call.budget_ms = 30'000;
  call.turn.interval_ms = 10'000;
  monitored_before();
  EXPECT_EQ(monitor(), well);
  EXPECT_THAT(asked, SizeIs(3));
  ASSERT_THAT(waited_until, SizeIs(3));
  EXPECT_EQ(waited_until.back(), milliseconds(24'000));
  EXPECT_THAT(asked.back().budget_ms, testing::AllOf(Ge(9'000), Le(9'800)))
      << "what is left of the timeout";
}

// A plugin is asked as often as without the wait, and never with less time than it may need.
TEST_F(WaitingProbe, ReturnsWhereTheNextMonitorRunsThePluginSooner) {
  config.plugin_probe = "/bin/true";
  options.budget_ms = call.budget_ms = 30'000;
  call.turn.interval_ms = 10'000;
  monitored_before();
  EXPECT_EQ(monitor(), well);
  EXPECT_THAT(waited_until, SizeIs(0));
  options.budget_ms = call.budget_ms = 60'000;
  call.began = Clock::now();
  asked.clear();
  monitored_before();
  EXPECT_EQ(monitor(), well);
  EXPECT_THAT(asked, SizeIs(4)) << "at 0, 10, 20 and 30 s";
}

// An event costs the time of a look, and the plugin's of it.
TEST_F(WaitingProbe, NeverBeginsAPluginThatCouldNotEnd) {
  config.plugin_probe = "/bin/true";
  options.budget_ms = call.budget_ms = 60'000;
  call.turn.interval_ms = 10'000;
  monitored_before();
  events = 1;
  look_takes = milliseconds(18'000);
  EXPECT_EQ(monitor(), well);
  for (const Options& o : asked) EXPECT_GE(o.budget_ms, 24'500);
}

// Who asks every second wants to hear at once, and no plugin every second.
TEST_F(WaitingProbe, ListensOnWithoutThePluginWhenTheNextMonitorComesAtOnce) {
  config.plugin_probe = "/bin/true";
  options.budget_ms = call.budget_ms = 30'000;
  call.turn.interval_ms = 1'000;
  monitored_before();
  events = 1;
  EXPECT_EQ(monitor(), well);
  ASSERT_THAT(waited_until, SizeIs(1));
  EXPECT_EQ(waited_until[0], milliseconds(24'000));
  ASSERT_THAT(asked, SizeIs(2));
  EXPECT_FALSE(asked[0].without_plugin);
  EXPECT_FALSE(asked[1].without_plugin) << "it came at once: 30 s are left";
  call.began = Clock::now();
  asked.clear();
  events = 1;
  look_takes = milliseconds(6'000);
  monitored_before();
  EXPECT_EQ(monitor(), well);
  ASSERT_THAT(asked, SizeIs(2));
  EXPECT_TRUE(asked[1].without_plugin) << "24 s are left, it may need 25";
}

}  // namespace

}  // namespace xvm::agent
