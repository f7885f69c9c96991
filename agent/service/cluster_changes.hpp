// The records for the history that follow from two looks at the cluster. Each node notes what
// concerns itself and its guests. Pure.
#pragma once

#include "agent/guest/history/history_record.hpp"
#include "agent/pacemaker/crm_mon.hpp"

#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

// `before`: none at the first look. The records have neither time nor node yet.
std::vector<HistoryRecord> changes_between(const std::optional<CrmStatus>& before,
                                           const CrmStatus& now, const std::string& self);

// It is not recorded yet, or only by nodes that lost contact with the fenced one earlier.
bool is_new_fencing(const HistoryRecord& fencing, const std::vector<HistoryRecord>& known);

// What of a CIB can make for such a record, or tell of a fencing: the quorum, the nodes and their
// states, and what sets a standby or disables a resource. Most writes, such as those of jobs and
// actions, leave it the same.
std::string noticeable_settings(const std::string& cib);

}  // namespace xvm::agent
