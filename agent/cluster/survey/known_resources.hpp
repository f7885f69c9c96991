// Finds resources and their settings, so that an administrator types only a name. The sources, in
// this order: a configuration file in /opt/SUNWscxvm/util, Pacemaker's configuration, and the copy
// that the last action left in the state directory. Any thread; each question to the cluster is
// bounded by a few seconds, and its answer serves all resources.
//
//   for (const std::string& name : known_resources(state_folder)) ...      // "db-rs", "web-rs"
//   complete(options);
#pragma once

#include "agent/guest/control/options.hpp"
#include "agent/system/config/config_file.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

// Sorted. `base`: where configuration files are, with the resource's name behind a dot. Asks
// Pacemaker each time. With another state directory than the default, only its own resources.
std::vector<std::string> known_resources(const std::string& state_folder,
                                         const std::string& base = config_base);

// Fills in the settings, the state directory, the group and this node's name. A guest's name in
// `resource` is replaced by that of its resource. Returns what is wrong, or nothing.
std::string complete(Options& options, const std::string& base = config_base);

// Of completed options.
Config settings_of(const Options& options);

// The nodes in Pacemaker's configuration; empty without it.
std::vector<std::string> configured_nodes();

// Invalid or unknown parameters in Pacemaker's configuration, one line each.
std::vector<std::string> parameter_mistakes(const std::string& resource);

// By the configuration that Pacemaker saved last, if it does not answer.
bool is_enabled_in_pacemaker(const std::string& resource);

// See agent/cluster/placement. Empty where Pacemaker does not have that guest.
std::string lack_of_room(const std::string& resource);
std::vector<std::string> reasons_for_place(const std::string& resource);

bool is_in_maintenance_mode();  // the whole cluster

bool migrates_under_pacemaker(const std::string& resource);

// Whether its disks may appear on a node only when the guest is about to start there.
bool may_get_storage_from_pacemaker(const std::string& resource);
// The same of its bridges, devices and all else.
bool may_get_anything_from_pacemaker(const std::string& resource);

}  // namespace xvm::agent
