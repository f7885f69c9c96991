// The flawed watches over a guest's heartbeat and over a copy: the shipped ones, told something
// else than what was measured.
#include "model/methods/migration_progress.hpp"
#include "model/node/heartbeat.hpp"
#include "sim/flaws/flaw.hpp"

#include <utility>

namespace xvm::node {

// The shipped one, compiled once more under this name (CMakeLists.txt).
HeartbeatNote sound_note_heartbeat(HeartbeatNote note, const std::optional<records::Stamp>& started,
                                   const Heartbeat& beat, const records::Stamp& now);

HeartbeatNote note_heartbeat(HeartbeatNote note, const std::optional<records::Stamp>& started,
                             const Heartbeat& beat, const records::Stamp& now) {
  Heartbeat heard = beat;
  if (planted(sim::Flaw::busy_guest_is_hung)) heard.deeds = note.deeds;
  if (planted(sim::Flaw::hang_never_noticed)) heard.reply = AgentReply::answers;
  return sound_note_heartbeat(std::move(note), started, heard, now);
}

}  // namespace xvm::node

namespace xvm {

CopyVerdict sound_judge_copy(CopyWatch& watch, const MigrationProgress& progress,
                             std::int64_t now_ms);

CopyVerdict judge_copy(CopyWatch& watch, const MigrationProgress& progress, std::int64_t now_ms) {
  MigrationProgress seen = progress;
  if (planted(sim::Flaw::stall_never_noticed)) seen = {};
  if (planted(sim::Flaw::slow_copy_is_stalled)) seen.processed_bytes = seen.remaining_bytes = 0;
  return sound_judge_copy(watch, seen, now_ms);
}

}  // namespace xvm
