#include "agent/cluster/survey/host_problems.hpp"

#include "agent/guest/driver/reason_words.hpp"
#include "agent/guest/history/causes.hpp"
#include "agent/guest/history/history_log.hpp"
#include "agent/guest/history/history_text.hpp"
#include "agent/system/files/wall_time.hpp"

#include <algorithm>

namespace xvm::agent {

std::vector<ReportedFault> faults_for_guests(CrmMon& cluster, const std::string& node) {
  std::vector<ReportedFault> all;
  for (const CrmResource& guest : cluster.status().resources) {
    if (!guest.is_guest()) continue;
    for (ReportedFault& one : cluster.faults_of(node, guest.id)) {
      if (std::ranges::count(all, one.text, &ReportedFault::text) == 0)
        all.push_back(std::move(one));
    }
  }
  return all;
}

Problems problems_of(const CrmNode& node, std::uint64_t drained_ms, std::uint64_t now_ms) {
  using enum ProblemType;
  Problems found;
  const auto add = [&](ProblemType type, const std::string& text) {
    found.push_back({type, node.name + ": " + text, node.name});
  };
  if (node.unclean == true) {
    add(node_unclean, "not fenced yet; see stonith_admin --history " + node.name);
  } else if (node.pending == true) {
    add(node_offline, "Corosync runs there, but Pacemaker has not joined");
  } else if (node.online != true) {
    add(node_offline, "offline or fenced; start it, or Pacemaker on it");
  }
  if (node.maintenance)
    add(node_maintenance, "it is in maintenance mode, so nothing restarts its guests");
  if (drained_ms != 0 && now_ms > drained_ms + longest_drain_s * 1'000) {
    add(node_drained, fmt::format("it has been drained for {}; xvm undrain {} ends that",
                                  duration_text(now_ms - drained_ms), node.name));
  }
  return found;
}

Problems host_problems(CrmMon& cluster, const std::string& state_folder) {
  const CrmStatus& status = cluster.status();
  Problems found;
  if (cluster.lacks_quorum()) found.push_back(lack_of_quorum());
  std::optional<std::vector<HistoryRecord>> history;
  for (const CrmNode& node : status.nodes) {
    // One that only votes is often in standby for good.
    const auto could_run = [&](const CrmResource& r) {
      return r.is_guest() && status.can_run(r.id, node);
    };
    const bool is_drained = (node.standby || cluster.is_draining(node.name)) &&
                            std::ranges::any_of(status.resources, could_run);
    if (is_drained && !history) history = HistoryLog::of(state_folder).read();
    const HistoryRecord* drain = is_drained ? beginning_of_drain(*history, node.name) : nullptr;
    // A guest node is a resource, and may be stopped on purpose.
    if (status.resource(node.name) == nullptr)
      std::ranges::move(problems_of(node, drain ? drain->at_ms : 0, unix_time_ms()),
                        std::back_inserter(found));
    for (const ReportedFault& one : faults_for_guests(cluster, node.name)) {
      if (one.resource.empty())
        found.push_back({ProblemType::node_fault, node.name + ": " + one.text, node.name});
    }
  }
  return found;
}

ClusterProblem lack_of_quorum() {
  return {
      ProblemType::no_quorum,
      fmt::format("the cluster has no quorum, so Pacemaker starts and recovers nothing: bring "
                  "the other nodes back. If they are off for good, see {}/pacemaker.md, After a "
                  "blackout",
                  manual_folder)};
}

}  // namespace xvm::agent
