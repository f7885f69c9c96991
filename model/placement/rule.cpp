#include "model/placement/rule.hpp"

#include <algorithm>
#include <set>
#include <string_view>

namespace xvm::placement {
namespace {

using Names = std::set<std::string_view>;
using Rules = std::vector<const Rule*>;

struct Cluster {
  Names nodes;
  Names clones;
};

// With itself. An order leads only to what starts earlier. A colocation leads to a clone but not
// through it: two guests that run with a clone may each have an instance of their own.
template <class Counts>
Names reached_from(std::string_view resource, const Rules& rules, const Names& clones,
                   const Counts& counts) {
  Names reached{resource};
  const auto leads_on = [&](std::string_view from, const Rule& rule) {
    return reached.contains(from) &&
           (rule.kind == RuleKind::after || from == resource || !clones.contains(from));
  };
  for (std::size_t before = 0; before != reached.size();) {
    before = reached.size();
    for (const Rule* rule : rules) {
      if (!rule->has_partner() || !counts(*rule)) continue;
      if (leads_on(rule->resource, *rule)) reached.insert(rule->partner);
      if (rule->kind != RuleKind::after && leads_on(rule->partner, *rule))
        reached.insert(rule->resource);
    }
  }
  return reached;
}

bool lists(const Rule& rule, std::string_view node) {
  return std::ranges::count(rule.nodes, node) > 0;
}

Names allowed_nodes(std::string_view resource, const Rules& rules, const Cluster& cluster) {
  // A clone also runs where its guests may not.
  const Names company = reached_from(resource, rules, cluster.clones, [&](const Rule& rule) {
    return rule.kind == RuleKind::together && rule.is_mandatory &&
           !cluster.clones.contains(resource);
  });
  Names nodes = cluster.nodes;
  for (const Rule* rule : rules) {
    if (!rule->is_mandatory || !company.contains(rule->resource)) continue;
    std::erase_if(nodes, [&](std::string_view node) {
      return rule->kind == (lists(*rule, node) ? RuleKind::avoid : RuleKind::only);
    });
  }
  return nodes;
}

bool can_be_met(const Rule& rule, const Rules& rules, const Cluster& cluster) {
  const auto leads_back_by = [&](RuleKind kind) {
    const auto counts = [&](const Rule& one) { return one.kind == kind; };
    return reached_from(rule.partner, rules, cluster.clones, counts).contains(rule.resource);
  };
  if (rule.kind == RuleKind::after) return !leads_back_by(RuleKind::after);
  const Names own = allowed_nodes(rule.resource, rules, cluster);
  switch (rule.kind) {
    case RuleKind::apart:
      return !leads_back_by(RuleKind::together) &&
             (own.size() != 1 || own != allowed_nodes(rule.partner, rules, cluster));
    case RuleKind::together:
      return !allowed_nodes(rule.partner, rules, {own, cluster.clones}).empty();
    case RuleKind::prefer:
    case RuleKind::only:
      return std::ranges::any_of(own, [&](std::string_view node) { return lists(rule, node); });
    default: return !own.empty();
  }
}

}  // namespace

bool Rule::says_the_same(const Rule& other) const {
  if (kind != other.kind || !std::ranges::is_permutation(nodes, other.nodes)) return false;
  return (resource == other.resource && partner == other.partner) ||
         (kind < RuleKind::after && resource == other.partner && partner == other.resource);
}

std::optional<bool> is_met(const Rule& rule, const Places& places) {
  const auto nodes_of = [&](const std::string& id) {
    return places.contains(id) ? places.at(id) : std::set<std::string>();
  };
  const std::set<std::string> own = nodes_of(rule.resource);
  const std::set<std::string> named =
      rule.has_partner() ? nodes_of(rule.partner) : std::set(rule.nodes.begin(), rule.nodes.end());
  if (own.size() != 1 || named.empty() || rule.kind == RuleKind::after ||
      rule.kind == RuleKind::other)
    return std::nullopt;
  return named.contains(*own.begin()) !=
         (rule.kind == RuleKind::apart || rule.kind == RuleKind::avoid);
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
  const Cluster all{{nodes.begin(), nodes.end()}, {clones.begin(), clones.end()}};
  Rules before;
  for (const Rule& rule : present) {
    // A clone's location constraint may be about one of its roles only.
    if (rule.has_partner() || !clones.contains(rule.resource)) before.push_back(&rule);
  }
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
