// Storage that a plan would stop under a running guest. The CIB cannot tell: the guest may be no
// resource, or lack its rules. agent/cluster/storage/guests_on_storage.hpp asks the nodes.
#pragma once

#include "agent/pacemaker/schedule.hpp"
#include "model/node/permission.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

// Why Pacemaker would not wait for the guest.
enum class LossCause : std::uint8_t {
  not_listed,     // the node's hypervisor does not tell whether there is a guest
  unknown_disks,  // there is one, but not whether its files are on the storage
  unprotected,
  lacks_rules,      // or is in maintenance
  started_by_hand,  // its resource is stopped, or on another node
  unidentified,     // it is unprotected, or that of a resource whose guest is not known here
};

struct StorageLoss {
  LossCause cause = LossCause::not_listed;
  std::string node{};
  std::string storage{};  // the resource
  std::string guest{};
  std::string resource{};  // of that guest, if it has one

  bool is_certain() const {
    return cause != LossCause::not_listed && cause != LossCause::unknown_disks;
  }
};

// Those that `goal` adds to what Pacemaker is doing anyway. Not set: nobody looks.
using FindStorageLosses =
    std::function<std::vector<StorageLoss>(const Schedule& now, const Schedule& goal)>;

// Why those must not happen, and what to do. Empty: they may. No consent: the command has no
// options for it.
std::string objection_to(const std::vector<StorageLoss>& losses,
                         std::optional<node::Consent> consent);

}  // namespace xvm::agent
