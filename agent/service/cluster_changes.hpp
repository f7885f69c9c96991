// The records for the history that follow from two looks at the cluster. Each node notes what
// concerns itself and its guests. Pure.
#pragma once

#include "agent/crm/crm_mon.hpp"
#include "agent/history/history_record.hpp"

#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

// `before`: none at the first look. The records have neither time nor node yet.
std::vector<HistoryRecord> changes_between(const std::optional<CrmStatus>& before,
                                           const CrmStatus& now, const std::string& self);

// A node is in standby or shutting down, and still has resources.
bool is_being_drained(const CrmStatus& status);

}  // namespace xvm::agent
