#include "model/methods/examination.hpp"

namespace xvm {
namespace {

ProbeVerdict ask_for_another_node(Reason reason) {
  return {ProbeMove::finish, Result::plugin, reason, wants_another_node};
}

ProbeVerdict judge_io_error(OnIoError policy, ProbeVerdict found, const Examined& e) {
  using storage::PausedRemedy;
  if (policy == OnIoError::leave) return found;
  const PausedRemedy remedy =
      policy == OnIoError::resume ? PausedRemedy::resume : judge_paused(e.reach, e.has_waited);
  if (remedy == PausedRemedy::resume && e.may_resume) found.move = ProbeMove::resume;
  if (remedy != PausedRemedy::reboot) return found;
  if (policy == OnIoError::move) return ask_for_another_node(found.reason);
  return {ProbeMove::finish, Result::unhealthy, found.reason};
}

}  // namespace

bool needs_examination(const Setting& setting, const ProbeVerdict& found, bool waits_for_disk) {
  if (!setting.examines || found.move != ProbeMove::finish) return false;
  if (found.reason == Reason::healthy_paused) return waits_for_disk;
  return found.result == Result::success || found.reason == Reason::emulator_alive;
}

ProbeVerdict judge_examined(const Setting& setting, ProbeVerdict found, bool waits_for_disk,
                            const Examined& e) {
  found.move = ProbeMove::finish;
  if (waits_for_disk) return judge_io_error(setting.on_io_error, found, e);
  // A guest that waits for its disk is silent too, and a restart would not help it.
  if (e.is_lifeless && e.trouble != Reason::storage_unavailable) {
    return {ProbeMove::finish, Result::unhealthy, Reason::guest_crashed};
  }
  if (e.trouble == Reason::none) return found;
  if (is_given_up(setting.on_io_error == OnIoError::move, e.reach)) {
    return ask_for_another_node(e.trouble);
  }
  return {ProbeMove::finish, Result::degraded, e.trouble};
}

}  // namespace xvm
