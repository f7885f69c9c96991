#include "agent/hypervisor/watched_migration.hpp"

#include <fmt/format.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <condition_variable>
#include <future>
#include <memory>
#include <mutex>
#include <system_error>
#include <thread>
#include <utility>

namespace xvm::agent {

std::string text_of(const MigrationProgress& progress) {
  if (!progress.known) return "progress unknown";
  if (progress.total_bytes == 0) return "no transfer reported yet";
  constexpr std::uint64_t mib = std::uint64_t{1} << 20;
  const std::uint64_t total = progress.total_bytes;
  const std::uint64_t left = std::min(progress.remaining_bytes, total);
  std::string text =
      fmt::format("{}% of {} MiB transferred, {} MiB remaining", (total - left) * 100 / total,
                  progress.total_bytes / mib, progress.remaining_bytes / mib);
  if (progress.iteration != 0) text += fmt::format(", iteration {}", progress.iteration);
  if (progress.bytes_per_s != 0) {
    text += progress.bytes_per_s < mib ? fmt::format(", {} KiB/s", progress.bytes_per_s / 1024)
                                       : fmt::format(", {} MiB/s", progress.bytes_per_s / mib);
  }
  if (const std::uint64_t s = seconds_left(progress).value_or(0); s >= 10) {
    text +=
        s < 120 ? fmt::format(", about {} s left", s) : fmt::format(", about {} min left", s / 60);
  }
  if (progress.slowed_percent != 0) {
    text += fmt::format(", vCPUs throttled by {}%", progress.slowed_percent);
  }
  if (progress.pause_ms != 0) {
    text += progress.pause_ms < 10'000
                ? fmt::format(", expected downtime {} ms", progress.pause_ms)
                : fmt::format(", expected downtime {} s", progress.pause_ms / 1'000);
  }
  return text;
}

namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

// What the looking thread and the migrating one share; lives as long as either.
struct Shared {
  std::mutex mutex;
  std::condition_variable changed;
  bool over = false;
  std::string aborted_because;

  // False: the migration is over.
  bool wait(milliseconds time) {
    std::unique_lock lock(mutex);
    return !changed.wait_for(lock, time, [this] { return over; });
  }
  bool note_abort(const std::string& why) {
    const std::scoped_lock lock(mutex);
    if (over) return false;
    aborted_because = why;
    return true;
  }
  std::string end() {
    const std::scoped_lock lock(mutex);
    over = true;
    changed.notify_all();
    return aborted_because;
  }
};

// The daemon's sentence comes two minutes later, when its connection is given up.
constexpr std::string_view never_began =
    "the transfer never started: check that no firewall blocks the migration ports (49152 to 49215 "
    "by default), and raise the timeout if the target needs longer to prepare the guest";

std::string reason_to_abort(CopyVerdict verdict, const CopyWatch& watch,
                            const MigrationProgress& progress) {
  switch (verdict) {
    case CopyVerdict::go_on: break;
    case CopyVerdict::timed_out:
      return fmt::format("aborted after {} ms: {}", watch.abort_ms(), agent::text_of(progress));
    case CopyVerdict::stalled:
      return fmt::format("aborted: no progress for {} ms: {}", watch.limits.stall.stall_ms,
                         agent::text_of(progress));
    case CopyVerdict::not_converging:
      return "aborted: no progress, because the guest dirties memory as fast as it is sent: " +
             agent::text_of(progress);
    case CopyVerdict::outpaced:
      return "is not converging, switching to post-copy: " + agent::text_of(progress);
  }
  return {};
}

void allow_downtime(const WatchedMigration& migration, std::uint32_t pause_ms) {
  const Called end = migration.allow_pause(pause_ms);
  migration.say("migration: it does not converge yet: " +
                (end.outcome == CallOutcome::ok
                     ? fmt::format("allowing {} ms of downtime", pause_ms)
                     : end.detail));
}

void keep_looking(Shared& shared, const WatchedMigration& migration,
                  const WatchSettings& settings) {
  const auto began = Clock::now();
  CopyWatch watch({.stall = settings.stall,
                   .limit_ms = settings.limit_ms,
                   .timeout_ms = settings.timeout_ms,
                   .has_post_copy = static_cast<bool>(migration.outpaced)});
  std::int64_t said_at_ms = 0;
  std::int64_t asked_at_ms = 0;
  bool has_switched = false;
  std::uint32_t allowed_ms = first_downtime_ms;
  while (shared.wait(milliseconds(settings.look_every_ms))) {
    const MigrationProgress progress = migration.look();
    if (!shared.wait(milliseconds(0))) return;  // a late answer may be of the next copy
    const std::int64_t now_ms =
        std::chrono::duration_cast<milliseconds>(Clock::now() - began).count();
    const CopyVerdict verdict = judge_copy(watch, progress, now_ms);
    std::string why = reason_to_abort(verdict, watch, progress);
    if (verdict == CopyVerdict::outpaced) migration.outpaced();
    if (migration.objection && why.empty() && now_ms - asked_at_ms >= settings.ask_every_ms) {
      asked_at_ms = now_ms;
      if (const std::string objection = migration.objection(); !objection.empty())
        why = fmt::format("aborted: {}: {}", objection, agent::text_of(progress));
    }
    if (migration.switch_over && !has_switched && why.empty() && progress.processed_bytes != 0) {
      const Called switched = migration.switch_over();
      has_switched = switched.outcome == CallOutcome::ok;
      if (!has_switched) why = "aborted: cannot switch to post-copy: " + switched.detail;
    }
    if (!why.empty() && !has_switched) {
      if (!watch.has_begun) why += fmt::format("; {}", never_began);
      if (!shared.note_abort(why)) return;
      migration.say("migration " + why);
      migration.abort();
      return;  // what comes of it the migration's own call will tell
    }
    if (migration.allow_pause && allowed_downtime_ms(progress) > allowed_ms) {
      allowed_ms = allowed_downtime_ms(progress);
      allow_downtime(migration, allowed_ms);
    }
    if (now_ms - said_at_ms < settings.say_every_ms) continue;
    said_at_ms = now_ms;
    migration.say("migration: " + agent::text_of(progress));
  }
}

}  // namespace

Called run_watched(const WatchedMigration& migration, const WatchSettings& settings) {
  const auto shared = std::make_shared<Shared>();
  try {
    std::thread([shared, migration, settings] {
      keep_looking(*shared, migration, settings);
    }).detach();
  } catch (const std::system_error&) {
    migration.say("cannot monitor the migration's progress: failed to create a thread");
  }
  Called called = migration.migrate();
  const std::string aborted = shared->end();
  if (aborted.empty()) return called;
  called.detail = called.detail.empty() ? aborted : aborted + "; " + called.detail;
  return called;
}

namespace {

// What the call's thread and the waiting one share; lives as long as either.
struct Return {
  std::mutex mutex;
  std::promise<Called> called;
  bool is_over = false;
  Descriptor bell{::eventfd(0, EFD_CLOEXEC)};  // readable when it is over
  // Closing an inotify descriptor waits for the kernel's grace period: not while the guest is
  // paused.
  Descriptor log;
};

bool ends_first(const Departure& departure, const Descriptor& emulator, const Descriptor& log,
                const Descriptor& bell) {
  for (std::array<char, 4096> events{};;) {
    std::array<pollfd, 3> any{pollfd{bell.get(), POLLIN, 0}, pollfd{emulator.get(), POLLIN, 0},
                              pollfd{log.get(), POLLIN, 0}};
    if (::poll(any.data(), any.size(), -1) < 0 && errno != EINTR) return false;
    if (any[0].revents != 0) return false;
    if (any[1].revents != 0) return (any[1].revents & POLLIN) != 0;
    if (any[2].revents == 0) continue;
    if (::read(log.get(), events.data(), events.size()) <= 0) return false;
    if (departure.is_terminating()) return true;
  }
}

}  // namespace

Called await_departure(const Departure& departure, const Descriptor& emulator, Descriptor log) {
  const auto shared = std::make_shared<Return>();
  shared->log = std::move(log);
  if (!emulator.valid() || !shared->bell.valid()) return departure.migrate();
  std::future<Called> called = shared->called.get_future();
  std::thread([shared, migrate = departure.migrate, clears_up = departure.clears_up] {
    try {
      shared->called.set_value(migrate());
    } catch (...) {
      shared->called.set_exception(std::current_exception());
    }
    const std::scoped_lock lock(shared->mutex);
    shared->is_over = true;
    *clears_up = false;
    ::eventfd_write(shared->bell.get(), 1);
  }).detach();
  if (ends_first(departure, emulator, shared->log, shared->bell) && departure.has_arrived()) {
    const std::scoped_lock lock(shared->mutex);
    if (!shared->is_over) {
      *departure.clears_up = true;
      return {CallOutcome::ok,
              "the guest has left the source; the hypervisor is still cleaning up"};
    }
  }
  return called.get();
}

}  // namespace xvm::agent
