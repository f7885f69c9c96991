// The cluster options of `xvm lock-release`. None of them is a secret. Pure.
#pragma once

#include "model/placement/edits.hpp"

#include <pugixml.hpp>

#include <map>
#include <set>
#include <string>

namespace xvm::agent {

struct KnownNfsServer {
  std::string host{};      // as an administrator reaches it
  std::string host_key{};  // "ssh-ed25519 AAAA..."
  friend bool operator==(const KnownNfsServer&, const KnownNfsServer&) = default;
};

struct LockSettings {
  std::string cluster_id{};  // marks our keys on the servers; empty: the release is off
  std::set<std::string> power_agents{};
  std::map<std::string, KnownNfsServer> nfs_servers{};  // by address

  bool is_on() const { return !cluster_id.empty(); }
  friend bool operator==(const LockSettings&, const LockSettings&) = default;
};

LockSettings read_lock_settings(pugi::xml_node configuration);
placement::Edits edits_for(const LockSettings& settings);

}  // namespace xvm::agent
