// What needs attention in a Pacemaker cluster apart from its guests.
#pragma once

#include "agent/cluster/survey/cluster_sight.hpp"
#include "agent/cluster/survey/problem.hpp"
#include "agent/guest/history/history_record.hpp"

namespace xvm::agent {

// Those that any guest would meet there.
std::vector<ReportedFault> faults_for_guests(CrmMon& cluster, const std::string& node);

// What its state tells. `drained_ms`: since when it is closed to guests; 0: it is not. Pure.
Problems problems_of(const CrmNode& node, std::uint64_t drained_ms, std::uint64_t now_ms);

// Of all nodes, with their faults, and of the quorum.
Problems host_problems(CrmMon& cluster, const std::string& state_folder);

ClusterProblem lack_of_quorum();

}  // namespace xvm::agent
