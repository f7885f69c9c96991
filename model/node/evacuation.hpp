// What follows from NodeFault::storage before a node gives up a guest for it (R20). That stop is
// likely to fail, Pacemaker begins no migration while it runs, and fences as soon as it has failed.
// So the healthy guests leave first, but they do not keep the other guest down for ever. The
// controller moves them (model/jobs/evacuation.hpp). Without a service, as under Open HA Cluster,
// the watcher asks the cluster manager for one migration at a time.
//
//   const EvacuationStep step = step_evacuation(state, {.guests = guests}, now_ms);
#pragma once

#include "model/storage/remedy.hpp"
#include "model/vocabulary/claim.hpp"

#include <cstddef>
#include <cstdint>
#include <span>

namespace xvm::node {

inline constexpr std::int64_t longest_evacuation_ms = 300'000;

// A guest that is active on this node.
struct EvacuationGuest {
  storage::Reach reach = storage::Reach::readable;
  bool has_trouble = false;  // of its storage, of whatever kind
  bool wants_move = false;   // ON_IO_ERROR=move
  bool migrates_live = false;
  std::size_t other_nodes = 0;
  std::uint32_t tries = 0;  // see EvacuationStep::as_try(); since the last EvacuationMove::none
};

enum class EvacuatingService : std::uint8_t { absent, at_work, finished };

struct EvacuationView {
  std::span<const EvacuationGuest> guests{};
  bool read_hangs = true;     // storage that returns errors holds no process
  bool is_migrating = false;  // the last EvacuationMove::migrate has not ended
  EvacuatingService service = EvacuatingService::absent;
};

struct EvacuationState {
  std::int64_t end_ms = 0;  // 0: none has begun
  friend constexpr bool operator==(const EvacuationState&, const EvacuationState&) = default;
};

enum class EvacuationMove : std::uint8_t {
  none,     // no guest is to be given up
  migrate,  // a guest to its next node; until give_up no monitor hears that another node would do
  wait,
  give_up,
};

struct EvacuationStep {
  EvacuationMove move = EvacuationMove::none;
  std::size_t guest = 0;
  std::size_t target = 0;
  // Another guest may be shut down to make way, and the target may be sick. This node's fencing
  // would be worse, but every node is tried without that first.
  bool may_displace = false;

  constexpr std::uint32_t as_try() const { return 1U << (target + (may_displace ? max_nodes : 0)); }
  constexpr bool delays_recovery() const {
    return move == EvacuationMove::migrate || move == EvacuationMove::wait;
  }
  friend constexpr bool operator==(const EvacuationStep&, const EvacuationStep&) = default;
};

EvacuationStep step_evacuation(EvacuationState& state, const EvacuationView& view,
                               std::int64_t now_ms);

}  // namespace xvm::node
