#include "model/placement/fallback.hpp"

#include <algorithm>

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

}  // namespace

std::map<std::string, std::string> choose_fallbacks(const Capacity& capacity,
                                                    const MemoryFacts& facts) {
  std::map<std::string, Amounts> free_now;
  for (const auto& [node, amounts] : capacity.nodes) {
    if (!facts.open_nodes.contains(node)) continue;
    Amounts& free = free_now[node] = amounts;
    for (const auto& [pool, used] : used_on(node, capacity, facts.places)) free[pool] -= used;
  }
  std::map<std::string, std::string> chosen;
  for (const auto& [home, guests] : guests_that_displace(facts)) {
    std::map<std::string, Amounts> free = free_now;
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

}  // namespace xvm::placement
