#include "agent/command/check/disk_sharing.hpp"

#include "agent/hypervisor/host_ties.hpp"

#include <sys/vfs.h>

#include <algorithm>
#include <array>
#include <filesystem>

namespace xvm::agent {
namespace {

bool is_on_local_file_system(const std::string& path) {
  // ext2 to ext4, XFS, Btrfs, tmpfs, overlay, ZFS, F2FS, bcachefs
  constexpr std::array<std::uint32_t, 8> local{0xef53,     0x58465342, 0x9123683e, 0x01021994,
                                               0x794c7630, 0x2fc12fc1, 0xf2f52010, 0xca451a4e};
  struct statfs found {};
  return ::statfs(path.c_str(), &found) == 0 &&
         std::ranges::count(local, static_cast<std::uint32_t>(found.f_type)) > 0 &&
         is_on_shared_storage(path) == false;
}

std::vector<std::string> entries_of(const std::filesystem::path& directory) {
  std::vector<std::string> entries;
  std::error_code error;
  for (std::filesystem::directory_iterator at(directory, error), end; !error && at != end;
       at.increment(error)) {
    // Hidden files are temporary, as those of NFS and rsync.
    if (!at->path().filename().string().starts_with('.')) entries.push_back(at->path());
  }
  std::ranges::sort(entries);
  return entries;
}

DiskSharing sharing_of_device(const std::string& path, const std::filesystem::path& real) {
  // These names are the same device wherever they exist.
  for (const char* unique : {"/dev/drbd", "/dev/disk/by-id/", "/dev/disk/by-uuid/", "/dev/rbd/",
                             "/dev/disk/by-path/ip-"}) {
    if (path.starts_with(unique) || real.string().starts_with(unique))
      return {DiskSharing::Kind::shared, path};
  }
  for (const char* prefix : {"dm-uuid-", "wwn-", "nvme-eui.", "md-uuid-", "scsi-"}) {
    for (const std::string& link : entries_of("/dev/disk/by-id")) {
      std::error_code error;
      if (link.starts_with(std::string("/dev/disk/by-id/") + prefix) &&
          std::filesystem::canonical(link, error) == real) {
        return {DiskSharing::Kind::shared, path, {link}};
      }
    }
  }
  return {DiskSharing::Kind::unidentified, path};
}

}  // namespace

DiskSharing sharing_of(const std::string& path) {
  std::error_code error;
  const std::filesystem::path real = std::filesystem::canonical(path, error);
  if (error) return {DiskSharing::Kind::unseen, path};
  if (std::filesystem::is_block_file(real, error)) return sharing_of_device(path, real);
  if (is_on_local_file_system(path)) return {DiskSharing::Kind::local, path};
  // The same few for all disks of a directory, so that a node is asked once.
  constexpr std::size_t most = 8;
  const std::filesystem::path directory = std::filesystem::path(path).parent_path();
  const std::vector<std::string> entries =
      is_on_local_file_system(directory) ? std::vector<std::string>() : entries_of(directory);
  DiskSharing sharing{DiskSharing::Kind::shared, path};
  for (std::size_t i = 0; i < entries.size(); i += 1 + entries.size() / most) {
    if (!std::filesystem::is_symlink(entries[i], error)) sharing.witnesses.push_back(entries[i]);
  }
  return sharing;
}

}  // namespace xvm::agent
