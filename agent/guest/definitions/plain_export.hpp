// A definition as a plain file with its ExportRecord (format 1). It is written beside every
// version, because it leads from a resource's name to its guest, and people can read it. 0.1.0
// stored nothing else, so what it wrote is taken for a version. Pure.
#pragma once

#include "agent/guest/definitions/stored_version.hpp"

#include <string>

namespace xvm::agent {

struct PlainExport {
  std::string definition{};
  std::string metadata{};
};

struct ExportAuthor {
  DomainKey key{};
  std::string node{};
  std::uint32_t epoch = 0;
};
PlainExport plain_export_of(const std::string& definition, const ExportAuthor& author,
                            records::DefinitionView view = records::DefinitionView::user_xml);

// What a store knows that has `kept` and this export.
StoredVersion with_plain_export(StoredVersion kept, const PlainExport& plain,
                                const VersionOwner& owner);

// In a libvirt secret: the metadata in one line, then the definition.
std::string uuid_of_plain_export(const std::string& resource);
std::string pack_plain_export(const PlainExport& plain);
PlainExport unpack_plain_export(const std::string& text);

}  // namespace xvm::agent
