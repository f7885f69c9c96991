// What the nodes have to do with a take-over: which of them count for a guest, whether they reach
// each other, and what would keep the agent from starting a guest that VirtualDomain starts.
// examine() is pure; look_for_guest() blocks for ten seconds a node at most, and changes nothing.
//
//   wishes.examined["web"] = examine(guest, roles, look_for_guest(guest, self, nodes, silent));
#pragma once

#include "agent/cluster/ocf/take_over_plan.hpp"

#include <map>
#include <set>
#include <string>

namespace xvm::agent {

// What cannot be seen is no fault.
struct NodeFindings {
  std::string uri{};
  std::string silence{};  // why its hypervisor does not answer; empty: it does
  bool lacks_agent = false;
  bool lacks_admin = false;
  bool autostarts = false;
  bool has_saved_memory = false;
  std::vector<std::string> lacks{};  // of what the definition refers to
};

struct GuestFindings {
  std::string self{};   // the node that has looked
  std::string name{};   // of the guest; empty: this node cannot read its file
  std::string fault{};  // of that file
  std::map<std::string, NodeFindings> nodes{};
};

// `silent`: why a URI did not answer; none is waited for twice.
GuestFindings look_for_guest(const pacemaker::PlannedGuest& guest, const std::string& self,
                             const std::set<std::string>& nodes,
                             std::map<std::string, std::string>& silent);

struct NodeRoles {
  std::set<std::string> excluded{};  // may never run the guest
  std::set<std::string> standby{};
  std::set<std::string> offline{};
};

// `found` has the online nodes that may run the guest.
pacemaker::Examination examine(const pacemaker::PlannedGuest& guest, const NodeRoles& roles,
                               const GuestFindings& found);

}  // namespace xvm::agent
