#include "model/placement/rule.hpp"

#include <algorithm>
#include <set>
#include <string_view>

namespace xvm::placement {
namespace {

using Names = std::set<std::string_view>;
using Rules = std::vector<const Rule*>;

// With itself. An order leads only to what starts earlier.
template <class Counts>
Names reached_from(std::string_view resource, const Rules& rules, const Counts& counts) {
  Names reached{resource};
  for (std::size_t before = 0; before != reached.size();) {
    before = reached.size();
    for (const Rule* rule : rules) {
      if (!rule->has_partner() || !counts(*rule)) continue;
      if (reached.contains(rule->resource)) reached.insert(rule->partner);
      if (rule->kind != RuleKind::after && reached.contains(rule->partner))
        reached.insert(rule->resource);
    }
  }
  return reached;
}

bool lists(const Rule& rule, std::string_view node) {
  return std::ranges::count(rule.nodes, node) > 0;
}

Names allowed_nodes(std::string_view resource, const Rules& rules, Names nodes) {
  const Names company = reached_from(resource, rules, [](const Rule& rule) {
    return rule.kind == RuleKind::together && rule.is_mandatory;
  });
  for (const Rule* rule : rules) {
    if (!rule->is_mandatory || !company.contains(rule->resource)) continue;
    std::erase_if(nodes, [&](std::string_view node) {
      return rule->kind == (lists(*rule, node) ? RuleKind::avoid : RuleKind::only);
    });
  }
  return nodes;
}

bool can_be_met(const Rule& rule, const Rules& rules, const Names& nodes) {
  const auto leads_back_by = [&](RuleKind kind) {
    return reached_from(rule.partner, rules, [&](const Rule& one) { return one.kind == kind; })
        .contains(rule.resource);
  };
  if (rule.kind == RuleKind::after) return !leads_back_by(RuleKind::after);
  const Names own = allowed_nodes(rule.resource, rules, nodes);
  switch (rule.kind) {
    case RuleKind::apart:
      return !leads_back_by(RuleKind::together) &&
             (own.size() != 1 || own != allowed_nodes(rule.partner, rules, nodes));
    case RuleKind::together: return !allowed_nodes(rule.partner, rules, own).empty();
    case RuleKind::prefer:
    case RuleKind::only:
      return std::ranges::any_of(own, [&](std::string_view node) { return lists(rule, node); });
    default: return !own.empty();
  }
}

// A clone is on several nodes. Only for resources that run together is it in one place, so its
// colocations with any others say nothing about `added`.
Rules comparable_with(const Rule& added, const std::vector<Rule>& present,
                      const std::set<std::string>& clones) {
  const auto names_clone = [&](const Rule& rule) {
    return clones.contains(rule.resource) || clones.contains(rule.partner);
  };
  Rules rules{&added};
  for (const Rule& rule : present) rules.push_back(&rule);
  const std::string& own = clones.contains(added.resource) ? added.partner : added.resource;
  const Names company = reached_from(own, rules, [&](const Rule& rule) {
    return rule.kind == RuleKind::together && !names_clone(rule);
  });
  std::erase_if(rules, [&](const Rule* rule) {
    if (rule == &added) return true;
    if (rule->kind == RuleKind::after || !names_clone(*rule)) return false;
    if (clones.contains(own)) return !rule->is_about(own) || !rule->is_about(added.resource);
    return !rule->has_partner() ||
           !(company.contains(rule->resource) || company.contains(rule->partner));
  });
  return rules;
}

}  // namespace

bool Rule::says_the_same(const Rule& other) const {
  if (kind != other.kind || !std::ranges::is_permutation(nodes, other.nodes)) return false;
  return (resource == other.resource && partner == other.partner) ||
         (kind < RuleKind::after && resource == other.partner && partner == other.resource);
}

bool forbids(const Rule& rule, const std::string& node, const Places& places) {
  if (!rule.is_mandatory) return false;
  if (!rule.has_partner())
    return rule.kind == (lists(rule, node) ? RuleKind::avoid : RuleKind::only);
  const auto partner = places.find(rule.partner);
  if (partner == places.end()) return false;
  return rule.kind == (partner->second.contains(node) ? RuleKind::apart : RuleKind::together);
}

std::vector<Rule> clashes_with(const Rule& added, const std::vector<Rule>& present,
                               const std::vector<std::string>& nodes,
                               const std::set<std::string>& clones) {
  const Names all(nodes.begin(), nodes.end());
  const Rules before = comparable_with(added, present, clones);
  Rules rules = before;
  rules.push_back(&added);
  // One that could not be met before is not the fault of this one.
  const auto found = std::ranges::find_if(rules, [&](const Rule* rule) {
    return !can_be_met(*rule, rules, all) && (rule == &added || can_be_met(*rule, before, all));
  });
  if (found == rules.end()) return {};
  const Rule* const broken = *found;
  std::vector<Rule> clashing;
  for (const Rule* rule : before) {
    std::erase(rules, rule);
    if (rule != broken && !can_be_met(*broken, rules, all)) continue;
    rules.push_back(rule);
    clashing.push_back(*rule);
  }
  return clashing;
}

}  // namespace xvm::placement
