#include "agent/hypervisor/watched_migration.hpp"
#include "agent/hypervisor/emulator.hpp"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/eventfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <filesystem>
#include <future>
#include <mutex>
#include <optional>
#include <thread>

namespace xvm::agent {

namespace {

constexpr std::uint64_t mib = std::uint64_t{1} << 20;

MigrationProgress remaining(std::uint64_t left_mib) {
  return {.known = true, .total_bytes = 1000 * mib, .remaining_bytes = left_mib * mib};
}

MigrationProgress in_pass(std::uint32_t iteration, std::uint32_t slowed_percent) {
  MigrationProgress progress = remaining(800);
  progress.iteration = iteration;
  progress.slowed_percent = slowed_percent;
  return progress;
}

TEST(ProgressText, SaysWhatPeopleWantToKnow) {
  MigrationProgress progress = remaining(430);
  progress.iteration = 2;
  progress.bytes_per_s = 118 * mib;
  EXPECT_EQ(text_of(progress),
            "57% of 1000 MiB transferred, 430 MiB remaining, iteration 2, 118 MiB/s");
  progress.slowed_percent = 20;
  EXPECT_EQ(text_of(progress),
            "57% of 1000 MiB transferred, 430 MiB remaining, iteration 2, 118 MiB/s, vCPUs "
            "throttled by 20%");
  progress.slowed_percent = 0;
  progress.pause_ms = 80;
  EXPECT_EQ(text_of(progress),
            "57% of 1000 MiB transferred, 430 MiB remaining, iteration 2, 118 MiB/s, expected "
            "downtime 80 ms");
}

TEST(ProgressText, HasTheTimeLeftOfALongCopy) {
  MigrationProgress progress = remaining(600);
  progress.bytes_per_s = 20 * mib;
  EXPECT_THAT(text_of(progress), testing::EndsWith("20 MiB/s, about 30 s left"));
  progress.bytes_per_s = mib;
  EXPECT_THAT(text_of(progress), testing::EndsWith("about 10 min left"));
}

TEST(ProgressText, LeavesOutWhatTheHypervisorDoesNotSay) {
  EXPECT_EQ(text_of(remaining(1000)), "0% of 1000 MiB transferred, 1000 MiB remaining");
  EXPECT_EQ(text_of(MigrationProgress{}), "progress unknown");
}

TEST(ProgressText, GivesNoPercentageOfNothing) {
  EXPECT_EQ(text_of({.known = true}), "no transfer reported yet");
  EXPECT_EQ(text_of({.known = true, .remaining_bytes = 5 * mib}), "no transfer reported yet");
}

using std::chrono::milliseconds;
using ::testing::HasSubstr;

// A copy of 100 MiB that never ends by itself, unless it is told when.
struct Copy {
  std::atomic<std::uint64_t> remaining_mib = 100;
  std::atomic<bool> shrinks = false;
  std::promise<Called> end;
  std::atomic<int> aborts = 0;
  std::mutex mutex;
  std::string said;

