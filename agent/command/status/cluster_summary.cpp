#include "agent/command/status/cluster_summary.hpp"

#include "agent/command/status/text_table.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"

namespace xvm::agent {

ClusterSummary summarise(const std::vector<Situation>& guests, const CrmStatus& status,
                         const Problems& of_hosts) {
  Problems all;
  for (const Situation& s : guests) {
    for (const std::string& error : s.errors)
      all.push_back({ProblemType::misconfigured, error, "", s.resource});
    all.insert(all.end(), s.findings.begin(), s.findings.end());
  }
  all.insert(all.end(), of_hosts.begin(), of_hosts.end());
  for (ClusterProblem& one : all) one.text = without_numbers(one.text);
  ClusterSummary summary{.problems = in_one_list(all)};
  if (status.nodes.empty()) return summary;
  const char* quorum = !status.is_quorate   ? "electing a DC"
                       : *status.is_quorate ? "quorate"
                                            : "NO QUORUM";
  summary.headline = fmt::format("Cluster: {}, {} of {} nodes online", quorum,
                                 status.member_count(), status.nodes.size());
  return summary;
}

std::string to_text(const ClusterSummary& summary) {
  std::string text = summary.headline.empty() ? "" : summary.headline + "\n";
  for (const ClusterProblem& one : summary.problems) {
    if (!one.is_of_guest()) text += "  ! " + text::one_line(one.text) + "\n";
  }
  if (summary.is_unbalanced)
    text += "  Memory is uneven, or a rule is not met: see xvm rebalance --dry-run\n";
  return text;
}

std::string problem_table(const Problems& problems) {
  if (problems.empty()) return "Nothing needs attention.\n";
  TextRows rows{{"SEVERITY", "PROBLEM", "RESOURCE", "DETAILS"}};
  for (const ClusterProblem& one : problems) {
    rows.push_back({std::string(xvm::to_text(one.severity)), std::string(xvm::to_text(one.type)),
                    one.resource.empty() ? "-" : text::one_line(one.resource),
                    text::one_line(one.text)});
  }
  return aligned(rows, "");
}

}  // namespace xvm::agent
