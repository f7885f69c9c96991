// A planned change (model/jobs/change.hpp) with names, as every command and Cockpit show it.
#pragma once

#include "agent/cluster/controller/cib_snapshot.hpp"
#include "agent/command/operations/outcome.hpp"
#include "model/jobs/change.hpp"

namespace xvm::agent {

// Of every resource, whether or not the command has named it.
std::vector<PlannedAction> planned_actions(const CibSnapshot& s, const jobs::Change& change,
                                           const jobs::PlannedChange& plan);

// Empty: it is not refused.
std::string refusal_of(const CibSnapshot& s, const jobs::Change& change,
                       const jobs::PlannedChange& plan);
// The same without a plan.
std::string refusal_of(jobs::Refusal end, const std::string& resource, const std::string& target);

// Empty, or: "there is no node 'n4'; did you mean n3?"
std::string unless_known(std::string_view kind, const std::string& name,
                         const std::vector<std::string>& known);

// A warning for each "should" rule that is met now, and would no longer be.
std::vector<std::string> warnings_of_broken_rules(const CibSnapshot& s,
                                                  const jobs::PlannedChange& plan);

}  // namespace xvm::agent
