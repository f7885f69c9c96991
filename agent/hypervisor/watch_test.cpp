#include "agent/hypervisor/watch.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/testing/contract.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include <condition_variable>
#include <csignal>
#include <mutex>
#include <thread>
#include <vector>

namespace xvm::agent {

namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

// All connections of a process to test:///default share one node.
struct Listening : ::testing::Test {
  Listening() {
    node.define();
    node.act(Verb::create);
    // The events of that are delivered later, to whoever listens by then.
    Listener earlier("test:///default", node.key, true);
    while (earlier.hear(Clock::now() + 100ms)) {
    }
  }
  // All connections of the test driver also share one queue of events.
  ~Listening() override {
    std::this_thread::sleep_for(100ms);
    node.clear();
  }
  NodeBehindLibvirt node{"test:///default", TestDriverNode::definition()};
};

TEST_F(Listening, HearsNothingOfAGuestThatRunsOn) {
  Listener ears("test:///default", node.key, true);
  EXPECT_FALSE(ears.hear(Clock::now() + 300ms));
}

TEST_F(Listening, HearsThatTheGuestIsPausedAndGoesOn) {
  Listener ears("test:///default", node.key, true);
  EXPECT_FALSE(ears.hear(Clock::now() + 300ms));
  node.suspend();
  EXPECT_TRUE(ears.hear(Clock::now() + 10s));
  EXPECT_FALSE(ears.hear(Clock::now() + 100ms)) << "once";
  node.act(Verb::resume);
  EXPECT_TRUE(ears.hear(Clock::now() + 10s));
}

// Between the look and the first moment of listening.
TEST_F(Listening, HearsWhatHappenedBefore) {
  node.suspend();
  Listener ears("test:///default", node.key, true);
  EXPECT_TRUE(ears.hear(Clock::now() + 10s));
}

TEST_F(Listening, TakesWhatTheLastLookFoundForNoNews) {
  node.suspend();
  Listener ears("test:///default", node.key, false);
  EXPECT_FALSE(ears.hear(Clock::now() + 300ms));
}

// Looks like QEMU to who reads its arguments.
struct Lookalike {
  Lookalike() {
    pid = ::fork();
    if (pid == 0) {
      ::execl("/bin/sh", "sh", "-c", "kill -STOP $$", "qemu", "-uuid", uuid.c_str(), nullptr);
      ::_exit(127);
    }
    wait_for_exec();
  }
  Lookalike(const Lookalike&) = delete;
  Lookalike& operator=(const Lookalike&) = delete;
  ~Lookalike() { end(); }
  void end() {
    if (pid > 0) ::kill(pid, SIGKILL), ::waitpid(pid, nullptr, 0);
    pid = -1;
  }
  // In the middle of exec a process has no words at all.
  void wait_for_exec() const {
    const std::string path = fmt::format("/proc/{}/cmdline", pid);
    while (read_proc_file(path).value_or("").find(uuid) == std::string::npos) ::usleep(1'000);
  }
  const std::string uuid = fmt::format("33333333-2222-4333-8444-{:012x}", ::getpid());
  pid_t pid = -1;
};

// Nobody listens at that port of this host.
TEST(SilentLibvirt, IsNoNewsOfItsGuest) {
  const Lookalike emulator;
  Listener ears("qemu+tcp://127.0.0.1:1/system", {emulator.uuid, "web"}, true);
  EXPECT_FALSE(ears.hear(Clock::now() + 500ms));
}

TEST(SilentLibvirt, DoesNotHideTheEndOfTheEmulator) {
  Lookalike emulator;
  Listener ears("qemu+tcp://127.0.0.1:1/system", {emulator.uuid, "web"}, true);
  std::thread killer([&] { std::this_thread::sleep_for(200ms), ::kill(emulator.pid, SIGKILL); });
  const auto began = Clock::now();
  EXPECT_TRUE(ears.hear(began + 20s));
  EXPECT_LT(Clock::now() - began, 5s);
  killer.join();
  emulator.end();
  // Whoever asked libvirt meanwhile and was told that the guest runs asks again soon.
  EXPECT_TRUE(ears.hear(Clock::now() + 20s));
  EXPECT_LT(Clock::now() - began, 10s);
}

// All connections of a process to test:///default share one node.
struct Watched : ::testing::Test {
  NodeBehindLibvirt node{"test:///default", TestDriverNode::definition()};
  std::mutex mutex;
  std::condition_variable arrived;
  std::vector<News> news;

