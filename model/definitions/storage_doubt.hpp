// Whether an image on the storage may hold writes that the disk of the definition lacks (R18).
// Asked before a boot that follows an unclean end, for a change that died with its node.
#pragma once

#include <cstdint>

namespace xvm::definitions {

// How an image is related to one that the definition has the guest write to.
enum class Kinship : std::uint8_t {
  overlay,  // on top of it: an external snapshot
  backing,  // beneath it: the target of a commit
  copy,     // the target of a block copy whose end nobody saw
};

struct Relative {
  Kinship kinship = Kinship::overlay;
  std::int64_t modified_ns = 0;
  std::int64_t disk_modified_ns = 0;  // of the definition's image
};

// `confirmed_ns`: when the guest was last known to use the definition's image. What an old backup
// left, and a base that guests share, were not written since. A pull backup's scratch file can
// have the same time as the disk.
constexpr bool may_be_newer(const Relative& r, std::int64_t confirmed_ns) {
  return r.kinship == Kinship::copy ||
         (r.modified_ns > r.disk_modified_ns && r.modified_ns > confirmed_ns);
}

// The guest went on writing to its disk, so no job had pivoted to this image. QEMU also writes to
// an image when it closes it, a moment after a pivot.
constexpr bool is_outdated(const Relative& r) {
  constexpr std::int64_t closing_ns = 2'000'000'000;
  return r.modified_ns != 0 && r.modified_ns + closing_ns < r.disk_modified_ns;
}

}  // namespace xvm::definitions
