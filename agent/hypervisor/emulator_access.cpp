#include "agent/hypervisor/emulator_access.hpp"

#include "model/text/foreign_text.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <filesystem>
#include <fstream>
#include <thread>
#include <vector>

namespace xvm::agent {
namespace {

std::vector<gid_t> groups_of(const EmulatorUser& user) {
  passwd entry{};
  passwd* found = nullptr;
  std::array<char, 4096> strings{};
  ::getpwuid_r(user.uid, &entry, strings.data(), strings.size(), &found);
  std::vector<gid_t> groups(256);
  int count = static_cast<int>(groups.size());
  if (found == nullptr || ::getgrouplist(entry.pw_name, user.gid, groups.data(), &count) < 0) {
    return {user.gid};
  }
  groups.resize(static_cast<std::size_t>(count));
  return groups;
}

// The kernel or the file server decides, with ACLs and squashed users. The bare system calls change
// one thread; those of libc would change all.
bool is_denied(const std::string& path, int mode, const EmulatorUser& user) {
  const std::vector<gid_t> groups = groups_of(user);
  bool denied = false;
  std::thread([&] {
    denied = ::syscall(SYS_setgroups, groups.size(), groups.data()) == 0 &&
             ::syscall(SYS_setresgid, user.gid, -1, -1) == 0 &&
             ::syscall(SYS_setresuid, user.uid, -1, -1) == 0 && ::access(path.c_str(), mode) != 0 &&
             errno == EACCES;
  }).join();
  return denied;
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
  struct statx found {};
  if (::statx(AT_FDCWD, real.c_str(), 0, STATX_MODE, &found) != 0) return {};
  if (writes && (found.stx_attributes & (STATX_ATTR_IMMUTABLE | STATX_ATTR_APPEND)) != 0)
    return {path + " is immutable or append-only", "chattr -ia " + text::shell_word(path)};
  // libvirt changes an image's owner, and not its mode.
  const unsigned as_owner = S_IRUSR | (writes ? S_IWUSR : 0);
  const bool is_denied_as_owner =
      user.is_given_images && user.uid != 0 && (found.stx_mode & as_owner) != as_owner;
  const int mode = user.is_given_images ? F_OK : R_OK | (writes ? W_OK : 0);
  if (!is_denied_as_owner && !is_denied(real, mode, user)) return {};
  std::filesystem::path above;
  for (const std::filesystem::path& part : real.parent_path()) {
    if (!is_denied(above /= part, X_OK, user)) continue;
    return {fmt::format("QEMU (user {}) may not enter {}", user.uid, above.string()),
            "chmod go+x " + text::shell_word(above.string())};
  }
  return {fmt::format("QEMU (user {}) may not {} {}", user.uid, writes ? "write to" : "read", path),
          fmt::format("chown {0} {1} && chmod u+{2} {1}", user.uid, text::shell_word(path),
                      writes ? "rw" : "r")};
}

}  // namespace xvm::agent
