// From what an administrator names to the places of that guest's definitions.
#pragma once

#include "agent/guest/control/options.hpp"
#include "agent/guest/definitions/places.hpp"

#include <string>

namespace xvm::agent {

// With the claim as the cluster has it. Blocks for some seconds at most.
Checked<DefinitionPlaces, std::string> find_places(const Options& options);

// Empty for a node that is not asked.
std::vector<std::string> uris_of_nodes(const Options& o);

}  // namespace xvm::agent
