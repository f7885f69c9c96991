// From a resource to the places of its guest's definitions.
#pragma once

#include "agent/guest/definitions/places.hpp"
#include "agent/guest/driver/production_jobs.hpp"

namespace xvm::agent {

// Only the hypervisors of `asked` are asked. The claim is the last that this node has seen.
DefinitionPlaces places_of(const Resource& resource, const NodeState& state,
                           Hypervisors& hypervisors, NodeSet asked);

}  // namespace xvm::agent
