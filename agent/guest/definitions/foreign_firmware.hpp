// Keeps a TPM state or UEFI variables that people have put on a node where the guest is not
// (is_foreign_file()), before libvirt overwrites them. Each node does that itself: when its watcher
// hears of the file, and when it is asked before a boot, a migration or a release. Blocks as long
// as libvirt and the files do.
#pragma once

#include "agent/guest/definitions/firmware_file.hpp"
#include "agent/guest/definitions/places.hpp"
#include "agent/guest/definitions/superseded_firmware.hpp"

#include <memory>
#include <optional>
#include <string>

namespace xvm::agent {

// For what needs none of the resource's settings, and no other node.
DefinitionPlaces own_places(std::shared_ptr<Hypervisor> own, const std::string& uuid,
                            const std::string& state_base, const std::string& root);

// `found` was read from `file`, and `guests` is the guest's own state. Nothing: it is not foreign.
Checked<std::optional<SupersededFile>> keep_foreign_file(
    const DefinitionPlaces& places, const FirmwareFile& file, const FirmwareContent& found,
    const definitions::FirmwareVersion& guests);

struct ChangedFile {
  bool is_pending = false;  // examine it again later
  std::string warning{};
};

// For any path in libvirt's directories that has been written, or whose guest has left.
ChangedFile examine_changed_file(const std::shared_ptr<Hypervisor>& own, const std::string& path,
                                 const std::string& state_base, const std::string& root = {});

}  // namespace xvm::agent
