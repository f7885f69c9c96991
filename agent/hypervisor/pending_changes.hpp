// What a running guest's next boot will change. libvirt fills in much of the live XML, so only the
// parts are compared that it leaves as they were defined.
//
//   pending_changes(live_xml, persistent_xml) -> {"memory", "disks"}
#pragma once

#include <string>
#include <vector>

namespace xvm::agent {

// Empty also if either is no domain XML.
std::vector<std::string> pending_changes(const std::string& live, const std::string& persistent);

// Those of its changes that can keep it from booting, and that no stand-in tries.
std::vector<std::string> untried_changes(const std::string& live, const std::string& persistent);

// The devices that only the running guest has: "disk vdb", "interface 52:54:00:12:34:56".
std::vector<std::string> hot_plugged_devices(const std::string& live,
                                             const std::string& persistent);

// A disk of the running guest whose next boot has another image, or settings that QEMU may refuse.
struct EditedDisk {
  std::string target{};
  bool has_other_format = false;  // for the same image
  friend bool operator==(const EditedDisk&, const EditedDisk&) = default;
};
std::vector<EditedDisk> edited_disks(const std::string& live, const std::string& persistent);

}  // namespace xvm::agent
