// What one hypervisor has of a guest, and what that makes of a version's content.
#pragma once

#include "agent/guest/definitions/stored_version.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

struct DomainLook {
  Seen seen = Seen::unknown;
  std::string definition{};
  std::string live{};
  std::vector<Snapshot> snapshots{};
  std::optional<std::vector<std::string>> backup_files{};  // none: not asked
  std::string trouble{};                                   // why it is unknown, or absent
};

// libvirt logs an error when it is asked for a backup and there is none.
enum class AsksBackup : bool { no, yes };

// Goes on from what was just observed. Unknown unless every question was answered. Blocks as long
// as the hypervisor does.
DomainLook look_at_domain(Hypervisor& node, const DomainKey& key, const Looked& looked,
                          AsksBackup asks);

// The snapshots of both, where the hypervisor may lack some that are stored. `is_home`: it is the
// one that `stored.unrestored` is about, so that any other which it lacks was deleted. Pure.
std::vector<Snapshot> merged_snapshots(const VersionContent& stored, const DomainLook& look,
                                       bool is_home);

// Whether `look`, of `node`, has other snapshots, block copies or backups than the version. Pure.
bool details_differ(const StoredVersion& stored, const DomainLook& look, NodeId node);

}  // namespace xvm::agent
