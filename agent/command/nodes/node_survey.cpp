#include "agent/command/nodes/node_survey.hpp"

#include "agent/cluster/ocf/memory_report.hpp"
#include "agent/cluster/survey/cluster_sight.hpp"
#include "agent/cluster/survey/host_problems.hpp"
#include "agent/command/check/quorum_votes.hpp"
#include "agent/command/nodes/reboot_safety.hpp"
#include "agent/guest/history/history_log.hpp"
#include "agent/pacemaker/client.hpp"

#include <algorithm>
#include <future>

namespace xvm::agent {
namespace {

constexpr std::uint32_t survey_timeout_ms = 10'000;

}  // namespace

std::optional<NodeList> ask_nodes(const std::string& state_folder) {
  const CrmClient crm = CrmClient{}.within(survey_timeout_ms);
  CrmMon with_failures(survey_timeout_ms);
  const auto failures = std::async(std::launch::async, [&] { (void)with_failures.status(); });
  const Schedule cluster = crm.read();
  if (!cluster.trouble.empty()) return std::nullopt;
  std::vector<std::future<NodeGuests>> asked;
  for (const CrmNode& node : cluster.status.nodes) {
    if (node.can_be_hypervisor)
      asked.push_back(std::async(std::launch::async, guests_on, node.name, cluster, state_folder));
  }
  const std::string votes = ask_quorum(survey_timeout_ms);
  const std::vector<HistoryRecord> history = HistoryLog::of(state_folder).read();
  const auto memory = read_memory_reports(memory_attribute(crm).read().all);
  const Problems problems = host_problems(with_failures, state_folder);
  NodeList list{.is_quorate = with_failures.status().is_quorate == true};
  for (std::future<NodeGuests>& answer : asked) {
    ListedNode& node = list.nodes.emplace_back(list_node(answer.get(), cluster, votes, history));
    if (const auto report = memory.find(node.name); report != memory.end()) {
      std::int64_t total = report->second.total;
      for (const auto& [pool, amount] : report->second.huge_pages) total += amount;
      node.memory_mib = static_cast<std::uint64_t>(total);
    }
    std::ranges::copy_if(problems, std::back_inserter(node.problems),
                         [&](const ClusterProblem& one) { return one.node == node.name; });
  }
  return list;
}

std::vector<RebootObstacle> ask_reboot_obstacles(const std::string& node, const Schedule& cluster,
                                                 const std::string& state_folder) {
  const NodeGuests there = guests_on(node, cluster, state_folder);
  return reboot_obstacles(there, cluster, ask_quorum(survey_timeout_ms));
}

NodeFitness ask_fitness(const std::string& node) {
  CrmMon cluster(survey_timeout_ms);
  if (cluster.status().nodes.empty())
    return {.faults = {"Pacemaker does not tell its state; see crm_mon -1"}};
  NodeFitness fitness;
  for (const FailedClone& one : cluster.failed_clones()) {
    if (one.node == node) fitness.failed_resources.push_back(one.resource);
  }
  for (ReportedFault& one : faults_for_guests(cluster, node)) {
    // Guests run without the service too.
    if (one.fault != node::NodeFault::service) fitness.faults.push_back(std::move(one.text));
  }
  return fitness;
}

}  // namespace xvm::agent
