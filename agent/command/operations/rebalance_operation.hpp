// `xvm rebalance`. model/jobs/rebalance.hpp chooses the migrations.
#pragma once

#include "agent/command/operations/cluster_operation.hpp"

namespace xvm::agent {

Outcome rebalance(const OperationOrder& order);

// Whether it would migrate a guest. The scheduler is asked only if the memory or a rule suggests
// that, and its answer is not waited for beyond `timeout_ms`. A thread may be left behind.
bool is_unbalanced(const CrmStatus& status, const CrmClient& crm, std::int64_t timeout_ms);

}  // namespace xvm::agent
