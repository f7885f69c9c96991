// `xvm history`.
#pragma once

#include "agent/command/cli/subcommand.hpp"
#include "agent/guest/history/history.hpp"

namespace xvm::agent {

// Of the whole cluster, after asking the other nodes for what this one lacks.
History ask_history(const std::string& state_folder, const HistoryScope& scope,
                    std::int64_t timeout_ms);

Subcommand add_history_command(CLI::App& app);

}  // namespace xvm::agent
