#include "agent/command/check/resource_group.hpp"

#include "agent/system/config/node_names.hpp"

#include <fmt/format.h>

namespace xvm::agent {

void review_group(const ClusterCommands& cluster, const std::string& group, InquiredGuest& guest) {
  const std::vector<std::string>& nodes = guest.guest.nodes;
  const std::string& resource = guest.guest.resource;
  std::vector<ClusterQuestion> questions{
      {"scha_resourcegroup_get", {"-O", "SUSPEND_AUTOMATIC_RECOVERY", "-G", group}},
      {"scha_resourcegroup_get", {"-O", "NODELIST", "-G", group}}};
  for (const std::string& node : nodes) {
    questions.push_back({"scha_resourcegroup_get", {"-O", "RG_STATE_NODE", "-G", group, node}});
  }
  const std::vector<ClusterAnswer> answers = cluster.ask_all(questions);
  if (answers[0].lines == AnswerLines{"TRUE"}) {
    guest.findings.push_back({Severity::error, resource, "",
                              "the automatic recovery of its resource group is suspended",
                              "clrg resume " + text::shell_word(group)});
  }
  const std::vector<std::string> listed = names_of(answers[1].lines);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    const std::string node = text::shell_word(nodes[i]);
    if (!listed.empty() && name_in_cluster(nodes[i], listed).empty()) {
      guest.guest.excluded[nodes[i]] = {
          "the node list of its resource group lacks that node",
          fmt::format("clrg set -p Nodelist={},{} {}",
                      text::shell_word(fmt::format("{}", fmt::join(listed, ","))), node,
                      text::shell_word(group))};
    }
    if (answers[2 + i].lines != AnswerLines{"ERROR_STOP_FAILED"}) continue;
    guest.findings.push_back(
        {Severity::error, resource, "",
         fmt::format("its stop has failed on {}, so the cluster leaves it alone", nodes[i]),
         fmt::format("clrs clear -f STOP_FAILED -n {} {}", node, text::shell_word(resource))});
  }
}

}  // namespace xvm::agent
