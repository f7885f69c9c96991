// DRBD's resources as drbdsetup describes them, in versions 8.4 and 9. Blocks up to the bound.
//
//   const std::vector<std::string> names = drbd_resources_of(paths);
//   for (const storage::Mirror& m : Drbd().look(names).mirrors) ...
#pragma once

#include "model/storage/mirror.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// Empty: it is no DRBD device, or udev has given it no name.
std::string drbd_resource_of(const std::string& path);
std::vector<std::string> drbd_resources_of(const std::vector<std::string>& paths);

// Of `drbdsetup status --verbose --statistics`.
std::vector<storage::Mirror> parse_drbd_status(std::string_view text);

// The value of an option in `drbdsetup show` or `drbdadm dump`; empty: it is not set.
std::string drbd_option(std::string_view configuration, std::string_view name);
bool is_guarded(std::string_view configuration);

// "DRBD resource web: this node is UpToDate, its peer is not connected (Connecting)"
std::string describe(const storage::Mirror& mirror);

struct MirrorSight {
  std::vector<storage::Mirror> mirrors{};  // without those that are not up
  std::string silence{};                   // DRBD is installed, and gave no answer
};

struct Drbd {
  std::string folder{};  // of its programs; empty: /usr/sbin or /sbin
  std::uint32_t bound_ms = 3'000;

  MirrorSight look(const std::vector<std::string>& resources) const;
  // What the kernel goes by, and what the files say (which alone have the handlers).
  std::string active_configuration(const std::string& resource) const;
  std::string written_configuration(const std::string& resource) const;

  // The hook's work, for a guest whose emulator was ended without libvirt. Says what failed.
  std::string release(const std::string& guest,
                      const std::string& hook_state = "/run/ha-xvm-drbd") const;
};

}  // namespace xvm::agent
