// Whether SELinux lets QEMU use an image on shared storage. Such a file system has one label for
// all its files, which libvirt cannot change: a boolean of the policy decides.
#pragma once

#include "agent/hypervisor/emulator_access.hpp"

#include <string>

namespace xvm::agent {

// "system_u:object_r:nfs_t:s0"; empty: it has none.
std::string selinux_label_of(const std::string& path);

// No fault where SELinux does not enforce, or the policy lacks the boolean.
AccessFault fault_of_selinux(const std::string& path, const std::string& label,
                             const std::string& selinuxfs = "/sys/fs/selinux");

}  // namespace xvm::agent
