// The derived priorities (model/placement/priority.hpp) that belong to a change.
#pragma once

#include "agent/cluster/controller/cib_snapshot.hpp"

namespace xvm::agent {

// `edits`, and what the priorities become after them.
placement::Edits with_derived_priorities(const CibSnapshot& s, placement::Edits edits);

// For edits that set a priority: also the fallbacks. The service would add both a moment later, but
// a forecast has to know them.
placement::Edits with_effects_of_priority(const CibSnapshot& s, const CrmClient& crm,
                                          placement::Edits edits);

// One line for each resource that gets one.
std::vector<std::string> describe_derived_priorities(const placement::Edits& edits);

}  // namespace xvm::agent
