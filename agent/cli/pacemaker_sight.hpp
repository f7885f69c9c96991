// What this host needs to know of Pacemaker beside the guests' own methods: which guests it holds
// for active where, which of them it neither moves nor stops (blocked), and which it does not start
// here any more. read_sight is pure; look_at_pacemaker blocks until its bound.
//
//   if (const auto sight = look_at_pacemaker(programs)) ... sight->guests.at("web").blocked ...
#pragma once

#include "agent/cli/host_programs.hpp"
#include "model/attendance/hold.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace xvm::agent {

struct GuestSight {
  std::set<std::string> nodes{};   // where it is active
  std::set<std::string> banned{};  // where it failed too often to be started again
  bool managed = true;
  bool blocked = false;  // after a failure with on-fail=block, or a stop that failed
  bool failed = false;
  bool pending = false;     // an action for it runs
  bool given_back = false;  // to VirtualDomain: not ours to claim or to sweep

  friend bool operator==(const GuestSight&, const GuestSight&) = default;
};

struct PacemakerSight {
  std::set<std::string> members{};
  std::set<std::string> leaving{};             // members that shut down
  std::set<std::string> closed{};              // ... or are in standby or maintenance
  std::set<std::string> unclean{};             // still to be fenced
  std::map<std::string, GuestSight> guests{};  // all resources, by their names
};

// Also of crm_simulate's XML.
std::optional<PacemakerSight> read_sight(std::string_view crm_mon_xml);

attendance::Place place_of(const GuestSight& guest, const PacemakerSight& sight);

inline constexpr std::uint32_t crm_mon_bound_ms = 10'000;
std::optional<PacemakerSight> look_at_pacemaker(const HostPrograms& programs);

}  // namespace xvm::agent
