// One version of a guest's definition, as far as decisions need it
// (docs/developers/definitions.md).
#pragma once

#include "model/vocabulary/claim.hpp"

#include <algorithm>
#include <array>
#include <compare>
#include <cstdint>

namespace xvm::definitions {

// Hashes of a definition, never 0.
struct Mark {
  std::uint64_t text = 0;
  std::uint64_t disks = 0;  // of the images that the guest writes to
  friend constexpr bool operator==(const Mark&, const Mark&) = default;
};

// The order of versions. It does not depend on claims, whose epochs can fall.
struct Number {
  // Given where the guest runs: the time in ms, or more than any stamp seen if that is larger. So
  // a wrong clock does no harm while records are there, nor a lost record while clocks are right.
  std::uint64_t stamp = 0;
  // Counts what was learnt while the guest was off. It never outranks a later run.
  std::uint32_t amendment = 0;
  // Another definition counts so much, and a boot or a doubt 1: a node that has missed the former
  // must not outrank it with the latter.
  static constexpr std::uint32_t new_definition = 256;
  // NOLINTNEXTLINE(modernize-use-nullptr): clang-tidy 14 misreads the comparison with 0
  friend constexpr auto operator<=>(const Number&, const Number&) = default;
};

enum class Phase : std::uint8_t {
  running,      // on `home`, whose hypervisor may have a newer definition
  changing,     // the same, and a change was announced and not yet confirmed
  interrupted,  // off, and only the storage can tell whether these are the guest's disks
  stopped,      // off, and the definition was read after the guest had ended
  chosen,       // off, and an administrator vouches for the definition
};

struct Version {
  Number number{};  // stamp 0: there is none
  Mark mark{};
  NodeId home = NodeId::none;  // where the guest ran last
  Phase phase = Phase::running;
  bool snapshots_away = false;  // home's hypervisor may lack snapshot and checkpoint metadata
  // Nodes where a new definition is not older than this one. While the guest is off, those that
  // had none; while it runs, earlier homes that it is not known to have left.
  NodeSet clear{};
  std::array<Mark, 16> former{};  // what this version superseded, newest first

  constexpr bool exists() const { return number.stamp != 0; }
  // Below that it was made of what was found, or for a first boot.
  constexpr bool has_run() const { return number.stamp > 2; }
  constexpr bool is_at_home() const {
    return exists() && (phase == Phase::running || phase == Phase::changing);
  }
  constexpr bool supersedes_text(const Mark& m) const {
    return m.text != mark.text && std::ranges::count(former, m.text, &Mark::text) > 0;
  }
  constexpr bool supersedes_disks(const Mark& m) const {
    return m.disks != mark.disks && std::ranges::count(former, m.disks, &Mark::disks) > 0;
  }
  friend constexpr bool operator==(const Version&, const Version&) = default;
};

// What a node can know of a version that it does not have: the cluster keeps this for nodes that
// missed a change, and the name of a damaged file tells as much.
struct Notice {
  Number number{};
  std::uint64_t text = 0;  // 0: not known, as a change was announced
  NodeId holder = NodeId::none;
  friend constexpr bool operator==(const Notice&, const Notice&) = default;
};

// Of the last change that a node could not deliver to all others.
enum class NoticeState : std::uint8_t { not_needed, due, written };

constexpr Notice notice_of(const Version& v, NodeId holder) {
  return {v.number, v.phase == Phase::changing ? 0 : v.mark.text, holder};
}

}  // namespace xvm::definitions
