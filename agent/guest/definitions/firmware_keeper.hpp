// Carries out model/definitions/firmware.hpp (R26): copies a guest's TPM state and UEFI variables
// to the other nodes, and puts them in place before a boot. Any thread. Waits for other nodes no
// longer than the places' timeouts.
#pragma once

#include "agent/guest/definitions/firmware_census.hpp"

#include <future>
#include <map>
#include <string>

namespace xvm::agent {

// Saves this node's files, if they are current, also while its libvirt is down or hangs.
class FirmwareSaver {
 public:
  // Returns what is still to be done; empty: nothing. Only at the end of a method is libvirt done
  // with the files of a guest that is off.
  std::string save(DefinitionPlaces places, bool follows_method = false);

 private:
  Seen observe(const DefinitionPlaces& places);
  std::string save_file(const DefinitionPlaces& places, const FirmwareCensus& census,
                        definitions::FirmwareView view, bool has_left);

  std::future<Looked> question_;
  std::map<definitions::FirmwarePart, definitions::FileTraces> read_under_guest_;
};

// Once, at the end of a method.
std::string save_firmware(const DefinitionPlaces& places);

struct FirmwareLack {
  std::string refusal{};  // why the guest must not boot
  std::string warning{};
  bool needs_change = false;  // restore_firmware() would copy or keep a file
  friend bool operator==(const FirmwareLack&, const FirmwareLack&) = default;
};

// Before a boot of `definition` on this node.
FirmwareLack restore_firmware(const DefinitionPlaces& places, const TakenCensus& census,
                              const std::string& definition);
// The same without a change.
FirmwareLack review_firmware_boot(const DefinitionPlaces& places, const TakenCensus& census,
                                  const std::string& definition);

// Before the files of a guest that was booted by hand on `node` become the current ones: keeps
// what they supersede (superseded_firmware.hpp). Returns the warning; empty: there is nothing.
std::string keep_superseded_firmware(const DefinitionPlaces& places, const TakenCensus& census,
                                     const std::string& definition, NodeId node);

// Before a migration: has the target keep the files that people have put there.
ForeignFiles prepare_firmware_on(const DefinitionPlaces& places, NodeId source, NodeId target);

// By node: what it would lack if `home`, which runs the guest, failed now.
std::map<NodeId, FirmwareLack> review_firmware_copies(const DefinitionPlaces& places,
                                                      const TakenCensus& census, NodeId home);

// By node: whether its swtpm can read the guest's TPM state. Asks the nodes' services.
std::map<NodeId, FirmwareLack> review_tpm_format(const DefinitionPlaces& places,
                                                 const TakenCensus& census,
                                                 const std::string& definition);

// An administrator's decision for a guest that is off. Says what it will boot with.
Checked<std::string> accept_tpm_loss(const DefinitionPlaces& places, const TakenCensus& census,
                                     const std::string& definition);

// The same for the files that were put on this node, or else the superseded ones that it keeps.
// Says which.
Checked<std::string> use_own_firmware(const DefinitionPlaces& places, const TakenCensus& census,
                                      const std::string& definition);

// ok also when the node has nothing. libvirt's own files stay.
Called forget_firmware(Hypervisor& node, const DefinitionPlaces& places);

}  // namespace xvm::agent
