// Stores a version where model/definitions/ruling.hpp says: on this node, in the directory, on the
// other nodes, and as a notice in the cluster. Waits no longer than the places' patience; what
// arrives later is still kept.
#pragma once

#include "agent/guest/definitions/census.hpp"
#include "agent/guest/store/local_folder.hpp"

#include <string>

namespace xvm::agent {

struct Delivered {
  definitions::Delivery where{};
  bool is_safe = false;  // whoever boots the guest gets this version, or knows that it exists
  std::string trouble{};
};

// Held from a census until its version is stored on this node, so that they keep their order. Not
// held after a wait in vain: whoever hangs with it must not keep a guest from starting.
NodeLock lock_versions(const DefinitionPlaces& places);

// `lock` is given up before anybody else is waited for.
Delivered deliver(const DefinitionPlaces& places, const definitions::Census& census,
                  const StoredVersion& stored, bool is_change, NodeLock lock);

// Whether the last delivery from this node reached every store.
bool is_delivered(const DefinitionPlaces& places);

// Whether this version should be delivered (again): a node may have returned, or lost its copy.
bool is_delivery_due(const DefinitionPlaces& places, const definitions::Version& version);

}  // namespace xvm::agent
