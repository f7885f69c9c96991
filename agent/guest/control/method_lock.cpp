#include "agent/guest/control/method_lock.hpp"

#include "agent/guest/control/method_budget.hpp"
#include "agent/hypervisor/emulator.hpp"

#include <fmt/format.h>
#include <unistd.h>
#include <limits>
#include <optional>
#include <string_view>

namespace xvm::agent {

namespace {

constexpr std::int64_t usual_patience_ms = 5'000;
constexpr std::int64_t sweep_patience_ms = 200;  // of a start: the guest is down meanwhile

bool needs_lock(Method method) { return method != Method::probe && method != Method::validate; }

// "start 1234 567890 <boot id> <pid namespace>": the identity that an emulator is known by serves
// for any process.
struct Holder {
  std::string method;
  Emulator process;
};

std::string signature_of(std::string_view method) {
  const auto self = identify(::getpid());
  return self ? fmt::format("{} {}", method, self->to_text()) : std::string();
}

std::optional<Holder> read_holder(const std::string& signature) {
  const auto gap = signature.find(' ');
  if (gap == std::string::npos) return std::nullopt;
  const auto process = Emulator::from_text(std::string_view(signature).substr(gap + 1));
  return process ? std::optional(Holder{signature.substr(0, gap), *process}) : std::nullopt;
}

// The process that holds the lock now, and of which method. The signature alone proves nothing: its
// writer may be gone, its pid another's. So the process must be the one that signed (pid and start
// time), the kernel must say that it holds this very file, and nobody may have signed meanwhile.
std::optional<Holder> proven_holder(const LocalFolder& folder) {
  const std::string signature = folder.method_lock_signature();
  const auto holder = read_holder(signature);
  const bool proven = holder && holder->process.pid != ::getpid() &&
                      witness(holder->process) == Witness::alive &&
                      folder.method_lock_is_held_by(holder->process.pid) &&
                      folder.method_lock_signature() == signature;
  return proven ? holder : std::nullopt;
}

// A sweep may be waiting for the very node whose death this start is to make up for.
bool gives_way(const Holder& holder, Method to, bool is_job) {
  if (holder.method == to_text(Method::reconcile)) return to != Method::reconcile;
  if (is_job) return false;
  if (holder.method == job_signature) return to != Method::reconcile;
  return holder.method == to_text(Method::start) && to == Method::stop;
}

bool is_held_by_sweep(const LocalFolder& folder) {
  const auto holder = proven_holder(folder);
  return holder && holder->method == to_text(Method::reconcile);
}

// Only that process. What it has begun, a call to a daemon or a command of the toolstack, goes on
// and is waited for like that of any method that was killed (R14).
std::string end(const Holder& holder, Method by, std::int64_t patience_ms) {
  const Called ended = end_emulator(holder.process, std::chrono::milliseconds(patience_ms));
  std::string how = "could not be killed: " + ended.detail;
  if (ended.outcome == CallOutcome::ok) how = fmt::format("was killed by this {}", to_text(by));
  if (ended.outcome == CallOutcome::unknown) {
    how = fmt::format("was killed by this {}, but has not exited", to_text(by));
  }
  return fmt::format("the {} that was still running here (pid {}) {}", holder.method,
                     holder.process.pid, how);
}

bool is_held_by_another(const NodeLock& lock) { return lock.status().fault == FileFault::silent; }

std::string why_not_held(const NodeLock& lock) {
  return fmt::format("{}: {}",
                     is_held_by_another(lock)
                         ? "another operation on this resource is running on this node"
                         : "cannot acquire the resource lock on this node",
                     lock.status().text);
}

}  // namespace

MethodLock take_method_lock(const LocalFolder& folder, Method method, const CallTime& time,
                            bool is_job) {
  MethodLock taken;
  if (!needs_lock(method)) return taken;
  const auto wait = [&](std::int64_t patience_ms) {
    taken.lock = folder.take_method_lock(static_cast<int>(patience_ms));
  };
  if (method == Method::start) wait(time.bound_ms(sweep_patience_ms));
  if (!taken.lock.held() && !(method == Method::start && is_held_by_sweep(folder))) {
    wait(method == Method::reconcile ? 0 : time.bound_ms(usual_patience_ms));
  }
  const auto holder = is_held_by_another(taken.lock) ? proven_holder(folder) : std::nullopt;
  if (holder && gives_way(*holder, method, is_job)) {
    taken.note = end(*holder, method, time.bound_ms(usual_patience_ms));
    wait(time.bound_ms(usual_patience_ms));
  }
  // R20: one that was killed keeps the lock for as long as storage that hangs keeps a thread of it.
  const auto signer = read_holder(folder.method_lock_signature());
  const bool is_dying = holder ? gives_way(*holder, method, is_job)
                               : signer && witness(signer->process) == Witness::gone;
  if (method == Method::start && is_dying && is_held_by_another(taken.lock))
    wait(time.left_ms() / 2);
  if (!taken.lock.held()) {
    taken.trouble = why_not_held(taken.lock);
  } else if (!taken.lock.sign(signature_of(is_job ? job_signature : to_text(method))) &&
             method != Method::stop) {
    taken.note =
        "cannot record the lock holder: a stop will not be able to interrupt this operation";
  }
  return taken;
}

void MethodLock::leave_failed_start() { lock.leave(signature_of(to_text(Method::start))); }

bool start_is_running(const LocalFolder& folder) {
  const auto holder = proven_holder(folder);
  return holder && holder->method == to_text(Method::start);
}

bool start_has_not_succeeded(const LocalFolder& folder) {
  const auto signer = read_holder(folder.method_lock_signature());
  if (!signer || signer->method != to_text(Method::start)) return false;
  const auto self = identify(::getpid());
  return self && self->boot_id == signer->process.boot_id;
}

std::string running_method(const LocalFolder& folder) {
  const auto holder = proven_holder(folder);
  return holder ? fmt::format("{} (pid {})", holder->method, holder->process.pid) : std::string();
}

}  // namespace xvm::agent
