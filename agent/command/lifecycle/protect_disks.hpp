// What `xvm protect` has to know of a guest's disks: where they lie, and whether anything but the
// cluster keeps a second copy of the guest from writing to them.
#pragma once

#include "agent/guest/inspection/competing_services.hpp"

#include <pugixml.hpp>

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

struct GuestDisks {
  std::vector<std::string> paths{};  // see paths_in_use()
  // By target, such as "vda": the path of a disk that it writes to, and where that leads.
  std::map<std::string, std::vector<std::string>> written{};
};

// As far as the definition tells. Pure.
GuestDisks disks_in(const std::string& definition);

// With the volumes of that libvirt's pools, and this node's links and backing files. None: no
// answer within 20 seconds. A thread may be left behind: end the process by _exit.
std::optional<GuestDisks> find_disks(const std::string& definition, const std::string& uri,
                                     bool is_peer);

// For people, with the cure. Empty: something bars a second writer, or nobody can tell. Pure.
std::string risk_of_second_writer(const std::string& definition, const GuestDisks& disks,
                                  const DiskLock& lock, pugi::xml_node configuration);

}  // namespace xvm::agent
