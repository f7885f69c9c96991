#include "agent/guest/definitions/storage_inspection.hpp"

#include "agent/guest/definitions/backing_chain.hpp"
#include "agent/system/files/atomic_file.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>

namespace xvm::agent {
namespace {

namespace fs = std::filesystem;
using definitions::Kinship;

// 0 for a device, whose time says nothing of its data.
std::int64_t modified_ns_of(const std::string& path) {
  struct stat st {};
  if (::stat(path.c_str(), &st) != 0 || !S_ISREG(st.st_mode)) return 0;
  return st.st_mtim.tv_sec * 1'000'000'000 + st.st_mtim.tv_nsec;
}

// Opening it makes an NFS client ask the server for the time, which it may have cached.
std::int64_t fresh_modified_ns_of(const std::string& path) {
  if (modified_ns_of(path) == 0) return 0;
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  return modified_ns_of(path);
}

using ImageIdentity = std::pair<dev_t, ino_t>;

std::optional<ImageIdentity> identity_of_image(const std::string& path) {
  struct stat st {};
  if (::stat(path.c_str(), &st) != 0) return std::nullopt;
  return ImageIdentity{st.st_dev, st.st_ino};
}

bool is_same_image(const std::string& one, const std::string& other) {
  const auto identity = identity_of_image(one);
  return identity && identity == identity_of_image(other);
}

std::vector<std::string> files_in(const std::string& directory) {
  std::vector<std::string> files;
  if (directory == "/dev" || directory.starts_with("/dev/")) return files;
  std::error_code unreadable;
  for (fs::directory_iterator at(directory, unreadable), end; !unreadable && at != end;
       at.increment(unreadable)) {
    files.push_back(at->path());
  }
  return files;
}

// The files of a directory, by each image that lies beneath them.
using OverlaysByBase = std::multimap<ImageIdentity, std::string>;

struct DirectoryScan {
  std::once_flag once;
  OverlaysByBase overlays;
};

struct DirectoryScans {
  std::mutex mutex;
  int users = 0;
  std::map<std::string, std::shared_ptr<DirectoryScan>> by_directory;
};

// Never destroyed: a worker may still be here when its process ends.
DirectoryScans& directory_scans() {
  static DirectoryScans& scans = *new DirectoryScans;
  return scans;
}

// Null while scans are not shared. The storage may hang, so it is read without the lock.
std::shared_ptr<const OverlaysByBase> shared_scan_of(const std::string& directory) {
  DirectoryScans& scans = directory_scans();
  std::shared_ptr<DirectoryScan> scan;
  {
    const std::scoped_lock lock(scans.mutex);
    if (scans.users == 0) return nullptr;
    scan =
        scans.by_directory.try_emplace(directory, std::make_shared<DirectoryScan>()).first->second;
  }
  std::call_once(scan->once, [&] {
    for (const std::string& file : files_in(directory)) {
      if (modified_ns_of(file) == 0) continue;
      for (const DiskImage& base : backing_chain_of({"", file, "qcow2"})) {
        if (const auto identity = identity_of_image(base.path))
          scan->overlays.emplace(*identity, file);
      }
    }
  });
  return {scan, &scan->overlays};
}

std::vector<std::string> possible_overlays(const std::string& directory,
                                           const std::vector<DiskImage>& disks) {
  const auto scan = shared_scan_of(directory);
  if (!scan) return files_in(directory);
  std::vector<std::string> files;
  for (const DiskImage& disk : disks) {
    const auto identity = identity_of_image(disk.path);
    if (!identity) continue;
    const auto [first, last] = scan->equal_range(*identity);
    for (auto at = first; at != last; ++at) files.push_back(at->second);
  }
  return files;
}

class StorageSearch {
 public:
  explicit StorageSearch(const StorageQuestion& question)
      : q_(question), directories_(q_.directories.begin(), q_.directories.end()) {}

  std::vector<ImageInDoubt> run() {
    for (const DiskImage& disk : q_.disks) {
      for (const DiskImage& copy : q_.copies) {
        const bool is_there = copy.path.empty() || ::access(copy.path.c_str(), F_OK) == 0;
        if (copy.disk == disk.disk && is_there) judge(Kinship::copy, copy, disk);
      }
      if (!disk.path.empty()) look_below(disk);
    }
    for (const std::string& directory : directories_) {
      for (const std::string& file : possible_overlays(directory, q_.disks)) look_above(file);
    }
    std::ranges::stable_sort(found_, std::greater(), &ImageInDoubt::modified_ns);
    return found_;
  }

 private:
  void judge(Kinship kinship, const DiskImage& image, const DiskImage& disk) {
    const definitions::Relative relative{kinship, fresh_modified_ns_of(image.path),
                                         fresh_modified_ns_of(disk.path)};
    if (!may_be_newer(relative, q_.confirmed_ns)) return;
    found_.push_back({kinship, image, disk.path, relative.modified_ns, relative.disk_modified_ns});
  }

  void look_below(const DiskImage& disk) {
    directories_.insert(fs::path(disk.path).parent_path());
    for (const DiskImage& base : backing_chain_of(disk)) {
      directories_.insert(fs::path(base.path).parent_path());
      judge(Kinship::backing, base, disk);
    }
  }

  void look_above(const std::string& file) {
    if (fresh_modified_ns_of(file) <= q_.confirmed_ns) return;
    const auto is_file = [&](const std::string& other) { return is_same_image(file, other); };
    const auto is_known = [&](const ImageInDoubt& doubt) { return is_file(doubt.image.path); };
    if (std::ranges::any_of(q_.backup_files, is_file) || std::ranges::any_of(found_, is_known) ||
        std::ranges::any_of(q_.disks, is_file, &DiskImage::path)) {
      return;
    }
    for (const DiskImage& base : backing_chain_of({"", file, "qcow2"})) {
      for (const DiskImage& disk : q_.disks) {
        if (!is_same_image(base.path, disk.path)) continue;
        return judge(Kinship::overlay, {disk.disk, file, "qcow2"}, disk);
      }
    }
  }

  const StorageQuestion& q_;
  std::set<std::string> directories_;
  std::vector<ImageInDoubt> found_;
};

}  // namespace

SharedDirectoryScans::SharedDirectoryScans() {
  const std::scoped_lock lock(directory_scans().mutex);
  ++directory_scans().users;
}

SharedDirectoryScans::~SharedDirectoryScans() {
  DirectoryScans& scans = directory_scans();
  const std::scoped_lock lock(scans.mutex);
  if (--scans.users == 0) scans.by_directory.clear();
}

std::vector<std::string> missing_images(std::string_view definition) {
  std::vector<std::string> paths;
  for (const WritableDisk& disk : disks_written_by(definition)) {
    const std::string& path = disk.image.path;
    if (!path.empty() && ::access(path.c_str(), F_OK) != 0 && errno == ENOENT)
      paths.push_back(path);
  }
  return paths;
}

std::vector<ImageInDoubt> images_in_doubt(const StorageQuestion& question) {
  return StorageSearch(question).run();
}

}  // namespace xvm::agent
