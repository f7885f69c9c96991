#include "sim/timed/watched_copy.hpp"

#include <algorithm>
#include <utility>

namespace xvm::sim {

void WatchedCopy::follow(Flow flow, std::int64_t now_us) {
  send_until(now_us);
  if (std::exchange(flow_, flow) == flow) return;
  stands_since_us_ = now_us;
  seen_standing_us_ = 0;
}

void WatchedCopy::expect_end_in(std::int64_t rest_us) {
  // All later passes together are as large as this one.
  bytes_per_s_ = std::max<std::int64_t>((left_bytes_ + pass_bytes_) * second / rest_us, 1);
}

CopyLook WatchedCopy::look(bool answers, std::int64_t now_us) {
  send_until(now_us);
  if (answers && flow_ == Flow::stands && seen_standing_us_ == 0) seen_standing_us_ = now_us;
  const CopyVerdict verdict =
      judge_copy(watch_, answers ? progress() : MigrationProgress{}, (now_us - began_us_) / ms);
  return {verdict, answers ? judge(verdict, now_us) : Timing::kept};
}

void WatchedCopy::send_until(std::int64_t now_us) {
  const std::int64_t time_us = now_us - std::exchange(counted_us_, now_us);
  if (flow_ != Flow::converges && flow_ != Flow::outpaced) return;
  const bool is_in_vain = flow_ == Flow::outpaced;
  const std::int64_t rate = is_in_vain ? 128 * mib : bytes_per_s_;
  const std::int64_t bytes = time_us / ms * rate / 1'000 + 1;
  sent_bytes_ += bytes;
  for (left_bytes_ -= bytes; left_bytes_ <= 0; left_bytes_ += pass_bytes_) {
    pass_bytes_ = is_in_vain ? 512 * mib : std::max(pass_bytes_ / 2, mib);
    ++passes_;
    if (is_in_vain) ++vain_passes_;
  }
}

MigrationProgress WatchedCopy::progress() const {
  if (flow_ == Flow::not_begun) return {.known = true};
  const std::uint32_t slowed = vain_passes_ < 2 ? 0 : 10 + 10 * (vain_passes_ / 2);
  return {.known = true,
          .total_bytes = memory_bytes,
          .remaining_bytes = static_cast<std::uint64_t>(left_bytes_),
          .processed_bytes = static_cast<std::uint64_t>(sent_bytes_),
          .iteration = passes_,
          .slowed_percent = std::min(slowed, most_slowed_percent)};
}

Timing WatchedCopy::judge(CopyVerdict verdict, std::int64_t now_us) const {
  const std::int64_t stall_us = watch_.limits.stall.stall_ms * ms;
  if (verdict == CopyVerdict::go_on) {
    const bool is_overdue = seen_standing_us_ != 0 && now_us - seen_standing_us_ > stall_us + ms;
    return is_overdue ? Timing::stall_ignored : Timing::kept;
  }
  const bool has_stalled = flow_ == Flow::stands && now_us - stands_since_us_ >= stall_us - ms;
  const bool is_early = (verdict == CopyVerdict::stalled && !has_stalled) ||
                        (verdict == CopyVerdict::not_converging && vain_passes_ == 0);
  return is_early ? Timing::aborted_early : Timing::kept;
}

}  // namespace xvm::sim
