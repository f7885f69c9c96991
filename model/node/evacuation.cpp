#include "model/node/evacuation.hpp"

#include <algorithm>
#include <optional>

namespace xvm::node {
namespace {

// A sick node comes last, but is still better than one that is about to be fenced.
std::optional<std::size_t> next_target(const EvacuationGuest& guest, bool may_displace) {
  std::optional<std::size_t> best;
  for (std::size_t n = 0; n < guest.other_nodes; ++n) {
    if ((guest.tries & EvacuationStep{.target = n, .may_displace = may_displace}.as_try()) != 0)
      continue;
    if (!best || is_healthier(guest.faults[n], guest.faults[*best])) best = n;
  }
  return best;
}

}  // namespace

EvacuationStep step_evacuation(EvacuationState& state, const EvacuationView& view,
                               std::int64_t now_ms) {
  const auto is_given_up = [](const EvacuationGuest& guest) {
    return storage::is_given_up(guest.wants_move, guest.reach);
  };
  if (std::none_of(view.guests.begin(), view.guests.end(), is_given_up)) {
    state = {};
    return {};
  }
  if (state.end_ms == 0) state.end_ms = now_ms + longest_evacuation_ms;
  // A monitor may have acted on it, so it is not taken back.
  const auto give_up = [&] {
    state.end_ms = std::min(state.end_ms, now_ms);
    return EvacuationStep{EvacuationMove::give_up};
  };
  if (!view.read_hangs || now_ms >= state.end_ms) return give_up();
  if (view.is_migrating) return {EvacuationMove::wait};
  for (const bool may_displace : {false, true}) {
    for (std::size_t i = 0; i < view.guests.size(); ++i) {
      const EvacuationGuest& guest = view.guests[i];
      if (guest.has_trouble || !guest.migrates_live) continue;
      if (const auto target = next_target(guest, may_displace))
        return {EvacuationMove::migrate, i, *target, may_displace};
    }
  }
  return give_up();
}

}  // namespace xvm::node
