#include "agent/command/nodes/node_list.hpp"

#include "agent/cluster/ocf/guest_attribute.hpp"
#include "agent/command/nodes/reboot_safety.hpp"
#include "agent/command/status/text_table.hpp"
#include "agent/guest/history/causes.hpp"
#include "agent/guest/history/history_text.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace xvm::agent {
namespace {

std::string state_of_node(const CrmNode& node, const Schedule& cluster) {
  if (node.unclean == true) return "unclean";
  if (node.pending == true) return "pending";
  if (node.online != true) return "offline";
  if (node.shutdown) return "stopping";
  pugi::xml_document cib;
  (void)cib.load_string(cluster.cib.c_str());
  if (pacemaker::drains_in(cib.child("cib").child("configuration")).contains(node.name))
    return "draining";
  if (node.maintenance) return "maintenance";
  return node.standby ? "standby" : "online";
}

std::string reason_among(const std::vector<std::string>& words) {
  constexpr std::string_view joined = "--reason=";
  for (std::size_t i = 1; i < words.size(); ++i) {
    if (words[i - 1] == "--reason") return words[i];
    if (words[i].starts_with(joined)) return words[i].substr(joined.size());
  }
  return {};
}

void add_drain(const std::vector<HistoryRecord>& history, ListedNode& node) {
  const HistoryRecord* first = beginning_of_drain(history, node.name);
  if (first == nullptr) return;
  node.drained_ms = first->at_ms;
  node.drained_by = first->actor;
  node.reason = reason_among(first->words);
}

std::string drain_text(const ListedNode& node) {
  if (node.drained_ms == 0) return "-";
  return local_time_text(node.drained_ms) +
         (node.drained_by.empty() ? "" : " by " + node.drained_by) +
         (node.reason.empty() ? "" : ": " + node.reason);
}

}  // namespace

ListedNode list_node(const NodeGuests& there, const Schedule& cluster, const std::string& votes,
                     const std::vector<HistoryRecord>& history) {
  const CrmNode& seen = *cluster.status.node(there.node);
  ListedNode node{.name = seen.name, .state = state_of_node(seen, cluster)};
  if (seen.standby || node.state == "draining") add_drain(history, node);
  for (const GuestOnNode& one : there.guests) {
    node.guests.push_back(one.resource.empty() ? one.guest.name : one.resource);
    node.guest_memory_mib += pacemaker::utilization_of(one.guest.live_xml).memory_mib;
  }
  bool has_resources = false;
  for (const CrmResource& resource : cluster.status.resources) {
    if (!resource.is_on(seen.name)) continue;
    has_resources = true;
    if (resource.is_guest() && !(there.is_complete && there.is_asked))
      node.guests.push_back(resource.id);
  }
  std::ranges::sort(node.guests);
  node.guests.erase(std::unique(node.guests.begin(), node.guests.end()), node.guests.end());
  if (node.state == "unclean") {
    node.obstacles.emplace_back("it has not been fenced yet, and may be running guests");
  } else if (node.state != "standby" && node.state != "offline") {
    node.obstacles.push_back("it is not drained: xvm drain " + seen.name);
  } else if (has_resources) {
    node.obstacles.push_back("Pacemaker still has resources there: xvm drain " + seen.name);
  }
  for (RebootObstacle& one : reboot_obstacles(there, cluster, votes))
    node.obstacles.push_back(std::move(one.text));
  node.is_safe_to_reboot = node.obstacles.empty();
  return node;
}

std::string to_text(const NodeList& list) {
  TextRows rows{{"NODE", "STATE", "GUESTS", "MEMORY (MiB)", "SAFE TO REBOOT", "DRAINED"}};
  std::string notes = list.is_quorate ? "" : "The cluster has no quorum.\n";
  for (const ListedNode& node : list.nodes) {
    rows.push_back({text::one_line(node.name), node.state, std::to_string(node.guests.size()),
                    std::to_string(node.guest_memory_mib) +
                        (node.memory_mib ? fmt::format(" of {}", *node.memory_mib) : ""),
                    node.is_safe_to_reboot ? "yes" : "no", text::one_line(drain_text(node))});
    const auto note = [&](const std::string& line) {
      notes += text::one_line(node.name + ": " + line) + "\n";
    };
    for (const ClusterProblem& one : node.problems) notes += text::one_line(one.text) + "\n";
    if (node.state != "standby" && node.state != "offline") continue;
    for (const std::string& obstacle : node.obstacles) note("not safe to reboot: " + obstacle);
  }
  return aligned(rows, "") + notes;
}

}  // namespace xvm::agent
