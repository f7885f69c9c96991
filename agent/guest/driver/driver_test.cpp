#include "agent/guest/driver/driver.hpp"
#include "agent/guest/driver/job.hpp"
#include "agent/guest/driver/testing/driver.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <ctime>
#include <map>
#include <thread>
#include <vector>

namespace xvm::agent {

namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

TEST(Mailbox, HandsLettersOutInTheOrderTheyCameIn) {
  Mailbox box;
  for (std::uint64_t i = 1; i <= 3; ++i) box.post({.ticket = i});
  for (std::uint64_t i = 1; i <= 3; ++i) EXPECT_EQ(box.take(Clock::now())->ticket, i);
  EXPECT_FALSE(box.take(Clock::now()));
}

TEST(Mailbox, ReturnsNothingOnceTheDeadlinePassedAndNotBefore) {
  Mailbox box;
  const auto deadline = Clock::now() + milliseconds(30);
  EXPECT_FALSE(box.take(deadline));
  EXPECT_GE(Clock::now(), deadline);
}

TEST(Mailbox, HandsOutALetterThatIsThereEvenAfterTheDeadline) {
  Mailbox box;
  box.post({.ticket = 7});
  EXPECT_EQ(box.take(Clock::now() - seconds(1))->ticket, 7u);
}

TEST(Mailbox, WakesWhoeverWaits) {
  Mailbox box;
  std::thread post([&] {
    std::this_thread::sleep_for(milliseconds(20));
    box.post({.ticket = 7});
  });
  const auto letter = box.take(Clock::now() + seconds(60));
  post.join();
  ASSERT_TRUE(letter);
  EXPECT_EQ(letter->ticket, 7u);
}

TEST(Mailbox, LosesNothingOfManyThreadsAndKeepsTheOrderOfEach) {
  constexpr unsigned threads = 8;
  constexpr std::uint64_t letters = 500;
  auto box = std::make_shared<Mailbox>();
  std::vector<std::thread> posting;
  for (unsigned t = 0; t < threads; ++t) {
    posting.emplace_back([box, t] {
      for (std::uint64_t i = 1; i <= letters; ++i) {
        box->post({.ticket = i, .nudged = static_cast<NodeId>(t)});
      }
    });
  }
  std::map<unsigned, std::uint64_t> last;
  for (std::uint64_t n = 0; n < threads * letters; ++n) {
    const auto letter = box->take(Clock::now() + seconds(60));
    ASSERT_TRUE(letter) << n;
    EXPECT_EQ(letter->ticket, ++last[index(letter->nudged)]);
  }
  for (std::thread& t : posting) t.join();
  EXPECT_FALSE(box->take(Clock::now()));
}

TEST(Mailbox, KeepsOneNudgeOfEachNodeUntilItIsTaken) {
  Mailbox box;
  for (int i = 0; i < 3; ++i) {
    box.post({.nudged = NodeId{0}});
    box.post({.nudged = NodeId{1}});
  }
  EXPECT_EQ(box.take(Clock::now())->nudged, NodeId{0});
  box.post({.nudged = NodeId{0}});
  EXPECT_EQ(box.take(Clock::now())->nudged, NodeId{1});
  EXPECT_EQ(box.take(Clock::now())->nudged, NodeId{0});
  EXPECT_FALSE(box.take(Clock::now()));
}

TEST(Mailbox, OutlivesItsReader) {
  auto box = std::make_shared<Mailbox>();
  std::thread stuck([box] {
    std::this_thread::sleep_for(milliseconds(20));
    box->post({.ticket = 1});
  });
  box.reset();
  stuck.join();  // address sanitizer would speak
}

}  // namespace

// What the loop promises of calls: bounded, unknown when silent, late answers never fed in.

namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

TEST_F(DriverTest, ACallThatDoesNotAnswerInTimeIsToldAsUnknown) {
  on<Observe>([&](const Observe&) { return never(20); });
  const Finish end = run(probe(), unhurried);
  EXPECT_THAT(recorder.heard<Observed>(), ElementsAre(Observed{self, {}}));
  EXPECT_THAT(recorder.given_up, ElementsAre("scripted"));
  EXPECT_EQ(end.reason, Reason::emulator_alive);
}

