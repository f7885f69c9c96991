// What this node can tell about the TCP addresses in a definition. Sends no data. A name lookup
// blocks as long as the resolver does, a connection for a second at most.
#pragma once

#include "agent/hypervisor/node_lacks.hpp"

#include <set>
#include <string>

namespace xvm::agent {

// `port`: a number, or a protocol of libvirt's network disks.
There accepts_connections(const std::string& host, const std::string& port);

bool is_own_address(const std::string& host);

bool share_an_address(const std::set<std::string>& hosts, const std::set<std::string>& others);

}  // namespace xvm::agent
