// Carries out model/attendance/hold.hpp and wish.hpp: looks at Pacemaker, does one step, and looks
// again. A change takes effect only if the configuration is still the one that was judged, so
// several processes may tend a guest at once, and each may be killed at any moment. Main thread;
// blocks until the deadline, and for one more look.
//
//   const Tended end = tend_hold("web", {.purpose = HoldPurpose::cancel}, programs, deadline);
#pragma once

#include "agent/cli/host_service.hpp"
#include "model/attendance/hold.hpp"
#include "model/attendance/wish.hpp"

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace xvm::agent {

using Deadline = std::chrono::steady_clock::time_point;

// What the agent has put into the configuration, by resource.
struct Marks {
  std::map<std::string, attendance::Hold> holds{};
  std::set<std::string> wishes{};
};
std::optional<Marks> read_marks(const HostPrograms& programs);

struct Tended {
  std::string trouble{};  // why it is not finished
  bool remains = false;   // our hold, or the constraint
};

struct HoldErrand {
  attendance::HoldPurpose purpose = attendance::HoldPurpose::attend;
  bool is_overdue = false;
  // Asks the hypervisor of a node that left the cluster. Not set: nobody does.
  std::function<Seen(const std::string& node)> observe{};
};

Tended tend_hold(const std::string& resource, const HoldErrand& errand,
                 const HostPrograms& programs, Deadline deadline);

// Makes an is-managed=false that an earlier version set a hold. False: that is still to be done.
bool convert_hold(const std::string& resource, const HostPrograms& programs);

struct Wished {
  attendance::SwitchMove move = attendance::SwitchMove::wait;
  std::string trouble{};  // why Pacemaker was not asked, or did not take the constraint
  std::string time{};     // just before it was set
};

// The constraint is that of crm_resource --move, so crm_resource --clear removes it. Its score is
// spelled +INFINITY, which another --move replaces.
Wished make_wish(const std::string& resource, const std::string& target,
                 const HostPrograms& programs, Deadline deadline);

Tended tend_wish(const std::string& resource, const HostPrograms& programs, Deadline deadline);

// Pacemaker's commands in that directory.
HostPrograms programs_in(const std::string& directory);

}  // namespace xvm::agent
