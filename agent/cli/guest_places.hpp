// From what an administrator names to the places of that guest's definitions.
#pragma once

#include "agent/control/options.hpp"
#include "agent/definitions/places.hpp"

#include <string>

namespace xvm::agent {

// With the claim as the cluster has it. Blocks for some seconds at most.
Checked<DefinitionPlaces, std::string> find_places(const Options& options);

}  // namespace xvm::agent
