// Storage that a plan would stop under a running guest. The CIB cannot tell: the guest may be no
// resource, or lack its rules. agent/lifecycle/guests_on_storage.hpp asks the nodes.
#pragma once

#include "agent/crm/schedule.hpp"
#include "model/node/permission.hpp"

#include <functional>
#include <string>
#include <vector>

namespace xvm::agent {

struct StorageLoss {
  std::string node{};
  std::string storage{};   // the resource
  std::string guest{};     // empty: there may be one, since the node's libvirt does not answer
  std::string resource{};  // of that guest, if it has one
};

// Those that `goal` adds to what Pacemaker is doing anyway. Not set: nobody looks.
using FindStorageLosses =
    std::function<std::vector<StorageLoss>(const Schedule& now, const Schedule& goal)>;

// Why those must not happen, and what to do. Empty: they may.
std::string objection_to(const std::vector<StorageLoss>& losses, node::Consent consent);

}  // namespace xvm::agent
