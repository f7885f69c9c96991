// Definitions on disk such that "intact" can be proven: <kind>.xml, its previous generation
// <kind>.previous.xml, and beside them one metadata file <kind>.<hash>.meta for each. A definition
// is intact exactly when the metadata file of its own hash is there (R8). Used for the export on
// ADMIN and for its node-local copy.
//
//   StoredDefinition back = write_definition(folder, "definition.xml", xml, metadata);
//   if (back.intact) ...                       // read back from the file system, not remembered
//
// Why the hash names the metadata: renaming definition.xml is then the one moment at which the
// export changes. Whoever is killed, and whoever else writes at the same time, no XML can meet
// metadata of another one, and the generation before is never touched unless it was proven intact.
#pragma once

#include "agent/system/files/atomic_file.hpp"
#include "agent/system/files/content_hash.hpp"
#include "model/records/resource_records.hpp"

#include <unistd.h>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

enum class Generation : std::uint8_t { current, previous };

struct StoredDefinition {
  FileStatus status;  // not ok: why it is not intact
  bool intact = false;
  Generation generation = Generation::current;
  std::string text;      // only when intact
  std::string metadata;  // only when intact
};

// Writes and reads back. The same text again is not written again, but is read back all the same;
// its metadata then stays the first one. An empty text is refused: it is never a definition.
StoredDefinition write_definition(const Folder& folder, const std::string& name,
                                  std::string_view text, std::string_view metadata);

// The current generation; or the previous one when the current one is missing or damaged, with
// `status` saying why, although it is intact.
StoredDefinition read_definition(const Folder& folder, const std::string& name);

// Whether a definition that was read back may be relied upon (R8): intact, described by its
// metadata, and of the domain in question. Only then may the original be undefined.
//
//   Checked<records::ExportRecord> e = check_export(admin.read_export(kind), uuid);
//   if (!e) return refuse(e.error().text);

// `uuid` as in records: lower case, with dashes.
Checked<records::ExportRecord> check_export(const StoredDefinition& stored, std::string_view uuid);

// What print_record wants beside the text.
records::ContentMark mark_of(std::string_view text);

// Copies of definitions that were found where they should not be, kept before they are undefined
// (R9): quarantine.<node>.<hash>.xml with its metadata. They are written once, never changed and
// never removed by the agent; the same definition found again needs no second file.
//
//   FileStatus s = write_quarantine(folder, "node2", xml, metadata);   // ok: read back intact
FileStatus write_quarantine(const Folder& folder, const std::string& node, std::string_view text,
                            std::string_view metadata);

}  // namespace xvm::agent
