// The CIBs by which guests leave ocf:ha-xvm:guest while they run. Pure.
//
// Pacemaker stops a deleted resource that it remembers as running, and restarts one whose agent
// has changed. So there are three steps, and the CIB itself tells which one is next:
//   1. One write makes the resource unmanaged, and either gives it to VirtualDomain or takes it out
//      of all groups and constraints and forbids probes. It also orders the cleanup.
//   2. Pacemaker forgets the resource's history (crm_resource --refresh).
//   3. One write deletes the resource, or lets VirtualDomain manage it.
#pragma once

#include "agent/cluster/ocf/cleanup_order.hpp"
#include "agent/cluster/ocf/virtual_domain.hpp"
#include "agent/command/lifecycle/idle_change.hpp"

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

struct GuestToRelease {
  pacemaker::CleanupOrder order{};  // without nodes
  bool is_active = false;           // on order.home
  std::string config{};             // the file for VirtualDomain; empty: it becomes a plain guest
  std::vector<std::string> notes{};
};

// Empty: the configuration allows it.
std::string obstacle_to_release(std::string_view cib, const std::string& resource,
                                bool to_virtual_domain);

// Step 1, if the scheduler shows that no step starts, stops or migrates anything. Sets the notes.
NextCib with_release_begun(const std::string& cib, const Schedule& now,
                           std::vector<GuestToRelease>& guests, const Forecaster& forecast);

// The resources that are past step 1.
std::set<std::string> releases_in_progress(std::string_view cib);

struct ReleaseStep {
  std::vector<std::string> to_refresh{};  // step 2
  std::string configuration{};            // step 3, for those that are ready; empty: none is
  std::string waits_for{};
};
ReleaseStep next_release_step(const std::string& cib, const std::set<std::string>& online);

}  // namespace xvm::agent
