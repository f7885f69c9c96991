// `xvm lock-release`: sets up, shows and ends the release of a fenced host's locks. It reaches NFS
// servers as root, with the SSH keys of whoever has typed it.
#pragma once

#include "agent/cluster/locks/lock_report.hpp"
#include "agent/command/operations/cluster_operation.hpp"

namespace xvm::agent {

Outcome switch_lock_release_on(const std::vector<std::string>& power_agents,
                               const OperationOrder& order);
Outcome switch_lock_release_off(const OperationOrder& order);

struct NodeSessions {
  std::string node{};
  std::string storage{};
  std::vector<std::string> sessions{};
};

struct LockReleaseState {
  bool is_on = false;
  std::vector<NodeSessions> sessions{};
  std::vector<LockTrouble> warnings{};
};

Checked<LockReleaseState, std::string> find_lock_release_state(const CrmClient& crm);

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::NodeSessions> {
  using T = agent::NodeSessions;
  static constexpr std::tuple fields{Field{"node"sv, &T::node}, Field{"storage"sv, &T::storage},
                                     Field{"sessions"sv, &T::sessions}};
};
template <>
struct xvm::json::Shape<xvm::agent::LockReleaseState> {
  using T = agent::LockReleaseState;
  static constexpr std::tuple fields{Field{"on"sv, &T::is_on}, Field{"sessions"sv, &T::sessions},
                                     Field{"warnings"sv, &T::warnings}};
};
