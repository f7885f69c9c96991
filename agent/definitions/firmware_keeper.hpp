// Carries out model/definitions/firmware.hpp (R26): copies a guest's TPM state and UEFI variables
// to the other nodes, and puts them in place before a boot. Any thread. Waits for other nodes no
// longer than the places' timeouts.
#pragma once

#include "agent/definitions/census.hpp"

#include <map>
#include <string>

namespace xvm::agent {

// Of this node's files, if they are current. Returns what is still to be done; empty: nothing.
std::string save_firmware(const DefinitionPlaces& places);

struct FirmwareLack {
  std::string refusal{};  // why the guest must not boot
  std::string warning{};
  friend bool operator==(const FirmwareLack&, const FirmwareLack&) = default;
};

// Before a boot of `definition` on this node.
FirmwareLack restore_firmware(const DefinitionPlaces& places, const TakenCensus& census,
                              const std::string& definition);
// The same without a change.
FirmwareLack review_firmware_boot(const DefinitionPlaces& places, const TakenCensus& census,
                                  const std::string& definition);

// By node: what it would lack if `home`, which runs the guest, failed now.
std::map<NodeId, FirmwareLack> review_firmware_copies(const DefinitionPlaces& places,
                                                      const TakenCensus& census, NodeId home);

// An administrator's decision for a guest that is off. Says what it will boot with.
Checked<std::string> accept_tpm_loss(const DefinitionPlaces& places, const TakenCensus& census,
                                     const std::string& definition);

// ok also when the node has nothing. libvirt's own files stay.
Called forget_firmware(Hypervisor& node, const DefinitionPlaces& places);

}  // namespace xvm::agent
