// What only a node itself can do with a guest's firmware files: describe them, keep those that
// people have put there, and put its own copy in their place. Other nodes ask its service. Neither
// a request nor a reply holds any content.
#pragma once

#include "agent/guest/definitions/firmware_file.hpp"
#include "agent/guest/definitions/places.hpp"
#include "agent/guest/definitions/superseded_firmware.hpp"

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

inline constexpr const char* firmware_topic = "firmware";

struct FirmwareRequest {
  std::string uuid{};
  std::vector<FirmwareFile> files{};
  std::uint64_t install = 0;  // this content becomes the first file, if the guest is off
  bool asks_format = false;
  // For each file, the state with which the guest runs, or is about to. A foreign file is kept.
  std::vector<definitions::FirmwareVersion> current{};
  std::string state_base{};  // where it is kept
};

struct FirmwareReply {
  std::vector<definitions::FirmwareVersion> files{};  // in the order of the request
  std::uint64_t now_ms = 0;                           // by the clock of their stamps
  std::uint32_t tpm_format = 0;                       // see tpm_format.hpp
  std::uint32_t readable_format = 0;
  std::vector<definitions::FirmwarePart> leftovers{};  // see FirmwareStore::use_of()
  std::vector<SupersededFile> superseded{};            // by this request
  std::int64_t lead_ms = 0;                            // of that clock over ours; not sent
};

using FirmwareReplies = std::map<NodeId, Checked<FirmwareReply>>;

// All at once; `places.self` may be among them, and needs no service.
FirmwareReplies ask_about_firmware(const DefinitionPlaces& places, NodeSet nodes,
                                   const FirmwareRequest& request,
                                   std::chrono::milliseconds timeout);

struct ForeignFiles {
  std::string warning{};  // about those that were kept
  std::string refusal{};  // about those that must not be overwritten yet
};

// Has `nodes` keep their foreign files (foreign_firmware.hpp).
ForeignFiles keep_foreign_files(const DefinitionPlaces& places, NodeSet nodes,
                                FirmwareRequest request, std::chrono::milliseconds timeout);

// The service's side. Blocks as long as libvirt and the files do.
Checked<std::string> answer_about_firmware(std::shared_ptr<Hypervisor> own, const std::string& text,
                                           const std::string& root = {});

}  // namespace xvm::agent
