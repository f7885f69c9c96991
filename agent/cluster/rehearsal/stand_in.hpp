// A harmless stand-in of a guest: its emulator, firmware, machine type, CPU and networks, with an
// identity of its own and without its storage. Only what is known to be harmless is copied. Pure.
#pragma once

#include "agent/cluster/rehearsal/trial.hpp"
#include "agent/system/config/config.hpp"

#include <optional>
#include <string>

namespace xvm::agent {

// None: it is no QEMU guest. It has no targets yet.
std::optional<StandIn> stand_in_of(const std::string& definition, const Config& config);

// The domain XML of one instance. `has_nvram`: this node has the guest's NVRAM file.
std::string instance_of(const StandIn& stand_in, const std::string& name, const std::string& uuid,
                        bool has_nvram);

}  // namespace xvm::agent
