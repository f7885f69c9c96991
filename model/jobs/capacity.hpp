// R28: what the controller commits by itself to keep the capacity current. One node does it for
// all: the first that has a service and reports its memory.
#pragma once

#include "model/jobs/look.hpp"

namespace xvm::jobs {

void keep_capacity(Look& look);

// To Pacemaker, a "should" rule forbids a node as long as another one is online, even if that one
// is full. A pin lets such a guest start all the same, and its stickiness keeps it there.
Configuration with_start_despite_rules(const Snapshot& s, Configuration given);

// What has to go with that change of the holds. A guest that is managed again must not be sent to a
// node whose memory another unmanaged guest takes.
placement::Edits capacity_after(const Snapshot& s, const std::vector<HoldChange>& holds);

}  // namespace xvm::jobs
