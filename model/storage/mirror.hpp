// Whether a guest may boot on, or migrate to, one side of a DRBD mirror (R20).
//
//   judge_boot(mirror) == Reason::mirror_behind
//   is_fit_target(mirror, "n2")
#pragma once

#include "model/vocabulary/method.hpp"

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::storage {

// From the best to the worst: a side is as good as its worst volume.
enum class Replica : std::uint8_t {
  up_to_date,
  client,  // has no disk by design
  outdated,
  doubtful,  // every other state, and none
};

struct MirrorPeer {
  std::string name{};  // empty: DRBD 8 does not name its only peer
  bool is_connected = false;
  bool is_primary = false;
  Replica replica = Replica::doubtful;
  bool lacks_writes = false;  // that this side has
  std::string state{};        // for people
};

// As one node sees it.
struct Mirror {
  std::string resource{};
  bool is_primary = false;
  bool has_quorum = true;
  Replica replica = Replica::doubtful;
  std::string state{};  // for people
  std::vector<MirrorPeer> peers{};
  // By fencing or quorum, a Primary that loses a peer does not write on unless that peer knows.
  bool is_guarded = false;
};

inline bool is_in_step(const MirrorPeer& peer) {
  return peer.is_connected && peer.replica <= Replica::client;
}

inline bool has_current_peer(const Mirror& m) {
  return std::ranges::any_of(m.peers, [](const MirrorPeer& peer) {
    return peer.is_connected && peer.replica == Replica::up_to_date;
  });
}

// Reason::none: it may. Who made this side Primary has decided already.
inline Reason judge_boot(const Mirror& m) {
  if (m.is_primary) return Reason::none;
  if (std::ranges::any_of(m.peers, &MirrorPeer::is_primary)) return Reason::mirror_in_use;
  if (!m.has_quorum) return Reason::mirror_behind;
  if (has_current_peer(m)) return Reason::none;
  if (m.replica != Replica::up_to_date) return Reason::mirror_behind;
  // Unguarded, a side goes on calling itself up to date while a lost peer writes. DRBD 8 lists
  // no peer when it is StandAlone.
  const bool is_newest =
      !m.peers.empty() && std::ranges::all_of(m.peers, [](const MirrorPeer& peer) {
        return peer.is_connected || peer.lacks_writes || peer.replica == Replica::outdated;
      });
  return m.is_guarded || is_newest ? Reason::none : Reason::mirror_behind;
}

// DRBD knows a node by its host name, with or without its domain.
inline bool is_same_host(std::string_view a, std::string_view b) {
  return a.substr(0, a.find('.')) == b.substr(0, b.find('.'));
}

// Seen from the source. A target that DRBD does not name may be any of the peers.
inline bool is_fit_target(const Mirror& m, std::string_view node) {
  const auto named = std::ranges::find_if(
      m.peers, [node](const MirrorPeer& peer) { return is_same_host(peer.name, node); });
  if (named != m.peers.end()) return is_in_step(*named);
  return !m.peers.empty() && std::ranges::all_of(m.peers, is_in_step);
}

// Seen from the target.
inline bool is_fit_here(const Mirror& m) {
  return m.replica <= Replica::client && m.has_quorum &&
         std::ranges::any_of(m.peers, [](const MirrorPeer& peer) { return peer.is_primary; });
}

inline bool is_degraded(const Mirror& m) {
  return m.replica > Replica::client || m.peers.empty() ||
         !std::ranges::all_of(m.peers, is_in_step);
}

}  // namespace xvm::storage
