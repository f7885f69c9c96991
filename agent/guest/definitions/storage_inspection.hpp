// Looks on the storage for images that may hold writes which a definition's disks lack;
// model/definitions/storage_doubt.hpp judges each. Only reads. Blocks as long as the storage does.
#pragma once

#include "agent/guest/definitions/disk_images.hpp"
#include "model/definitions/storage_doubt.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

struct StorageQuestion {
  std::vector<DiskImage> disks{};
  std::vector<DiskImage> copies{};          // whose end nobody saw
  std::vector<std::string> directories{};   // to search besides those of the disks' chains
  std::vector<std::string> backup_files{};  // look like overlays, and are none
  std::int64_t confirmed_ns = 0;
};

struct ImageInDoubt {
  definitions::Kinship kinship = definitions::Kinship::overlay;
  DiskImage image{};
  std::string instead_of{};
  std::int64_t modified_ns = 0;  // 0: not known
  std::int64_t disk_modified_ns = 0;

  bool is_outdated() const {
    return definitions::is_outdated({kinship, modified_ns, disk_modified_ns});
  }
};

// Those that the guest would write to, and this node does not have.
std::vector<std::string> missing_images(std::string_view definition);

// For reports on many guests, never for a boot: while one lives, each directory is read only once.
class SharedDirectoryScans {
 public:
  SharedDirectoryScans();
  ~SharedDirectoryScans();
  SharedDirectoryScans(const SharedDirectoryScans&) = delete;
  SharedDirectoryScans& operator=(const SharedDirectoryScans&) = delete;
};

// The one that was written last comes first.
std::vector<ImageInDoubt> images_in_doubt(const StorageQuestion& question);

}  // namespace xvm::agent
