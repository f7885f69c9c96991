// What may be done to a guest when Pacemaker did not ask for it: by an adoption, by `xvm shutdown`
// and `xvm leave`, by its host at boot, and by a monitor that finds it paused by its disk.
//
//   may_resume(Care::unmanaged) == false
#pragma once

#include "model/machine/context.hpp"

#include <cstdint>
#include <optional>

namespace xvm::node {

// An adoption is a start that only takes what runs: the guest may have been stopped or moved since
// it was found. Returns the answer to an action that it must not carry out.
std::optional<Event> refusal_in_adoption(const Action& action);

// Of a guest in that state on this node. A paused one may be what a migration has left, unless no
// claim names any node.
constexpr bool may_adopt(Seen here, bool is_claimed) {
  return here == Seen::executing || (here == Seen::paused && !is_claimed);
}
constexpr bool bars_adoption(Seen here, Seen elsewhere) {
  return is_active(elsewhere) && !(here == Seen::executing && is_left_behind(elsewhere));
}

// By autostart, libvirt-guests or xendomains. A host that returns cannot know where a protected
// guest runs now (R22).
bool may_start_with_host(bool is_protected);

// What Pacemaker says of a guest.
enum class Care : std::uint8_t {
  no_cluster,  // it does not run on this node, or has no such resource
  silent,      // it may run, and did not answer
  managed,
  unmanaged,  // or blocked, or in maintenance
};

// A host that goes down would kill the guest.
constexpr bool may_shut_down(Care care, bool host_goes_down) {
  return care == Care::silent ? host_goes_down : care != Care::managed;
}

// An administrator may be repairing the disk of an unmanaged guest.
constexpr bool may_resume(Care care) { return care == Care::managed || care == Care::no_cluster; }

// What an administrator accepts for a drain or a migration.
struct Consent {
  bool reboot = false;
  bool stop = false;
  bool abort_backup = false;  // or a block job, which a migration would otherwise wait for
  friend constexpr bool operator==(const Consent&, const Consent&) = default;
};

constexpr bool may_drain(bool reboots_guest, bool stops_guest, Consent consent) {
  return stops_guest ? consent.stop : !reboots_guest || consent.reboot;
}

// The stop of its storage kills a guest, which no consent covers. Only the risk can be accepted, on
// a node that does not say what runs there.
constexpr bool may_stop_storage(bool is_guest_known, Consent consent) {
  return !is_guest_known && consent.stop;
}

// A guest that Pacemaker would shut down because of `xvm migrate`.
struct ShutdownForMove {
  bool is_moved = false;         // the command names it
  bool allows_migration = true;  // the one that it names
  bool stays_off = false;
  bool is_by_failover_type = false;  // failover=normal asks for that
};

// Consent to a stop covers a reboot, but not that of a guest which is to move and can migrate.
constexpr bool may_shut_down_for_move(const ShutdownForMove& s, Consent consent) {
  if (s.stays_off) return consent.stop;
  if (consent.reboot || (s.is_moved && s.is_by_failover_type)) return true;
  return consent.stop && !(s.is_moved && s.allows_migration);
}

// Pacemaker does not stop while it has a blocked guest on this node.
struct BlockedView {
  bool node_leaves = false;
  bool is_blocked_here = false;
  bool is_pending = false;
  bool was_retried = false;
};

enum class BlockedMove : std::uint8_t { none, retry, shut_down };

constexpr BlockedMove judge_blocked(const BlockedView& v) {
  if (!v.node_leaves || !v.is_blocked_here || v.is_pending) return BlockedMove::none;
  return v.was_retried ? BlockedMove::shut_down : BlockedMove::retry;
}

}  // namespace xvm::node
