// Whether this node's libvirt and its emulators answer, and whose watchdog has fired. libvirt
// reports a frozen emulator as running, so each is asked a harmless question now and then. For one
// thread, which is never blocked, and for the life of the process.
#pragma once

#include "agent/system/process/duty.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>

namespace xvm::agent {

struct LibvirtHealth {
  std::string error{};                           // empty: it answers
  std::map<std::string, std::int64_t> frozen{};  // by UUID: for about how many seconds
};

class LibvirtMonitor {
 public:
  // On one of libvirt's threads. `action` as in the domain XML.
  using OnWatchdog = std::function<void(const std::string& uuid, const std::string& action)>;

  LibvirtMonitor(const std::string& uri, OnWatchdog on_watchdog);

  // Of the guests with these UUIDs, from now on.
  LibvirtHealth look(std::set<std::string> uuids);

 private:
  class Rounds;
  std::shared_ptr<Rounds> rounds_;
  Duty asking_;
};

}  // namespace xvm::agent
