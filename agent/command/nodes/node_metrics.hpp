// What `xvm nodes` shows, as metrics for Prometheus.
#pragma once

#include "agent/command/nodes/node_list.hpp"

namespace xvm::agent {

std::string to_metrics(const NodeList& list);

}  // namespace xvm::agent
