// What needs attention in a Situation: the lines of `xvm status` that begin with "!". Pure.
#pragma once

#include "agent/cluster/survey/situation.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

// The gravest first.
Problems problems_of(const Situation& situation);

// A node that never had the guest refuses its first probe, and Pacemaker hears "not running".
bool has_found_nothing(const Decision& decision, const NodeSituation& node);

// The copy that was to be destroyed has gone by itself, as with its node's power.
bool is_obsolete(const OwedByNode& debt, const Situation& situation);

// The last decision on the node, which must have one. A cluster manager follows a failed start with
// a stop: while the guest is wanted and off, the start counts.
const Decision& last_that_counts(const Situation& situation, const NodeSituation& node);

}  // namespace xvm::agent
