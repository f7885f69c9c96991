// The command that gives a node what it lacks for a guest. It is typed on the node that checks, and
// reaches the others through libvirt or the administrator's ssh. Pure.
#pragma once

#include "agent/command/check/check_report.hpp"
#include "agent/hypervisor/node_probe.hpp"

#include <string>

namespace xvm::agent {

struct NodeAccess {
  std::string name{};
  std::string uri{};  // empty: it is not asked
  bool is_self = false;

  std::string shell(const std::string& command) const;
  std::string virsh(const std::string& arguments) const;
};

struct CureContext {
  std::string resource{};
  std::string guest{};
  NodeAccess node{};
  NodeAccess home{};  // without a name: the guest does not run, so no node is known to have it
  std::string secret_uuid{};
};

CheckFinding finding_of(const UnmetNeed& unmet, const CureContext& context);

}  // namespace xvm::agent
