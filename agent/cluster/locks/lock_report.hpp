// What a node's service publishes for the release of locks, and what follows from all reports.
#pragma once

#include "agent/cluster/locks/lock_settings.hpp"
#include "agent/pacemaker/crm_mon.hpp"
#include "agent/pacemaker/private_attribute.hpp"
#include "agent/system/process/deadline.hpp"
#include "model/storage/lock_release.hpp"
#include "model/text/json.hpp"

namespace xvm::agent {

struct StoreReport {
  std::string store{};  // nfs_store(), or ceph_cluster_of()
  std::vector<std::string> sessions{};
  std::string trouble{};  // why this node could not find its sessions, or release any there
};

struct LockReport {
  std::string public_key{};               // for NFS servers; Base64 of an Ed25519 key
  std::vector<std::string> rehearsals{};  // the requests that this report answers
  std::vector<StoreReport> stores{};
  std::string unlisted_device{};  // registered with its fencer, but not in the CIB

  storage::Sessions sessions() const;
};
using LockReports = std::map<std::string, LockReport>;  // by node

inline std::string nfs_store(const std::string& address) { return "nfs://" + address; }

PrivateAttribute lock_attribute();
LockReports read_lock_reports();

// The members that can run guests, and so have to take part.
std::set<std::string> hosts_in(const CrmStatus& status);

// The last request of each node, sorted.
std::vector<std::string> requested_rehearsals();
// These nodes ask each store anew, and try a release that names no session. Returns all reports,
// without those of the nodes that have not done that in time.
LockReports rehearse_lock_release(const std::set<std::string>& nodes, Deadline end);

// Why a fencing of that node would not prove that its power was off; empty: it would.
std::string doubt_of_fencing(pugi::xml_node configuration, const LockReports& reports,
                             const std::string& node);

struct LockTrouble {
  std::string node{};
  std::string text{};
  friend bool operator==(const LockTrouble&, const LockTrouble&) = default;
};
// Why a failover from or to one of these nodes would wait although the release is on.
std::vector<LockTrouble> lock_troubles(pugi::xml_node configuration, const LockReports& reports,
                                       const std::set<std::string>& nodes);

// If `host` lost its power now, another node would release its sessions in that store.
bool would_release(pugi::xml_node configuration, const LockReports& reports,
                   const std::string& host, const std::string& store);

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::StoreReport> {
  using T = agent::StoreReport;
  static constexpr std::tuple fields{Field{"store"sv, &T::store}, Field{"sessions"sv, &T::sessions},
                                     Field{"trouble"sv, &T::trouble}};
};
template <>
struct xvm::json::Shape<xvm::agent::LockReport> {
  using T = agent::LockReport;
  static constexpr std::tuple fields{
      Field{"public_key"sv, &T::public_key}, Field{"rehearsals"sv, &T::rehearsals},
      Field{"stores"sv, &T::stores}, Field{"unlisted_device"sv, &T::unlisted_device}};
};
template <>
struct xvm::json::Shape<xvm::agent::LockTrouble> {
  using T = agent::LockTrouble;
  static constexpr std::tuple fields{Field{"node"sv, &T::node}, Field{"text"sv, &T::text}};
};