  // All connections of the test driver also share one queue of events, which now and then loses one
  // when a watch comes just as another goes. Real daemons have a queue for each connection.
  ~Watched() override {
    std::this_thread::sleep_for(100ms);
    node.clear();
  }

  std::unique_ptr<Watch> watch(std::chrono::milliseconds audit, const std::string& uri = "") {
    WatchOrder order{{uri.empty() ? "test:///default" : uri}, node.key, audit, 20ms};
    return std::make_unique<Watch>(order, [this](const News& n) {
      const std::scoped_lock lock(mutex);
      news.push_back(n);
      arrived.notify_all();
    });
  }
  // The news number `count`, or a failure after 10 s.
  News wait_for(std::size_t count) {
    std::unique_lock lock(mutex);
    const bool came = arrived.wait_for(lock, 10s, [&] { return news.size() >= count; });
    EXPECT_TRUE(came) << "only " << news.size() << " of " << count;
    return came ? news[count - 1] : News{};
  }
};

TEST_F(Watched, FirstLookIsTold) {
  const auto w = watch(1h);
  const News first = wait_for(1);
  EXPECT_EQ(first.cause, Cause::connected);
  EXPECT_EQ(first.looked.seen, (Observation{.activity = Activity::inactive}));
}

TEST_F(Watched, EventTellsOfAChangeLongBeforeTheAudit) {
  node.define();
  const auto w = watch(1h);
  EXPECT_EQ(wait_for(1).looked.seen,
            (Observation{.activity = Activity::inactive, .defined = true}));
  EXPECT_EQ(node.act(Verb::create), CallOutcome::ok) << node.detail;
  EXPECT_EQ(wait_for(2).cause, Cause::event);
  EXPECT_EQ(wait_for(2).looked.seen, (Observation{.activity = Activity::running, .defined = true}));
  node.suspend();
  EXPECT_EQ(wait_for(3).looked.seen.activity, Activity::paused);
}

TEST_F(Watched, AuditAloneTellsNothingWhenNothingChanged) {
  const auto w = watch(5ms);
  wait_for(1);
  std::this_thread::sleep_for(100ms);
  const std::scoped_lock lock(mutex);
  EXPECT_EQ(news.size(), 1U);
}

TEST_F(Watched, EventOfAnotherDomainTellsNothing) {
  const auto w = watch(1h);
  wait_for(1);
  const DomainHandle other(virDomainLookupByName(node.raw(), "test"));
  ASSERT_EQ(virDomainSuspend(other.get()), 0);
  ASSERT_EQ(virDomainResume(other.get()), 0);
  node.define();
  EXPECT_EQ(wait_for(2).looked.seen,
            (Observation{.activity = Activity::inactive, .defined = true}));
}

TEST_F(Watched, DaemonThatCannotBeReachedIsToldOnceAsUnknown) {
  const auto w = watch(1h, "qemu+tcp://127.0.0.1:1/system");
  const News first = wait_for(1);
  EXPECT_EQ(first.cause, Cause::lost);
  EXPECT_EQ(first.looked.seen, Observation{});
  std::this_thread::sleep_for(100ms);
  const std::scoped_lock lock(mutex);
  EXPECT_EQ(news.size(), 1U);
}

TEST_F(Watched, NothingIsToldAfterStop) {
  node.define();
  const auto w = watch(5ms);
  wait_for(1);
  w->stop();
  node.act(Verb::create);
  std::this_thread::sleep_for(100ms);
  const std::scoped_lock lock(mutex);
  EXPECT_EQ(news.size(), 1U);
}

}  // namespace

}  // namespace xvm::agent
