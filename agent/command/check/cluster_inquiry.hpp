// Asks the cluster manager and all nodes about the guests, side by side and over one connection for
// each node. Changes nothing. Main thread; threads that wait for a dead node are left behind.
#pragma once

#include "agent/command/check/failover_verdict.hpp"
#include "agent/guest/control/options.hpp"

#include <chrono>
#include <vector>

namespace xvm::agent {

// Which guests are rehearsed first. That alone changes something: see agent/cluster/rehearsal.
struct RehearsalWish {
  bool is_wanted = false;
  std::vector<std::string> resources{};  // empty: all
};

// `common`: what the command line says of all resources. `timeout` is for the next answer.
ObservedCluster inquire_cluster(const std::vector<Options>& resources, const Options& common,
                                std::chrono::milliseconds timeout,
                                const RehearsalWish& rehearsal = {});

}  // namespace xvm::agent
