#include "agent/guest/control/libvirt_file.hpp"

#include "agent/guest/control/stored_guests.hpp"
#include "agent/system/config/config_file.hpp"

#include <fmt/format.h>

namespace xvm::agent {

std::string warning_of_removal(std::string_view path, const std::string& directory) {
  if (guest_of_libvirts_file(path).empty()) return {};
  return fmt::format(
      "libvirt deletes {} when the guest stops or leaves a node; each node keeps a copy in {}/{}",
      path, directory, copy_of_libvirts_file);
}

std::string keep_libvirts_file(const std::string& path, const std::string& directory,
                               const std::string& uuid) {
  const OpenedFolder own = open_folder(directory);
  if (!own.status) return {};
  const std::string copy = own.folder.read(copy_of_libvirts_file).text;
  std::string text = path.empty() ? std::string() : read_text_file(path).text;
  if (text.empty() && copy.empty()) return {};
  if (copy.empty()) {
    const FileStatus kept = own.folder.replace(original_of_libvirts_file, text);
    if (!kept) return kept.text;
  }
  for (const StoredGuest& exported : exported_in(directory)) {
    if (exported.key.uuid == uuid) text = exported.definition;
  }
  if (text.empty() || text == copy) return {};
  return own.folder.replace(copy_of_libvirts_file, text).text;
}

}  // namespace xvm::agent
