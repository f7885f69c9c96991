// Pacemaker records a probe that finds a guest running twice: as its last action, and as its last
// failure. The second record lacks the digest of the parameters that need a restart. While it
// counts, a change of any parameter restarts the guest, and all that is ordered after it.
//
// Before Pacemaker 2.1.7 the record is erased. Later versions answer that with an election, which
// restores it. There the scheduler is led to clear it, and to record a start:
//
//   1. The guest gets a fail count of -1, which reaches no threshold.
//   2. A mark changes its monitor. For that the scheduler clears the count and the last failure,
//      also in the node's controller.
//   3. A mark changes a reloadable parameter. The reload counts as a start, and outlasts elections.
//   4. The mark is removed.
//
// Each step follows from the CIB alone, so any node can take the next one.
//
//   judge_probe_record({.record = ActionRecord::doubled_probe}) == RecordMove::set_fail_count
#pragma once

#include <cstdint>

namespace xvm::node {

// That with which Pacemaker compares a running guest's parameters. `other`: a start or a migration,
// or the guest is off. `lost`: an election between steps 2 and 3 has left only the recurring
// monitor, and no parameter would restart the guest.
enum class ActionRecord : std::uint8_t { other, probe, doubled_probe, lost };

inline constexpr int most_monitor_marks = 3;

struct RecordView {
  ActionRecord record = ActionRecord::other;
  bool is_calm = true;  // with quorum, and no action runs or is due: each write ends a transition
  bool can_erase = false;
  bool is_managed = true;
  bool is_well = true;          // on one node, and neither failed nor blocked
  bool has_monitor = true;      // a recurring one
  bool has_fail_count = false;  // that of step 1
  int monitor_marks = 0;        // how often step 2 was taken
  bool has_parameter_mark = false;
};

enum class RecordMove : std::uint8_t {
  none,
  wait,
  erase,
  set_fail_count,
  remove_fail_count,
  mark_monitor,
  reload,  // toggles the parameter's mark, and removes that of the monitor
  unmark,
  probe_or_unmark,  // the latter if the probe would disturb another resource
  // Nothing is cleared for an unmanaged guest, but a new probe records the new parameters.
  probe_if_changed,
};

constexpr RecordMove next_record_move(const RecordView& v) {
  using enum RecordMove;
  const bool is_doubled = v.record == ActionRecord::doubled_probe;
  if (is_doubled && v.can_erase) return erase;
  const bool may_change = v.is_managed && v.is_well && !v.can_erase;
  if (is_doubled && may_change && v.has_monitor && v.monitor_marks < most_monitor_marks)
    return v.has_fail_count ? mark_monitor : set_fail_count;
  if (v.has_fail_count) return remove_fail_count;
  // The marks stay: to remove that of the parameter would restart the guest.
  if (is_doubled) return !v.is_managed && v.is_well ? probe_if_changed : none;
  if (v.record == ActionRecord::probe && may_change) return reload;
  if (v.monitor_marks == 0 && !v.has_parameter_mark) return none;
  return v.record == ActionRecord::lost && may_change ? probe_or_unmark : unmark;
}

constexpr RecordMove judge_probe_record(const RecordView& v) {
  const RecordMove move = next_record_move(v);
  return move == RecordMove::none || v.is_calm ? move : RecordMove::wait;
}

}  // namespace xvm::node
