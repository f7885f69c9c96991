// One migration call with somebody who looks at its progress meanwhile: writes it to the log, and
// aborts the copy through the hypervisor once it gets nowhere. run_watched() blocks its worker for
// as long as the migration takes. The looking happens on a thread that is left behind when a look
// hangs; the functions capture shared or copied state only.
//
//   Called end = run_watched({.migrate = ..., .look = ..., .abort = ..., .say = ...}, settings);
#pragma once

#include "agent/hypervisor/hypervisor.hpp"
#include "agent/system/process/descriptor.hpp"

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace xvm::agent {

// "43 % of 96 MiB copied, 55 MiB remain, pass 2, 118 MiB/s"
std::string text_of(const MigrationProgress& progress);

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
  // Called once for each step of allowed_downtime_ms().
  std::function<Called(std::uint32_t pause_ms)> allow_pause{};
  // Why it has to be given up, whatever its progress; empty: it may go on. Asked now and then.
  std::function<std::string()> objection{};
};

struct WatchSettings {
  StallSettings stall;
  std::int64_t limit_ms = 0;         // of the transfer; aborted then; 0: somebody else bounds it
  std::int64_t timeout_ms = 0;       // the same, with the target's preparation before it
  std::int64_t look_every_ms = 500;  // a migration that is over sooner is never looked at
  std::int64_t say_every_ms = 10'000;
  std::int64_t ask_every_ms = 3'000;  // for an objection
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
