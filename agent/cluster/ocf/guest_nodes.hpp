// Which nodes count for a guest, and which of them is this one. An administrator names them, else
// the cluster tells who can run guests; a machine's node list has max_nodes places. So those come
// first without whom nothing can be proven: this node, both ends of a migration, whom the newest
// claim names, where the cluster believes the guest active, who may be alive. choose_nodes() is
// pure; find_nodes() blocks for a part of the method's time.
//
//   GuestNodes nodes = find_nodes(call, settings, Method::start, time);
//   if (nodes.self.empty()) refuse("nobody tells what the cluster calls this node");
#pragma once

#include "agent/cluster/ocf/agent_call.hpp"
#include "agent/cluster/ocf/parameters.hpp"
#include "agent/guest/control/method_budget.hpp"
#include "agent/pacemaker/crm_mon.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

// How other nodes are reached where peer_uri is not given: as this one, by its name, with the
// transport that libvirt takes by itself (TLS).
//
//   peer_address("qemu:///system") == "qemu://%n/system";

// Empty where a hypervisor has no address for others (test:///default).
std::string peer_address(std::string_view uri);

// The nodes of the guest. Pacemaker tells an agent none but its own; every action asks the cluster
// once, and a monitor, which makes no process, uses what was told last (file `nodes` of the
// resource's node-local folder). Any thread; blocks as long as the local disk does.
//
//   remember_nodes(folder, {"n1", "n2"});
//   recall_nodes(folder) == {"n1", "n2"};
struct KnownNodes {
  std::string names{};  // separated by blanks
  friend bool operator==(const KnownNodes&, const KnownNodes&) = default;
};

// Empty when nothing was told yet, or the file cannot be understood: the next answer replaces it.
std::vector<std::string> recall_nodes(const LocalFolder& folder);

// Only what is new is written, and only where the resource has a folder.
void remember_nodes(const LocalFolder& folder, const std::vector<std::string>& nodes);

}  // namespace xvm::agent::pacemaker

template <>
struct xvm::records::RecordKind<xvm::agent::pacemaker::KnownNodes> {
  static constexpr Schema schema{"nodes", 1, {}};
  static std::string fault_of(const agent::pacemaker::KnownNodes&) { return {}; }
};

template <>
struct xvm::json::Shape<xvm::agent::pacemaker::KnownNodes> {
  using T = agent::pacemaker::KnownNodes;
  static constexpr std::tuple fields{Field{"names"sv, &T::names}};
};

namespace xvm::agent::pacemaker {

struct GuestNodes {
  std::string self;                        // as the cluster calls this node; empty: nobody tells
  std::vector<std::string> names;          // 1..max_nodes
  std::vector<std::string> without_place;  // may run guests as well, but the list is full
  std::optional<CrmMonAnswer> answer;      // what the cluster said just now
  std::string trouble;                     // why nobody knows more nodes than this one
  std::vector<std::string> excluded{};     // see excluded_nodes()

  const CrmStatus* status() const { return answer && answer->status ? &*answer->status : nullptr; }
};

struct NodeWishes {
  std::string self;
  std::vector<std::string> configured;  // parameter nodelist; empty: whoever can run guests
  std::vector<std::string> needed;      // the ends of a migration
  std::string resource{};
  std::string constraints{};  // as XML; they may keep Pacemaker from probing a node
};

// Those that can run the resource, and where Pacemaker probes it.
std::vector<std::string> nodes_for(const CrmStatus& status, const std::string& resource,
                                   std::string_view constraints);

// A status without nodes is none, and then `known` are the nodes that were told last.
GuestNodes choose_nodes(const NodeWishes& wishes, const CrmStatus& status,
                        const std::vector<std::string>& known);

GuestNodes find_nodes(const AgentCall& call, const Settings& settings, Method method,
                      const CallTime& time);

}  // namespace xvm::agent::pacemaker