TEST_F(DriverTest, WhoDidNotAnswerIsWithdrawnWithTheActionThatWasAsked) {
  on<Observe>([&](const Observe&) { return never(20); });
  run(probe(), unhurried);
  EXPECT_THAT(jobs.given_up, ElementsAre(Action{Observe{self}}));
}

TEST_F(DriverTest, ALateAnswerIsLoggedAndNeverFedIn) {
  auto open = std::make_shared<Gate>();
  on<Observe>([&](const Observe& a) -> Turn {
    return {[open, a]() -> Answer {
              open->wait();
              return {Observed{a.node, running}};
            },
            20};
  });
  on<AskWitness>([&](const AskWitness& a) -> Turn {
    return {[open, told = recorder.late_told, a]() -> Answer {
      open->open();
      told->wait();
      return {Witnessed{a.node, Witness::alive}};
    }};
  });
  run(probe(), unhurried);
  EXPECT_THAT(recorder.late_ones, ElementsAre("scripted"));
  EXPECT_THAT(recorder.heard<Observed>(), ElementsAre(Observed{self, {}}));
  EXPECT_TRUE(recorder.nothing_impossible());
}

TEST_F(DriverTest, ACallThatThrowsCountsAsUnknown) {
  on<Observe>([&](const Observe&) -> Turn {
    return {[]() -> Answer { throw std::runtime_error("out of descriptors"); }};
  });
  EXPECT_EQ(run(probe(), unhurried).reason, Reason::emulator_alive);
  EXPECT_THAT(recorder.heard<Observed>(), ElementsAre(Observed{self, {}}));
  EXPECT_THAT(recorder.details, ElementsAre("scripted: out of descriptors"));
}

TEST_F(DriverTest, ACallThatThrowsWhatIsNoExceptionCountsAsUnknownToo) {
  on<Observe>([&](const Observe&) -> Turn { return {[]() -> Answer { throw 42; }}; });
  EXPECT_EQ(run(probe(), unhurried).reason, Reason::emulator_alive);
}

TEST_F(DriverTest, WhatACallSaidBesidesIsRecorded) {
  on<Observe>([&](const Observe& a) { return answer(Observed{a.node, running}, "by the way"); });
  EXPECT_EQ(run(probe(), unhurried).reason, Reason::healthy);
  EXPECT_THAT(recorder.details, ElementsAre("scripted: by the way"));
}

TEST_F(DriverTest, TheEndDoesNotWaitForAThreadThatIsStuck) {
  on<SendShutdown>([&](const SendShutdown&) {
    guest->set(off);
    guest->nudge();
    return never(3'600'000);
  });
  const auto began = Clock::now();
  EXPECT_EQ(run(stop(), unhurried).reason, Reason::stopped);
  EXPECT_LT(Clock::now() - began, std::chrono::seconds(30));
  EXPECT_THAT(recorder.given_up, IsEmpty());
}

