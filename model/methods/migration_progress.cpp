#include "model/methods/migration_progress.hpp"

#include <algorithm>
#include <utility>

namespace xvm {

std::optional<std::uint64_t> seconds_left(const MigrationProgress& progress) {
  if (progress.bytes_per_s == 0) return std::nullopt;
  return progress.remaining_bytes / progress.bytes_per_s;
}

Pace StallDetector::feed(const MigrationProgress& progress, std::int64_t now_ms) {
  if (progress.total_bytes == 0 || settings_.stall_ms == 0) return Pace::moving;
  const MigrationProgress before = std::exchange(last_, progress);
  const bool is_first = before.total_bytes == 0;
  if (is_first || progress.processed_bytes != before.processed_bytes ||
      progress.remaining_bytes < before.remaining_bytes) {
    sent_at_ms_ = now_ms;
  }
  // What remains falls to almost nothing in every pass, also in a copy that will never end.
  const bool begins_pass = progress.iteration == 0 || progress.iteration != before.iteration;
  const bool is_smaller = progress.remaining_bytes < best_.remaining_bytes / 100 * 99;
  const bool can_slow_down = settings_.slows_down && progress.slowed_percent < most_slowed_percent;
  if (is_first || (begins_pass && (is_smaller || can_slow_down))) {
    best_ = progress;
    best_at_ms_ = now_ms;
  }
  if (now_ms - sent_at_ms_ >= settings_.stall_ms) return Pace::stalled;
  const bool has_sent_twice =
      progress.processed_bytes >= best_.processed_bytes + 2 * best_.remaining_bytes;
  const bool is_in_vain =
      begins_pass && has_sent_twice && now_ms - best_at_ms_ >= settings_.stall_ms;
  return is_in_vain ? Pace::not_converging : Pace::moving;
}

bool OutpaceDetector::feed(const MigrationProgress& progress, std::int64_t now_ms) {
  if (!progress.known) return false;
  const bool stalls = nearer_.feed(progress, now_ms) != Pace::moving;
  const bool flows =
      progress.processed_bytes > std::exchange(sent_bytes_, progress.processed_bytes);
  return flows && progress.iteration >= 3 && (stalls || now_ms >= limit_ms_ / 3);
}

std::int64_t CopyWatch::abort_ms() const {
  const std::int64_t end_ms = prepared_ms + limits.limit_ms;
  return limits.timeout_ms == 0 ? end_ms : std::min(end_ms, limits.timeout_ms);
}

CopyVerdict judge_copy(CopyWatch& watch, const MigrationProgress& progress, std::int64_t now_ms) {
  watch.has_begun = watch.has_begun || progress.total_bytes != 0;
  if (progress.known && !watch.has_begun) watch.prepared_ms = now_ms;
  if (watch.limits.has_post_copy && watch.outpace.feed(progress, now_ms))
    return CopyVerdict::outpaced;
  if (watch.limits.limit_ms != 0 && now_ms >= watch.abort_ms()) return CopyVerdict::timed_out;
  const Pace pace = watch.stall.feed(progress, now_ms);
  if (pace == Pace::moving) return CopyVerdict::go_on;
  return pace == Pace::stalled ? CopyVerdict::stalled : CopyVerdict::not_converging;
}

MigrationTime migration_time(const MigrationNeeds& needs) {
  const std::int64_t passes_allowed = needs.slows_down ? 25 : 10;
  const std::int64_t least_ms = needs.slows_down ? 45'000 : 20'000;
  const std::int64_t available_ms = std::max<std::int64_t>(needs.until_abort_ms, 0);
  if (needs.bandwidth_mib_s == 0) return {available_ms > 0, 0, available_ms};
  // Memory sizes are far below 2^53 ms at any bandwidth.
  const auto pass_ms = static_cast<std::int64_t>(needs.memory_mib * 1000 / needs.bandwidth_mib_s);
  const std::int64_t limit_ms =
      !needs.counts_passes ? available_ms : std::max(pass_ms * passes_allowed, least_ms);
  return {pass_ms < available_ms, pass_ms, std::min(limit_ms, available_ms)};
}

}  // namespace xvm
