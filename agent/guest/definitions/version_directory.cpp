#include "agent/guest/definitions/version_directory.hpp"

#include "agent/guest/store/admin_folder.hpp"

#include <fmt/format.h>

#include <charconv>
#include <map>

namespace xvm::agent {
namespace {

using definitions::Number;

constexpr std::size_t versions_kept = 8;
constexpr std::size_t largest_version = std::size_t{64} * 1024 * 1024;
const std::string export_file(to_text(DefinitionKind::persistent_xml));

std::string file_of_version(const Number& number) {
  return fmt::format("version.{:013}.{}", number.stamp, number.amendment);
}

// The newest first.
std::map<Number, std::string, std::greater<>> versions_among(
    const std::vector<std::string>& names) {
  constexpr std::string_view prefix = "version.";
  std::map<Number, std::string, std::greater<>> files;
  for (const std::string& name : names) {
    if (!name.starts_with(prefix)) continue;
    Number number;
    const char* const end = name.data() + name.size();
    const char* const dot = std::from_chars(name.data() + prefix.size(), end, number.stamp).ptr;
    if (dot != end) std::from_chars(dot + 1, end, number.amendment);
    if (name == file_of_version(number)) files[number] = name;
  }
  return files;
}

}  // namespace

VersionDirectory::VersionDirectory(const std::string& base, const std::string& resource,
                                   VersionOwner owner)
    : resource_path_(base + "/" + resource),
      parent_(base + "/.definitions"),
      path_(parent_ + "/" + owner.uuid),
      owner_(std::move(owner)) {}

StoreReading VersionDirectory::read_versions() const {
  const OpenedFolder opened = open_folder(path_);
  if (opened.status.fault == FileFault::missing) return {.answered = true};
  const FolderListing listing =
      opened.status ? opened.folder.list() : FolderListing{opened.status, {}, {}};
  if (!listing.status) return {.trouble = listing.status.text};
  StoreReading reading{.answered = true};
  for (const auto& [number, name] : versions_among(listing.names)) {
    const FileContent file = opened.folder.read(name, largest_version);
    auto stored = parse_version(file.text, owner_);
    if (stored && stored->version.number == number) {
      reading.stored = std::move(*stored);
      break;
    }
    if (!reading.trouble.empty()) continue;
    const auto head = parse_version_head(file.text, owner_);
    reading.damaged = head ? notice_of(head->version, NodeId::none) : definitions::Notice{};
    reading.damaged.number = number;
    reading.trouble = !file.status ? file.status.text
                                   : fmt::format("cannot read {}/{}: {}", path_, name,
                                                 stored ? "wrong name" : stored.error().text);
  }
  return reading;
}

StoreReading VersionDirectory::read() const {
  const OpenedFolder resource = open_folder(resource_path_);
  if (!resource.status) return {.trouble = resource.status.text};
  // In this order: what is written meanwhile then shows as a version, not as a foreign export.
  const StoredDefinition plain = read_definition(resource.folder, export_file);
  StoreReading reading = read_versions();
  if (!plain.intact) return reading;
  reading.stored =
      with_plain_export(std::move(reading.stored), {plain.text, plain.metadata}, owner_);
  return reading;
}

OpenedFolder VersionDirectory::create() const {
  FileStatus status = open_folder(resource_path_).status;
  if (status && open_folder(path_).status.fault == FileFault::missing) {
    status = make_folder(parent_);
    if (status) status = make_folder(path_);
  }
  return status ? open_folder(path_) : OpenedFolder{status, {}};
}

FileStatus VersionDirectory::keep(const StoredVersion& stored, const ExportAuthor& author) const {
  const OpenedFolder opened = create();
  if (!opened.status) return opened.status;
  const StoredVersion before = read_versions().stored;
  const Number& number = stored.version.number;
  if (number < before.version.number) return {};
  const bool is_new = number != before.version.number;
  if (is_new) {
    const VersionText text = text_of_version(stored, owner_);
    if (text.head.size() + text.body.size() > largest_version) {
      return {FileFault::too_large, "the definition and its snapshot metadata exceed 64 MiB"};
    }
    FileStatus status = opened.folder.replace(file_of_version(number), text.head + text.body);
    if (!status) return status;
    std::size_t count = 0;
    for (const auto& [older, name] : versions_among(opened.folder.list().names)) {
      if (++count > versions_kept) (void)opened.folder.remove(name);
    }
  }
  const OpenedFolder resource = open_folder(resource_path_);
  if (!resource.status) return resource.status;
  const PlainExport plain = plain_export_of((is_new ? stored : before).content.definition, author);
  return write_definition(resource.folder, export_file, plain.definition, plain.metadata).status;
}

}  // namespace xvm::agent
