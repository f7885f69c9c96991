// The storage that Pacemaker mounts or activates, and the guests that would not survive its stop.
// The Filesystem agent kills whatever has a file open; the other agents fail, which gets the node
// fenced.
#pragma once

#include "agent/check/guest_inquiry.hpp"
#include "agent/crm/schedule.hpp"

#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

// The paths among a guest's needs and its `disks`, as written and with their symbolic links
// resolved on this node. Blocks as long as the storage does.
std::vector<std::string> paths_in_use(const std::vector<HostNeed>& needs,
                                      std::vector<std::string> disks);

// A warning for each guest that lacks the order or the colocation with a resource that provides one
// of its paths.
std::vector<CheckFinding> find_missing_storage_rules(const std::string& cib,
                                                     const std::vector<InquiredGuest>& guests);

// A resource that `goal` stops on `node` without waiting for the guest that is `resource`, if any.
// It provides one of `paths`, or any path if they are not known. Empty: there is none.
std::string storage_stopped_under(const std::string& resource, const std::string& node,
                                  const Schedule& goal,
                                  const std::optional<std::vector<std::string>>& paths);

}  // namespace xvm::agent
