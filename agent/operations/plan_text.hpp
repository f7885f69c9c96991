// A planned change (model/jobs/change.hpp) with names, as every command and Cockpit show it.
#pragma once

#include "agent/jobs/cib_snapshot.hpp"
#include "agent/operations/outcome.hpp"
#include "model/jobs/change.hpp"

namespace xvm::agent {

// Of every resource, whether or not the command has named it.
std::vector<PlannedAction> planned_actions(const CibSnapshot& s, const jobs::Change& change,
                                           const jobs::PlannedChange& plan);

// Empty: it is not refused.
std::string refusal_of(const CibSnapshot& s, const jobs::Change& change,
                       const jobs::PlannedChange& plan);
// The same for a task.
std::string refusal_of(node::TaskEnd end, const std::string& resource, const std::string& target);

}  // namespace xvm::agent
