#include "agent/cluster/node/cluster_peers.hpp"

#include "agent/cluster/ocf/guest_nodes.hpp"
#include "agent/guest/control/last_decision.hpp"
#include "agent/system/config/config_file.hpp"

#include <fmt/format.h>

namespace xvm::agent {

ClusterPeers find_peers(const std::string& state_folder, const StateFolders& own) {
  ClusterPeers peers;
  std::string newest;
  for (const KnownGuest& guest : remembered_guests(state_folder, own)) {
    const Config config =
        load(fmt::format("{}/{}/{}", guest.state_folder, guest.resource, kept_configuration))
            .config;
    if (config.admin.starts_with('/')) peers.admins.insert(config.admin);
    if (guest.last_action > newest) {
      newest = guest.last_action;
      peers.self = guest.node;
    }
    const bool is_reached = !config.peer_uri.empty() && config.peer_uri != no_peer_uri &&
                            !is_toolstack(config.peer_uri);
    // Nodes may have come or gone since that action.
    const auto known = pacemaker::recall_nodes(LocalFolder(guest.state_folder, guest.resource));
    for (const std::string& node : known.empty() ? config.nodelist : known) {
      if (node == guest.node) continue;
      std::string& uri = peers.uris[node];
      if (is_reached && (uri.empty() || guest.last_action == newest))
        uri = uri_for_node(config.peer_uri, node);
    }
  }
  return peers;
}

}  // namespace xvm::agent
