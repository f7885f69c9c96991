#include "agent/cluster/rehearsal/host_limits.hpp"

#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/node_probe.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <fmt/format.h>
#include <linux/magic.h>
#include <sys/resource.h>
#include <sys/vfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
#include <sstream>

namespace xvm::agent {
namespace {

using Path = std::filesystem::path;

std::optional<std::uint64_t> number_in_file(const Path& file) {
  std::uint64_t number = 0;
  return std::ifstream(file) >> number ? std::optional(number) : std::nullopt;
}

// The page cache is given up before anything is killed.
std::optional<std::uint64_t> memory_left_kib(const Path& cgroups) {
  const bool is_version_1 = std::ifstream(cgroups / "memory/memory.limit_in_bytes").good();
  const Path cgroup = cgroups / (is_version_1 ? "memory/machine.slice" : "machine.slice");
  const auto limit = machine_slice_limit(cgroups);
  if (!limit) return std::nullopt;
  std::ifstream statistics(cgroup / "memory.stat");
  std::uint64_t used = 0;
  std::uint64_t bytes = 0;
  for (std::string name; statistics >> name >> bytes;) {
    const bool counts = is_version_1 ? name == "total_rss" || name == "total_shmem"
                                     : name == "anon" || name == "shmem";
    if (counts) used += bytes;
  }
  return (*limit - std::min(used, *limit)) / 1024;
}

std::vector<std::string> isolated_bridges(const Path& devices) {
  std::error_code error;
  const auto is_uplink = [&](const std::string& port) {
    return !std::filesystem::exists(devices / port / "tun_flags", error) &&
           number_in_file(devices / port / "carrier") == 1U;
  };
  std::vector<std::string> isolated = names_in(devices);
  std::erase_if(isolated, [&](const std::string& name) {
    const Path ports = devices / name / "brif";
    return !std::filesystem::exists(ports, error) ||
           std::ranges::any_of(names_in(ports), is_uplink);
  });
  return isolated;
}

// QEMU uses fcntl(2). Only NFS and SMB turn a flock(2) into such a lock.
bool has_lock_against_qemu(const std::string& fdinfo, const Path& image) {
  const auto has = [&](const char* type) { return fdinfo.find(type) != std::string::npos; };
  if (has(" POSIX ") || has(" OFDLCK ")) return true;
  struct statfs found {};
  return has(" FLOCK ") && ::statfs(image.c_str(), &found) == 0 &&
         (found.f_type == NFS_SUPER_MAGIC || found.f_type == SMB2_SUPER_MAGIC ||
          found.f_type == CIFS_SUPER_MAGIC);
}

}  // namespace

std::string fault_of_directory(const std::string& directory) {
  const FileStatus status = open_followed_folder(directory).status;
  if (!status) return status.fault == FileFault::missing ? "" : status.text;
  if (std::string why = fault_of_creation(directory, ""); !why.empty()) return why;
  return ::access(directory.c_str(), W_OK) == 0 ? ""
                                                : failed_status("write to", directory, errno).text;
}

bool lacks_descriptors(std::int32_t pid) {
  constexpr std::size_t needed = 4;
  rlimit limit{};
  return ::prlimit(pid, RLIMIT_NOFILE, nullptr, &limit) == 0 &&
         names_in(fmt::format("/proc/{}/fd", pid)).size() + needed > limit.rlim_cur;
}

// /proc/locks does not tell the owner of a lock such as QEMU's.
TextByName locked_images(const std::vector<std::string>& images) {
  TextByName lockers;
  std::map<Path, std::string> wanted;
  std::error_code error;
  for (const std::string& image : images) wanted[std::filesystem::canonical(image, error)] = image;
  wanted.erase(Path());
  if (wanted.empty()) return lockers;
  for (const std::string& pid : names_in("/proc")) {
    const Path process = Path("/proc") / pid;
    for (const std::string& descriptor : names_in(process / "fd")) {
      const auto image = wanted.find(read_symlink(process / "fd" / descriptor, error));
      if (image == wanted.end()) continue;
      const std::string about = read_proc_file(process / "fdinfo" / descriptor).value_or("");
      if (!has_lock_against_qemu(about, image->first)) continue;
      const std::string name = read_proc_file(process / "comm").value_or("");
      if (name.starts_with("qemu-system") || name.starts_with("qemu-kvm")) continue;
      lockers[image->second] = fmt::format("{} (process {})", name.substr(0, name.find('\n')), pid);
    }
  }
  return lockers;
}

std::vector<std::string> unopened_images(std::vector<std::string> images,
                                         const std::string& pid_folder) {
  if (images.empty()) return {};
  std::set<Path> open;
  std::error_code error;
  for (const std::string& file : names_in(pid_folder)) {
    const auto pid =
        file.ends_with(".pid") ? number_in_file(Path(pid_folder) / file) : std::nullopt;
    if (!pid || file == "driver.pid") continue;
    const Path descriptors = Path("/proc") / std::to_string(*pid) / "fd";
    for (const std::string& descriptor : names_in(descriptors)) {
      if (Path name = read_symlink(descriptors / descriptor, error); !error) open.insert(name);
    }
  }
  std::erase_if(images, [&](const std::string& image) {
    return open.empty() || open.contains(std::filesystem::weakly_canonical(image, error)) || error;
  });
  return images;
}

std::vector<std::string> cpu_flags() {
  std::ifstream processors("/proc/cpuinfo");
  for (std::string line; std::getline(processors, line);) {
    if (!line.starts_with("flags")) continue;
    std::istringstream words(line.substr(line.find(':') + 1));
    return {std::istream_iterator<std::string>(words), {}};
  }
  return {};
}

std::vector<std::string> names_in(const Path& directory) {
  std::vector<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator at(directory, error), end; !error && at != end;
       at.increment(error)) {
    names.push_back(at->path().filename());
  }
  return names;
}

std::optional<std::uint64_t> machine_slice_limit(const Path& cgroups) {
  const auto of_version_1 = number_in_file(cgroups / "memory/machine.slice/memory.limit_in_bytes");
  return of_version_1 ? of_version_1 : number_in_file(cgroups / "machine.slice/memory.max");
}

HostLimits host_limits(const std::string& sysfs) {
  return {.memory_left_kib = memory_left_kib(sysfs + "/fs/cgroup"),
          .isolated_bridges = isolated_bridges(sysfs + "/class/net")};
}

}  // namespace xvm::agent
