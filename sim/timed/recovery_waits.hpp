// How long the recovery of a guest waits behind work on other guests. Pacemaker knows of the
// failure, but plans nothing until the actions of its last transition have ended.
//
//   clock.note(world, now_us, waits);        // after each event that Pacemaker may have heard of
#pragma once

#include "sim/world/cluster_pacemaker.hpp"

namespace xvm::sim {

struct RecoveryWaits {
  std::uint64_t count = 0;
  std::int64_t total_us = 0;
  std::int64_t longest_us = 0;

  void add(const RecoveryWaits& more) {
    count += more.count;
    total_us += more.total_us;
    longest_us = std::max(longest_us, more.longest_us);
  }
};

template <RgmWorld W>
bool waits_behind_others(const W&, unsigned) {
  return false;  // each resource group is handled by itself
}
template <PacemakerWorld W>
bool waits_behind_others(const W& w, unsigned domain) {
  const auto& p = w.pacemaker;
  const unsigned side = p.parts[1].quorate ? 1 : 0;
  if (!p.parts[side].aborted || !p.parts[side].quorate || !p.resources[domain].enabled ||
      hold_of(w, domain) == node::Hold::foreign || is_pending(w, side, domain)) {
    return false;
  }
  bool others_work = false;
  for (unsigned d = 0; d < w.domain_count && !others_work; ++d)
    others_work = is_pending(w, side, d);
  const auto executes = [](const auto& place) { return fakes::executing(place.cell); };
  if (!others_work || std::ranges::any_of(w.domains[domain].places, executes)) return false;
  const pacemaker::Status status = pacemaker::status_of(p, side, resource_at(domain));
  return !status.blocked &&
         (!status.failed.empty() || place_of(w, side, status.active) == node::Place::lost);
}

template <class W>
class RecoveryClock {
 public:
  void note(const W& w, std::int64_t now_us, RecoveryWaits& waits) {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      const bool is_waiting = waits_behind_others(w, d);
      if (is_waiting && since_us_[d] == 0) since_us_[d] = now_us;
      if (is_waiting || since_us_[d] == 0) continue;
      const std::int64_t length_us = now_us - std::exchange(since_us_[d], 0);
      waits.add({1, length_us, length_us});
    }
  }

 private:
  std::array<std::int64_t, W::domain_capacity> since_us_{};  // 0: it does not wait
};

}  // namespace xvm::sim
