#include "agent/cluster/rehearsal/storage_markers.hpp"

#include "agent/guest/store/definition_files.hpp"
#include "agent/system/files/atomic_file.hpp"
#include "agent/system/process/command_run.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <ctime>
#include <map>
#include <system_error>

namespace xvm::agent {
namespace {

constexpr std::string_view marker_prefix = ".ha-xvm-marker-";
constexpr std::time_t longest_marker_life_s = 600;

std::string path_of(const StorageMarker& marker) {
  return directory_of_disk(marker.disk) + "/" + marker.name;
}

void remove_stale_markers(const std::string& directory) {
  const OpenedFolder opened = open_followed_folder(directory);
  if (!opened.status) return;
  for (const std::string& name : opened.folder.list().names) {
    if (!name.starts_with(marker_prefix)) continue;
    const std::time_t born = std::strtoll(name.c_str() + marker_prefix.size(), nullptr, 10);
    if (std::time(nullptr) - born > longest_marker_life_s) (void)opened.folder.remove(name);
  }
}

}  // namespace

std::string directory_of_disk(const std::string& disk) { return disk.substr(0, disk.rfind('/')); }

StorageMarkers::StorageMarkers(const std::vector<std::string>& disks) {
  const std::string name =
      fmt::format("{}{}-{}", marker_prefix, std::time(nullptr), random_nonce());
  std::map<std::string, StorageMarker> by_directory;
  for (const std::string& disk : disks)
    by_directory.try_emplace(directory_of_disk(disk), StorageMarker{disk, name});
  // The pipe closes however this process ends.
  std::vector<std::string> words{"sh", "-c", R"(read -r line; exec rm -f -- "$@")", "sh"};
  for (const auto& [directory, marker] : by_directory) words.push_back(path_of(marker));
  std::array ends{-1, -1};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) {
    failures_.push_back(std::generic_category().message(errno));
    return;
  }
  const Descriptor input(ends[0]);
  const Descriptor nowhere(::open("/dev/null", O_WRONLY | O_CLOEXEC));
  lifeline_ = Descriptor(ends[1]);
  (void)ChildProcess::start("/bin/sh", words, {"PATH=/usr/bin:/bin"},
                            {nowhere.get(), nowhere.get(), input.get()});
  for (const auto& [directory, marker] : by_directory) {
    remove_stale_markers(directory);
    const int file = ::open(path_of(marker).c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
    if (file < 0) {
      failures_.push_back(directory + ": " + std::generic_category().message(errno));
      continue;
    }
    ::close(file);
    created_.push_back(marker);
  }
}

StorageMarkers::~StorageMarkers() {
  for (const StorageMarker& marker : created_) ::unlink(path_of(marker).c_str());
}

std::vector<Trial> look_for_markers(const std::vector<StorageMarker>& markers) {
  std::vector<Trial> trials;
  for (const StorageMarker& marker : markers) {
    if (::access(marker.disk.c_str(), F_OK) != 0) continue;
    const bool is_there = ::access(path_of(marker).c_str(), F_OK) == 0;
    trials.push_back({TrialType::storage, directory_of_disk(marker.disk), marker.name,
                      is_there ? "" : std::generic_category().message(errno)});
  }
  return trials;
}

}  // namespace xvm::agent
