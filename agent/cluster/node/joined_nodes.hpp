// A resource's node list is that of its last action on this node. Other nodes may have joined the
// cluster since, and may have the guest.
//
//   options.joined = JoinedNodes(crm_mon.status()).of(options);
#pragma once

#include "agent/guest/control/options.hpp"
#include "agent/pacemaker/crm_mon.hpp"

#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

// Of the nodes that the cluster has now, those that a resource did not know when a method last ran.
class JoinedNodes {
 public:
  explicit JoinedNodes(CrmStatus status) : status_(std::move(status)) {}
  // Those that can run its guest. None where an administrator lists the nodes.
  std::vector<std::string> of(const Options& resource) const;
  // For its monitor, which asks no cluster and sends the definition to the nodes that it knows.
  // Also forgets those that were removed from the cluster.
  void remember(const Options& resource) const;

 private:
  CrmStatus status_;
  mutable std::optional<std::string> constraints_;  // asked for when a node is new
};

}  // namespace xvm::agent
