// R28: what the service may commit by itself to keep the capacity current.
#pragma once

#include "model/jobs/snapshot.hpp"

namespace xvm::jobs {

// They shut no guest down, unless that lets a waiting one of a higher priority start.
// Otherwise it gives the present configuration.
Configuration with_harmless(const Snapshot& s, const placement::Edits& edits);

// To Pacemaker, a "should" rule forbids a node as long as another one is online, even if that one
// is full. A pin lets such a guest start all the same, and its stickiness keeps it there.
Configuration with_start_despite_rules(const Snapshot& s, Configuration given);

}  // namespace xvm::jobs
