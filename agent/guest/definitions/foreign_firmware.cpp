#include "agent/guest/definitions/foreign_firmware.hpp"

#include "agent/guest/definitions/firmware_store.hpp"

#include <fmt/format.h>

namespace xvm::agent {

DefinitionPlaces own_places(std::shared_ptr<Hypervisor> own, const std::string& uuid,
                            const std::string& state_base, const std::string& root) {
  return {.key = {uuid, uuid},
          .resource = {},
          .names = *records::NodeNames::of({"localhost"}),
          .self = NodeId{0},
          .state_base = state_base,
          .hypervisors = {std::move(own)},
          .root = root};
}

Checked<std::optional<SupersededFile>> keep_foreign_file(
    const DefinitionPlaces& p, const FirmwareFile& file, const FirmwareContent& found,
    const definitions::FirmwareVersion& guests) {
  const FirmwareStore store(p, file);
  using enum definitions::FileUse;
  // Where nobody has noted the guest's departure, a needless warning is the lesser harm.
  const definitions::FileUse use = store.use_of(found);
  if (!is_foreign_file(found.version, use == in_use ? changed : use, guests) ||
      is_blank(file, found.bytes, p.root))
    return std::optional<SupersededFile>();
  Checked<SupersededFile> kept = keep_superseded(p, file.part, found.bytes, false);
  if (!kept) return kept.error();
  // Or it would be reported again after the administrator has decided.
  store.note_left(found);
  return std::optional(std::move(*kept));
}

ChangedFile examine_changed_file(const std::shared_ptr<Hypervisor>& own, const std::string& path,
                                 const std::string& state_base, const std::string& root) {
  const Checked<GuestsFile> listed = find_guest_of_file(*own, path);
  if (!listed || listed->uuid.empty()) return {.is_pending = !listed};
  const DefinitionPlaces p = own_places(own, listed->uuid, state_base, root);
  const FirmwareFile& file = listed->file;
  if (may_be_shared(file.below(root))) return {};
  // What is read before the guest is seen off is nothing that an arrival has written.
  const FirmwareContent found = read_firmware_file(file.below(root));
  const FirmwareStore store(p, file);
  const std::optional<FirmwareRecord> record = store.record_on(p.self);
  const Seen seen = classify(own->observe(p.key).seen);
  if (is_active(seen)) return {};
  if (!found.error.empty() || !record || seen == Seen::unknown) return {.is_pending = true};
  const definitions::FileUse use = store.use_of(found);
  // The guest has just left, and no method follows a migration that the cluster does not know of.
  if (use == definitions::FileUse::in_use) {
    store.note_left(read_firmware_file(file.below(root)));
    return {};
  }
  // That was not the guest's last write.
  if (read_firmware_file(file.below(root)).mark != found.mark) return {.is_pending = true};
  // The next boot uses the file or refuses, unless it is one by hand.
  if (record->version.off_since != 0)
    return {.is_pending = is_foreign_file(found.version, use, record->version)};
  const auto kept = keep_foreign_file(p, file, found, record->version);
  if (!kept) return {true, fmt::format("cannot keep a copy of {}: {}", path, kept.error().text)};
  if (!*kept) return {};
  return {false, fmt::format("{} has changed while its guest is not on this node. It is kept as "
                             "{}; see xvm status",
                             path, (*kept)->path)};
}

}  // namespace xvm::agent
