// What model/placement needs to know of a snapshot, and of the nodes' reports of their memory.
#pragma once

#include "agent/cluster/controller/cib_snapshot.hpp"
#include "agent/cluster/ocf/memory_report.hpp"

namespace xvm::agent {

placement::MemoryFacts memory_facts(const CibSnapshot& s, const std::vector<NodeValue>& reports);

void set_balance_facts(CibSnapshot& s, const std::vector<NodeValue>& reports);

// Lets the controller keep the capacity by these reports.
void set_memory_reports(CibSnapshot& s, std::vector<NodeValue> reports);

}  // namespace xvm::agent
