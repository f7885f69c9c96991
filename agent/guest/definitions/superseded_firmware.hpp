// TPM state and UEFI variables that a guest has run past without having used them: a file that was
// restored while the guest ran, and the state that a boot by hand has lacked.
// The guest's disks have moved on with what it ran with, so that stays current. The other state is
// kept in a node's state directory, and listed in its libvirt until an administrator decides.
// Blocks as long as those do.
#pragma once

#include "agent/guest/definitions/firmware_file.hpp"
#include "agent/guest/definitions/places.hpp"
#include "model/text/json.hpp"

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

struct SupersededFile {
  definitions::FirmwarePart part = definitions::FirmwarePart::tpm;
  std::string path{};
  bool is_guests_own = false;  // and was lacked by a boot by hand; otherwise people put it there
  friend bool operator==(const SupersededFile&, const SupersededFile&) = default;
};

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::SupersededFile> {
  using T = agent::SupersededFile;
  static constexpr std::tuple fields{Field{"part"sv, &T::part}, Field{"path"sv, &T::path},
                                     Field{"is_guests_own"sv, &T::is_guests_own}};
};

namespace xvm::agent {

// Of the file in which those bytes are kept.
std::string superseded_name(definitions::FirmwarePart part, const std::string& bytes);

// The one that an administrator means: the state that the first boot by hand has lacked, or else
// the file that was restored last.
std::vector<SupersededFile>::const_iterator choose_superseded(
    const std::vector<SupersededFile>& files, definitions::FirmwarePart part);

// On this node. No file replaces another.
Checked<SupersededFile> keep_superseded(const DefinitionPlaces& places,
                                        definitions::FirmwarePart part, const std::string& bytes,
                                        bool is_guests_own);

// The oldest first, of those that answer within the timeout for peers.
std::map<NodeId, std::vector<SupersededFile>> list_superseded(const DefinitionPlaces& places,
                                                              NodeSet nodes);

// Replaces that node's list. The files stay.
Called relist_superseded(Hypervisor& node, const std::string& uuid,
                         const std::vector<SupersededFile>& files);

std::string describe_superseded(const DefinitionPlaces& places, NodeId node,
                                const SupersededFile& file);

// The same for all that `nodes` list.
std::vector<std::string> review_superseded(const DefinitionPlaces& places, NodeSet nodes);

// An administrator's decision. Says where the files stay.
Checked<std::string> discard_superseded(const DefinitionPlaces& places, NodeSet nodes);

}  // namespace xvm::agent
