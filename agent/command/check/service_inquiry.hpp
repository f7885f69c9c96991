// Puts a question of `xvm check` to one node's service. Blocks until the answer or the timeouts.
#pragma once

#include "agent/cluster/rehearsal/node_examination.hpp"

#include <chrono>
#include <string>

namespace xvm::agent {

// `timeout`: for an answer without a rehearsal.
Checked<NodeFacts> ask_service(const std::string& uri, const NodeQuestion& question,
                               std::chrono::milliseconds timeout);

}  // namespace xvm::agent
