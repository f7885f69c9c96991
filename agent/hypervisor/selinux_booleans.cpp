#include "agent/hypervisor/selinux_booleans.hpp"

#include <fmt/format.h>
#include <sys/xattr.h>

#include <array>
#include <fstream>
#include <utility>

namespace xvm::agent {
namespace {

// As in selinux-policy's virt.te.
constexpr std::array booleans_by_type{std::pair{":nfs_t:", "virt_use_nfs"},
                                      std::pair{":cifs_t:", "virt_use_samba"},
                                      std::pair{":fusefs_t:", "virt_use_fusefs"}};

// The file of a boolean has its present value, then the pending one.
bool begins_with(const std::string& file, char digit) { return std::ifstream(file).get() == digit; }

}  // namespace

std::string selinux_label_of(const std::string& path) {
  std::array<char, 256> label{};
  const bool has_one = ::getxattr(path.c_str(), "security.selinux", label.data(), 255) > 0;
  return has_one ? label.data() : "";
}

AccessFault fault_of_selinux(const std::string& path, const std::string& label,
                             const std::string& selinuxfs) {
  for (const auto& [type, boolean] : booleans_by_type) {
    if (label.find(type) != std::string::npos && begins_with(selinuxfs + "/enforce", '1') &&
        begins_with(fmt::format("{}/booleans/{}", selinuxfs, boolean), '0')) {
      return {fmt::format("SELinux keeps QEMU from {}: {} is off", path, boolean),
              fmt::format("setsebool -P {} on", boolean)};
    }
  }
  return {};
}

}  // namespace xvm::agent
