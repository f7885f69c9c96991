// Whether the user that QEMU runs as can open an image on this node: tried as that user, which only
// root can do. Opens nothing, and blocks as long as the file system does.
#pragma once

#include <sys/types.h>

#include <string>

namespace xvm::agent {

struct EmulatorUser {
  uid_t uid = 0;
  gid_t gid = 0;
  bool is_given_images = true;  // dynamic_ownership
};

// `label` as libvirt's capabilities have it: "+64055:+64055".
EmulatorUser emulator_user(const std::string& label,
                           const std::string& qemu_conf = "/etc/libvirt/qemu.conf");

struct AccessFault {
  std::string text{};  // empty: it can
  std::string cure{};
};

AccessFault fault_of_access(const std::string& path, bool writes, const EmulatorUser& user);

}  // namespace xvm::agent
