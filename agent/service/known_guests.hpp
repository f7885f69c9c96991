// The resources that this node remembers in its state directory.
//
//   for (const KnownGuest& guest : remembered_guests(state_folder)) ...
#pragma once

#include "model/node/task_choice.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

struct KnownGuest {
  std::string resource{};
  std::string node{};  // this node, as the cluster calls it
  node::LocalHistory history{};
  Reason start_reason = Reason::none;  // with which its last start here ended
};

std::vector<KnownGuest> remembered_guests(const std::string& state_folder);

}  // namespace xvm::agent
