#include "agent/service/joined_nodes.hpp"

#include "agent/control/resource_setup.hpp"
#include "agent/pacemaker/barred_nodes.hpp"
#include "agent/pacemaker/cluster_picture.hpp"
#include "agent/pacemaker/guest_nodes.hpp"

#include <algorithm>

namespace xvm::agent {

JoinedNodes::JoinedNodes(std::string crm_mon_xml) : crm_mon_xml_(std::move(crm_mon_xml)) {
  if (crm_mon_xml_.empty()) return;
  const auto answer = pacemaker::read_picture(crm_mon_xml_, "");
  if (!answer.picture) return;
  for (const pacemaker::ClusterNode& node : answer.picture->nodes) all_.push_back(node.name);
}

std::vector<std::string> JoinedNodes::of(const Options& o) const {
  const std::vector<std::string> known =
      pacemaker::recall_nodes(LocalFolder(o.state_folder, o.resource));
  const auto is_new = [&](const std::string& name) {
    return std::find(known.begin(), known.end(), name) == known.end();
  };
  std::vector<std::string> joined;
  // The cluster's answer is long, and hundreds of resources ask: hardly ever is a node new.
  if (known.empty() || std::none_of(all_.begin(), all_.end(), is_new)) return joined;
  const auto answer = pacemaker::read_picture(crm_mon_xml_, o.resource);
  for (const pacemaker::ClusterNode& node : answer.picture->nodes) {
    if (node.can_run_guests && is_new(node.name)) joined.push_back(node.name);
  }
  if (joined.empty()) return joined;
  if (!constraints_) constraints_ = pacemaker::ask_constraints(1'000);
  std::vector<std::string> owners = answer.picture->groups;
  owners.push_back(o.resource);
  for (const std::string& barred : pacemaker::barred_nodes(*constraints_, owners, all_)) {
    std::erase(joined, barred);
  }
  return joined;
}

void JoinedNodes::remember(const Options& o) const {
  const std::vector<std::string> joined = of(o);
  if (joined.empty()) return;
  const LocalFolder folder(o.state_folder, o.resource);
  std::vector<std::string> nodes = pacemaker::recall_nodes(folder);
  add_joined(nodes, joined);
  pacemaker::remember_nodes(folder, nodes);
}

}  // namespace xvm::agent
