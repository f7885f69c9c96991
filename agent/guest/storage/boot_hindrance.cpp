#include "agent/guest/storage/boot_hindrance.hpp"

#include "agent/guest/storage/image_access.hpp"

#include <fmt/format.h>
#include <unistd.h>

namespace xvm::agent {
namespace {

Hindrance hindrance_of(storage::Mirror m, const Drbd& drbd) {
  if (storage::judge_boot(m) == Reason::mirror_behind) {
    m.is_guarded = is_guarded(drbd.active_configuration(m.resource));
  }
  const Reason reason = storage::judge_boot(m);
  if (reason == Reason::none) return {};
  if (reason == Reason::mirror_in_use) {
    return {reason, fmt::format("DRBD resource {} is Primary on another node", m.resource), true};
  }
  const bool is_unguarded = m.replica == storage::Replica::up_to_date && m.has_quorum;
  return {.reason = reason,
          .text = describe(m) + (is_unguarded ? ", and has no fencing" : ""),
          .forbids_boot = true};
}

Hindrance hindrance_of(const std::string& path, bool is_written) {
  const ImageLook look = look_at_image(path);
  switch (look.state) {
    case ImageState::free: break;
    case ImageState::missing:
      return {.reason = Reason::storage_unavailable, .text = path + " is missing", .path = path};
    case ImageState::failing:
      return {.reason = Reason::storage_unavailable,
              .text = fmt::format("{}: {}", path, look.error),
              .path = path};
    case ImageState::locked:
    case ImageState::leased:
      if (!is_written) break;
      return {Reason::disk_locked, path + " is locked by another process or node",
              look.state == ImageState::locked};
  }
  return {};
}

}  // namespace

Hindrance find_hindrance(const GuestStorage& storage, const Drbd& drbd) {
  const MirrorSight sight = drbd.look(drbd_resources_of(storage.written));
  if (!sight.silence.empty()) return {Reason::storage_unavailable, sight.silence, true};
  for (const storage::Mirror& mirror : sight.mirrors) {
    if (Hindrance found = hindrance_of(mirror, drbd); found.forbids_boot) return found;
  }
  Hindrance first;
  for (const std::string& path : storage.needed) {
    // A Secondary cannot be opened, or is promoted by that.
    if (path.starts_with("/dev/drbd") && ::access(path.c_str(), F_OK) == 0) continue;
    Hindrance found = hindrance_of(path, std::ranges::count(storage.written, path) > 0);
    if (found.forbids_boot) return found;
    if (first.reason == Reason::none) first = std::move(found);
  }
  return first;
}

std::string fault_of_mirrors(const std::vector<std::string>& paths, const std::string& target,
                             bool is_target_here, const Drbd& drbd) {
  const MirrorSight sight = drbd.look(drbd_resources_of(paths));
  for (const storage::Mirror& m : sight.mirrors) {
    const bool is_fit =
        is_target_here ? storage::is_fit_here(m) : storage::is_fit_target(m, target);
    if (!is_fit) return describe(m);
  }
  return sight.silence;
}

}  // namespace xvm::agent
