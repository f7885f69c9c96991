// Which guests `xvm protect` adds to the cluster, under which ids, and the CIB that has them. Pure.
//
//   ProtectPlan plan = plan_protection(wishes, {cib, now, inventory, managed});
//   const NextCib next = with_protection(cib, now, wishes, plan, forecast);
#pragma once

#include "agent/cluster/storage/managed_guests.hpp"
#include "agent/command/lifecycle/guest_inventory.hpp"
#include "agent/command/lifecycle/idle_change.hpp"
#include "agent/command/lifecycle/protect_disks.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

struct ProtectWishes {
  std::vector<std::string> guests{};  // names or UUIDs; empty: all
  std::optional<std::int64_t> priority{};
  std::vector<std::string> after{};  // resources or guests
  std::string peer_uri{};
  std::string admin{};
  bool without_fencing = false;
  bool allows_unlocked_disks = false;
};

struct GuestToProtect {
  DomainKey key{};
  std::string resource{};
  bool is_new = true;  // false: it has a resource of ours already
  std::string node{};  // where it runs, or is defined; only of a new one
  Seen seen = Seen::unknown;
  bool migrates = true;
  std::uint64_t memory_mib = 0;
  std::vector<std::string> autostarts_on{};
  std::string stickiness{};          // empty: the recommended one
  std::vector<std::string> paths{};  // see paths_in_use()
  std::vector<std::string> notes{};
  std::vector<std::string> storage_notes{};  // of the last CIB that was made
  std::string obstacle{};                    // why it is left as it is

  bool is_added() const { return is_new && obstacle.empty(); }
};

struct ProtectPlan {
  std::string refusal{};  // of the whole command
  std::vector<GuestToProtect> guests{};
  std::vector<std::string> notes{};
  std::vector<std::string> options{};  // that the cluster gets: "migration-limit=2"
};

struct ProtectFacts {
  std::string cib{};
  Schedule now{};
  Inventory inventory{};
  std::vector<ManagedGuest> managed{};
  DiskLock disk_lock{};  // of this node
  // Asked only about the chosen guests.
  std::function<GuestDisks(const std::string& node, const ListedGuest&)> disks_of =
      [](const std::string&, const ListedGuest& guest) { return disks_in(guest.definition); };
  // Of a guest of ours that is off, by its stored definition.
  std::function<GuestDisks(const ManagedGuest&)> stored_disks_of = [](const ManagedGuest&) {
    return GuestDisks{};
  };
};

ProtectPlan plan_protection(const ProtectWishes& wishes, const ProtectFacts& facts);

// The next CIB, which the scheduler has shown to start, stop and migrate nothing. For that a
// guest's stickiness may be raised; a guest that would still be touched gets an obstacle.
NextCib with_protection(const std::string& cib, const Schedule& now, const ProtectWishes& wishes,
                        ProtectPlan& plan, const Forecaster& forecast);

// The peer_uri that all guests of the cluster have; empty if they differ.
std::string usual_peer_uri(const std::vector<ManagedGuest>& managed);

}  // namespace xvm::agent
