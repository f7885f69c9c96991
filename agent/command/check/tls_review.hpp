// Whom the nodes' libvirt admits, and which guests would migrate in clear. Pure.
#pragma once

#include "agent/cluster/rehearsal/tls_facts.hpp"
#include "agent/command/check/guest_inquiry.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

// `peers` must reach that node's libvirt. `members` are all nodes of the cluster; empty: not known.
std::vector<CheckFinding> review_admission(const std::string& node, const TlsFacts& facts,
                                           const std::vector<std::string>& peers,
                                           const std::vector<std::string>& members);

// `lack`: why that node cannot encrypt; empty: it can.
std::vector<CheckFinding> review_encryption(const InquiredGuest& guest, const NodeAccess& node,
                                            const std::string& lack, std::uint64_t qemu_version);

}  // namespace xvm::agent
