#include "model/node/local_history.hpp"

#include "model/definitions/ruling.hpp"
#include "model/storage/hindrance.hpp"

namespace xvm::node {
namespace {

// It may be over by now, and nobody has to mend anything on this node first.
bool may_pass(Reason reason) {
  return reason == Reason::admin_unreadable || reason == Reason::admin_unwritable ||
         reason == Reason::export_failed || reason == Reason::peer_not_proven ||
         reason == Reason::self_unknown || reason == Reason::method_running ||
         reason == Reason::managed_save || reason == Reason::online_elsewhere ||
         reason == Reason::overlap || reason == Reason::unsettled || definitions::is_veto(reason) ||
         storage::is_hindrance(reason);
}

}  // namespace

void LocalHistory::note(Method method, Result result, Reason reason) {
  const bool went_well = result == Result::success || result == Result::degraded;
  is_known = true;
  was_here |= method == Method::start || method == Method::take_over || method == Method::stop;
  if (method == Method::probe) {
    was_seen = went_well;
    is_paused = reason == Reason::healthy_paused;
    is_ill = result == Result::unhealthy || result == Result::plugin;
    has_failed = is_ill && reason != Reason::unknown_too_long && reason != Reason::unsettled &&
                 reason != Reason::claimed_elsewhere;
    was_brought_back = was_brought_back && went_well;
    was_taken_away = reason == Reason::absent_here || reason == Reason::migrated_away ||
                     reason == Reason::managed_save;
  }
  if (method == Method::start || method == Method::take_over || method == Method::stop)
    is_ill = has_failed = is_paused = false;
  // Whatever is seen here after a stop has come in another way, and needs an adoption.
  if (method == Method::stop && went_well) was_seen = was_started = has_arrived = false;
  if (method == Method::take_over) has_arrived = went_well;
  if (method != Method::start) return;
  was_started = went_well;
  start_failed = result == Result::failed;
  failure_may_pass = start_failed && may_pass(reason);
  was_brought_back = went_well && reason != Reason::started;
}

}  // namespace xvm::node
