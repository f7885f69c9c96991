#include "model/machine/testing/narration.hpp"

#include "model/trace/trace.hpp"

namespace xvm {

void Narration::tell(const Machine& before, const Event& event, const Outbox& out) {
  if (lines_.size() == remembered) lines_.pop_front();
  const Frame frame = before.finished() ? Frame{} : before.top();
  lines_.push_back({frame, event, {out.begin(), out.end()}});
}

std::string Narration::text() const {
  std::string text;
  for (const Line& line : lines_) {
    text += std::string(to_text(line.frame.table)) + "/" + std::string(state_name(line.frame)) +
            "  " + json::dump(line.event) + "\n";
    for (const Action& action : line.actions) text += "    -> " + json::dump(action) + "\n";
  }
  return text;
}

}  // namespace xvm
