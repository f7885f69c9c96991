#include "agent/lifecycle/guests_on_storage.hpp"

#include "agent/check/cluster_storage.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/lifecycle/managed_guests.hpp"
#include "agent/pacemaker/guest_nodes.hpp"
#include "agent/pacemaker/own_name.hpp"
#include "agent/process/background_call.hpp"
#include "agent/service/cluster_peers.hpp"
#include "agent/storage/disk_writers.hpp"
#include "agent/storage/guest_storage.hpp"
#include "agent/xen/domain0_hypervisor.hpp"

#include <algorithm>
#include <map>
#include <set>

namespace xvm::agent {
namespace {

constexpr std::chrono::seconds listing_timeout{15};

using StorageLosses = std::vector<StorageLoss>;

std::optional<StorageLosses> losses_on(const std::string& node, const std::string& uri,
                                       const Schedule& goal) {
  if (uri.empty()) return std::nullopt;
  const auto there = make_hypervisor(uri, uri != default_uri());
  if (there->resolve("ha-xvm-storage").outcome == CallOutcome::unknown) return std::nullopt;
  StorageLosses losses;
  for (const auto& [guest, resource] : with_resources(running_guests(uri), node, goal)) {
    // Storage may hang, so a guest's paths are resolved only if they matter.
    if (storage_stopped_under(resource, node, goal, std::nullopt).empty()) continue;
    const std::vector<std::string> paths = paths_in_use(needs_of(guest.live_xml, guest.live_xml),
                                                        storage_of(guest.live_xml, *there).written);
    if (std::string storage = storage_stopped_under(resource, node, goal, paths); !storage.empty())
      losses.push_back({node, std::move(storage), guest.name, resource});
  }
  return losses;
}

}  // namespace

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
  const auto is_here = [&](const ManagedGuest& one) {
    const CrmResource* seen = cluster.status.resource(one.resource);
    return seen != nullptr && seen->is_on(node);
  };
  const bool has_unknown = std::ranges::any_of(managed, [&](const ManagedGuest& one) {
    return one.key.uuid.empty() && one.key.name.empty() && is_here(one);
  });
  std::vector<GuestOnNode> guests;
  for (RunningGuest& guest : running) {
    const auto found = resource_of(guest);
    if (found == managed.end() ? !has_unknown : is_here(*found))
      guests.push_back({std::move(guest), found == managed.end() ? "" : found->resource});
  }
  return guests;
}

std::string libvirt_uri_of(const std::string& node, const std::string& state_folder) {
  const ClusterPeers peers = find_peers(state_folder);
  if (const auto known = peers.uris.find(node); known != peers.uris.end()) return known->second;
  const bool is_self = node == (peers.self.empty() ? pacemaker::own_name({}, 5'000) : peers.self);
  return is_self ? default_uri() : uri_for_node(pacemaker::peer_address(default_uri()), node);
}

std::vector<std::string> unprotected_guests_on(const std::string& node, const Schedule& cluster,
                                               const std::string& state_folder) {
  if (!cluster.status.is_member(node)) return {};
  const auto ask = [node, cluster, uri = libvirt_uri_of(node, state_folder)] {
    std::vector<std::string> names;
    for (const auto& [guest, resource] : with_resources(running_guests(uri), node, cluster)) {
      if (resource.empty()) names.push_back(guest.name);
    }
    return names;
  };
  return answer_within(listing_timeout, ask).value_or(std::vector<std::string>{});
}

FindStorageLosses storage_loss_finder(const std::string& state_folder) {
  return [state_folder](const Schedule& now, const Schedule& goal) {
    std::map<std::string, std::future<std::optional<StorageLosses>>> asked;
    std::set<std::string> nodes;
    for (const ScheduledAction& a : goal.actions) {
      const auto is_same = [&](const ScheduledAction& other) {
        return other.subject == a.subject && other.from == a.from;
      };
      if (goal.status.is_member(a.from) && std::ranges::none_of(now.actions, is_same))
        nodes.insert(a.from);
    }
    for (const std::string& node : nodes) {
      if (storage_stopped_under("", node, goal, std::nullopt).empty()) continue;
      asked[node] = in_background([node, goal, uri = libvirt_uri_of(node, state_folder)] {
        return losses_on(node, uri, goal);
      });
    }
    const auto end = std::chrono::steady_clock::now() + listing_timeout;
    StorageLosses all;
    for (auto& [node, question] : asked) {
      if (const auto losses = answer_by(question, end).value_or(std::nullopt)) {
        std::ranges::copy(*losses, std::back_inserter(all));
      } else {
        all.push_back({node, storage_stopped_under("", node, goal, std::nullopt)});
      }
    }
    return all;
  };
}

}  // namespace xvm::agent
