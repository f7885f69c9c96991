// S10: a guest never boots from a superseded definition or disk (docs/developers/rules.md).
//
//   if (judge_boot(view) == BootFinding::superseded) ...     // Violation::superseded_boot
//
// It goes by what happened to the guest and by who could have been told, never by stored versions
// or by model/definitions. Moments are those of any clock that only goes forward; 0 is never.
#pragma once

#include <algorithm>
#include <cstdint>

namespace xvm {

// What a store would know of a guest if every chance to tell it had been used.
struct Knowledge {
  std::uint32_t as_of = 0;  // where the guest ran until then, and from which image
  std::uint32_t edit = 0;   // the last one that must apply; edits are numbered in their order

  constexpr void add(const Knowledge& more) {
    as_of = std::max(as_of, more.as_of);
    edit = std::max(edit, more.edit);
  }
  friend constexpr bool operator==(const Knowledge&, const Knowledge&) = default;
};

// A boot by the agent.
struct BootView {
  std::uint32_t image_left = 0;  // when the guest stopped using the image that is booted
  std::uint32_t edit = 0;        // that the booted definition has
  // The last edit of the running guest, or one that the agent removed without reporting it.
  std::uint32_t due_edit = 0;
  Knowledge saved{};           // anywhere, ever
  Knowledge reachable{};       // by the booting node when it chose the definition
  bool storage_shows = false;  // the last writes were then in an overlay or a backing image of it
  bool is_forked = false;      // since the last boot, a person ran a copy from this definition
};

enum class BootFinding : std::uint8_t {
  current,
  superseded,
  // Superseded, and excused:
  unsaved,      // the change was lost before anybody could save it
  unreachable,  // every copy and notice of the change was out of reach, or lost
  forked,       // the guest has two histories, and nobody can tell which one counts
};

constexpr BootFinding judge_boot(const BootView& v) {
  const bool has_old_image = v.image_left != 0;
  const bool lacks_edit = v.edit < v.due_edit;
  const auto shows_it = [&](const Knowledge& k) {
    return (has_old_image && k.as_of >= v.image_left) || (lacks_edit && k.edit > v.edit);
  };
  if (!has_old_image && !lacks_edit) return BootFinding::current;
  if (v.is_forked) return BootFinding::forked;
  if (shows_it(v.reachable) || (has_old_image && v.storage_shows)) return BootFinding::superseded;
  return shows_it(v.saved) ? BootFinding::unreachable : BootFinding::unsaved;
}

}  // namespace xvm
