#include "agent/service/former_claim_sets.hpp"

#include "agent/crm/client.hpp"
#include "agent/pacemaker/barred_nodes.hpp"
#include "agent/pacemaker/guest_nodes.hpp"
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
  const std::optional<CrmStatus> status = ask_crm_mon(question_ms).status;
  return std::ranges::all_of(claims, [&](const NamedText& claim) {
    return status && (status->resource(claim.name) == nullptr ||
                      nodes_to_upgrade(*status, claim.name, constraints, upgraded).empty());
  });
}

}  // namespace

std::vector<std::string> nodes_to_upgrade(const CrmStatus& status, const std::string& resource,
                                          std::string_view constraints,
                                          const std::vector<NodeValue>& upgraded) {
  std::vector<std::string> left = pacemaker::nodes_for(status, resource, constraints);
  for (const NodeValue& done : upgraded) std::erase(left, done.node);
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
