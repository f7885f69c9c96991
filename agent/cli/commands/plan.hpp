// `xvm plan`.
#pragma once

#include "agent/cli/subcommand.hpp"
#include "agent/operations/leave_plan.hpp"

namespace xvm::agent {

struct Prediction {
  std::string error{};
  Foresight foresight{};
  LeavePlan plan{};
};
Prediction predict_leaving(const std::string& node, const std::vector<Options>& resources,
                           bool is_pacemaker, std::int64_t timeout_ms);

Subcommand add_plan_command(CLI::App& app);

}  // namespace xvm::agent
