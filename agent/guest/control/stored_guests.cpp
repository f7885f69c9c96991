#include "agent/guest/control/stored_guests.hpp"

#include "agent/guest/definitions/plain_export.hpp"
#include "agent/guest/store/former_guests.hpp"
#include "model/records/resource_records.hpp"

#include <fmt/format.h>

namespace xvm::agent {
namespace {

StoredGuests guest_of(const std::string& definition, const std::string& metadata) {
  const auto record = records::parse_record<records::ExportRecord>(metadata);
  if (!record) return {};
  const DefinitionReading facts = read_any_definition(definition);
  const DomainKey key{record->uuid, facts ? facts->name : record->name};
  return {{key, record->name, record->written, definition, metadata, true}};
}

std::vector<std::string> names_in(const std::string& directory) {
  const OpenedFolder opened = open_followed_folder(directory);
  return opened.status ? opened.folder.list().names : std::vector<std::string>();
}

}  // namespace

StoredGuests exported_in(const std::string& directory) {
  const OpenedFolder opened = open_folder(directory);
  if (!opened.status) return {};
  const StoredDefinition stored =
      read_definition(opened.folder, std::string(to_text(DefinitionKind::persistent_xml)));
  return stored.intact ? guest_of(stored.text, stored.metadata) : StoredGuests();
}

StoredGuests sent_to_node(Hypervisor& node, const std::string& resource) {
  const PlainExport plain =
      unpack_plain_export(node.kept_text(uuid_of_plain_export(resource)).text);
  const bool is_intact =
      mark_of(plain.definition) ==
      records::parse_record<records::ExportRecord>(plain.metadata).value_or({}).content;
  return is_intact ? guest_of(plain.definition, plain.metadata) : StoredGuests();
}

StoredGuests stored_below(const std::string& base, Hypervisor* node) {
  StoredGuests all;
  const auto add = [&](const StoredGuests& more) {
    all.insert(all.end(), more.begin(), more.end());
  };
  for (const std::string& resource : names_in(base)) {
    if (!check_plain_name(resource)) continue;
    const std::string directory = fmt::format("{}/{}", base, resource);
    add(exported_in(directory));
    if (node != nullptr) add(sent_to_node(*node, resource));
    for (const std::string& name : names_in(directory)) {
      if (name.starts_with(former_prefix)) add(exported_in(fmt::format("{}/{}", directory, name)));
    }
  }
  for (StoredGuest& guest : all) guest.is_own = false;
  return all;
}

ClaimedGuest claimed_guest(const std::string& admin, const std::string& resource) {
  const NewestClaimFile file = AdminFolder(admin, resource).read_newest_claim();
  if (!file.status) return {.trouble = file.status.text};
  if (file.epoch == 0) return {.is_read = true};
  const auto claim = records::parse_named_claim(file.text);
  if (!claim) return {.trouble = claim.error().text};
  std::vector<std::string> nodes{claim->owner.value_or("")};
  if (claim->other) nodes.push_back(*claim->other);
  const auto names = records::NodeNames::of(nodes);
  if (!names) return {.trouble = names.error().text};
  const auto record = records::parse_claim(file.text, file.epoch, *names);
  if (!record) return {.trouble = record.error().text};
  if (record->resource != resource) {
    return {.trouble = fmt::format("{} belongs to resource {}", file.name, record->resource)};
  }
  return {true, "", record->uuid, *claim, record->written};
}

}  // namespace xvm::agent
