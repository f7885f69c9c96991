// The bytes of one migration on the virtual clock, and the method that looks at them: the
// counterpart of agent/hypervisor/watched_migration.cpp. Each verdict is held against what the copy
// really does (S6).
//
//   WatchedCopy copy(limits, now_us);
//   copy.follow(flow_of(world, domain), now_us);        // after every change of that guest
//   const CopyLook look = copy.look(true, now_us);
#pragma once

#include "model/methods/migration_progress.hpp"
#include "sim/timed/options.hpp"
#include "sim/world/judge.hpp"

namespace xvm::sim {

enum class Flow : std::uint8_t { not_begun, stands, converges, outpaced };

template <class W>
Flow flow_of(const W& w, unsigned domain) {
  const auto& d = w.domains[domain];
  const fakes::Phase phase = d.journey.migration.phase;
  if (!has_journey(d) || phase < fakes::Phase::perform) return Flow::not_begun;
  if (phase > fakes::Phase::perform) return Flow::stands;
  fakes::Crossing now = crossing(w, d);
  if (fakes::advance(now, fakes::Turn::proceed)) return Flow::converges;
  now.migration.plan.converges = true;
  return fakes::advance(now, fakes::Turn::proceed) ? Flow::outpaced : Flow::stands;
}

struct CopyLook {
  CopyVerdict verdict = CopyVerdict::go_on;
  Timing timing = Timing::kept;
};

// Each pass of a copy that converges has half as much to send as the one before. A guest that
// outpaces its copy is throttled as QEMU does it, in vain.
class WatchedCopy {
 public:
  WatchedCopy() = default;
  WatchedCopy(const CopyLimits& limits, std::int64_t now_us)
      : watch_(limits), began_us_(now_us), counted_us_(now_us) {}

  void follow(Flow flow, std::int64_t now_us);
  // The copy converges, and the run has drawn how long the rest takes.
  void expect_end_in(std::int64_t rest_us);
  // `answers`: the hypervisor tells the progress.
  CopyLook look(bool answers, std::int64_t now_us);
  // Production looks twice a second. Most of those looks are left out.
  std::int64_t look_every_us() const { return flow_ == Flow::converges ? 5 * second : second; }

 private:
  static constexpr std::int64_t mib = std::int64_t{1} << 20;
  static constexpr std::int64_t memory_bytes = 4'096 * mib;

  void send_until(std::int64_t now_us);
  MigrationProgress progress() const;
  Timing judge(CopyVerdict verdict, std::int64_t now_us) const;

  CopyWatch watch_{{}};
  Flow flow_ = Flow::not_begun;
  std::int64_t began_us_ = 0;
  std::int64_t counted_us_ = 0;
  std::int64_t bytes_per_s_ = 0;  // while it converges
  std::int64_t pass_bytes_ = memory_bytes;
  std::int64_t left_bytes_ = memory_bytes;  // of this pass
  std::int64_t sent_bytes_ = 0;
  std::uint32_t passes_ = 1;
  std::uint32_t vain_passes_ = 0;
  std::int64_t stands_since_us_ = 0;
  std::int64_t seen_standing_us_ = 0;  // by the first look since then; 0: by none
};

}  // namespace xvm::sim
