// `xvm explain`.
#pragma once

#include "agent/command/cli/subcommand.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

inline std::vector<std::string> explained_methods() {
  return {"start",     "stop",    "probe",      "reconcile",   "hand-over",
          "take-over", "monitor", "migrate_to", "migrate_from"};
}

Subcommand add_explain_command(CLI::App& app);

}  // namespace xvm::agent
