// Removes the TPM state and UEFI variables that libvirt has left on this node, of a guest that the
// cluster has given to another one. Any thread. Blocks as long as the files do.
#pragma once

#include "agent/guest/definitions/firmware_file.hpp"
#include "agent/guest/definitions/places.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

// `files` were found current on `keeper`. What may be shared, the last copy, or in use by a domain
// of this node stays. Returns what is still to be done; empty: nothing.
std::string remove_spare_firmware(const DefinitionPlaces& places, NodeId keeper,
                                  const std::vector<FirmwareFile>& files);

}  // namespace xvm::agent
