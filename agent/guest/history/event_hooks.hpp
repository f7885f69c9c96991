// Runs the administrator's programs for each event that this node has recorded. They get the event
// in XVM_* variables and as JSON on standard input, never through a shell. Blocks for as long as
// they run.
#pragma once

#include "agent/guest/history/history_log.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent {

struct EventHooks {
  HistoryLog log;
  std::string node{};  // this one
  std::string directory = "/etc/ha-xvm/events.d";

  // For what was recorded since the last call, in any process, and until then. The first call only
  // begins. Returns a line for each program that failed.
  std::vector<std::string> run(std::uint64_t until_ms) const;
};

}  // namespace xvm::agent
