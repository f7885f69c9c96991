#include "model/jobs/storage_guard.hpp"

#include "model/jobs/reservation.hpp"

#include <algorithm>

namespace xvm::jobs {

std::vector<Resource> guarded_clones(const Snapshot& s) {
  // From the guests through all that is no clone. What a clone needs stops after that clone.
  std::vector<bool> is_needed(s.resources.size());
  for (Resource r = 0; r < is_needed.size(); ++r)
    is_needed[r] = s.resources[r].kind == ResourceKind::guest;
  const auto is_clone = [&](Resource r) { return s.resources[r].kind == ResourceKind::clone; };
  for (bool has_grown = true; std::exchange(has_grown, false);) {
    for (const node::Dependency& d : s.dependencies) {
      if (!is_needed[d.dependent] || is_clone(d.dependent) || is_needed[d.needed]) continue;
      is_needed[d.needed] = has_grown = true;
    }
  }
  std::vector<Resource> clones;
  for (Resource r = 0; r < is_needed.size(); ++r) {
    if (is_needed[r] && is_clone(r)) clones.push_back(r);
  }
  return clones;
}

// Each node adds only itself: another one may lack the guard's agent.
void keep_guard(Look& look) {
  const Snapshot& s = look.s;
  if (!look.supervises() || !s.is_quorate) return;
  const bool is_needed = !guarded_clones(s).empty();
  const bool is_due = is_needed
                          ? !s.configuration.nodes[look.host.self].is_guarded
                          : std::ranges::any_of(s.configuration.nodes, &NodeSettings::is_guarded);
  if (!is_due) return;
  if (look.has_edited() || !takes_change(s)) return look.decision.look_within(waiting_look_s);
  for (Node n = 0; n < s.node_count(); ++n) {
    if (!is_needed || n == look.host.self) look.decision.next.nodes[n].is_guarded = is_needed;
  }
}

}  // namespace xvm::jobs
