// The guests that run on a node, whoever manages them, and the storage that they would lose. A node
// is asked for 15 seconds at most. Threads may be left behind: end the process by _exit.
#pragma once

#include "agent/cluster/controller/storage_loss.hpp"
#include "agent/cluster/storage/cluster_storage.hpp"
#include "agent/guest/storage/disk_writers.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/node_probe.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent {

// Where Pacemaker has the resource of a guest that runs on a node.
enum class KnownPlace : std::uint8_t {
  here,
  elsewhere,   // or nowhere: it was started by hand
  in_transit,  // elsewhere, but a migration, a hold or a probe that is due may explain that
};

struct GuestOnNode {
  RunningGuest guest{};
  std::string resource{};  // of any agent; empty: none is known
  KnownPlace place = KnownPlace::here;
};

struct NodeGuests {
  std::string node{};
  std::vector<GuestOnNode> guests{};
  std::vector<std::string> unidentified{};  // resources there, whose guests are not known
  bool is_complete = true;
  bool is_asked = true;  // not with peer_uri=none
};

// Those of libvirt, and those of xl or xm if `uri` is theirs or this node is a Domain-0. The latter
// have their xl configuration as `live_xml`, or nothing if ha-xvm did not start them.
GuestListing all_guests(const std::string& uri, Hypervisor& there);

// Blocks like identified_guests(), unless the CIB names all guests.
NodeGuests with_resources(std::vector<RunningGuest> running, const std::string& node,
                          const Schedule& cluster);

struct GuestPaths {
  std::vector<std::string> known{};
  bool is_complete = true;
  bool may_lead_elsewhere = false;  // or the guest has no definition to read them from
};

// Storage may hang, so `paths_of` is asked only about guests for which some storage does not wait.
// If an answer is incomplete, LossCause::not_listed follows the other losses.
std::vector<StorageLoss> losses_among(
    const NodeGuests& there, const std::vector<StoppedStorage>& stopped,
    const std::function<GuestPaths(const GuestOnNode&)>& paths_of);

// The default address serves where no protected guest has told another. Empty: peer_uri is none.
std::string libvirt_uri_of(const std::string& node, const std::string& state_folder);

// A node that is no member has only a few seconds to answer. With peer_uri=none, other nodes count
// as empty.
NodeGuests guests_on(const std::string& node, const Schedule& cluster,
                     const std::string& state_folder);

// It asks only the nodes where storage would stop.
FindStorageLosses storage_loss_finder(const std::string& state_folder);

}  // namespace xvm::agent
