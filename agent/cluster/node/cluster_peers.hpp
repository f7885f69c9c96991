// How this node reaches the others, as the configurations that its guests' last actions had tell.
// Reads local files only.
#pragma once

#include "agent/cluster/node/known_guests.hpp"

#include <map>
#include <set>
#include <string>

namespace xvm::agent {

struct ClusterPeers {
  std::string self{};                         // empty: no action has run here yet
  std::map<std::string, std::string> uris{};  // by node; empty: its libvirt cannot be asked
  std::set<std::string> admins{};             // directories that the nodes share
};

ClusterPeers find_peers(const std::string& state_folder, const StateFolders& own = {});

}  // namespace xvm::agent
