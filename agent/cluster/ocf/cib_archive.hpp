// The earlier configurations that Pacemaker keeps on each node (cib-N.raw, pcs's checkpoints). It
// calls no agent when a stopped resource is deleted, so only they tell of that.
#pragma once

#include <cstdint>
#include <string>

namespace xvm::agent::pacemaker {

// Whether one that was written after `unix_s` is without the resource, or the one in force at that
// time: a deleted resource is stopped afterwards. Only a node that `was_member` then knows that
// one. Blocks as the disk does.
bool archive_lacks(const std::string& directory, const std::string& resource, std::int64_t unix_s,
                   bool was_member);

}  // namespace xvm::agent::pacemaker
