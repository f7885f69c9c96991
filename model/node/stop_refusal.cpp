#include "model/node/stop_refusal.hpp"

namespace xvm::node {

bool refuses_stop(const StopOrder& o) {
  const bool is_wanted = o.is_requested || o.was_failed_by_hand || o.needs_restart;
  const bool risks_fencing = !o.is_recorded || !o.can_block;
  if (is_wanted || risks_fencing || !o.is_quorate || o.node_stops) return false;
  // Then Pacemaker has chosen this guest to make way, and changed its mind since. It would do so
  // again after each refusal, and reboot the other guest each time.
  if (o.displaces_other && !o.has_traces) return false;
  return o.is_held_with_other || o.without_failures == Fate::stays ||
         (o.without_failures == Fate::migrates && (o.stays || !o.has_failed_migration));
}

}  // namespace xvm::node
