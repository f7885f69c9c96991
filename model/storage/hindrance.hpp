// What keeps a guest from booting and passes by itself, so that a start waits for it (R20). The
// agent observes it; no message of libvirt or QEMU is interpreted.
#pragma once

#include "model/vocabulary/method.hpp"

#include <array>

namespace xvm::storage {

inline constexpr std::array hindrances{Reason::disk_locked, Reason::storage_unavailable,
                                       Reason::mirror_in_use, Reason::mirror_behind};

constexpr bool is_hindrance(Reason reason) {
  for (const Reason hindrance : hindrances) {
    if (reason == hindrance) return true;
  }
  return false;
}

}  // namespace xvm::storage
