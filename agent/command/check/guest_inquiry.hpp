// The first round of `xvm check`, for one guest: where it runs, which definition a failover would
// boot, and what that needs. Changes nothing, and blocks as long as the storage and this node do.
#pragma once

#include "agent/cluster/rehearsal/trial.hpp"
#include "agent/cluster/survey/cluster_sight.hpp"
#include "agent/command/check/cures.hpp"
#include "agent/command/check/disk_sharing.hpp"
#include "agent/command/check/failover_verdict.hpp"
#include "agent/guest/control/resource_setup.hpp"

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

struct GuestQuestion {
  Prepared prepared;
  ClusterSight cluster{};
  std::vector<NodeAccess> nodes{};              // by position in the node list
  std::map<std::string, std::string> silent{};  // why, by URI
  std::string config_file{};                    // that each node needs; empty: none does
};

struct InquiredGuest {
  ObservedGuest guest{};
  Config config{};
  std::string config_file{};
  std::vector<NodeAccess> nodes{};
  std::string definition{};  // empty: not known
  std::string make{};
  std::vector<HostNeed> needs{};
  std::vector<HostNeed> live_needs{};      // of what was hot-plugged: only a migration has them
  std::vector<std::string> open_images{};  // that the running guest writes to
  std::vector<std::string> paths{};        // see paths_in_use()
  std::vector<std::string> directories{};  // that the agent writes to
  std::vector<std::string> servers{};      // that have no alternative
  std::optional<StandIn> stand_in{};
  std::vector<DiskSharing> disks{};
  std::map<std::string, std::string> secret_uuids{};  // by HostNeed::name
  std::vector<CheckFinding> findings{};
  std::vector<TriedDisk> tried_disks{};
  bool has_host_cpu = false;  // host-passthrough

  NodeAccess home() const;
};

// What is known before anybody is asked.
InquiredGuest unanswered(const GuestQuestion& question);

InquiredGuest inquire_guest(const GuestQuestion& question);

}  // namespace xvm::agent
