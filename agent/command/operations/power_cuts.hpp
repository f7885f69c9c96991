// Tells whoever typed a command that one of its stops had to cut a guest's power. Only the node of
// the stop knows that, so this asks the history of all nodes, for two seconds at most.
#pragma once

#include "agent/command/operations/outcome.hpp"
#include "agent/guest/history/history_record.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent {

// `since_ms`: when the command began. `is_forced`: it has --force.
void add_power_cuts(const std::vector<HistoryRecord>& records, std::uint64_t since_ms,
                    Outcome& outcome, bool is_forced = false);
void add_power_cuts(const std::string& state_folder, std::uint64_t since_ms, Outcome& outcome,
                    bool is_forced = false);

}  // namespace xvm::agent
