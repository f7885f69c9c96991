// A node's health (R27): the faults of a member that Pacemaker does not see. A node is never sick
// as such, only better or worse than another one for a guest. So a fault that all nodes have moves
// nothing and bars nothing.
#pragma once

#include <cstdint>

namespace xvm::node {

enum class NodeFault : std::uint8_t {
  hypervisor,  // libvirt does not answer
  storage,     // that of a guest there hangs, so the node may be fenced (evacuation.hpp)
  state_directory,
  emulator,  // that of one guest is frozen
  service,
  uplink,
};

// What a guest would meet on a node: one bit for each kind of fault, then one for each network.
using FaultSet = std::uint64_t;

// Another guest's emulator does it no harm, and Pacemaker migrates it without the service.
constexpr FaultSet as_set(NodeFault fault, unsigned network = 0) {
  if (fault == NodeFault::emulator || fault == NodeFault::service) return 0;
  const unsigned bit = static_cast<unsigned>(fault) + network;
  return FaultSet{1} << (bit < 64 ? bit : 63);
}

constexpr FaultSet lost_networks(FaultSet faults) {
  return faults & ~(as_set(NodeFault::uplink) - 1);
}

constexpr bool is_worse(FaultSet target, FaultSet source) { return (target & ~source) != 0; }

constexpr bool is_healthier(FaultSet one, FaultSet other) {
  return one != other && !is_worse(one, other);
}

// The guest gets a network back, and loses nothing. Only that and hung storage
// (evacuation.hpp) are worth a migration.
constexpr bool is_better(FaultSet target, FaultSet source) {
  return !is_worse(target, source) && lost_networks(target) != lost_networks(source);
}

enum class Uplink : std::uint8_t {
  none,  // a network of that host alone, or none of that name
  up,
  down,
};

// A bridge that is gone remains a fault for a guest that has left the node. One that prefers the
// node would otherwise be sent back at once. After a day, the bridge is gone on purpose.
constexpr bool misses_bridge(bool is_back, std::int64_t since_guest_left_s) {
  return !is_back && since_guest_left_s <= 86'400;
}

// For so long another node must have been better. A switch does not take all its ports down or up
// in the same second.
inline constexpr std::int64_t better_for_s = 15;
// After so long without an answer, libvirt counts as hung and an emulator as frozen.
inline constexpr std::int64_t unresponsive_after_s = 20;
// libvirt locks a domain while a hook runs, or a large QEMU exits. It serves the others meanwhile.
inline constexpr std::int64_t longest_domain_lock_s = 600;

}  // namespace xvm::node
