#include "agent/guest/store/former_guests.hpp"

#include "agent/guest/store/admin_folder.hpp"
#include "model/records/resource_records.hpp"

#include <fmt/format.h>

namespace xvm::agent {
namespace {

// In the order of `prefixes`: the last one is what makes the next call try again.
FileStatus set_aside(const std::string& directory, const std::string& uuid,
                     std::initializer_list<std::string_view> prefixes) {
  const OpenedFolder opened = open_folder(directory);
  if (!opened.status) return opened.status;
  const FolderListing listing = opened.folder.list();
  if (!listing.status) return listing.status;
  if (FileStatus made = make_folder(former_directory(directory, uuid)); !made) return made;
  for (const std::string_view prefix : prefixes) {
    for (const std::string& name : listing.names) {
      if (!name.starts_with(prefix) || name.ends_with(".lock") || name.ends_with(".tally"))
        continue;
      FileStatus moved =
          opened.folder.move(name, fmt::format("{}{}/{}", former_prefix, uuid, name));
      if (!moved && moved.fault != FileFault::missing) return moved;
    }
  }
  return {};
}

}  // namespace

std::string former_directory(const std::string& directory, const std::string& uuid) {
  return fmt::format("{}/{}{}", directory, former_prefix, uuid);
}

FileStatus set_exports_aside(const std::string& directory, const std::string& current) {
  const OpenedFolder opened = open_folder(directory);
  if (!opened.status) return opened.status;
  const StoredDefinition stored =
      read_definition(opened.folder, std::string(to_text(DefinitionKind::persistent_xml)));
  const auto record = records::parse_record<records::ExportRecord>(stored.metadata);
  if (!record || record->uuid == current) return {};
  return set_aside(directory, record->uuid, {"file.", "sent", "lacks.", "live.", "definition."});
}

FileStatus set_notes_aside(const std::string& directory, const std::string& former) {
  return set_aside(directory, former, {"decision.", "sent", "lacks.", "live.", "state"});
}

FileStatus set_claims_aside(const std::string& directory, const std::string& former) {
  return set_aside(directory, former, {"decision.", "hint", "claim."});
}

}  // namespace xvm::agent
