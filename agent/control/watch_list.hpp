// The guests whose definitions this node's watcher saves when they change: a file for each in
// STATE/.watched. The methods keep the list, and start the watcher where none runs; it ends when
// the list is empty. So it needs no service manager, and a monitor replaces one that has died.
#pragma once

#include "agent/control/resource_setup.hpp"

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

// Says what failed. Only the system instances of libvirt's QEMU and Xen drivers can be watched.
std::string watch_guest(const Prepared& prepared);
void unwatch_guest(const Prepared& prepared);

}  // namespace xvm::agent
