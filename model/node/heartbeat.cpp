#include "model/node/heartbeat.hpp"

namespace xvm::node {

HeartbeatNote note_heartbeat(HeartbeatNote note, const std::optional<records::Stamp>& started,
                             const Heartbeat& beat, const records::Stamp& now) {
  if (note.started != started) note = {.started = started};
  const bool is_silent = beat.reply == AgentReply::silent && beat.deeds == note.deeds;
  note.has_answered = note.has_answered || beat.reply == AgentReply::answers;
  note.deeds = beat.deeds;
  if (!is_silent) {
    note.silent_since.reset();
    note.silent_looks = 0;
    return note;
  }
  if (!note.silent_since || note.silent_since->boot != now.boot) note.silent_since = now;
  ++note.silent_looks;
  return note;
}

}  // namespace xvm::node
