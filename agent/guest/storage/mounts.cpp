#include "agent/guest/storage/mounts.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace xvm::agent {
namespace {

// Linux tells it from 5.2 on. Most servers have the default.
std::uint32_t lease_of(const MountEntry& mount, const std::string& root) {
  constexpr std::string_view key = "lease_time=";
  std::ifstream statistics(root + "/proc/self/mountstats");
  bool is_its = false;
  for (std::string line; std::getline(statistics, line);) {
    if (line.starts_with("device "))
      is_its = line.find(" mounted on " + mount.point + " with ") != std::string::npos;
    if (const std::size_t at = line.find(key); is_its && at != std::string::npos)
      return static_cast<std::uint32_t>(std::strtoul(&line[at + key.size()], nullptr, 10));
  }
  return 90;
}

}  // namespace

bool MountEntry::has(std::string_view option) const {
  return fmt::format(",{},", options).find(fmt::format(",{},", option)) != std::string::npos;
}

MountEntry mount_of(const std::string& path, const std::string& root) {
  std::error_code unresolved;
  const std::string real = std::filesystem::weakly_canonical(path, unresolved);
  MountEntry best;
  std::ifstream mounts(root + "/proc/mounts");
  for (std::string line; std::getline(mounts, line);) {
    MountEntry m;
    std::istringstream(line) >> m.source >> m.point >> m.type >> m.options;
    const bool holds = m.point == "/" || (unresolved ? path : real).starts_with(m.point + "/");
    if (holds && m.point.size() >= best.point.size()) best = std::move(m);
  }
  return best;
}

NfsServer nfs_server_of(const std::string& path, const std::string& root) {
  const MountEntry mount = mount_of(path, root);
  std::istringstream options(mount.type.starts_with("nfs") ? mount.options : "");
  for (std::string option; std::getline(options, option, ',');) {
    if (!option.starts_with("addr=")) continue;
    std::string host = mount.source.substr(0, mount.source.find(":/"));
    std::erase_if(host, [](char c) { return c == '[' || c == ']'; });
    return {option.substr(option.find('=') + 1), host,
            mount.has("vers=3") ? 0 : lease_of(mount, root)};
  }
  return {};
}

}  // namespace xvm::agent
