// The storage that Pacemaker mounts or activates, and the guests that would not survive its stop.
// The Filesystem agent kills whatever has a file open; the other agents fail, which gets the node
// fenced.
#pragma once

#include "agent/hypervisor/host_needs.hpp"
#include "agent/pacemaker/schedule.hpp"
#include "model/placement/rule.hpp"

#include <pugixml.hpp>

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace xvm::agent {

// The paths among a guest's needs and its `disks`, as written and with their symbolic links
// resolved on this node. Blocks as long as the storage does.
std::vector<std::string> paths_in_use(const std::vector<HostNeed>& needs,
                                      std::vector<std::string> disks);

// A resource that provides one of a guest's paths, while the order or the colocation is missing.
struct UntiedStorage {
  std::string guest{};
  std::string name{};  // as a rule would name the resource
  std::string primitive{};
  std::vector<placement::Rule> missing_rules{};  // without ids
  bool is_ordered_after_guest = false;
};
using PathsByGuest = std::map<std::string, std::vector<std::string>>;
std::vector<UntiedStorage> find_untied_storage(pugi::xml_node configuration,
                                               const PathsByGuest& guests);

// A resource that is not cloned provides one of them.
bool is_active_on_one_node(pugi::xml_node configuration, const std::vector<std::string>& paths);

struct ProvidedPaths {
  std::vector<std::filesystem::path> roots{};  // directories and devices
  std::string mapper_prefix{};                 // of the names of a volume group in /dev/mapper

  bool include_any(const std::vector<std::string>& paths) const;
};

struct StoppedStorage {
  std::string name{};  // as a rule would name the resource
  ProvidedPaths paths{};
  std::set<std::string> waits_for{};  // the resources that Pacemaker stops or migrates before it
  std::set<std::string> ordered_after{};  // those too that are not active there, as far as it knows
};

std::vector<StoppedStorage> storage_stopped_on(const std::string& node, const Schedule& goal);

}  // namespace xvm::agent
