#include "agent/guest/storage/storage_advice.hpp"
#include "agent/guest/storage/mounts.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <filesystem>
#include <fstream>

namespace xvm::agent {
namespace {

using AllAdvice = std::vector<StorageAdvice>;

template <class... Words>
void warn_of_storage(AllAdvice& all, fmt::format_string<Words...> text, Words&&... words) {
  all.push_back({Finding::storage_unsafe, fmt::format(text, std::forward<Words>(words)...)});
}

void advise_on_drivers(const StorageSetup& setup, AllAdvice& all) {
  pugi::xml_document document;
  (void)document.load_buffer(setup.definition.data(), setup.definition.size());
  for (const pugi::xpath_node& found : document.select_nodes(
           "/domain[@type!='xen']/devices/disk[source][not(readonly or transient or "
           "@device='cdrom')]")) {
    const std::string_view disk = found.node().child("target").attribute("dev").value();
    const pugi::xml_node driver = found.node().child("driver");
    if (std::string_view(driver.attribute("cache").value()) == "unsafe") {
      warn_of_storage(all,
                      "disk {} has cache='unsafe': a node that fails takes acknowledged "
                      "writes with it; use cache='none'",
                      disk);
    }
    const std::string_view policy = driver.attribute("error_policy").as_string("enospace");
    const bool only_when_full = policy == "enospace";
    // To resume is what a guest needs whose storage was full.
    if (setup.on_io_error == OnIoError::leave || policy == "stop" ||
        (only_when_full && setup.on_io_error == OnIoError::resume)) {
      continue;
    }
    all.push_back(
        {Finding::io_error_unseen,
         fmt::format("ON_IO_ERROR is {}, but {} pauses the guest (error_policy='{}'): "
                     "set error_policy='stop' in the <driver> of disk {}",
                     to_text(setup.on_io_error),
                     only_when_full ? "only full storage" : "no I/O error", policy, disk)});
  }
}

void advise_on_nfs(const MountEntry& m, AllAdvice& all) {
  if (m.type != "nfs" && m.type != "nfs4") return;
  const bool locks_here = m.has("nolock") || m.has("local_lock=all") || m.has("local_lock=posix");
  if (m.has("vers=3") && !locks_here) {
    warn_of_storage(all,
                    "{} is mounted with NFS 3, whose server keeps the locks of a failed node "
                    "until that node is back: the guest cannot fail over; mount it with vers=4.2",
                    m.point);
  }
  if (m.has("soft") || m.has("softerr")) {
    warn_of_storage(all,
                    "{} is a soft mount: an outage of its server can lose writes; mount it "
                    "with hard",
                    m.point);
  }
}

void advise_on_drbd(const std::string& name, const StorageSetup& setup, AllAdvice& all) {
  const std::string active = setup.drbd.active_configuration(name);
  if (active.empty()) return;
  const std::string protocol = drbd_option(active, "protocol");
  if (!protocol.empty() && protocol != "C") {
    warn_of_storage(all,
                    "DRBD resource {} has protocol {}: a failover can lose acknowledged "
                    "writes; use protocol C",
                    name, protocol);
  }
  const std::string written = setup.drbd.written_configuration(name);
  const std::string handler = drbd_option(written, "fence-peer");
  if (!is_guarded(active)) {
    warn_of_storage(all,
                    "DRBD resource {} has neither 'fencing resource-and-stonith' nor quorum: "
                    "after the loss of a node it is unknown whether the other side is up to "
                    "date, and the guest does not fail over; see drbd.md",
                    name);
  } else if (drbd_option(active, "fencing") == "resource-and-stonith" && !written.empty() &&
             handler.empty()) {
    warn_of_storage(all,
                    "DRBD resource {} has no fence-peer handler: the loss of its peer "
                    "freezes the guest; see drbd.md",
                    name);
  }
  if (setup.migrates && !written.empty() && drbd_option(written, "allow-two-primaries") != "yes") {
    warn_of_storage(all,
                    "DRBD resource {} lacks 'allow-two-primaries yes': the guest cannot "
                    "migrate",
                    name);
  }
}

// libvirt kills every running guest whose hook it cannot run when it reconnects.
void advise_on_hook(const std::string& root, AllAdvice& all) {
  const std::string hook = "/etc/libvirt/hooks/qemu.d/drbd-hook";
  std::error_code missing;
  std::string apparmor;
  std::ifstream(root + "/sys/module/apparmor/parameters/enabled") >> apparmor;
  if (apparmor != "Y" || !std::filesystem::is_symlink(root + hook, missing)) return;
  warn_of_storage(all,
                  "{} is a symbolic link, which AppArmor keeps libvirtd from running: a "
                  "restart of libvirtd would kill all guests here; replace it by a copy",
                  hook);
}

}  // namespace

std::vector<StorageAdvice> advise_on_storage(const StorageSetup& setup) {
  AllAdvice all;
  advise_on_drivers(setup, all);
  std::vector<std::string> points;
  for (const std::string& path : setup.written) {
    const MountEntry mount = mount_of(path, setup.root);
    if (std::ranges::count(points, mount.point) == 0) advise_on_nfs(mount, all);
    points.push_back(mount.point);
  }
  for (const std::string& name : drbd_resources_of(setup.written)) advise_on_drbd(name, setup, all);
  advise_on_hook(setup.root, all);
  return all;
}

}  // namespace xvm::agent
