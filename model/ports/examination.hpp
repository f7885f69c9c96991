// What a probe asks beyond the state of the domain: how its storage is, and whether anybody is
// alive inside.
//
//   Examine{.waits_for_disk = true} -> Examined{.reach = storage::Reach::lost_here}
#pragma once

#include "model/storage/remedy.hpp"
#include "model/vocabulary/method.hpp"

namespace xvm {

struct Examine {
  bool waits_for_disk = false;  // an I/O error has paused the guest
  bool asks_guest = false;      // it is well so far, and can answer (HEARTBEAT)
  friend constexpr bool operator==(const Examine&, const Examine&) = default;
};

// As it is here, nothing is known and nothing follows.
struct Examined {
  Reason trouble = Reason::none;  // the gravest: storage_unavailable or mirror_degraded
  storage::Reach reach = storage::Reach::lost;
  bool is_lifeless = false;
  bool has_waited = false;  // during this pause, for storage that no node was known to read
  bool may_resume = false;  // no method runs on this node, and the guest is not unmanaged
  friend constexpr bool operator==(const Examined&, const Examined&) = default;
};

}  // namespace xvm
