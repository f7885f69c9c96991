// The mount that a file is on. `root` is put before /proc.
#pragma once

#include <cstdint>
#include <string>

namespace xvm::agent {

struct MountEntry {
  std::string source{};
  std::string point{};
  std::string type{};
  std::string options{};

  bool has(std::string_view option) const;
};

MountEntry mount_of(const std::string& path, const std::string& root = "");

struct NfsServer {
  std::string address{};      // empty: the file is not on NFS
  std::string host{};         // as the mount names it
  std::uint32_t lease_s = 0;  // 0: NFS 3, which has none
};

NfsServer nfs_server_of(const std::string& path, const std::string& root = "");

}  // namespace xvm::agent
