// What `xvm status` says of the cluster as a whole. Pure.
#pragma once

#include "agent/cluster/survey/situation.hpp"

namespace xvm::agent {

struct ClusterSummary {
  std::string headline{};  // empty: Pacemaker does not answer
  Problems problems{};     // of the hosts, and of the guests that were surveyed
  bool is_unbalanced = false;
};

// `of_hosts`: see host_problems().
ClusterSummary summarise(const std::vector<Situation>& guests, const CrmStatus& status,
                         const Problems& of_hosts);

// The headline, the problems that are no guest's, and the advice to rebalance.
std::string to_text(const ClusterSummary& summary);

// For --problems.
std::string problem_table(const Problems& problems);

}  // namespace xvm::agent
