// When a running migration is given up: by the bytes that it sends, and by whether it converges.
// Times are milliseconds since it began.
//
//   CopyWatch watch({.stall = {.stall_ms = 30'000}});
//   if (judge_copy(watch, progress, now_ms) != CopyVerdict::go_on) abort_job();
#pragma once

#include <cstdint>
#include <optional>

namespace xvm {

// What the hypervisor says of the copy. Amounts are bytes of guest memory.
struct MigrationProgress {
  bool known = false;  // false: no job, or no answer
  std::uint64_t total_bytes = 0;
  std::uint64_t remaining_bytes = 0;
  std::uint64_t processed_bytes = 0;  // grows beyond the total when pages are sent again
  std::uint64_t bytes_per_s = 0;      // 0: not said
  std::uint32_t iteration = 0;        // passes over the memory; 0: not said
  std::uint64_t pause_ms = 0;         // that the hypervisor expects at the end; 0: not said
  std::uint32_t slowed_percent = 0;   // processor time taken from the guest (auto_converge)
};

inline constexpr std::uint32_t most_slowed_percent = 99;  // QEMU never stops a guest

// At the present rate. Pages of zeros take less, and what the guest dirties meanwhile comes on top.
std::optional<std::uint64_t> seconds_left(const MigrationProgress& progress);

// A third of QEMU's own limit.
inline constexpr std::uint32_t first_downtime_ms = 100;

// It grows with the passes, which are short by then. It also grows with the throttle: each further
// step of that takes two passes over a large guest, which is slow all the while.
constexpr std::uint32_t allowed_downtime_ms(const MigrationProgress& progress) {
  const std::uint32_t slowed = progress.slowed_percent;
  if (slowed >= most_slowed_percent) return 5'000;
  if (slowed >= 50) return slowed >= 90 ? 2'000 : slowed >= 70 ? 1'000 : 500;
  if (slowed > 0 || progress.iteration >= 12) return 300;
  return progress.iteration >= 8 ? 200 : first_downtime_ms;
}

enum class Pace : std::uint8_t { moving, stalled, not_converging };

struct StallSettings {
  std::int64_t stall_ms = 30'000;  // 0: never given up
  bool slows_down = false;         // the guest, more with every other pass, until it converges
};

// Stalled: nothing was sent for stall_ms. Not converging: no pass began with less to send, for
// stall_ms and while that much was sent twice, and the guest cannot be slowed down any further.
// Neither depends on the guest's size. An unknown progress is not judged, nor is the time before
// the first byte: the target may take minutes to allocate memory or run its hooks.
class StallDetector {
 public:
  explicit StallDetector(StallSettings settings) : settings_(settings) {}

  Pace feed(const MigrationProgress& progress, std::int64_t now_ms);

 private:
  StallSettings settings_;
  MigrationProgress last_;
  std::int64_t sent_at_ms_ = 0;
  MigrationProgress best_;  // at the beginning of the smallest pass
  std::int64_t best_at_ms_ = 0;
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

struct CopyLimits {
  StallSettings stall{};
  std::int64_t limit_ms = 0;    // of the transfer; 0: somebody else bounds it
  std::int64_t timeout_ms = 0;  // the same, with the target's preparation before it
  bool has_post_copy = false;   // for a guest that outpaces this copy
};

// What one look at a copy leaves for the next.
struct CopyWatch {
  explicit CopyWatch(const CopyLimits& given)
      : limits(given), stall(given.stall), outpace(given.limit_ms) {}

  std::int64_t abort_ms() const;

  CopyLimits limits;
  StallDetector stall;
  OutpaceDetector outpace;
  std::int64_t prepared_ms = 0;  // the target has taken so long
  bool has_begun = false;        // to transfer memory
};

// The copy is aborted for all but the first. A post-copy follows one that is outpaced.
enum class CopyVerdict : std::uint8_t { go_on, timed_out, stalled, not_converging, outpaced };

CopyVerdict judge_copy(CopyWatch& watch, const MigrationProgress& progress, std::int64_t now_ms);

// Can this guest be moved in the time that is left, and when is it to be given up? From its memory,
// the bandwidth that the administrator allows, and the budget (R11).
//
//   migration_time({.memory_mib = 4096, .bandwidth_mib_s = 100, .until_abort_ms = 270'000})
//     == {.fits = true, .limit_ms = 270'000}             // one pass takes 41 s
struct MigrationNeeds {
  std::uint64_t memory_mib = 0;       // of the guest
  std::uint32_t bandwidth_mib_s = 0;  // MIGRATE_BANDWIDTH; 0: not limited, so not known
  std::int64_t until_abort_ms = 0;
  bool slows_down = false;    // the guest, until it converges
  bool counts_passes = true;  // a shutdown needs the time, or no progress is reported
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

}  // namespace xvm
