// All that can be found out about one resource within two seconds, as plain data: what each node's
// hypervisor says, who has the claim, what is exported and owed, what the last methods decided.
// `xvm status` prints it, as text and as JSON. What nobody told stands there as unknown, with the
// reason.
//
//   for (const Situation& s : survey(resources, 2'000)) std::fputs(to_text(s, now).c_str(),
//   stdout);
#pragma once

#include "agent/cluster/survey/cluster_sight.hpp"
#include "agent/cluster/survey/problem.hpp"
#include "agent/guest/control/last_decision.hpp"
#include "agent/guest/driver/reason_words.hpp"
#include "agent/guest/storage/storage_report.hpp"
#include "model/records/claim_record.hpp"
#include "model/trace/vocabulary_json.hpp"
#include "model/vocabulary/enum_text.hpp"
#include "model/vocabulary/method.hpp"
#include "model/vocabulary/observation.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace xvm::agent {

struct NodeSituation {
  std::string node{};
  Observation seen{};     // of the guest
  std::string trouble{};  // why the guest's state is unknown there
  Witness emulator =
      Witness::unknown;          // this node only: the process, when the hypervisor is silent
  std::optional<bool> member{};  // says the cluster manager; none: it does not tell
  std::optional<bool> online{};  // it believes the resource online there
  std::vector<KeptDecision> decisions{};  // the last of each method, the newest first
  std::vector<std::string> lacks{};       // why the guest could not run there
  bool is_asked = true;                   // false: peer_uri=none, and that is as it should be
  std::vector<StorageTrouble> storage{};  // of the guest there, or of a start that waits
  std::string version{};                  // of ha-xvm there; empty: unknown, or older than 1.0
  bool is_in_standby = false;
  bool is_banned = false;    // the guest failed too often there
  bool is_unclean = false;   // it waits to be fenced
  bool is_pending = false;   // it runs Corosync, but Pacemaker has not joined
  bool is_draining = false;  // its standby or shutdown is still to come
  bool has_failed_fencing = false;
  std::vector<ReportedFault> faults{};  // that the guest meets there, or would meet
};

struct ClaimSituation {
  std::string trouble{};  // why nobody knows; `claim` is then what this node saw last
  records::NamedClaim claim{};
  std::string writer{};
  std::string written{};
};

struct ExportSituation {
  std::string trouble{};  // why there is none, or why it is not the newest
  bool intact = false;
  std::string writer{};
  std::string written{};
  // Without ADMIN, while it runs: the other nodes that have its definition. None: none answers.
  std::optional<std::uint32_t> peers{};
  bool is_known = true;  // false: its stores did not answer in time
};

struct OwedByNode {
  std::string by{};
  Debt debt = Debt::undefine;
  std::string node{};  // where it is to be done
  std::uint32_t epoch = 0;
};

