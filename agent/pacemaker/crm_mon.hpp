// The one reader of Pacemaker's status. crm_mon's XML is a documented interface, while the
// libraries behind it change their names with each release. read_crm_status is pure; ask_crm_mon
// blocks until its bound.
//
//   if (const CrmMonAnswer answer = ask_crm_mon(5'000); answer.status) use(answer.status->nodes);
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

inline constexpr const char* crm_mon_path = "/usr/sbin/crm_mon";
inline constexpr std::uint32_t crm_mon_bound_ms = 10'000;

// The resource that reserves a node (model/jobs/reservation.hpp) has its name after this.
inline constexpr std::string_view reservation_prefix = "xvm-job-target-";
constexpr bool is_reservation(std::string_view id) { return id.starts_with(reservation_prefix); }
// The ids of the guards (model/jobs/storage_guard.hpp) and of their constraints begin with this.
inline constexpr std::string_view guard_id = "ha-xvm.guard";
// Only the controller sees these among the resources.
constexpr bool is_internal(std::string_view id) {
  return is_reservation(id) || id.starts_with(guard_id);
}

struct CrmNode {
  std::string name{};
  // None: crm_mon does not say, which proves nothing.
  std::optional<bool> online{};
  std::optional<bool> unclean{};
  std::optional<bool> pending{};
  bool shutdown = false;
  bool standby = false;          // unknown while it is pending
  bool standby_on_fail = false;  // by on-fail=standby
  bool maintenance = false;
  bool can_be_hypervisor = true;  // false: it only votes, or is inside a guest or a bundle

  bool is_member() const { return online == true && unclean != true && pending != true; }
  bool is_online() const { return online == true && unclean == false && pending == false; }
  // Fenced, or stopped in order. Any other node may run a guest.
  bool is_proven_dead() const { return online == false && unclean == false && pending == false; }
  bool takes_resources() const { return !shutdown && !standby && !maintenance; }
};

struct CrmResource {
  std::string id{};  // the instances of a clone have the same
  std::string agent{};
  std::string role{};
  bool disabled = false;  // target-role=Stopped
  bool managed = true;
  bool maintenance = false;
  bool blocked = false;
  bool failed = false;
  bool deleted = false;               // listed only until it has stopped
  std::vector<std::string> nodes{};   // where it is active
  std::vector<std::string> groups{};  // and clones that it is in, the innermost first

  // An action starts, stops or moves it. The attribute `pending` tells of monitors alone.
  bool is_pending() const { return role.ends_with("ing"); }
  bool is_guest() const { return agent.ends_with(":ha-xvm:guest"); }
  bool is_on(std::string_view node) const;
};

// What went wrong with a resource on a node.
struct CrmHistory {
  std::string node{};
  std::string resource{};
  bool has_failed = false;        // it has a fail count
  bool is_banned = false;         // it failed too often there, or with a hard error
  bool is_not_installed = false;  // the probe found no agent or no hypervisor
};

struct CrmStatus {
  std::vector<CrmNode> nodes{};
  std::vector<CrmResource> resources{};
  std::vector<CrmHistory> history{};
  std::optional<bool> is_quorate{};  // none: there is no designated controller to tell
  std::vector<CrmResource> internal{};

  // Null: the cluster has none of that name.
  const CrmNode* node(std::string_view name) const;
  const CrmResource* resource(std::string_view id) const;
  bool is_member(std::string_view name) const;
  bool has_failed(std::string_view id, std::string_view on) const;
  bool is_banned(std::string_view id, std::string_view from) const;
  // False also where the resource's probe has found no hypervisor, or not its agent.
  bool can_run(std::string_view id, const CrmNode& on) const;
  // It has failed or lost its node, and Pacemaker will act on that. No fence device counts.
  bool awaits_recovery(const CrmResource& r) const;
  std::vector<std::string> node_names() const;
  std::size_t member_count() const;
  // Of the nodes that can be hypervisors.
  std::set<std::string> online_hosts() const;
  std::set<std::string> offline_hosts() const;
  std::set<std::string> standby_hosts() const;
  // By resource, the nodes where it is active.
  std::map<std::string, std::set<std::string>> places() const;
  // Where it is active, or an action for it runs; of a clone, every instance.
  std::vector<std::string> active_on(std::string_view id) const;
  // The ids that a constraint on it may name: its own, and those of its groups.
  std::vector<std::string> with_groups(const std::string& id) const;
};

struct CrmMonAnswer {
  std::optional<CrmStatus> status{};  // with at least one node
  bool no_cluster = false;            // Pacemaker is not installed, or does not run on this node
  std::string note{};                 // one line: why there is no status
};

CrmMonAnswer ask_crm_mon(std::uint32_t bound_ms, const std::string& program = crm_mon_path);

// Beside the operations, crm_mon omits the fail count of a node whose history is only a probe, as
// after a refresh. So this also asks without them, at the same time.
CrmMonAnswer ask_with_all_fail_counts(std::uint32_t bound_ms, const std::string& program);

// Also reads crm_simulate's XML. None: it is not XML.
std::optional<CrmStatus> read_crm_status(std::string_view xml);

}  // namespace xvm::agent
