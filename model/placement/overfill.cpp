#include "model/placement/overfill.hpp"

#include <algorithm>

namespace xvm::placement {
namespace {

bool fits(const std::string& resource, const std::string& node, const Capacity& capacity,
          Places places) {
  places.erase(resource);
  return nodes_without_room(resource, {node}, capacity, places).empty();
}

std::set<std::string> only_in(const Places& one, const Places& other, const std::string& guest) {
  std::set<std::string> nodes = one.contains(guest) ? one.at(guest) : std::set<std::string>();
  std::erase_if(nodes, [&](const std::string& node) {
    return other.contains(guest) && other.at(guest).contains(node);
  });
  return nodes;
}

}  // namespace

bool can_be_overfilled(const Capacity& capacity) {
  if (!capacity.settings || capacity.strategy.empty() || capacity.strategy == "default")
    return false;
  Amounts all;
  for (const auto& [resource, needs] : capacity.needs) {
    for (const auto& [pool, need] : needs) all[pool] += need;
  }
  return std::ranges::any_of(capacity.nodes, [&](const auto& node) {
    return std::ranges::any_of(
        all, [&](const auto& need) { return need.second > amount_in(node.second, need.first); });
  });
}

std::set<std::string> displaced_guests(const Capacity& capacity, const MemoryFacts& before,
                                       const Places& after) {
  std::multimap<std::string, long> arrivals;  // by node, their priorities
  for (const auto& [guest, priority] : before.priorities) {
    for (const std::string& node : only_in(after, before.places, guest))
      arrivals.emplace(node, priority);
  }
  std::set<std::string> displaced;
  for (const auto& [guest, priority] : before.priorities) {
    for (const std::string& node : only_in(before.places, after, guest)) {
      for (auto [other, end] = arrivals.equal_range(node); other != end; ++other) {
        if (other->second > priority && !fits(guest, node, capacity, after))
          displaced.insert(guest);
      }
    }
  }
  return displaced;
}

std::int64_t overfill_by_restart(const std::string& guest, const std::string& node,
                                 const Capacity& capacity, const MemoryFacts& facts) {
  if (!facts.reports.contains(node) || !capacity.needs.contains(guest)) return 0;
  for (const DomainMemory& one : facts.reports.at(node).domains) {
    if (one.resource != guest || amount_in(capacity.needs.at(guest), one.pool) <= one.booted_with)
      continue;
    if (const std::int64_t missing = shortfalls(capacity, facts)[node][one.pool]; missing > 0)
      return missing;
  }
  return 0;
}

DepartureMove judge_departure(const Capacity& capacity, Departure departure) {
  const auto has_room = [&] {
    return fits(departure.guest, departure.target, capacity, departure.places);
  };
  if (has_room()) return DepartureMove::migrate;
  // Until the stops of the same transition are recorded.
  constexpr std::int64_t grace_ms = 5'000;
  for (const std::string& resource : departure.stopping) departure.places.erase(resource);
  const bool may_get_room = departure.waited_ms < grace_ms || has_room();
  return may_get_room && departure.waited_ms < departure.timeout_ms / 2 ? DepartureMove::wait
                                                                        : DepartureMove::fail;
}

}  // namespace xvm::placement
