#include "agent/service/former_claim_sets.hpp"

#include "agent/crm/client.hpp"
#include "agent/pacemaker/barred_nodes.hpp"
#include "agent/pacemaker/cluster_picture.hpp"
#include "agent/pacemaker/own_name.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

constexpr std::uint32_t question_ms = 8'000;

// One node does it, so that no two sets are removed at once.
bool is_this_nodes_turn(const std::vector<NodeValue>& upgraded) {
  const auto first = std::ranges::min_element(upgraded, {}, &NodeValue::node);
  return first != upgraded.end() && first->node == pacemaker::own_name({}, question_ms);
}

bool are_all_upgraded(const std::vector<NamedText>& claims,
                      const std::vector<NodeValue>& upgraded) {
  const std::string constraints = pacemaker::ask_constraints(question_ms);
  return std::ranges::all_of(claims, [&](const NamedText& claim) {
    const auto picture = pacemaker::ask_cluster(claim.name, question_ms).picture;
    if (!picture) return false;
    if (std::ranges::count(picture->resources, claim.name) == 0) return true;
    std::vector<std::string> resources = picture->groups;
    resources.push_back(claim.name);
    std::vector<std::string> nodes;
    for (const pacemaker::ClusterNode& node : picture->nodes) nodes.push_back(node.name);
    const auto barred = pacemaker::barred_nodes(constraints, resources, nodes);
    return nodes_to_upgrade(*picture, barred, upgraded).empty();
  });
}

}  // namespace

std::vector<std::string> nodes_to_upgrade(const pacemaker::ClusterPicture& picture,
                                          const std::vector<std::string>& barred,
                                          const std::vector<NodeValue>& upgraded) {
  std::vector<std::string> left;
  for (const pacemaker::ClusterNode& node : picture.nodes) {
    if (node.can_run_guests && std::ranges::count(barred, node.name) == 0 &&
        std::ranges::count(upgraded, node.name, &NodeValue::node) == 0) {
      left.push_back(node.name);
    }
  }
  return left;
}

std::string FormerClaimSets::attend(std::int64_t now_s) {
  if (now_s < due_s_) return {};
  const AllOfKind claims = all_of_kind("claim");
  const AllOfKind owners = claims.status ? all_of_kind("guest") : claims;
  const bool has_none = claims.all.empty() && owners.all.empty();
  // A restored configuration can bring them back.
  due_s_ = now_s + (has_none && owners.status ? 300 : 15);
  if (has_none) return {};
  const PrivateAttribute mark("ha-xvm-upgraded");
  if (!mark.write("1")) return {};
  const std::vector<NodeValue> upgraded = mark.read().all;
  if (!is_this_nodes_turn(upgraded) || !are_all_upgraded(claims.all, upgraded)) return {};
  const std::string deputy = std::ranges::max_element(upgraded, {}, &NodeValue::node)->node;
  int removed = 0;
  for (const auto& [kind, sets] : {std::pair("guest", &owners), std::pair("claim", &claims)}) {
    for (const NamedText& set : sets->all) {
      // A change of the configuration makes Pacemaker plan anew, which can reboot a migrating
      // guest.
      if (!CrmClient{}.within(4'000).await_idle()) return {};
      const FileStatus left = NodeRecord(kind, set.name, state_folder_).leave_configuration(deputy);
      if (!left) return "cannot remove the property sets of the older version: " + left.text;
      ++removed;
    }
  }
  return fmt::format("all nodes are upgraded: removed {} property sets of the older version",
                     removed);
}

}  // namespace xvm::agent
