// One migration call with somebody who looks at its progress meanwhile: writes it to the log, and
// aborts the copy through the hypervisor once it gets nowhere. run_watched() blocks its worker for
// as long as the migration takes. The looking happens on a thread that is left behind when a look
// hangs; the functions capture shared or copied state only.
//
//   Called end = run_watched({.migrate = ..., .look = ..., .abort = ..., .say = ...}, settings);
#pragma once

#include "agent/hypervisor/hypervisor.hpp"
#include "agent/process/descriptor.hpp"

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace xvm::agent {

// Is a running migration getting anywhere? A guest that dirties its memory faster than the network
// carries it never arrives; the sooner that is known, the more of the stop's budget is left for an
// orderly shutdown (2008 design, section 5: "if the migration fails, shut down").
//
//   StallDetector detector({.stall_ms = 30'000});
//   if (detector.feed(progress, now_ms) == Pace::stalled) abort_job();
enum class Pace : std::uint8_t { moving, stalled };

struct StallSettings {
  std::int64_t stall_ms = 30'000;  // 0: never stalled
  bool slows_down = false;         // the guest, more with every other pass, until it converges
};

// Stalled: for stall_ms the copy came no nearer to its end, that is, what remains reached no new
// low that is at least 1 % of the memory lower. Both kinds count: nothing is sent at all, and as
// much is dirtied as is sent. While the guest can still be slowed down each pass is judged for
// itself: the next may be the one that converges. Only the timeout bounds an unknown progress, and
// the time before the first byte: the target may take minutes to allocate memory or run its hooks.
class StallDetector {
 public:
  explicit StallDetector(StallSettings settings) : settings_(settings) {}

  Pace feed(const MigrationProgress& progress, std::int64_t now_ms);

 private:
  StallSettings settings_;
  bool began_ = false;
  std::uint32_t pass_ = 0;
  std::uint64_t lowest_bytes_ = 0;
  std::int64_t lowest_at_ms_ = 0;
};

// Memory flows, all of it was sent once and what changed meanwhile as well, and the copy comes no
// nearer to its end or has had a third of its time: the rest is for a post-copy.
class OutpaceDetector {
 public:
  explicit OutpaceDetector(std::int64_t limit_ms) : limit_ms_(limit_ms) {}

  bool feed(const MigrationProgress& progress, std::int64_t now_ms);

 private:
  StallDetector nearer_{{.stall_ms = 3'000}};
  std::int64_t limit_ms_;
  std::uint64_t sent_bytes_ = 0;
};

// "43 % of 96 MiB copied, 55 MiB remain, pass 2, 118 MiB/s"
std::string text_of(const MigrationProgress& progress);

// Can this guest be moved in the time that is left, and when is it to be given up? From its memory,
// the bandwidth that the administrator allows, and the budget (R11).
//
//   migration_time({.memory_mib = 4096, .bandwidth_mib_s = 100, .until_abort_ms = 270'000})
//     == {.fits = true, .limit_ms = 270'000}             // one pass takes 41 s
struct MigrationNeeds {
  std::uint64_t memory_mib = 0;       // of the guest
  std::uint32_t bandwidth_mib_s = 0;  // MIGRATE_BANDWIDTH; 0: not limited, so not known
  std::int64_t until_abort_ms = 0;    // until 45 % of B are over
  bool slows_down = false;            // the guest, until it converges
};

struct MigrationTime {
  bool fits = true;           // false: one pass over the memory alone takes longer than there is
  std::int64_t pass_ms = 0;   // one pass at that bandwidth; 0: not known
  std::int64_t limit_ms = 0;  // the copy is aborted then; never beyond until_abort_ms

  friend bool operator==(const MigrationTime&, const MigrationTime&) = default;
};

// A copy that took ten passes' time is not converging: waiting on would only cost the guest the
// time for its shutdown. QEMU slows a guest down a little more after every other pass, and at most
// every other second: then the copy may take 25 passes, and 45 s. Without a bandwidth there is no
// pass to count and the budget alone bounds. Small guests get 20 s whatever their size: connections
// and devices take time as well.
MigrationTime migration_time(const MigrationNeeds& needs);

struct WatchedMigration {
  std::function<Called()> migrate;
  std::function<MigrationProgress()> look;
  std::function<Called()> abort;
  std::function<void(const std::string&)> say;  // a line for the log
  // Where there is another way for a guest that outpaces its copy: called before the early abort.
  std::function<void()> outpaced{};
  // Of a post-copy: called when memory flows. The copy is aborted where that fails, and never
  // after.
  std::function<Called()> switch_over{};
  // Called once, when the guest cannot be slowed down any further. It all but stands still by then,
  // and a pause of seconds costs it less than the shutdown that would follow.
  std::function<Called(std::uint32_t pause_ms)> allow_pause{};
};

struct WatchSettings {
  StallSettings stall;
  std::int64_t limit_ms = 0;         // of the transfer; aborted then; 0: somebody else bounds it
  std::int64_t timeout_ms = 0;       // the same, with the target's preparation before it
  std::int64_t look_every_ms = 500;  // a migration that is over sooner is never looked at
  std::int64_t say_every_ms = 10'000;
};

// The migration's own outcome; why it was aborted, if it was, is in `detail`.
Called run_watched(const WatchedMigration& migration, const WatchSettings& settings);

// libvirt looks only every 0.2 s whether the emulator that it ends on the source is gone, removes
// the definition after that, and returns last of all. The copy is whole before, and the guest
// stands still until somebody resumes it. So a departure is over with `migrate`, or sooner: with
// the emulator's last words or its process, if the target then has all of the guest.
struct Departure {
  std::function<Called()> migrate;    // runs on a thread of its own, and to its end
  std::function<bool()> has_arrived;  // whether the target has taken the guest over
  // True from a sooner end until `migrate` has returned.
  std::shared_ptr<std::atomic<bool>> clears_up;
  std::function<bool()> is_terminating = [] { return false; };  // the emulator, by its log
};

// `emulator`: readable when its process has ended (watch_emulator); invalid: nobody knows it.
// `log`: readable when that has grown (EmulatorLog::watch).
Called await_departure(const Departure& departure, const Descriptor& emulator, Descriptor log = {});

}  // namespace xvm::agent
