#include "agent/guest/definitions/firmware_removal.hpp"

#include "agent/guest/definitions/firmware_inquiry.hpp"
#include "agent/system/config/text_file.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace xvm::agent {
namespace {

// True also when that cannot be told.
bool is_used_by_a_domain(const DefinitionPlaces& p, const FirmwareFile& file) {
  for (const char* directory : {"/etc/libvirt/qemu", "/run/libvirt/qemu"}) {
    const OpenedFolder opened = open_followed_folder(p.root + directory);
    if (opened.status.fault == FileFault::missing) continue;
    const FolderListing listing =
        opened.status ? opened.folder.list() : FolderListing{opened.status, {}, {}};
    if (!listing.status) return true;
    for (const std::string& name : listing.names) {
      if (!name.ends_with(".xml")) continue;
      const TextFile xml = read_text_file(opened.folder.path() + "/" + name);
      if (xml.error || xml.text.find("<uuid>" + p.key.uuid) != std::string::npos ||
          xml.text.find(file.path) != std::string::npos ||
          std::ranges::count(firmware_files(xml.text), file.path, &FirmwareFile::path) > 0) {
        return true;
      }
    }
  }
  return false;
}

std::string remove_if_spare(const DefinitionPlaces& p, NodeId keeper, const FirmwareFile& file) {
  const FirmwareFile own = file.below(p.root);
  if (!is_in_libvirts_place(file, p.key.uuid) || may_be_shared(own)) return {};
  const FirmwareContent before = read_firmware_file(own);
  if (before.bytes.empty() || is_used_by_a_domain(p, file)) return before.error;
  const Checked<FirmwareReply> kept =
      ask_about_firmware(p, NodeSet::of(keeper), {p.key.uuid, {file}}, p.patience.needed)
          .at(keeper);
  if (!kept) {
    return fmt::format("{} stays until {} confirms that it has the {}: {}", file.path,
                       p.name_of(keeper), file.name(), kept.error().text);
  }
  // A shared file may have changed between the two readings.
  if (read_firmware_file(own).version != before.version ||
      !definitions::is_spare_file(before.version, kept->files.front())) {
    return {};
  }
  const std::string path = file.is_tpm() ? p.root + tpm_directory_of(p.key.uuid) : own.path;
  std::error_code error;
  std::filesystem::remove_all(path, error);
  return error ? fmt::format("cannot remove {}: {}", path, error.message()) : "";
}

}  // namespace

std::string remove_spare_firmware(const DefinitionPlaces& p, NodeId keeper,
                                  const std::vector<FirmwareFile>& files) {
  for (const FirmwareFile& file : files) {
    if (std::string error = remove_if_spare(p, keeper, file); !error.empty()) return error;
  }
  return {};
}

}  // namespace xvm::agent
