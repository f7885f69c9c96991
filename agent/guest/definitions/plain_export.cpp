#include "agent/guest/definitions/plain_export.hpp"

#include "agent/guest/store/definition_files.hpp"
#include "agent/system/files/wall_time.hpp"
#include "model/definitions/ruling.hpp"

#include <algorithm>

namespace xvm::agent {
namespace {

// Agents without versions always write 1, and accept any.
constexpr std::uint32_t generation_beside_version = 2;

}  // namespace

PlainExport plain_export_of(const std::string& definition, const ExportAuthor& author,
                            records::DefinitionView view) {
  const records::ExportRecord record{
      .uuid = author.key.uuid,
      .name = author.key.name.empty() ? author.key.uuid : author.key.name,
      .view = is_xml(definition) ? view : records::DefinitionView::xl_config,
      .generation = generation_beside_version,
      .epoch = author.epoch,
      .writer = author.node,
      .content = mark_of(definition),
      .written = wall_time_text()};
  return {definition, records::print_record(record).value_or("")};
}

StoredVersion with_plain_export(StoredVersion kept, const PlainExport& plain,
                                const VersionOwner& owner) {
  if (plain.definition == kept.content.definition) return kept;
  const auto record = check_export(
      {.status = {}, .intact = true, .text = plain.definition, .metadata = plain.metadata},
      owner.uuid);
  if (!record) return kept;
  const std::int64_t written_s =
      std::max<std::int64_t>(unix_time_of(record->written).value_or(0), 0);
  const definitions::Version version = definitions::with_export(
      kept.version, {.mark = mark_of_definition(plain.definition),
                     .written_s = static_cast<std::uint64_t>(written_s),
                     .writer = owner.names.id_of(record->writer).value_or(NodeId::none),
                     .had_version = record->generation >= generation_beside_version});
  if (version == kept.version) return kept;
  kept.version = version;
  kept.content.definition = plain.definition;
  kept.content.copies.clear();
  return kept;
}

std::string uuid_of_plain_export(const std::string& resource) {
  return made_uuid("definition of resource " + resource);
}

std::string pack_plain_export(const PlainExport& plain) {
  std::string line = plain.metadata;
  std::ranges::replace(line, '\n', ' ');
  return line + "\n" + plain.definition;
}

PlainExport unpack_plain_export(const std::string& text) {
  const std::size_t end = text.find('\n') + 1;
  return {text.substr(end), text.substr(0, end)};
}

}  // namespace xvm::agent
