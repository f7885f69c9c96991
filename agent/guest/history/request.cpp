#include "agent/guest/history/request.hpp"

#include "agent/guest/history/history_log.hpp"
#include "agent/guest/store/local_folder.hpp"

#include <utility>

namespace xvm::agent {

std::optional<Request>& own_request() {
  static std::optional<Request> request;
  return request;
}

bool& has_stopped_waiting() {
  static bool has_stopped = false;
  return has_stopped;
}

void note_requested(const std::vector<std::string>& resources) {
  const std::optional<Request>& request = own_request();
  if (!request) return;
  HistoryLog::of(default_state_folder)
      .append({.type = EventType::requested,
               .node = request->node,
               .since_ms = request->at_ms,
               .words = resources});
}

}  // namespace xvm::agent
