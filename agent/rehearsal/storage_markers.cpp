#include "agent/rehearsal/storage_markers.hpp"

#include "agent/store/atomic_file.hpp"
#include "agent/store/definition_files.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <ctime>
#include <set>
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
  std::set<std::string> directories;
  for (const std::string& disk : disks) {
    const std::string directory = directory_of_disk(disk);
    if (!directories.insert(directory).second) continue;
    remove_stale_markers(directory);
    const StorageMarker marker{disk, name};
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