struct Situation {
  std::string resource{};
  std::string group{};
  std::string domain{};
  std::string asked_on{};  // this node
  std::string cluster{};   // "Pacemaker", "Resource Group Manager"; empty: none answers
  std::string running{};   // the method that runs here now
  Order order = Order::serve;
  std::string new_owner{};  // the resource that the guest belongs to now, where that is another
  std::vector<NodeSituation> nodes{};
  ClaimSituation claim{};
  ExportSituation exported{};
  std::vector<OwedByNode> owed{};
  std::string copy{};                 // how far the migration is that runs now; empty: none does
  std::string unlocked{};             // why a second copy could write to its disks as well
  Problems findings{};                // the gravest first
  std::vector<std::string> errors{};  // the configuration is wrong: nothing else is known
  std::string uuid{};                 // of the guest; empty: not known
  std::string action{};     // "starting", "stopping", "migrating": Pacemaker is at it, on any node
  bool is_blocked = false;  // Pacemaker does nothing more for it after a failure
  bool has_admin = true;    // false: the nodes share no directory
  bool is_held = false;  // unmanaged by the agent, after a migration that failed or was cancelled
  bool is_dependency = false;                   // ... that of another guest
  std::vector<std::string> pending{};           // what its next boot changes: "memory", "disks"
  std::vector<std::string> failed_resources{};  // no guests; only while it is down
  std::string delaying_stop{};                  // see ClusterSight
  std::string job{};                            // the same
  bool lacks_quorum = false;
  std::string lack_of_room{};  // of a guest that is down
  std::optional<bool> is_quorate{};
  bool is_in_maintenance_mode = false;  // the whole cluster
  // Only with_table_words() fills these: its line of the table, and the texts of all findings.
  std::string state{};
  std::vector<std::string> problems{};
  std::vector<std::string> remarks{};
};

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::KeptDecision> {
  using T = agent::KeptDecision;
  static constexpr std::tuple fields{Field{"decision"sv, &T::decision}, Field{"seen"sv, &T::seen}};
};
template <>
struct xvm::json::Shape<xvm::agent::NodeSituation> {
  using T = agent::NodeSituation;
  static constexpr std::tuple fields{Field{"node"sv, &T::node},
                                     Field{"guest"sv, &T::seen},
                                     Field{"trouble"sv, &T::trouble},
                                     Field{"emulator"sv, &T::emulator},
                                     Field{"member"sv, &T::member},
                                     Field{"online"sv, &T::online},
                                     Field{"decisions"sv, &T::decisions},
                                     Field{"lacks"sv, &T::lacks},
                                     Field{"asked"sv, &T::is_asked},
                                     Field{"storage"sv, &T::storage},
                                     Field{"version"sv, &T::version},
                                     Field{"standby"sv, &T::is_in_standby},
                                     Field{"banned"sv, &T::is_banned},
                                     Field{"unclean"sv, &T::is_unclean},
                                     Field{"pending"sv, &T::is_pending},
                                     Field{"draining"sv, &T::is_draining},
                                     Field{"failed_fencing"sv, &T::has_failed_fencing},
                                     Field{"faults"sv, &T::faults}};
};
template <>
struct xvm::json::Shape<xvm::agent::ClaimSituation> {
  using T = agent::ClaimSituation;
  static constexpr std::tuple fields{Field{"trouble"sv, &T::trouble}, Field{"claim"sv, &T::claim},
                                     Field{"writer"sv, &T::writer},
                                     Field{"written"sv, &T::written}};
};
template <>
struct xvm::json::Shape<xvm::agent::ExportSituation> {
  using T = agent::ExportSituation;
  static constexpr std::tuple fields{
      Field{"trouble"sv, &T::trouble}, Field{"intact"sv, &T::intact},
      Field{"writer"sv, &T::writer},   Field{"written"sv, &T::written},
      Field{"peers"sv, &T::peers},     Field{"known"sv, &T::is_known}};
};
template <>
struct xvm::json::Shape<xvm::agent::OwedByNode> {
  using T = agent::OwedByNode;
  static constexpr std::tuple fields{Field{"by"sv, &T::by}, Field{"debt"sv, &T::debt},
                                     Field{"node"sv, &T::node}, Field{"epoch"sv, &T::epoch}};
};
template <>
struct xvm::json::Shape<xvm::agent::Situation> {
  using T = agent::Situation;
  static constexpr std::tuple fields{Field{"resource"sv, &T::resource},
                                     Field{"group"sv, &T::group},
                                     Field{"domain"sv, &T::domain},
                                     Field{"asked_on"sv, &T::asked_on},
                                     Field{"cluster"sv, &T::cluster},
                                     Field{"running_method"sv, &T::running},
                                     Field{"nodes"sv, &T::nodes},
                                     Field{"claim"sv, &T::claim},
                                     Field{"export"sv, &T::exported},
                                     Field{"owed"sv, &T::owed},
                                     Field{"remarks"sv, &T::remarks},
                                     Field{"errors"sv, &T::errors},
                                     Field{"order"sv, &T::order},
                                     Field{"copy"sv, &T::copy},
                                     Field{"unlocked"sv, &T::unlocked},
                                     Field{"new_owner"sv, &T::new_owner},
                                     Field{"uuid"sv, &T::uuid},
                                     Field{"action"sv, &T::action},
                                     Field{"has_admin"sv, &T::has_admin},
                                     Field{"blocked"sv, &T::is_blocked},
                                     Field{"held"sv, &T::is_held},
                                     Field{"held_as_dependency"sv, &T::is_dependency},
                                     Field{"pending"sv, &T::pending},
                                     Field{"failed_resources"sv, &T::failed_resources},
                                     Field{"delaying_stop"sv, &T::delaying_stop},
                                     Field{"job"sv, &T::job},
                                     Field{"lacks_quorum"sv, &T::lacks_quorum},
                                     Field{"lack_of_room"sv, &T::lack_of_room},
                                     Field{"quorate"sv, &T::is_quorate},
                                     Field{"maintenance_mode"sv, &T::is_in_maintenance_mode},
                                     Field{"state"sv, &T::state},
                                     Field{"problems"sv, &T::problems},
                                     Field{"findings"sv, &T::findings}};
};
