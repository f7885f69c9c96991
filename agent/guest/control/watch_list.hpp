// The guests whose definitions this node's watcher saves when they change: a file for each in
// STATE/.watched. The methods list what they bring up or monitor, and the watcher whatever else
// arrives (newcomer.hpp). Methods and the service start the watcher where none runs.
#pragma once

#include "agent/guest/control/resource_setup.hpp"

#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

struct WatchedGuest {
  std::string resource{};
  std::string node{};  // this one, as the cluster calls it
  std::string name{};
};

class WatchList {
 public:
  explicit WatchList(const std::string& state_base);

  const std::string& path() const { return path_; }

  FileStatus add(const std::string& uuid, const WatchedGuest& guest) const;
  void remove(const std::string& uuid) const;
  std::optional<WatchedGuest> find(const std::string& uuid) const;
  std::vector<std::string> uuids() const;

  // The watcher holds it.
  NodeLock take_lock(int patience_ms) const;

 private:
  std::string path_;
};

// With the settings that the last method here has kept. A watcher outlives many of their changes.
std::optional<Prepared> prepare_watched(const std::string& state_base, const std::string& uuid,
                                        const WatchedGuest& guest);

// Pacemaker has probed a resource here, so a job may bring its guest at any time.
bool awaits_guests(const std::string& state_base);

// Unless it runs. Says what failed.
std::string start_watcher(const std::string& state_base);

// Says what failed. Only the system instances of libvirt's QEMU and Xen drivers can be watched.
std::string watch_guest(const Prepared& prepared);
void unwatch_guest(const Prepared& prepared);
// The same for a guest that is elsewhere.
std::string await_guest(const Prepared& prepared);

}  // namespace xvm::agent
