// What a storage server has said about sessions.
#pragma once

#include "agent/system/process/command_run.hpp"

#include <set>
#include <string>

namespace xvm::agent {

// A release that takes longer has saved little of a lease, and is tried again.
inline constexpr std::uint32_t session_timeout_ms = 20'000;

struct SessionAnswer {
  std::set<std::string> sessions{};
  std::string trouble{};
};

// ssh and Ceph's commands say last what went wrong.
inline std::string last_complaint_of(const CommandRun& run) {
  const std::string errors = run.errors.substr(0, run.errors.find_last_not_of("\r\n") + 1);
  return run.end != CommandEnd::exited || errors.empty() ? run.note
                                                         : errors.substr(errors.rfind('\n') + 1);
}

}  // namespace xvm::agent
