#include "model/jobs/look.hpp"

namespace xvm::jobs {

bool Look::is_due(std::int64_t at_s) {
  if (host.now_s < at_s) decision.wake_at(at_s);
  return host.now_s >= at_s;
}

bool Look::supervises() const {
  return !host.leave && s.is_member(host.self) && !s.nodes[host.self].is_stopping;
}

GuestLook::GuestLook(Look& whole, Resource guest)
    : look(whole),
      s(whole.s),
      r(guest),
      now_s(whole.host.now_s),
      state(s.resources[r]),
      settings(s.configuration.resources[r]),
      local(whole.host.guests[r]),
      memory(local.memory),
      step(whole.decision.guests[r]) {}

// After a failed migration Pacemaker lists the guest on the target too, also when its node died.
std::uint64_t GuestLook::circumstances() const {
  std::uint64_t all =
      (state.nodes * 67 + s.member_count()) * 4 + static_cast<unsigned>(state.place);
  for (const bool is : {state.is_failed, is_disabled(), state.lacks_ticket, state.is_drained,
                        is_ours(settings.constraint), true}) {
    all = 2 * all + (is ? 1 : 0);
  }
  return all;
}

bool GuestLook::has_observed(Call how) const {
  return local.ended.call == how && memory.observed_in == circumstances();
}

void GuestLook::call(Call what) {
  step.call = what;
  ++look.calls;
  if (what == Call::observe || what == Call::observe_here) memory.observed_in = circumstances();
}

}  // namespace xvm::jobs