  WatchedMigration functions() {
    return {.migrate = [this] { return end.get_future().get(); },
            .look =
                [this] {
                  if (shrinks) --remaining_mib;
                  return MigrationProgress{.known = true,
                                           .total_bytes = std::uint64_t{100} << 20,
                                           .remaining_bytes = remaining_mib << 20};
                },
            .abort = [this]() -> Called {
              ++aborts;
              end.set_value({CallOutcome::unknown, "libvirt 78/10: canceled"});
              return {CallOutcome::ok, {}};
            },
            .say =
                [this](const std::string& line) {
                  const std::scoped_lock lock(mutex);
                  said += line + "\n";
                }};
  }
};

constexpr WatchSettings quick{.stall = {.stall_ms = 60}, .look_every_ms = 5, .say_every_ms = 20};
constexpr WatchSettings talkative{.stall = quick.stall, .look_every_ms = 5, .say_every_ms = 0};

TEST(WatchedMigration, IsAbortedOnceWhenItStalls) {
  Copy copy;
  const Called end = run_watched(copy.functions(), quick);
  EXPECT_EQ(copy.aborts, 1);
  EXPECT_EQ(end.outcome, CallOutcome::unknown);
  EXPECT_THAT(end.detail, HasSubstr("aborted: no progress for 60 ms: 0% of 100 MiB transferred"));
  EXPECT_THAT(end.detail, HasSubstr("libvirt 78/10: canceled"));
}

TEST(WatchedMigration, IsAbortedAtItsLimitAlthoughItMoves) {
  Copy copy;
  copy.shrinks = true;
  WatchSettings settings = quick;
  settings.limit_ms = 50;
  EXPECT_THAT(run_watched(copy.functions(), settings).detail, HasSubstr("aborted after 50 ms"));
  EXPECT_EQ(copy.aborts, 1);
}

TEST(WatchedMigration, IsAbortedForAnObjectionAlthoughItMoves) {
  Copy copy;
  copy.shrinks = true;
  WatchedMigration functions = copy.functions();
  functions.objection = [] { return "the host shuts down"; };
  WatchSettings settings = quick;
  settings.ask_every_ms = 10;
  EXPECT_THAT(run_watched(functions, settings).detail, HasSubstr("aborted: the host shuts down"));
  EXPECT_EQ(copy.aborts, 1);
}

TEST(WatchedMigration, GetsMoreDowntimeWithItsPassesAndAsTheGuestIsSlowedDown) {
  struct Step {
    std::uint32_t pass;
    std::uint32_t percent;
    std::vector<std::uint32_t> allowed_ms;
  };
  for (const Step& step : {Step{3, 0, {}}, Step{8, 0, {200}}, Step{12, 0, {300}},
                           Step{3, 20, {300}}, Step{30, 70, {1'000}}, Step{30, 99, {5'000}}}) {
    Copy copy;
    std::vector<std::uint32_t> allowed_ms;
    WatchedMigration functions = copy.functions();
    functions.look = [=] { return in_pass(step.pass, step.percent); };
    functions.allow_pause = [&](std::uint32_t ms) {
      allowed_ms.push_back(ms);
      return Called{CallOutcome::ok, {}};
    };
    run_watched(functions, quick);
    EXPECT_EQ(allowed_ms, step.allowed_ms);
  }
}

TEST(WatchedMigration, ThatNeverBeganNamesWhatDoesThat) {
  Copy copy;
  WatchedMigration functions = copy.functions();
  functions.look = [] { return MigrationProgress{}; };
  WatchSettings settings = quick;
  settings.limit_ms = 50;
  EXPECT_THAT(run_watched(functions, settings).detail,
              HasSubstr("never started: check that no firewall"));
}

TEST(WatchedMigration, WaitsForTheTargetsPreparationUntilTheTimeout) {
  Copy copy;
  WatchedMigration functions = copy.functions();
  functions.look = [] { return MigrationProgress{.known = true}; };
  WatchSettings settings = quick;
  settings.limit_ms = 50;
  settings.timeout_ms = 300;
  EXPECT_THAT(run_watched(functions, settings).detail,
              HasSubstr("aborted after 300 ms: no transfer reported yet; the transfer never"));
}

TEST(WatchedMigration, TellsItsProgress) {
  Copy copy;
  run_watched(copy.functions(), talkative);
  const std::scoped_lock lock(copy.mutex);
  EXPECT_THAT(copy.said, HasSubstr("migration: 0% of 100 MiB transferred, 100 MiB remaining"));
}

TEST(WatchedMigration, ThatEndsByItselfIsNotAborted) {
  Copy copy;
  copy.end.set_value({CallOutcome::ok, {}});
  const Called end = run_watched(copy.functions(), {.stall = {}, .look_every_ms = 3'600'000});
  EXPECT_EQ(end.outcome, CallOutcome::ok);
  EXPECT_EQ(end.detail, "");
  EXPECT_EQ(copy.aborts, 0);
}

TEST(WatchedMigration, NeitherWaitsForALookThatHangsNorActsOnItsLateAnswer) {
  Copy copy;
  std::promise<void> looking, release;
  // Broken when the looking thread, which holds it last, has ended.
  auto alive = std::make_shared<std::promise<void>>();
  const std::future<void> ended = alive->get_future();
  WatchedMigration functions = copy.functions();
  functions.look = [&, alive = std::move(alive)] {
    looking.set_value();
    release.get_future().wait();
    return MigrationProgress{.known = true, .slowed_percent = 99};
  };
  functions.migrate = [&]() -> Called {
    looking.get_future().wait();
    return {CallOutcome::ok, {}};
  };
  int pauses_allowed = 0;
  functions.allow_pause = [&](std::uint32_t) -> Called {
    ++pauses_allowed;
    return {CallOutcome::ok, {}};
  };
  EXPECT_EQ(run_watched(functions, talkative).outcome, CallOutcome::ok);
  functions = {};
  release.set_value();
  ended.wait();
  EXPECT_EQ(pauses_allowed, 0);
  EXPECT_EQ(copy.said, "");
}

// A process in the place of the emulator, and a migration whose call returns when it is told to.
struct Leaving {
  std::promise<Called> returns;
  std::shared_ptr<std::atomic<bool>> clears_up = std::make_shared<std::atomic<bool>>(false);
  pid_t emulator = ::fork();
  Leaving() {
    if (emulator != 0) return;
    ::pause();
    _exit(0);
  }
  ~Leaving() { end_emulator_now(); }
  void end_emulator_now() {
    if (emulator <= 0) return;
    ::kill(emulator, SIGKILL);
    ::waitpid(std::exchange(emulator, 0), nullptr, 0);
  }
  std::future<Called> depart(bool has_arrived) {
    auto call = std::make_shared<std::future<Called>>(returns.get_future());
    const Departure departure{.migrate = [call] { return call->get(); },
                              .has_arrived = [has_arrived] { return has_arrived; },
                              .clears_up = clears_up};
    const int watched = watch_emulator(*identify(emulator));
    return std::async(std::launch::async, [departure, watched] {
      return await_departure(departure, Descriptor(watched));
    });
  }
};

constexpr auto soon = std::chrono::seconds(10);

TEST(Departure, IsOverWithTheEmulatorOnceTheGuestHasArrived) {
  Leaving guest;
  auto end = guest.depart(true);
  EXPECT_EQ(end.wait_for(std::chrono::milliseconds(50)), std::future_status::timeout);
  guest.end_emulator_now();
  ASSERT_EQ(end.wait_for(soon), std::future_status::ready);
  EXPECT_EQ(end.get().outcome, CallOutcome::ok);
  EXPECT_TRUE(*guest.clears_up);
  guest.returns.set_value({CallOutcome::ok, {}});
  for (int i = 0; i < 1'000 && *guest.clears_up; ++i) ::usleep(5'000);
  EXPECT_FALSE(*guest.clears_up);
}

TEST(Departure, IsOverWithTheEmulatorsLastWordsWhileItsProcessLives) {
  Leaving guest;
  const auto call = guest.returns.get_future().share();
  const int log = ::eventfd(1, EFD_CLOEXEC);
  const Called end =
      await_departure({.migrate = [call] { return call.get(); },
                       .has_arrived = [] { return true; },
                       .clears_up = guest.clears_up,
                       .is_terminating = [] { return true; }},
                      Descriptor(watch_emulator(*identify(guest.emulator))), Descriptor(log));
  EXPECT_NE(::fcntl(log, F_GETFD), -1) << "closing it would prolong the downtime";
  EXPECT_EQ(end.outcome, CallOutcome::ok);
  EXPECT_TRUE(*guest.clears_up);
  guest.returns.set_value({CallOutcome::ok, {}});
}

TEST(Departure, OfAGuestThatDiedOnTheWayIsWhatTheCallSays) {
  Leaving guest;
  auto end = guest.depart(false);
  guest.end_emulator_now();
  EXPECT_EQ(end.wait_for(std::chrono::milliseconds(50)), std::future_status::timeout);
  guest.returns.set_value({CallOutcome::unknown, "it died"});
  EXPECT_EQ(end.get().detail, "it died");
}

TEST(Departure, ThatFailsWhileTheEmulatorRunsOnIsWhatTheCallSays) {
  Leaving guest;
  auto end = guest.depart(true);
  guest.returns.set_value({CallOutcome::refused, "no route"});
  EXPECT_EQ(end.get().outcome, CallOutcome::refused);
  EXPECT_FALSE(*guest.clears_up);
}

}  // namespace
}  // namespace xvm::agent
