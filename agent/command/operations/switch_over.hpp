// `xvm switch`: moves a resource to a node that the administrator names, and tells the stop which
// this causes where it goes. Before Solaris Cluster 4.2 a stop is not told its target, and without
// one it shuts the guest down (2008 design, section 5: "determine the target
// host"). Main thread; blocks until the cluster's own command is over.
//
//   SwitchEnd end = switch_over({.common = options, .target = "n2"});
//   if (!end.error.empty()) complain(end.error); else return end.exit_code;
#pragma once

#include "agent/command/operations/cluster_operation.hpp"
#include "agent/guest/control/options.hpp"

#include <cstdint>
#include <functional>
#include <string>

namespace xvm::agent {

struct SwitchOrder {
  Options common{};      // resource, group, configuration, folders
  std::string target{};  // a node of the resource's node list
  std::int64_t timeout_s = 1'800;
  CrmClient crm{};  // where there is no other cluster
  // Hears each second how far the copy is. Not set: nobody does.
  std::function<void(const std::string&)> tell{};
  bool allows_reboot = false;
  bool allows_stop = false;
  bool aborts_backup = false;
  // Hears what a command that does not wait for the migration has to wait for first.
  std::function<void(const std::string&)> warn{};
  FindStorageLosses find_storage_losses{};
};

struct SwitchEnd {
  // Of clrg, when there is no error. Under Pacemaker 0: it is there; 3: it is, but was booted anew.
  int exit_code = 1;
  std::string output{};  // what it said
  std::string error{};   // one line: it is not there
  std::vector<PlannedAction> planned{};
  bool has_changed = true;              // unless there is an error
  std::vector<std::string> warnings{};  // that leave the exit code alone
};

struct Prepared;

bool is_by_pacemaker(const SwitchOrder& order);
OperationOrder operation_for(const SwitchOrder& order);

// Under Pacemaker, and without waiting for it. A dry run changes nothing.
Outcome submit_migration(const SwitchOrder& order, bool is_dry_run);

// Whether a start has booted the guest on any node since that wall time.
bool has_booted_since(const Prepared& prepared, const std::string& time);

// Under Pacemaker: asks it to prefer the target, waits until all is done, and takes the preference
// away again, whatever came of it: the guest stays there by its stickiness. Where that is too
// little the preference stays, and the output says how to end it. If this process is ended,
// the move goes on and `xvm attend` does the rest. Otherwise: writes the hint, runs `clrg switch
// -n TARGET GROUP`, takes the hint away. A hint that stays behind because this process was killed
// steers no later stop: it counts for the present claim only.
SwitchEnd switch_over(const SwitchOrder& order);

}  // namespace xvm::agent
