// What a node has under a name that a guest refers to, in words. A stand-in starts with any file,
// network or secret of that name, so the check compares them with those where the guest runs.
#pragma once

#include "agent/hypervisor/host_needs.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"

#include <string>
#include <string_view>

namespace xvm::agent {

// A kernel, or a file that is loaded with it.
bool is_boot_file(const HostNeed& need);

bool has_fingerprint(const HostNeed& need);

// The fingerprint of what the node has, but root cannot read.
inline constexpr std::string_view unreadable = "unreadable";

// Empty: the node lacks it. That of a secret is not to be shown. `own`: this node's libvirt.
std::string fingerprint_of(const HostNeed& need, virConnectPtr own, const std::string& root = "");

}  // namespace xvm::agent
