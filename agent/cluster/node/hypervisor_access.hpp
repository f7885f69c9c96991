// What the controller asks of a resource's hypervisors, outside any method. Each call blocks.
#pragma once

#include "agent/guest/control/options.hpp"
#include "agent/system/process/deadline.hpp"
#include "model/jobs/local_guest.hpp"

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

struct RateQuestion {
  std::string resource{};
  std::string state_folder{};
  std::string uri{};  // empty: this node's default
  bool is_copying = false;
};

struct GuestRates {
  // By resource, for each guest that is not being copied. 0 also where nobody knows.
  std::map<std::string, std::uint32_t> dirty_mib_s{};
  std::uint32_t sent_mib_s = 0;  // of the fastest copy
};

struct GuestAccess {
  std::function<Seen(const Options& resource, const std::string& node)> observe{};
  // An empty `source` is this node.
  std::function<jobs::CallEnd(const Options& resource, const std::string& source, Deadline)>
      abort_migration{};
  // Returns why it failed.
  std::function<std::string(const Options& resource, const std::string& node)> destroy{};
  // Needs no claim, but misses a migration that has not reached libvirt yet.
  std::function<std::string(const Options& resource, const std::string& node)> abort_job{};
  std::function<std::string(const Options& resource, const std::string& node)> send_shutdown{};
  // Whether libvirt on `to` has the disks and networks of the guest on `from`.
  std::function<bool(const Options& resource, const std::string& from, const std::string& to)>
      could_boot{};
  // What that node is known to lack for the guest; empty: nothing.
  std::function<std::string(const Options& resource, const std::string& node)> obstacle =
      [](const Options&, const std::string&) { return std::string(); };
  // Of guests on this node.
  std::function<GuestRates(const std::vector<RateQuestion>&)> measure_rates = [](const auto&) {
    return GuestRates{};
  };
};

}  // namespace xvm::agent
