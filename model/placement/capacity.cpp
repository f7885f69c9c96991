#include "model/placement/capacity.hpp"

#include "model/placement/fallback.hpp"
#include "model/placement/overfill.hpp"

#include <algorithm>

namespace xvm::placement {
namespace {

bool is_ours(const std::string& name) {
  return name == memory_name || name.starts_with(huge_pages_prefix);
}

std::int64_t usable_memory(const NodeMemory& node, const CapacitySettings& settings) {
  const std::int64_t usual =
      std::min(node.total / 4, std::max<std::int64_t>(1024, node.total / 20));
  return std::max<std::int64_t>(
      1, std::min(node.limit, node.total - settings.reserve.value_or(usual)));
}

void update_needs(Capacity& next, const MemoryFacts& facts) {
  std::map<std::string, Amounts> known = facts.defined;
  for (const auto& [name, node] : facts.reports) {
    for (const DomainMemory& domain : node.domains) {
      std::int64_t& need = known[domain.resource][domain.pool];
      need = std::max<std::int64_t>(need, domain.amount);
    }
  }
  for (auto& [resource, needs] : next.needs) {
    if (next.guests.contains(resource) && !known.contains(resource)) continue;
    std::erase_if(needs, [](const auto& one) { return is_ours(one.first); });
    if (next.guests.contains(resource)) needs.merge(known[resource]);
  }
}

Amounts room_on(const NodeMemory& node, const Capacity& capacity,
                const CapacitySettings& settings) {
  Amounts room = node.huge_pages;
  room[memory_name] = static_cast<std::int64_t>(static_cast<double>(usable_memory(node, settings)) *
                                                settings.overcommit);
  for (const DomainMemory& domain : node.domains) {
    if (!capacity.guests.contains(domain.resource)) room[domain.pool] -= domain.amount;
  }
  return room;
}

// Pacemaker has ignored these until our strategy came. VirtualDomain sets its three unasked.
std::set<std::string> ignored_attributes(const Capacity& capacity) {
  std::set<std::string> names{"cpu", "host_memory", "hv_memory"};
  for (const auto& [owner, amounts] : capacity.strategy.empty() ? capacity.needs : capacity.nodes) {
    for (const auto& [name, amount] : amounts) names.insert(name);
  }
  for (const auto& [node, amounts] : capacity.nodes) {
    for (const auto& [name, amount] : amounts) {
      if (amount != unlimited) names.erase(name);
    }
  }
  std::erase_if(names, is_ours);
  return names;
}

std::set<std::string> pools_of(const Capacity& capacity) {
  std::set<std::string> pools{memory_name};
  for (const auto& [resource, needs] : capacity.needs) {
    for (const auto& [name, amount] : needs) {
      if (is_ours(name)) pools.insert(name);
    }
  }
  return pools;
}

constexpr const char* movable_prefix = "movable-";

Capacity without_movable_pools(Capacity capacity) {
  const std::string prefix = std::string(movable_prefix) + "xvm-";
  for (auto* all : {&capacity.needs, &capacity.nodes}) {
    for (auto& [owner, amounts] : *all)
      std::erase_if(amounts, [&](const auto& one) { return one.first.starts_with(prefix); });
  }
  return capacity;
}

// Pacemaker gives the room of an unmanaged guest to a higher priority, and then cannot stop it.
// After a failed migration or a refresh, it gives that room to anybody. So the other guests also
// have to fit into a second pool, which lacks that room.
void add_movable_pools(Capacity& next, const MemoryFacts& facts) {
  Places fixed = facts.places;
  std::erase_if(fixed,
                [&](const auto& one) { return !facts.unmanaged_guests.contains(one.first); });
  if (fixed.empty() || !can_be_overfilled(next)) return;
  for (const std::string& pool : pools_of(next)) {
    for (auto& [node, amounts] : next.nodes) {
      const std::int64_t used = amount_in(used_on(node, next, facts.places), pool);
      amounts[movable_prefix + pool] =
          std::max(amount_in(amounts, pool), used) - amount_in(used_on(node, next, fixed), pool);
    }
    for (auto& [resource, needs] : next.needs) {
      if (needs.contains(pool) && !fixed.contains(resource))
        needs[movable_prefix + pool] = needs[pool];
    }
  }
}

// During a refresh, nothing but the pools tells where an unmanaged guest runs.
bool reserves_for_unplaced_guest(const Capacity& capacity, const MemoryFacts& facts) {
  const auto is_movable = [](const auto& one) { return one.first.starts_with(movable_prefix); };
  const auto has_pool = [&](const auto& one) {
    return std::ranges::any_of(one.second, is_movable);
  };
  return std::ranges::any_of(capacity.nodes, has_pool) &&
         std::ranges::any_of(capacity.needs, [&](const auto& guest) {
           return facts.unmanaged_guests.contains(guest.first) &&
                  !facts.places.contains(guest.first) && !has_pool(guest);
         });
}

// Takes or returns the room of each guest whose place is known, and keeps that of the others.
Capacity with_adjusted_movable_pools(Capacity next, const MemoryFacts& facts) {
  for (const std::string& pool : pools_of(next)) {
    const std::string movable = movable_prefix + pool;
    for (auto& [guest, needs] : next.needs) {
      if (!facts.places.contains(guest) || !needs.contains(pool)) continue;
      const std::int64_t before = amount_in(needs, movable);
      needs[movable] = needs[pool];
      if (facts.unmanaged_guests.contains(guest)) needs.erase(movable);
      for (auto& [node, amounts] : next.nodes) {
        if (facts.places.at(guest).contains(node))
          amounts[movable] += amount_in(needs, movable) - before;
      }
    }
  }
  return next;
}

void add_differences(Section section, const std::map<std::string, Amounts>& before,
                     const std::map<std::string, Amounts>& after, Edits& edits) {
  for (const auto& [owner, amounts] : after) {
    const Amounts& old = before.at(owner);
    for (const auto& [name, amount] : old) {
      if (!amounts.contains(name)) edits.attributes.push_back({section, owner, name});
    }
    for (const auto& [name, amount] : amounts) {
      if (!old.contains(name) || old.at(name) != amount)
        edits.attributes.push_back({section, owner, name, std::to_string(amount)});
    }
  }
}

Edits differences(const Capacity& before, const Capacity& after) {
  Edits edits;
  add_differences(Section::need, before.needs, after.needs, edits);
  add_differences(Section::capacity, before.nodes, after.nodes, edits);
  for (const auto& [guest, node] : before.fallbacks) {
    if (!after.fallbacks.contains(guest)) edits.attributes.push_back({Section::fallback, guest});
  }
  for (const auto& [guest, node] : after.fallbacks) {
    if (!before.fallbacks.contains(guest) || before.fallbacks.at(guest) != node)
      edits.attributes.push_back({Section::fallback, guest, "", node});
  }
  if (after.strategy != before.strategy)
    edits.attributes.push_back({Section::option, "", strategy_option, after.strategy});
  return edits;
}

}  // namespace

std::int64_t amount_in(const Amounts& amounts, const std::string& name) {
  const auto found = amounts.find(name);
  return found == amounts.end() ? 0 : found->second;
}

Amounts used_on(const std::string& node, const Capacity& capacity, const Places& places) {
  Amounts used;
  for (const auto& [resource, nodes] : places) {
    if (!nodes.contains(node) || !capacity.needs.contains(resource)) continue;
    for (const auto& [name, amount] : capacity.needs.at(resource)) used[name] += amount;
  }
  return used;
}

bool is_half_removed(const Capacity& present) {
  const auto has_our_need = [](const auto& resource) {
    return std::ranges::any_of(resource.second, [](const auto& one) { return is_ours(one.first); });
  };
  return !present.settings &&
         (present.is_strategy_ours || std::ranges::any_of(present.needs, has_our_need));
}

Edits update_capacity(const Capacity& present, const MemoryFacts& facts) {
  if (!present.settings) return is_half_removed(present) ? remove_capacity(present) : Edits{};
  Capacity next = without_movable_pools(present);
  update_needs(next, facts);
  const std::set<std::string> pools = pools_of(next);
  std::set<std::string> ignored;
  if (present.strategy.empty() || present.is_strategy_ours) ignored = ignored_attributes(next);
  for (auto& [node, amounts] : next.nodes) {
    for (const std::string& name : ignored) amounts.try_emplace(name, unlimited);
    const auto report = facts.reports.find(node);
    const Amounts used = used_on(node, next, facts.places);
    for (const std::string& pool : pools) {
      // A node that does not report keeps what it had.
      std::int64_t& amount = amounts.try_emplace(pool, unlimited).first->second;
      if (report != facts.reports.end())
        amount = amount_in(room_on(report->second, next, *present.settings), pool);
      amount = std::min(unlimited, std::max(amount, amount_in(used, pool)));
    }
  }
  if (next.strategy.empty()) next.strategy = "utilization";
  next.fallbacks = choose_fallbacks(next, facts);
  add_movable_pools(next, facts);
  return differences(present, next);
}

Edits reserve_unmanaged(const Capacity& present, const MemoryFacts& facts) {
  if (reserves_for_unplaced_guest(present, facts))
    return differences(present, with_adjusted_movable_pools(present, facts));
  Capacity next = without_movable_pools(present);
  add_movable_pools(next, facts);
  return differences(present, next);
}

Edits remove_capacity(const Capacity& present) {
  Capacity next = without_movable_pools(present);
  if (present.is_strategy_ours) next.strategy.clear();
  next.fallbacks.clear();
  for (auto* all : {&next.needs, &next.nodes}) {
    for (auto& [owner, amounts] : *all) {
      std::erase_if(amounts, [&](const auto& one) {
        return is_ours(one.first) || (next.strategy.empty() && one.second == unlimited);
      });
    }
  }
  Edits edits = differences(present, next);
  for (const char* option : {overcommit_option, reserve_option})
    edits.attributes.push_back({Section::option, "", option});
  return edits;
}

Overcommitment overcommitment_of(const Capacity& present, const MemoryFacts& facts) {
  Overcommitment most;
  for (const auto& [name, node] : facts.reports) {
    std::int64_t used = 0;
    for (const DomainMemory& domain : node.domains) {
      if (domain.pool == memory_name) used += domain.amount;
    }
    const std::int64_t usable = usable_memory(node, present.settings.value_or(CapacitySettings{}));
    const double factor = static_cast<double>(used) / static_cast<double>(usable);
    if (factor > most.factor) most = {name, factor};
  }
  return most;
}

std::map<std::string, Amounts> shortfalls(const Capacity& present, const MemoryFacts& facts) {
  std::map<std::string, Amounts> missing;
  for (const auto& [name, node] : facts.reports) {
    const Amounts room = room_on(node, present, present.settings.value_or(CapacitySettings{}));
    for (const auto& [pool, used] : used_on(name, present, facts.places)) {
      if (is_ours(pool) && used > amount_in(room, pool))
        missing[name][pool] = used - amount_in(room, pool);
    }
  }
  return missing;
}

std::map<std::string, std::int64_t> nodes_without_room(const std::string& resource,
                                                       const std::set<std::string>& nodes,
                                                       const Capacity& capacity,
                                                       const Places& places) {
  std::map<std::string, std::int64_t> full;
  if (!capacity.needs.contains(resource)) return full;
  for (const auto& [node, amounts] : capacity.nodes) {
    if (!nodes.contains(node)) continue;
    const Amounts used = used_on(node, capacity, places);
    for (const auto& [pool, need] : capacity.needs.at(resource)) {
      const std::int64_t left = amount_in(amounts, pool) - amount_in(used, pool);
      if (is_ours(pool) && need > left) full[node] = std::max<std::int64_t>(left, 0);
    }
  }
  return full;
}

}  // namespace xvm::placement
