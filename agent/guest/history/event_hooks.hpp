// Runs the administrator's programs for each event that this node has recorded. They get the event
// in XVM_* variables and as JSON on standard input, never through a shell. Blocks for as long as
// they run.
#pragma once

#include "agent/guest/history/history_log.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent {

inline constexpr const char* event_hook_directory = "/etc/ha-xvm/events.d";

struct HookEvent {
  std::string json{};
  std::map<std::string, std::string> variables{};  // without XVM_
};

std::vector<std::string> hook_programs(const std::string& directory);

// Returns a line for each program that failed.
std::vector<std::string> run_hooks(const std::vector<std::string>& programs,
                                   const HookEvent& event);

struct EventHooks {
  HistoryLog log;
  std::string node{};  // this one
  std::string directory = event_hook_directory;

  // For what was recorded since the last call, in any process, and until then. The first call only
  // begins. Returns a line for each program that failed.
  std::vector<std::string> run(std::uint64_t until_ms) const;
};

}  // namespace xvm::agent
