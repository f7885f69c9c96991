#include "agent/command/lifecycle/protect_disks.hpp"

#include "agent/cluster/storage/cluster_storage.hpp"
#include "agent/guest/definitions/backing_chain.hpp"
#include "agent/guest/storage/guest_storage.hpp"
#include "agent/hypervisor/host_needs.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/system/process/background_call.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

GuestDisks resolve_disks(const std::string& definition, Hypervisor& there) {
  GuestStorage storage = storage_of(definition, there);
  GuestDisks disks;
  for (const std::string& path : storage.written)
    disks.written[storage.targets[path]] = paths_in_use({}, {path});
  for (const WritableDisk& disk : disks_written_by(definition)) {
    for (DiskImage& base : backing_chain_of(disk.image))
      storage.needed.push_back(std::move(base.path));
  }
  disks.paths = paths_in_use(needs_of(definition, definition), std::move(storage.needed));
  return disks;
}

// A file has QEMU's own lock, and DRBD lets only a Primary write.
bool is_bare_device(const std::vector<std::string>& paths) {
  const auto any_below = [&](std::string_view prefix) {
    return std::ranges::any_of(paths, [&](const auto& path) { return path.starts_with(prefix); });
  };
  return any_below("/dev/") && !any_below("/dev/drbd") && !any_below("/dev/shm/");
}

}  // namespace

GuestDisks disks_in(const std::string& definition) {
  GuestDisks disks{.paths = read_any_definition(definition).value_or({}).paths};
  for (const WritableDisk& disk : disks_written_by(definition))
    disks.written[disk.image.disk] = {disk.image.path};
  return disks;
}

std::optional<GuestDisks> find_disks(const std::string& definition, const std::string& uri,
                                     bool is_peer) {
  return answer_within(std::chrono::seconds(20),
                       [=] { return resolve_disks(definition, *make_hypervisor(uri, is_peer)); });
}

std::string risk_of_second_writer(const std::string& definition, const GuestDisks& disks,
                                  const DiskLock& lock, pugi::xml_node configuration) {
  pugi::xml_document document;
  (void)document.load_string(definition.c_str());
  const pugi::xml_node devices = document.child("domain").child("devices");
  // A lock manager takes a lease before the guest runs, whatever its disks are.
  if (lock.missing.empty() && devices.child("lease")) return {};
  const bool locks_devices = lock.missing.empty() && !lock.lacks_lockspace;
  std::vector<std::string> unlocked;
  bool is_on_network = false;
  for (const pugi::xpath_node& found : devices.select_nodes(
           "disk[source][not(readonly or shareable or transient or @device='cdrom')]")) {
    const std::string target = found.node().child("target").attribute("dev").value();
    const auto paths = disks.written.find(target);
    // Ceph's exclusive-lock is handed to whoever asks for it.
    if (found.node().child("source").attribute("protocol")) {
      is_on_network = true;
    } else if (locks_devices || paths == disks.written.end() || !is_bare_device(paths->second) ||
               is_active_on_one_node(configuration, paths->second)) {
      continue;
    }
    unlocked.push_back(target);
  }
  if (unlocked.empty()) return {};
  return fmt::format(
      "nothing locks its disk{} {}, so a start by hand on another node, or a fencing that is "
      "confirmed by mistake, would destroy its data. {}",
      unlocked.size() > 1 ? "s" : "", fmt::join(unlocked, ", "),
      is_on_network ? "For a network disk, give it a <lease> in a lock manager of libvirt"
                    : "On every node, set lock_manager = \"lockd\" for libvirt, with a shared "
                      "file_lockspace_dir");
}

}  // namespace xvm::agent
