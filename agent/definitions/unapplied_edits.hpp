// Definitions that somebody made on a node, which did not become the guest's and were removed
// there. The last one of each node is kept for `xvm status` until an administrator decides: in
// ADMIN or in that node's libvirt, and if that fails, on the node that found it.
#pragma once

#include "agent/definitions/places.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

struct UnappliedEdit {
  std::string node{};
  std::string found{};  // wall time
  std::string definition{};
};

FileStatus keep_edit(const DefinitionPlaces& places, NodeId node, const std::string& definition);

// Those that can be reached within the peers' patience, the newest first.
std::vector<UnappliedEdit> read_edits(const DefinitionPlaces& places);

// Says what failed. Its copy in the quarantine stays.
std::string forget_edit(const DefinitionPlaces& places, const UnappliedEdit& edit);

}  // namespace xvm::agent
