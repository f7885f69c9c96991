#include "agent/lifecycle/guests_on_node.hpp"

#include "agent/lifecycle/managed_guests.hpp"

#include <algorithm>

namespace xvm::agent {

std::vector<GuestOnNode> with_resources(std::vector<RunningGuest> running, const std::string& node,
                                        const Schedule& cluster) {
  std::erase_if(running, [](const RunningGuest& guest) { return guest.name == "Domain-0"; });
  std::vector<ManagedGuest> managed = guests_in_cib(cluster.cib);
  const auto resource_of = [&](const RunningGuest& guest) {
    return std::ranges::find_if(managed, [&](const ManagedGuest& one) {
      return guest.uuid == one.key.uuid || guest.name == one.key.name;
    });
  };
  if (std::ranges::any_of(running, [&](const auto& g) { return resource_of(g) == managed.end(); }))
    managed = identified_guests(cluster.cib);
  const auto seen_here = [&](const ManagedGuest& one) {
    const CrmResource* seen = cluster.status.resource(one.resource);
    return seen != nullptr && seen->is_on(node) ? seen : nullptr;
  };
  const bool has_unknown = std::ranges::any_of(managed, [&](const ManagedGuest& one) {
    return one.key.uuid.empty() && one.key.name.empty() && seen_here(one) != nullptr;
  });
  std::vector<GuestOnNode> guests;
  for (RunningGuest& guest : running) {
    const auto found = resource_of(guest);
    if (found == managed.end()) {
      if (!has_unknown) guests.push_back({std::move(guest)});
      continue;
    }
    const CrmResource* seen = seen_here(*found);
    const bool stays =
        seen != nullptr && !seen->managed && cluster.action_on(found->resource) == nullptr;
    guests.push_back({std::move(guest), stays ? "" : found->resource});
  }
  return guests;
}

}  // namespace xvm::agent
