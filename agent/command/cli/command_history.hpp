// Notes in the history who has typed a command that changes the cluster, and how it ended.
#pragma once

#include <functional>
#include <string>
#include <vector>

namespace xvm::agent {

// The words that are noted; none for a command that only reads, or that the service runs. Pure.
std::vector<std::string> noted_words(std::vector<std::string> words);

// Whether that subcommand can change the cluster.
bool can_change(const std::string& name);

// Returns the exit code of `command`.
int run_with_history(const std::vector<std::string>& words, const std::string& reason,
                     const std::function<int()>& command);

}  // namespace xvm::agent
