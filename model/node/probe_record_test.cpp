#include "model/node/probe_record.hpp"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

namespace xvm::node {
namespace {

// What Pacemaker makes of a move. `clears`: its scheduler answers a changed monitor as expected.
void answer_record_move(RecordView& v, RecordMove move, bool clears) {
  using enum RecordMove;
  if (move == erase) v.record = ActionRecord::probe;
  if (move == probe_or_unmark) v.record = ActionRecord::doubled_probe;
  if (move == set_fail_count || move == remove_fail_count) v.has_fail_count = !v.has_fail_count;
  if (move == mark_monitor) ++v.monitor_marks;
  if (move == mark_monitor && clears && v.has_fail_count) {
    v.record = ActionRecord::probe;
    v.has_fail_count = false;
  }
  if (move != reload && move != unmark) return;
  const bool had_mark =
      std::exchange(v.has_parameter_mark, move == reload && !v.has_parameter_mark);
  v.monitor_marks = 0;
  if (had_mark == v.has_parameter_mark) return;
  EXPECT_NE(v.record, ActionRecord::doubled_probe) << "the guest is restarted";
  if (v.is_managed) v.record = ActionRecord::other;
}

std::vector<RecordMove> record_moves_from(RecordView& v, bool clears = true) {
  std::vector<RecordMove> moves;
  while (moves.size() < 10) {
    const RecordMove move = judge_probe_record(v);
    if (move == RecordMove::none || move == RecordMove::probe_if_changed) break;
    moves.push_back(move);
    answer_record_move(v, move, clears);
  }
  return moves;
}

TEST(ProbeRecord, BecomesAStartInFourSteps) {
  using enum RecordMove;
  RecordView v{.record = ActionRecord::doubled_probe};
  EXPECT_EQ(record_moves_from(v), (std::vector{set_fail_count, mark_monitor, reload, unmark}));
  v = {.record = ActionRecord::doubled_probe, .can_erase = true};
  EXPECT_EQ(record_moves_from(v), std::vector{erase});
}

TEST(ProbeRecord, ComesToRestFromEveryStateAndRestartsNothing) {
  for (unsigned bits = 0; bits < 128 * 4 * 4; ++bits) {
    const auto bit = [bits](unsigned n) { return (bits >> n & 1U) != 0; };
    RecordView v{.record = static_cast<ActionRecord>(bits >> 9U),
                 .can_erase = bit(0),
                 .is_managed = bit(1),
                 .is_well = bit(2),
                 .has_monitor = bit(3),
                 .has_fail_count = bit(4),
                 .monitor_marks = static_cast<int>(bits >> 7U & 3U),
                 .has_parameter_mark = bit(5)};
    RecordView busy = v;
    busy.is_calm = false;
    const RecordMove when_busy = judge_probe_record(busy);
    EXPECT_TRUE(when_busy == RecordMove::none || when_busy == RecordMove::wait) << bits;
    EXPECT_LT(record_moves_from(v, bit(6)).size(), 10U) << bits;
    EXPECT_FALSE(v.has_fail_count) << bits;
    if (v.record == ActionRecord::doubled_probe) continue;
    EXPECT_FALSE(v.has_parameter_mark || v.monitor_marks > 0) << bits;
  }
}

}  // namespace
}  // namespace xvm::node
