#include "agent/command/check/shared_link.hpp"

#include "agent/hypervisor/node_probe.hpp"
#include "agent/hypervisor/tcp_endpoints.hpp"

namespace xvm::agent {

std::vector<CheckFinding> review_shared_link(const std::vector<std::string>& link,
                                             const std::vector<InquiredGuest>& guests) {
  std::set<std::string> targets;
  for (const InquiredGuest& guest : guests) {
    const Config& config = guest.config;
    if (config.failover == FailoverType::normal || config.migration.bandwidth_mib_s != 0) continue;
    // Without migrate_uri, libvirt sends to the target's host name.
    for (const NodeAccess& node : guest.nodes) {
      if (node.is_self || node.uri.empty()) continue;
      targets.insert(config.migrate_uri.empty()
                         ? node.name
                         : host_of_uri(uri_for_node(config.migrate_uri, node.name)));
    }
  }
  if (link.empty() || !share_an_address(targets, {link.begin(), link.end()})) return {};
  return {{Severity::note, "", "",
           "migrations share Corosync's only link, and one that fills it can get a healthy node "
           "fenced: add a second link, or set migrate_uri or migrate_bandwidth"}};
}

}  // namespace xvm::agent
