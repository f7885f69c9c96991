// `xvm records`: where the cluster keeps who has a guest, and moving that from a folder that all
// nodes share to the nodes themselves or back, while the guest runs on. Main thread.
//
//   const HandEnd end = move_records(options, "cluster", programs);
//
// Killed at any moment it leaves either place in charge: the parameter `admin` decides, and it
// changes after the new place has everything. Run again, it goes on.
#pragma once

#include "agent/command/operations/manual_actions.hpp"

#include <string>

namespace xvm::agent {

// `to`: "cluster", or the folder.
HandEnd move_records(const Options& options, const std::string& to, const HostPrograms& programs,
                     bool is_dry_run = false);

// Removes the claim, unless it names a node where the guest may be active.
HandEnd reset_records(const Options& options, bool is_dry_run = false);

}  // namespace xvm::agent
