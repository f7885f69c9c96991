// Reads and writes Pacemaker's configuration. Any thread; blocks until its bound.
//
//   if (const CommandRun read = Cibadmin{}.query("resources"); read.succeeded()) use(read.output);
#pragma once

#include "agent/process/command_run.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent {

inline constexpr const char* cibadmin_path = "/usr/sbin/cibadmin";

struct Cibadmin {
  std::string program = cibadmin_path;
  std::uint32_t bound_ms = 10'000;

  // `input`: as in CommandOrder.
  CommandRun run(std::vector<std::string> words, int input = -1) const;

  // One section, such as "constraints"; by default the whole CIB with its status.
  CommandRun query(const std::string& scope = {}) const;
};

}  // namespace xvm::agent
