#include "model/node/evacuation.hpp"

#include <algorithm>

namespace xvm::node {

EvacuationStep step_evacuation(EvacuationState& state, const EvacuationView& view,
                               std::int64_t now_ms) {
  const auto is_given_up = [](const EvacuationGuest& guest) {
    return storage::is_given_up(guest.wants_move, guest.reach);
  };
  if (std::none_of(view.guests.begin(), view.guests.end(), is_given_up)) {
    state = {};
    return {};
  }
  const auto can_leave = [](const EvacuationGuest& g) { return !g.has_trouble && g.migrates_live; };
  if (state.end_ms == 0) {
    const bool has_any = std::ranges::any_of(view.guests, can_leave);
    state.end_ms = now_ms + (has_any ? longest_evacuation_ms : 0);
  }
  // A monitor may have acted on it, so it is not taken back.
  const auto give_up = [&] {
    state.end_ms = std::min(state.end_ms, now_ms);
    return EvacuationStep{EvacuationMove::give_up};
  };
  if (!view.read_hangs || now_ms >= state.end_ms) return give_up();
  if (view.is_migrating || view.service == EvacuatingService::at_work)
    return {EvacuationMove::wait};
  if (view.service == EvacuatingService::finished) return give_up();
  for (const bool may_displace : {false, true}) {
    for (std::size_t i = 0; i < view.guests.size(); ++i) {
      const EvacuationGuest& guest = view.guests[i];
      for (std::size_t target = 0; can_leave(guest) && target < guest.other_nodes; ++target) {
        const EvacuationStep step{EvacuationMove::migrate, i, target, may_displace};
        if ((guest.tries & step.as_try()) == 0) return step;
      }
    }
  }
  return give_up();
}

}  // namespace xvm::node
