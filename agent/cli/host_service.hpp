// Guests that Pacemaker leaves alone when it stops or when their host goes down. One that is
// blocked would hold Pacemaker for half an hour (`xvm leave`, when the service ha-xvm stops); one
// that is unmanaged, or was left behind, would be killed with its host (`xvm shutdown`, when the
// service ha-xvm-guests stops). Main thread; both block until the guests are off, within their
// bound.
//
//   leave(options, programs, 1'800, tell);
//   return shut_down(names, options, programs, 300, tell);
#pragma once

#include "agent/control/options.hpp"
#include "agent/store/cluster_record.hpp"
#include "model/attendance/hold.hpp"
#include "model/machine/runner.hpp"
#include "model/vocabulary/method.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// The commands of Pacemaker, of systemd and of our own that the package's services call, and what
// systemd says of this host. Each call is bounded. Any thread; blocks for seconds at most, a long
// errand as long as its bound says.
//
//   if (host_goes_down(programs)) ...
struct HostPrograms {
  std::string crm_mon = "/usr/sbin/crm_mon";
  std::string crm_attribute = "/usr/sbin/crm_attribute";
  std::string crm_resource = "/usr/sbin/crm_resource";
  std::string crm_simulate = "/usr/sbin/crm_simulate";
  std::string cibadmin = "/usr/sbin/cibadmin";
  std::string systemctl = "/usr/bin/systemctl";
  std::string xvm = "/proc/self/exe";
};

// Lines for the journal.
using Tell = std::function<void(const std::string&)>;

// Whether systemd stops everything, for a reboot or for good.
bool host_goes_down(const HostPrograms& programs);

// Whether Pacemaker stops at the moment, or is about to.
bool pacemaker_stops(const HostPrograms& programs);

// Runs it, tells what it said and returns its exit status; -1: it gave none. What is begun here for
// one guest is a process of its own: a method may leave threads behind that hang.
int run_errand(const std::string& program, const std::vector<std::string>& words,
               std::int64_t bound_ms, const Tell& tell);

// What this host needs to know of Pacemaker beside the guests' own methods: which guests it holds
// for active where, which of them it neither moves nor stops (blocked), and which it does not start
// here any more. read_sight is pure; look_at_pacemaker blocks until its bound.
//
//   if (const auto sight = look_at_pacemaker(programs)) ... sight->guests.at("web").blocked ...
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

// A person's commands go by the configuration that the last method on this node left behind. It
// names the nodes of that time; others joined the cluster since, and may have the guest.
//
//   options.joined = JoinedNodes(crm_mon.text()).of(options);

// Of the nodes that the cluster has now, those that a resource did not know when a method last ran.
class JoinedNodes {
 public:
  explicit JoinedNodes(std::string crm_mon_xml);
  // Those that can run its guest. None where an administrator lists the nodes.
  std::vector<std::string> of(const Options& resource) const;
  // For its monitor, which asks no cluster and sends the definition to the nodes that it knows.
  void remember(const Options& resource) const;

 private:
  std::string crm_mon_xml_;
  std::vector<std::string> all_;
};

// One resource as this node remembers it.
struct KnownGuest {
  std::string resource{};
  std::string node{};                    // this node, as the cluster calls it
  std::optional<Reason> failed_start{};  // why the last start here failed; none: it went well
  bool was_found = false;                // it runs here, and no start or move of ours brought it
  bool was_here = false;                 // it was started or stopped here, or migrated here
  bool has_hold_note = false;            // of an earlier version, which set is-managed=false
  bool has_utilization_note = false;
};

std::vector<KnownGuest> remembered_guests(const std::string& state_folder);

// Returns once Pacemaker has stopped, or goes on. A blocked guest may first move once more; if that
// fails again it is shut down in its phases, and another node boots it. Where nobody can tell
// whether it is off, Pacemaker waits: unknown is not stopped.
void leave(const Options& common, const HostPrograms& programs, std::int64_t timeout_s,
           const Tell& tell);

// Shuts these guests down side by side, each in its phases. False: not all are proven off.
bool shut_down(const std::vector<std::string>& resources, const Options& common,
               const HostPrograms& programs, std::int64_t timeout_s, const Tell& tell);

}  // namespace xvm::agent
