#include "agent/cluster/storage/guests_on_storage.hpp"

#include "agent/cluster/node/cluster_peers.hpp"
#include "agent/cluster/node/marks.hpp"
#include "agent/cluster/ocf/guest_nodes.hpp"
#include "agent/cluster/ocf/own_name.hpp"
#include "agent/cluster/storage/managed_guests.hpp"
#include "agent/cluster/storage/symbolic_links.hpp"
#include "agent/guest/storage/guest_storage.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/resource_history.hpp"
#include "agent/system/process/background_call.hpp"

#include <algorithm>
#include <set>

namespace xvm::agent {
namespace {

constexpr std::chrono::seconds listing_timeout{15};

using StorageLosses = std::vector<StorageLoss>;

StorageLosses losses_on(const std::string& node, const std::string& uri, const Schedule& now,
                        const std::vector<StoppedStorage>& stopped) {
  const auto there = make_hypervisor(uri, uri != default_uri());
  GuestListing listing = all_guests(uri, *there);
  NodeGuests guests = with_resources(std::move(listing.guests), node, now);
  guests.is_complete = listing.is_complete;
  LibvirtConnection libvirt({uri});
  const auto resolves_alike = [&](const std::vector<std::string>& paths) {
    if (host_of_uri(uri).empty()) return There::yes;
    const ConnectionLease lease = is_qemu(uri) ? libvirt.open().lease : ConnectionLease();
    return lease ? resolves_as_here(lease.get(), paths) : There::cannot_tell;
  };
  return losses_among(guests, stopped, [&](const GuestOnNode& one) {
    const std::string& definition = one.guest.live_xml;
    const GuestStorage storage = storage_of(definition, *there);
    GuestPaths paths{paths_in_use(needs_of(definition, definition), storage.needed),
                     storage.unresolved.empty() ||
                         there->resolve(one.guest.name).outcome != CallOutcome::unknown};
    // The paths of a resource's guest are meant to be the same on all nodes.
    const There alike = resolves_alike(paths.known);
    paths.may_lead_elsewhere = (is_xen(uri) && definition.empty()) || alike == There::no ||
                               (alike == There::cannot_tell && one.resource.empty());
    return paths;
  });
}

// Pacemaker's status may not show where their guests are.
std::set<std::string> resources_in_transit(const Schedule& cluster) {
  pugi::xml_document cib;
  (void)pacemaker::load_cib(cib, cluster.cib);
  const Marks marks = marks_in(pacemaker::configuration_of(cib));
  std::set<std::string> resources = cluster.probed;
  for (const auto& action : pacemaker::pending_actions(cib.child("cib"), cluster.status))
    resources.insert(action.resource);
  for (const CrmResource& r : cluster.status.resources) {
    if (r.is_pending() || marks.job_of(r.id).exists() || marks.holds.contains(r.id))
      resources.insert(r.id);
  }
  return resources;
}

}  // namespace

GuestListing all_guests(const std::string& uri, Hypervisor& there) {
  GuestListing listing = running_guests(uri);
  const std::shared_ptr<Hypervisor> beside_libvirt = there.without_daemon();
  Hypervisor* toolstack = is_toolstack(uri) ? &there : beside_libvirt.get();
  if (toolstack == nullptr) return listing;
  const ActiveDomains active = toolstack->list_active();
  if (!beside_libvirt) listing.is_complete = active.outcome == CallOutcome::ok;
  for (const DomainKey& key : active.keys) {
    if (std::ranges::count(listing.guests, key.uuid, &RunningGuest::uuid) == 0)
      listing.guests.push_back({key.name, key.uuid, toolstack->dump_definition(key).definition});
  }
  return listing;
}

NodeGuests with_resources(std::vector<RunningGuest> running, const std::string& node,
                          const Schedule& cluster) {
  std::erase_if(running, [](const RunningGuest& guest) { return guest.name == "Domain-0"; });
  const std::vector<ManagedGuest> managed = guests_among(running, cluster.cib);
  const auto resource_of = [&](const RunningGuest& guest) {
    return std::ranges::find_if(managed, [&](const ManagedGuest& one) { return one.is(guest); });
  };
  const auto is_here = [&](const ManagedGuest& one) {
    const CrmResource* seen = cluster.status.resource(one.resource);
    return seen != nullptr && seen->is_on(node);
  };
  NodeGuests there{node};
  for (const ManagedGuest& one : managed) {
    if (one.key.uuid.empty() && one.key.name.empty() && is_here(one))
      there.unidentified.push_back(one.resource);
  }
  const std::set<std::string> in_transit = resources_in_transit(cluster);
  for (RunningGuest& guest : running) {
    const auto found = resource_of(guest);
    if (found == managed.end()) {
      there.guests.push_back({std::move(guest)});
      continue;
    }
    KnownPlace place = KnownPlace::here;
    if (!is_here(*found))
      place = in_transit.contains(found->resource) ? KnownPlace::in_transit : KnownPlace::elsewhere;
    there.guests.push_back({std::move(guest), found->resource, place});
  }
  return there;
}

StorageLosses losses_among(const NodeGuests& there, const std::vector<StoppedStorage>& stopped,
                           const std::function<GuestPaths(const GuestOnNode&)>& paths_of) {
  StorageLosses losses;
  bool is_complete = there.is_complete;
  std::vector<std::string> unmatched = there.unidentified;
  for (const GuestOnNode& one : there.guests) {
    std::optional<GuestPaths> paths;
    const auto lost_as = [&](const std::string& resource) {
      auto doubtful = stopped.end();
      for (auto storage = stopped.begin(); storage != stopped.end(); ++storage) {
        if (one.place == KnownPlace::here && storage->waits_for.contains(resource)) continue;
        if (one.place == KnownPlace::in_transit && storage->ordered_after.contains(resource))
          continue;
        if (!paths) paths = paths_of(one);
        is_complete &= paths->is_complete;
        if (storage->paths.include_any(paths->known)) return storage;
        if (paths->may_lead_elsewhere) doubtful = storage;
      }
      return doubtful;
    };
    const auto lost = lost_as(one.resource);
    if (lost == stopped.end()) continue;
    StorageLoss loss{LossCause::unprotected, there.node, lost->name, one.guest.name, one.resource};
    if (!one.resource.empty()) {
      loss.cause =
          one.place == KnownPlace::elsewhere ? LossCause::started_by_hand : LossCause::lacks_rules;
    } else if (!there.unidentified.empty()) {
      // Each of those resources accounts for one guest on the storage that waits for it.
      const auto own = std::ranges::find_if(
          unmatched, [&](const std::string& r) { return lost_as(r) == stopped.end(); });
      if (own != unmatched.end()) {
        unmatched.erase(own);
        continue;
      }
      loss.cause = LossCause::unidentified;
    }
    if (!lost->paths.include_any(paths->known)) loss.cause = LossCause::unknown_disks;
    losses.push_back(std::move(loss));
  }
  if (!is_complete) losses.push_back({LossCause::not_listed, there.node, stopped.front().name});
  return losses;
}

std::string libvirt_uri_of(const std::string& node, const std::string& state_folder) {
  const ClusterPeers peers = find_peers(state_folder);
  if (const auto known = peers.uris.find(node); known != peers.uris.end()) return known->second;
  const bool is_self = node == (peers.self.empty() ? pacemaker::own_name({}, 5'000) : peers.self);
  return is_self ? default_uri() : uri_for_node(pacemaker::peer_address(default_uri()), node);
}

NodeGuests guests_on(const std::string& node, const Schedule& cluster,
                     const std::string& state_folder) {
  const std::string uri = libvirt_uri_of(node, state_folder);
  if (uri.empty()) return {.node = node, .is_asked = false};
  const auto ask = [node, cluster, uri] {
    GuestListing listing = all_guests(uri, *make_hypervisor(uri, uri != default_uri()));
    NodeGuests there = with_resources(std::move(listing.guests), node, cluster);
    there.is_complete = listing.is_complete;
    return there;
  };
  const auto timeout = cluster.status.is_member(node) ? listing_timeout : std::chrono::seconds(3);
  return answer_within(timeout, ask).value_or(NodeGuests{.node = node, .is_complete = false});
}

FindStorageLosses storage_loss_finder(const std::string& state_folder) {
  return [state_folder](const Schedule& now, const Schedule& goal) {
    std::set<std::string> nodes;
    for (const ScheduledAction& a : goal.actions) {
      const auto is_same = [&](const ScheduledAction& other) {
        return other.subject == a.subject && other.from == a.from;
      };
      if (goal.status.is_member(a.from) && std::ranges::none_of(now.actions, is_same))
        nodes.insert(a.from);
    }
    std::vector<std::pair<StorageLoss, std::future<StorageLosses>>> asked;
    for (const std::string& node : nodes) {
      const std::vector<StoppedStorage> stopped = storage_stopped_on(node, goal);
      if (stopped.empty()) continue;
      asked.emplace_back(
          StorageLoss{LossCause::not_listed, node, stopped.front().name},
          in_background([node, now, stopped, uri = libvirt_uri_of(node, state_folder)] {
            return losses_on(node, uri, now, stopped);
          }));
    }
    const auto end = std::chrono::steady_clock::now() + listing_timeout;
    StorageLosses all;
    for (auto& [unanswered, question] : asked) {
      std::ranges::copy(answer_by(question, end).value_or(StorageLosses{unanswered}),
                        std::back_inserter(all));
    }
    return all;
  };
}

}  // namespace xvm::agent
