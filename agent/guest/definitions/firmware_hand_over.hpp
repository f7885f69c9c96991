// Puts a guest's current TPM state and UEFI variables into libvirt's files on the node that keeps
// it, before the cluster's copies are removed. Any thread; every wait is bounded.
#pragma once

#include "agent/guest/definitions/census.hpp"
#include "agent/guest/definitions/firmware_file.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

struct FirmwareHandOver {
  std::string refusal{};
  bool has_copies = false;  // the cluster stores some of that state, which a refusal is to keep
  std::vector<std::string> notes{};
  std::vector<FirmwareFile> spare{};  // current on that node, so the others may remove theirs
};

// Without `writes`, it only tells what would happen.
FirmwareHandOver hand_over_firmware(const DefinitionPlaces& places, const TakenCensus& census,
                                    const std::string& definition, NodeId keeper, bool writes);

}  // namespace xvm::agent