TEST_F(DriverTest, CountsTheBudgetFromTheRealStartOfTheMethod) {
  on<ReadFacts>([&](const ReadFacts&) { return never(3'600'000); });
  const auto began = Clock::now() - std::chrono::hours(1);
  const Finish end = Driver(stop(), jobs, {.budget_ms = 600'000}, recorder, began).run();
  EXPECT_EQ(end, (Finish{Result::failed, Reason::unsettled, self}));
  EXPECT_THAT(recorder.details, Contains(HasSubstr("unsettled")));
}

// A stop that switches the guest to a second node; claims are what was linked last.
class SwitchOfAGuest : public DriverTest {
 protected:
  static constexpr NodeId target{1};

  SwitchOfAGuest() {
    on<ReadFacts>([](const ReadFacts&) {
      Facts facts{.readable = true,
                  .on_off = OnOffSwitch::enabled,
                  .rg_state = RgState::pending_offline,
                  .targets = TargetNodes::one,
                  .target = target};
      facts.members = NodeSet::first(2);
      return answer(FactsRead{facts});
    });
    on<ReadClaim>([this](const ReadClaim&) {
      return answer(ClaimRead{StoreOutcome::ok, newest_});
    });
    on<LinkClaim>([this](const LinkClaim& a) {
      newest_ = a.next;
      return answer(ClaimLinked{LinkOutcome::won, a.next});
    });
    on<CheckTarget>([](const CheckTarget& a) { return answer(TargetChecked{a.target, {}}); });
    on<Observe>([](const Observe& a) -> std::optional<Turn> {
      if (a.node != target) return std::nullopt;
      return answer(Observed{target, {.activity = Activity::inactive}});
    });
  }
  static Setting live_switch() {
    Setting s = stop();
    s.nodes = NodeSet::first(2);
    s.failover = FailoverType::migrate_live;
    return s;
  }
  Claim newest_{1, ClaimState::held, self, NodeId::none, false};
};

TEST_F(SwitchOfAGuest, IsAbortedOnTheEventThatTheGuestCrashedInMidCopy) {
  const auto aborted = std::make_shared<Gate>();
  on<StartMigration>([this, aborted](const StartMigration&) -> Turn {
    return {[g = guest, aborted] {
      g->set({.activity = Activity::crashed, .defined = true});
      g->nudge();
      aborted->wait();
      return Answer{Migrated{CallOutcome::unknown}};
    }};
  });
  on<AbortJob>([aborted](const AbortJob&) {
    aborted->open();
    return answer(JobAborted{CallOutcome::ok});
  });
  EXPECT_EQ(run(live_switch(), unhurried).reason, Reason::stopped);
  EXPECT_THAT(recorder.asked<AbortJob>(), ElementsAre(AbortJob{self}));
  EXPECT_TRUE(recorder.nothing_impossible());
}

class DebtOfAStop : public DriverTest {
 protected:
  DebtOfAStop() {
    guest->admin_is_away = true;
    guest->set(off);
  }
};

TEST_F(DebtOfAStop, IsWrittenBeforeTheEnd) {
  auto written = std::make_shared<std::atomic<bool>>(false);
  on<RecordDebt>([&](const RecordDebt&) -> Turn {
    return {[written]() -> Answer {
      std::this_thread::sleep_for(std::chrono::milliseconds(100));
      *written = true;
      return {};
    }};
  });
  EXPECT_EQ(run(stop(), unhurried).reason, Reason::stopped);
  EXPECT_THAT(recorder.asked<RecordDebt>(), ElementsAre(RecordDebt{Debt::release, self}));
  EXPECT_TRUE(*written);
}

TEST_F(DebtOfAStop, DoesNotHoldTheEndUpWhenItCannotBeWritten) {
  on<RecordDebt>([&](const RecordDebt&) { return never(50); });
  EXPECT_EQ(run(stop(), unhurried).reason, Reason::stopped);
  EXPECT_THAT(recorder.given_up, ElementsAre("scripted"));
}

double cpu_seconds() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
  return static_cast<double>(now.tv_sec) + static_cast<double>(now.tv_nsec) / 1e9;
}

TEST_F(DebtOfAStop, IsWaitedForWithoutTurningIdly) {
  on<RecordDebt>([&](const RecordDebt&) { return never(3'600'000); });
  const double before = cpu_seconds();
  // The time for calls is over before the debt is: 3 s are left, the last one for notes alone.
  const auto began = Clock::now() - std::chrono::hours(1);
  Driver(stop(), jobs, {.budget_ms = 3'604'000}, recorder, began).run();
  EXPECT_GE(Clock::now() - began, std::chrono::milliseconds(3'603'000));
  EXPECT_THAT(recorder.given_up, ElementsAre("scripted"));
  EXPECT_LT(cpu_seconds() - before, 0.5);
}

}  // namespace

}  // namespace xvm::agent
