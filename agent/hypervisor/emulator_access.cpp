#include "agent/hypervisor/emulator_access.hpp"

#include "model/text/foreign_text.hpp"

#include <fmt/format.h>
#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/xattr.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>

namespace xvm::agent {
namespace {

bool is_in_group(const EmulatorUser& user, gid_t group) {
  if (group == user.gid) return true;
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 4096> strings{};
  ::getpwuid_r(user.uid, &entry, strings.data(), strings.size(), &found);
  std::array<gid_t, 256> groups{};
  int count = groups.size();
  if (found == nullptr || ::getgrouplist(entry.pw_name, user.gid, groups.data(), &count) < 0) {
    return false;
  }
  return std::count(groups.begin(), groups.begin() + count, group) > 0;
}

// `wanted` in the bits of "others".
bool mode_denies(const std::string& path, mode_t wanted, const EmulatorUser& user) {
  struct stat found {};
  if (::stat(path.c_str(), &found) != 0) return false;
  const unsigned shift = found.st_uid == user.uid ? 6 : is_in_group(user, found.st_gid) ? 3 : 0;
  if ((found.st_mode >> shift & wanted) == wanted) return false;
  return ::getxattr(path.c_str(), "system.posix_acl_access", nullptr, 0) <= 0;
}

}  // namespace

EmulatorUser emulator_user(const std::string& label, const std::string& qemu_conf) {
  const auto number_at = [&label](std::size_t at) {
    return static_cast<unsigned>(std::strtoul(label.c_str() + at, nullptr, 10));
  };
  EmulatorUser user{number_at(0), number_at(label.find(':') + 1)};
  std::ifstream file(qemu_conf);
  for (std::string line; std::getline(file, line);) {
    std::erase_if(line, [](char c) { return c == ' ' || c == '\t'; });
    if (line.starts_with("dynamic_ownership=0")) user.is_given_images = false;
  }
  return user;
}

AccessFault fault_of_access(const std::string& path, bool writes, const EmulatorUser& user) {
  std::error_code error;
  const std::filesystem::path real = std::filesystem::canonical(path, error);
  if (error) return {};
  struct statvfs mounted {};
  if (writes && ::statvfs(real.c_str(), &mounted) == 0 && (mounted.f_flag & ST_RDONLY) != 0) {
    return {path + " is on a read-only file system",
            fmt::format("mount -o remount,rw \"$(stat -c %m {})\"", text::shell_word(path))};
  }
  if (user.uid == 0) return {};
  for (auto above = real.parent_path(); above.has_relative_path(); above = above.parent_path()) {
    if (!mode_denies(above, S_IXOTH, user)) continue;
    return {fmt::format("QEMU (user {}) may not enter {}", user.uid, above.string()),
            "chmod go+x " + text::shell_word(above.string())};
  }
  if (user.is_given_images || !mode_denies(real, S_IROTH | (writes ? S_IWOTH : 0), user)) return {};
  return {fmt::format("QEMU (user {}) may not {} {}", user.uid, writes ? "write to" : "read", path),
          fmt::format("chown {0} {1} && chmod u+{2} {1}", user.uid, text::shell_word(path),
                      writes ? "rw" : "r")};
}

}  // namespace xvm::agent
