#include "agent/guest/control/method_lock.hpp"
#include "agent/guest/control/method_budget.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/system/files/testing/real_folder.hpp"

#include <gmock/gmock.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace {
bool sigkill_is_lost = false;  // as by a process that hangs in the kernel
}  // namespace
// A process that survives SIGKILL cannot be had on demand. The program's own function comes before
// that of libc.
extern "C" int pidfd_send_signal(int pidfd, int signal, siginfo_t* info, unsigned flags) noexcept {
  if (sigkill_is_lost) return 0;
  return static_cast<int>(::syscall(SYS_pidfd_send_signal, pidfd, signal, info, flags));
}

namespace xvm::agent {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class MethodsOfAResource : public RealFolder {
 protected:
  MethodsOfAResource() {
    folder_.create();
    folder_of_db_.create();
  }

  MethodLock take(Method method) { return take_method_lock(folder_, method, time_); }

  // Another process that does `work` and never ends.
  void run_elsewhere(const std::function<NodeLock()>& work) {
    other_.emplace([this, work] {
      const NodeLock held = work();
      put("ready", "");
      while (held.held()) ::pause();
      return 1;
    });
    while (!std::filesystem::exists(path_ + "/ready")) ::usleep(1000);
  }
  void run_elsewhere(Method method) {
    run_elsewhere([this, method] { return take(method).lock; });
  }
  bool other_lives() { return ::waitpid(other_->pid(), nullptr, WNOHANG) == 0; }
  // A holder of the lock that wrote this for a signature.
  void run_signed(const std::string& signature) {
    run_elsewhere([this, signature] {
      NodeLock lock = folder_.take_method_lock(0);
      return lock.sign(signature) ? std::move(lock) : NodeLock();
    });
  }
  std::string lock_file() const { return path_ + "/state/web-rs/method.lock"; }

