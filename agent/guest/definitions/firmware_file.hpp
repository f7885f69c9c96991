// The files in which libvirt keeps a guest's TPM state and UEFI variables on this node. Their
// content is secret. Blocks as long as the file system does.
#pragma once

#include "agent/system/files/atomic_file.hpp"
#include "model/definitions/firmware.hpp"
#include "model/text/json.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// The variable store of an Arm guest.
inline constexpr std::size_t largest_firmware_file = std::size_t{64} * 1024 * 1024;

struct FirmwareFile {
  definitions::FirmwarePart part = definitions::FirmwarePart::tpm;
  std::string path{};
  std::string blank{};  // libvirt's template, if the definition names it

  bool is_tpm() const { return part == definitions::FirmwarePart::tpm; }
  std::string_view name() const { return is_tpm() ? "TPM state" : "UEFI variables"; }
  bool is_replaced_by_guest() const { return path.ends_with(".permall"); }
  FirmwareFile below(const std::string& root) const { return {part, root + path, blank}; }
};

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::FirmwareFile> {
  using T = agent::FirmwareFile;
  static constexpr std::tuple fields{Field{"part"sv, &T::part}, Field{"path"sv, &T::path},
                                     Field{"template"sv, &T::blank}};
};

namespace xvm::agent {

inline std::string tpm_directory_of(const std::string& uuid) {
  return "/var/lib/libvirt/swtpm/" + uuid;
}

// Of a domain XML, the TPM first. Pure.
std::vector<FirmwareFile> firmware_files(const std::string& definition);

struct FirmwareContent {
  definitions::FirmwareVersion version{};  // content 0: there is no file
  std::string bytes{};
  std::string error{};
  // Differs after a write or a replacement, but not for a new owner or label.
  std::uint64_t mark = 0;
  definitions::FileTraces traces{};
};
FirmwareContent read_firmware_file(const FirmwareFile& file);

// Variables as libvirt makes them for a guest that then fails to boot or to arrive.
bool is_blank(const FirmwareFile& file, const std::string& bytes, const std::string& root);

// It is where libvirt puts such a file of that guest. Any other is the administrator's. Pure.
bool is_in_libvirts_place(const FirmwareFile& file, const std::string& uuid);

// It is outside libvirt's directory or file system, as when people have shared it.
bool may_be_shared(const FirmwareFile& file);

// Only while the guest is off.
FileStatus write_firmware_file(const FirmwareFile& file, std::string_view bytes);

// Tells nothing about the bytes. Never 0.
std::uint64_t digest_of(std::string_view bytes);

}  // namespace xvm::agent
