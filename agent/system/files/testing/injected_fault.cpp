#include "agent/system/files/testing/injected_fault.hpp"

#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/types.h>
#include <unistd.h>

#include <cerrno>
#include <cstddef>
#include <utility>

namespace xvm::agent {
namespace {

struct Injection {
  SystemCall call = SystemCall::none;
  FaultPlan plan;
  int strikes = 0;
} injection;

template <class R>
R strike(SystemCall call, const std::function<R()>& real) {
  if (injection.call != call) return real();
  ++injection.strikes;
  if (injection.plan.meanwhile) {
    injection.call = SystemCall::none;
    injection.plan.meanwhile();
    return real();
  }
  if (injection.plan.done_all_the_same) (void)real();
  errno = injection.plan.error;
  return static_cast<R>(-1);
}

bool is_folder(int fd) {
  struct stat st {};
  return ::fstat(fd, &st) == 0 && S_ISDIR(st.st_mode);
}

}  // namespace

InjectedFault::InjectedFault(SystemCall call, FaultPlan plan) {
  injection = {call, std::move(plan), 0};
}
InjectedFault::~InjectedFault() { injection.call = SystemCall::none; }
int InjectedFault::strikes() { return injection.strikes; }

// The program's own come before those of libc, also for the libraries that it loads.
extern "C" {
int linkat(int od, const char* o, int nd, const char* n, int flags) noexcept {
  return strike<int>(SystemCall::link, [&] { return ::syscall(SYS_linkat, od, o, nd, n, flags); });
}
int renameat(int od, const char* o, int nd, const char* n) noexcept {
  return strike<int>(SystemCall::rename, [&] { return ::syscall(SYS_renameat, od, o, nd, n); });
}
int fsync(int fd) {
  return strike<int>(is_folder(fd) ? SystemCall::sync_folder : SystemCall::sync_file,
                     [&] { return ::syscall(SYS_fsync, fd); });
}
ssize_t write(int fd, const void* data, std::size_t size) {
  if (injection.call == SystemCall::write && injection.plan.error == 0) {
    ++injection.strikes;
    return ::syscall(SYS_write, fd, data, size > 0 ? 1 : 0);
  }
  return strike<ssize_t>(SystemCall::write, [&] { return ::syscall(SYS_write, fd, data, size); });
}
ssize_t read(int fd, void* data, std::size_t size) {
  return strike<ssize_t>(SystemCall::read, [&] { return ::syscall(SYS_read, fd, data, size); });
}
}

}  // namespace xvm::agent