  LocalFolder folder_{path_ + "/state", "web-rs"};
  LocalFolder folder_of_db_{path_ + "/state", "db-rs"};
  CallTime time_{/*budget_ms=*/6'000};  // bounds of 300 ms
  std::optional<Child> other_;
};

TEST_F(MethodsOfAResource, AStartDoesNotBeginBesideAnotherStart) {
  run_elsewhere(Method::start);
  EXPECT_THAT(take(Method::start).trouble,
              HasSubstr("another operation on this resource is running"));
  EXPECT_TRUE(other_lives());
}

TEST_F(MethodsOfAResource, NobodyButAStopEndsAStart) {
  run_elsewhere(Method::start);
  for (const Method method : {Method::start, Method::reconcile, Method::probe, Method::validate}) {
    take(method);
  }
  EXPECT_TRUE(start_has_not_succeeded(folder_));
  EXPECT_TRUE(other_lives());
}

TEST_F(MethodsOfAResource, AStopEndsTheStartThatStillRuns) {
  run_elsewhere(Method::start);
  const MethodLock stop = take(Method::stop);
  EXPECT_TRUE(stop.lock.held());
  EXPECT_THAT(stop.note, HasSubstr("the start that was still running here (pid"));
  EXPECT_FALSE(other_lives());
}

TEST_F(MethodsOfAResource, AStopEndsTheReconcileThatStillRuns) {
  run_elsewhere(Method::reconcile);
  EXPECT_TRUE(take(Method::stop).lock.held());
}

TEST_F(MethodsOfAResource, ASweepDoesNotPreventAFailover) {
  run_elsewhere(Method::reconcile);
  EXPECT_FALSE(take(Method::reconcile).lock.held());
  EXPECT_TRUE(take(Method::start).lock.held());
}

TEST_F(MethodsOfAResource, AStartDoesNotWaitForASweepToEnd) {
  run_elsewhere([this] {
    NodeLock lock = take(Method::reconcile).lock;
    ::alarm(4);  // ends the sweep within the 5 s that a start would wait for another method
    return lock;
  });
  const MethodLock start = take_method_lock(folder_, Method::start, CallTime());
  EXPECT_TRUE(start.lock.held());
  EXPECT_THAT(start.note, HasSubstr("was killed by this start"));
}

TEST_F(MethodsOfAResource, AStopLeavesAnotherStopAlone) {
  run_elsewhere(Method::stop);
  EXPECT_FALSE(take(Method::stop).lock.held());
  EXPECT_TRUE(other_lives());
}

TEST_F(MethodsOfAResource, AStopLeavesTheStartOfAnotherResourceAlone) {
  run_elsewhere([this] { return take_method_lock(folder_of_db_, Method::start, time_).lock; });
  EXPECT_TRUE(take(Method::stop).lock.held());
  EXPECT_TRUE(other_lives());
}

TEST_F(MethodsOfAResource, AStopEndsNobodyWhoHasNotSigned) {
  run_elsewhere([this] { return folder_.take_method_lock(0); });
  const MethodLock stop = take(Method::stop);
  EXPECT_THAT(stop.trouble, HasSubstr("another operation on this resource is running"));
  EXPECT_THAT(stop.note, IsEmpty());
  EXPECT_TRUE(other_lives());
}

// A pid that another process has by now: the start time is another one.
TEST_F(MethodsOfAResource, AStopEndsNobodyForTheSignatureOfAnotherProcessOfItsPid) {
  run_elsewhere([this] {
    NodeLock lock = folder_.take_method_lock(0);
    Emulator self = *identify(::getpid());
    ++self.start_ticks;
    return lock.sign("start " + self.to_text()) ? std::move(lock) : NodeLock();
  });
  EXPECT_FALSE(take(Method::stop).lock.held());
  EXPECT_TRUE(other_lives());
}

TEST_F(MethodsOfAResource, AStopEndsNobodyOfAnotherPidNamespace) {
  run_elsewhere([this] {
    NodeLock lock = folder_.take_method_lock(0);
    Emulator self = *identify(::getpid());
    self.pid_namespace = "pid:[1]";
    return lock.sign("start " + self.to_text()) ? std::move(lock) : NodeLock();
  });
  EXPECT_FALSE(take(Method::stop).lock.held());
  EXPECT_TRUE(other_lives());
}

// A signature that stayed behind: its writer lives, but the lock is another's.
TEST_F(MethodsOfAResource, AStopEndsNobodyWhoSignedAndDoesNotHoldTheLock) {
  run_elsewhere([this] { return folder_of_db_.take_method_lock(0); });
  NodeLock lock = folder_.take_method_lock(0);
  ASSERT_TRUE(lock.sign("start " + identify(other_->pid())->to_text()));
  EXPECT_FALSE(take(Method::stop).lock.held());
  EXPECT_TRUE(other_lives());
}

TEST_F(MethodsOfAResource, AStopEndsNobodyForASignatureThatCannotBeRead) {
  for (const char* signature : {"start", "start 1", "start -1 2 3 4", "start 1 2 3 4 5", " "}) {
    run_signed(signature);
    EXPECT_FALSE(take(Method::stop).lock.held()) << signature;
    EXPECT_TRUE(other_lives()) << signature;
    other_->kill_and_wait();
    std::filesystem::remove(path_ + "/ready");
  }
}

TEST_F(MethodsOfAResource, AStopDoesNotBeginBesideAStartThatSurvivesSigkill) {
  run_elsewhere(Method::start);
  sigkill_is_lost = true;
  const MethodLock stop = take(Method::stop);
  sigkill_is_lost = false;
  EXPECT_THAT(stop.note, HasSubstr("has not exited"));
  EXPECT_THAT(stop.trouble, HasSubstr("another operation on this resource is running"));
}

// A command of the toolstack, killed in the wrong moment, would leave half a guest.
TEST_F(MethodsOfAResource, AStopLeavesAloneWhatTheStartHasBegun) {
  run_elsewhere([this] {
    NodeLock lock = take(Method::start).lock;
    const pid_t child = ::fork();
    if (child == 0) ::execl("/bin/sleep", "sleep", "1000", nullptr);
    put("child", std::to_string(child));
    return lock;
  });
  EXPECT_TRUE(take(Method::stop).lock.held());
  EXPECT_FALSE(other_lives());
  EXPECT_EQ(::kill(std::stoi(get("child")), SIGKILL), 0);
}

TEST_F(MethodsOfAResource, AStartIsSeenAsLongAsItRuns) {
  EXPECT_FALSE(start_is_running(folder_));
  run_elsewhere(Method::start);
  EXPECT_TRUE(start_is_running(folder_));
  other_->kill_and_wait();
  EXPECT_FALSE(start_is_running(folder_));
}

TEST_F(MethodsOfAResource, AKilledStartHasNotSucceeded) {
  take(Method::start);
  EXPECT_FALSE(start_has_not_succeeded(folder_));
  run_elsewhere(Method::start);
  other_->kill_and_wait();
  EXPECT_TRUE(start_has_not_succeeded(folder_));
}

TEST_F(MethodsOfAResource, AStopIsNoStart) {
  run_elsewhere(Method::stop);
  EXPECT_FALSE(start_has_not_succeeded(folder_));
}

TEST_F(MethodsOfAResource, AStartThatFailedIsSeenUntilTheNextMethod) {
  take(Method::start).leave_failed_start();
  EXPECT_TRUE(start_has_not_succeeded(folder_));
  take(Method::stop);
  EXPECT_FALSE(start_has_not_succeeded(folder_));
}

TEST_F(MethodsOfAResource, AStartThatFailedBeforeTheNodeBootedIsForgotten) {
  Emulator of_old = *identify(::getpid());
  of_old.boot_id = "4f3c";
  EXPECT_TRUE(folder_.take_method_lock(0).leave("start " + of_old.to_text()));
  EXPECT_FALSE(start_has_not_succeeded(folder_));
}

TEST_F(MethodsOfAResource, ALockWithoutAFileIsNotSaidToBeHeldByAnother) {
  std::filesystem::remove_all(path_ + "/state/web-rs");
  EXPECT_THAT(take(Method::stop).trouble,
              AllOf(HasSubstr("cannot acquire the resource lock"), HasSubstr("No such file")));
}

}  // namespace
}  // namespace xvm::agent
