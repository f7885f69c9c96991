// The resources that this node remembers in its state directories.
//
//   for (const KnownGuest& guest : remembered_guests(state_folder, marks.state_folders)) ...
#pragma once

#include "agent/cluster/ocf/configured_guests.hpp"
#include "model/node/local_history.hpp"

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

struct KnownGuest {
  std::string resource{};
  std::string node{};  // this node, as the cluster calls it
  std::string state_folder{};
  node::LocalHistory history{};
  Reason start_reason = Reason::none;  // with which its last start here ended
  std::string last_action{};           // when that ended; wall time as text
};

// By resource: those that have a state directory of their own.
using StateFolders = std::map<std::string, std::string>;

StateFolders state_folders_of(const ConfiguredGuests& guests);

std::vector<KnownGuest> remembered_guests(const std::string& state_folder, StateFolders own = {});

}  // namespace xvm::agent
