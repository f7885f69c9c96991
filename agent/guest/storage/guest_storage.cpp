#include "agent/guest/storage/guest_storage.hpp"

#include "agent/guest/definitions/disk_images.hpp"
#include "agent/hypervisor/rbd_image.hpp"

namespace xvm::agent {

GuestStorage storage_of(const std::string& definition, Hypervisor& own) {
  GuestStorage found{.needed = read_any_definition(definition).value_or({}).paths};
  found.watched = rbd_images_written_by(definition);
  for (const WritableDisk& disk : disks_written_by(definition)) {
    const PoolVolume volume{disk.pool, disk.volume};
    const std::string path = disk.pool.empty() ? disk.image.path : own.path_of(volume);
    if (path.starts_with('/')) {
      found.written.push_back(path);
      found.targets[path] = disk.image.disk;
    }
    for (const std::string& address : found.watched) {
      if (name_of_image(address).ends_with("/" + disk.name))
        found.targets[address] = disk.image.disk;
    }
    if (disk.pool.empty()) continue;
    if (path.empty()) {
      found.unresolved.push_back(volume);
    } else {
      found.needed.push_back(path);
    }
  }
  found.watched.insert(found.watched.end(), found.written.begin(), found.written.end());
  return found;
}

}  // namespace xvm::agent
