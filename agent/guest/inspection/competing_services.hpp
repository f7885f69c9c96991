// What starts, saves or ends guests of this node behind the cluster manager's back at boot and at
// shutdown: libvirt-guests(8), xendomains, libvirt itself.
//
//   check_libvirt_guests(input, report);
#pragma once

#include "agent/guest/inspection/inspection.hpp"
#include "agent/hypervisor/definition_facts.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace xvm::agent {

// Reads one setting out of a file that belongs to somebody else: /etc/default/*, /etc/sysconfig/*,
// libvirt's *.conf. Deliberately lenient: what the file holds besides does not matter, and shell
// code in it is not understood.
//
//   setting_in("#ON_BOOT=start\nON_BOOT='ignore' # no\n", "ON_BOOT") == "ignore"

// The last KEY=VALUE line counts; blanks around '=' and one pair of quotes are taken off. Nothing
// when the key is not there or only in comments.
std::optional<std::string> setting_in(std::string_view text, std::string_view key);

// Does the node start this service when it boots? Read from the links that systemd and System V
// init follow, not asked of systemctl: it must work where neither runs. Blocks as long as the file
// system does.
//
//   boot_service_link("", "libvirt-guests") == "/etc/systemd/system/multi-user.target.wants/..."

// The link that makes it start, without `root`; empty when there is none or the unit is masked.
std::string boot_service_link(const std::string& root, const std::string& service);

// Would libvirt keep a second copy of a guest from its disks? Nothing else does so when a person
// starts a guest twice, or confirms a fencing that never was.
//
//   if (const DiskLock lock = disk_lock("qemu:///system", ""); !lock.missing.empty()) warn(...);
struct DiskLock {
  std::string missing{};  // "libvirt locks no disks ...: set ..."; empty: it does
  std::string trouble{};  // why nobody can tell
  // lockd without a lockspace locks a block device itself, which no other node sees.
  bool lacks_lockspace = false;
};

// `root` stands before the paths of the node's files. Drivers that have no lock manager to
// configure miss none.
DiskLock disk_lock(const std::string& uri, const std::string& root);

// A finding when the service is enabled and starts guests at boot, or ends them at shutdown while
// the cluster still moves them. Where the package's units order it behind Pacemaker, only its start
// matters: by then the cluster's guests have left. What it saved would be old memory over newer
// disks at a later boot (R8).
void check_libvirt_guests(const InspectionInput& input, Report& report);

// libvirt >= 11.2 can do the same itself (auto_shutdown_* in qemu.conf and libxl.conf), at once and
// beside every other service: no order helps. An error when it also starts them again at boot.
void check_auto_shutdown(const InspectionInput& input, Report& report);

// A finding when the service is enabled and starts this domain (an entry of its "auto" folder that
// names it, or that cannot be read; any entry while the domain is not known: facts == nullptr), or
// saves all guests at shutdown, before the cluster has moved them, and restores them at boot.
void check_xendomains(const InspectionInput& input, const DefinitionFacts* facts, Report& report);

}  // namespace xvm::agent
