// What Pacemaker's actions decide around their methods: the shipped rules, told something else than
// what was observed.
#include "model/jobs/lease.hpp"
#include "model/node/stop_refusal.hpp"
#include "model/placement/overfill.hpp"
#include "sim/flaws/flaw.hpp"

#include <utility>

namespace xvm::jobs {

// The shipped ones, compiled once more under these names (CMakeLists.txt).
bool sound_monitor_looks_again(const LeaseRecord& then, const LeaseRecord& now);

bool monitor_looks_again(const LeaseRecord& then, const LeaseRecord& now) {
  return !planted(sim::Flaw::monitor_sleeps_on_lease) && sound_monitor_looks_again(then, now);
}

}  // namespace xvm::jobs

namespace xvm::node {

bool sound_refuses_stop(const StopOrder& o);

bool refuses_stop(const StopOrder& o) {
  StopOrder seen = o;
  if (planted(sim::Flaw::wanted_stop_refused)) seen.was_failed_by_hand = seen.needs_restart = false;
  if (planted(sim::Flaw::own_on_fail_ignored)) seen.can_block = true;
  return sound_refuses_stop(seen);
}

}  // namespace xvm::node

namespace xvm::placement {

DepartureMove sound_judge_departure(const Capacity& capacity, Departure departure);

DepartureMove judge_departure(const Capacity& capacity, Departure departure) {
  if (planted(sim::Flaw::full_target_ignored)) departure.places.clear();
  return sound_judge_departure(capacity, std::move(departure));
}

}  // namespace xvm::placement
