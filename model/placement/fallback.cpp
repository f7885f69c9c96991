#include "model/placement/fallback.hpp"

#include <algorithm>
#include <tuple>

namespace xvm::placement {
namespace {

// Negative: they do not fit.
std::int64_t left_after(const Amounts& free, const Amounts& needs) {
  std::int64_t least = unlimited;
  for (const auto& [pool, need] : needs) {
    if (pool.starts_with("xvm-")) least = std::min(least, amount_in(free, pool) - need);
  }
  return least;
}

bool has_rule_against(const std::string& guest, const std::string& node, const MemoryFacts& facts) {
  return std::ranges::any_of(facts.rules, [&](const Rule& given) {
    if (!given.is_about(guest)) return false;
    Rule rule = given;
    if (rule.kind == RuleKind::apart && rule.partner == guest)
      std::swap(rule.resource, rule.partner);
    rule.is_mandatory = true;
    return rule.resource == guest && rule.kind != RuleKind::together &&
           forbids(rule, node, facts.places);
  });
}

// Of the rules without influence whose partner it is.
std::ptrdiff_t rules_broken_on(const std::string& guest, const std::string& node,
                               const MemoryFacts& facts) {
  return std::ranges::count_if(facts.rules, [&](const Rule& rule) {
    if (rule.partner != guest || !rule.must_lack_influence()) return false;
    const auto other = facts.places.find(rule.resource);
    return other != facts.places.end() &&
           other->second.contains(node) == (rule.kind == RuleKind::apart);
  });
}

// By their node, the highest priority first. Those that are off have an empty name for it.
std::map<std::string, std::vector<std::string>> guests_that_displace(const MemoryFacts& facts) {
  std::map<std::string, std::vector<std::string>> by_home;
  std::multimap<long, std::string, std::greater<>> ranked;
  for (const auto& [guest, priority] : facts.priorities) ranked.emplace(priority, guest);
  for (const auto& [priority, guest] : ranked) {
    // Any other would move there at once.
    if (priority == ranked.rbegin()->first || !facts.sticky_guests.contains(guest)) continue;
    const auto place = facts.places.find(guest);
    by_home[place == facts.places.end() ? "" : *place->second.begin()].push_back(guest);
  }
  return by_home;
}

using Fallbacks = std::map<std::string, std::string>;
using FreeByNode = std::map<std::string, Amounts>;

FreeByNode free_on_open_nodes(const Capacity& capacity, const MemoryFacts& facts) {
  FreeByNode all;
  for (const auto& [node, amounts] : capacity.nodes) {
    if (!facts.open_nodes.contains(node)) continue;
    Amounts& free = all[node] = amounts;
    for (const auto& [pool, used] : used_on(node, capacity, facts.places)) free[pool] -= used;
  }
  return all;
}

Fallbacks fallbacks_for_capacity(const Capacity& capacity, const MemoryFacts& facts,
                                 const FreeByNode& free_now) {
  Fallbacks chosen;
  for (const auto& [home, guests] : guests_that_displace(facts)) {
    FreeByNode free = free_now;
    free.erase(home);
    Amounts all;
    for (const std::string& guest : guests) {
      for (const auto& [pool, need] : capacity.needs.at(guest)) all[pool] += need;
    }
    const auto takes_all = [&](const auto& node) { return left_after(node.second, all) >= 0; };
    if (free.size() < 2 || std::ranges::all_of(free, takes_all)) continue;
    for (const std::string& guest : guests) {
      const Amounts& needs = capacity.needs.at(guest);
      const auto best = std::ranges::max_element(free, {}, [&](const auto& node) {
        return std::pair(!has_rule_against(guest, node.first, facts),
                         left_after(node.second, needs));
      });
      chosen[guest] = best->first;
      for (const auto& [pool, need] : needs) best->second[pool] -= need;
    }
  }
  return chosen;
}

void add_fallbacks_of_partners(const Capacity& capacity, const MemoryFacts& facts,
                               const FreeByNode& free_now, Fallbacks& chosen) {
  std::set<std::string> partners;
  for (const Rule& rule : facts.rules) {
    if (rule.must_lack_influence() && facts.sticky_guests.contains(rule.partner) &&
        facts.places.contains(rule.partner) && !chosen.contains(rule.partner))
      partners.insert(rule.partner);
  }
  std::map<std::string, std::ptrdiff_t> load;
  for (const auto& [resource, nodes] : facts.places) {
    if (facts.priorities.contains(resource)) ++load[*nodes.begin()];
  }
  for (const std::string& guest : partners) {
    const auto present = capacity.fallbacks.find(guest);
    std::set<std::ptrdiff_t> counts;
    // Among equals it keeps the present one, or each migration would cause a write.
    std::set<std::tuple<std::ptrdiff_t, bool, std::ptrdiff_t, std::string>> ranked;
    for (const auto& [node, free] : free_now) {
      if (facts.places.at(guest).contains(node)) continue;
      const std::ptrdiff_t broken = rules_broken_on(guest, node, facts);
      counts.insert(broken);
      if (left_after(free, capacity.needs.at(guest)) < 0 || has_rule_against(guest, node, facts))
        continue;
      const bool is_new = present == capacity.fallbacks.end() || present->second != node;
      ranked.emplace(broken, is_new, load[node], node);
    }
    if (counts.size() < 2 || ranked.empty()) continue;
    ++load[chosen[guest] = std::get<std::string>(*ranked.begin())];
  }
}

}  // namespace

std::map<std::string, std::string> choose_fallbacks(const Capacity& capacity,
                                                    const MemoryFacts& facts) {
  const FreeByNode free = free_on_open_nodes(capacity, facts);
  Fallbacks chosen =
      capacity.settings ? fallbacks_for_capacity(capacity, facts, free) : Fallbacks{};
  add_fallbacks_of_partners(capacity, facts, free, chosen);
  return chosen;
}

}  // namespace xvm::placement
