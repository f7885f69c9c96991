// Keeps for people what is about to be removed from a node's libvirt (R9): in the resource's
// directory in ADMIN, and if that fails, on this node.
#pragma once

#include "agent/guest/definitions/places.hpp"

#include <string>

namespace xvm::agent {

struct QuarantineEnd {
  FileStatus status{};
  bool is_shared = false;
};

QuarantineEnd quarantine(const DefinitionPlaces& places, NodeId node, const std::string& text);

}  // namespace xvm::agent
