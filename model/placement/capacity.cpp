#include "model/placement/capacity.hpp"

#include "model/placement/fallback.hpp"
#include "model/placement/overfill.hpp"

#include <algorithm>
#include <cstring>
#include <functional>

namespace xvm::placement {
namespace {

bool is_ours(const std::string& name) {
  return name == memory_name || name == all_memory_name || name.starts_with(huge_pages_prefix);
}

// The same name, unless it is that of a movable pool.
std::string without_movable_prefix(const std::string& name) {
  return name.starts_with(movable_prefix) ? name.substr(std::strlen(movable_prefix)) : name;
}

std::set<std::string> needed_attributes(const Capacity& capacity) {
  std::set<std::string> names;
  for (const auto& [resource, needs] : capacity.needs) {
    for (const auto& [name, amount] : needs) names.insert(name);
  }
  return names;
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

void update_all_memory(Capacity& next, const MemoryFacts& facts) {
  const std::set<std::string> needed = needed_attributes(next);
  const bool is_counted = std::ranges::any_of(facts.reports, [&](const auto& node) {
    return std::ranges::any_of(node.second.on_demand,
                               [&](const auto& pool) { return needed.contains(pool.first); });
  });
  for (auto& [resource, needs] : next.needs) {
    needs.erase(all_memory_name);
    std::int64_t all = 0;
    for (const auto& [pool, need] : needs) all += is_ours(pool) ? need : 0;
    if (is_counted && all > 0) needs[all_memory_name] = all;
  }
  if (is_counted) return;
  for (auto& [node, amounts] : next.nodes) amounts.erase(all_memory_name);
}

Amounts room_on(const NodeMemory& node, const Capacity& capacity,
                const CapacitySettings& settings) {
  const auto overcommitted = [&](std::int64_t mib) {
    return static_cast<std::int64_t>(static_cast<double>(mib) * settings.overcommit);
  };
  // The limit of machine.slice does not cover huge pages.
  const std::int64_t convertible = usable_memory({.total = node.total}, settings);
  Amounts room = node.huge_pages;
  room[memory_name] = overcommitted(usable_memory(node, settings));
  room[all_memory_name] = overcommitted(convertible);
  for (const auto& [pool, mib] : node.huge_pages) room[all_memory_name] += mib;
  for (const auto& [pool, mib] : node.on_demand) room[pool] += std::min(mib, convertible);
  for (const DomainMemory& domain : node.domains) {
    if (capacity.guests.contains(domain.resource)) continue;
    room[domain.pool] -= domain.amount;
    room[all_memory_name] -= domain.amount;
  }
  return room;
}

// Those of which no node has a real amount, so that only our strategy would make Pacemaker stop a
// resource for them. VirtualDomain sets its three unasked.
std::set<std::string> ignored_attributes(const Capacity& capacity) {
  if (!capacity.strategy.empty() && !capacity.is_strategy_ours) return {};
  std::set<std::string> names = needed_attributes(capacity);
  names.insert({"cpu", "host_memory", "hv_memory"});
  for (const auto& [node, amounts] : capacity.nodes) {
    for (const auto& [name, amount] : amounts) names.insert(name);
  }
  for (const auto& [node, amounts] : capacity.nodes) {
    for (const auto& [name, amount] : amounts) {
      if (amount != unlimited) names.erase(name);
    }
  }
  std::erase_if(names, [](const auto& name) { return is_ours(without_movable_prefix(name)); });
  return names;
}

std::set<std::string> pools_of(const Capacity& capacity) {
  std::set<std::string> pools = needed_attributes(capacity);
  std::erase_if(pools, std::not_fn(is_ours));
  pools.insert(memory_name);
  return pools;
}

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
  if (is_half_removed(present)) return remove_capacity(present);
  if (!present.settings) {
    Capacity next = present;
    next.fallbacks = choose_fallbacks(present, facts);
    return differences(present, next);
  }
  Capacity next = without_movable_pools(present);
  update_needs(next, facts);
  update_all_memory(next, facts);
  const std::set<std::string> pools = pools_of(next);
  const std::set<std::string> ignored = ignored_attributes(next);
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

Edits restore_amounts(const Capacity& present, const MemoryFacts& facts) {
  if (present.strategy.empty() || present.strategy == "default") return {};
  Capacity next = present;
  const std::set<std::string> ignored = ignored_attributes(present);
  const std::set<std::string> needed = needed_attributes(present);
  for (auto& [node, amounts] : next.nodes) {
    const auto report = facts.reports.find(node);
    const bool is_known = report != facts.reports.end();
    Amounts room =
        is_known ? room_on(report->second, present, present.settings.value_or(CapacitySettings{}))
                 : Amounts{};
    Amounts used = used_on(node, present, facts.places);
    for (const std::string& name : needed) {
      if (ignored.contains(name)) amounts.try_emplace(name, unlimited);
      const std::string pool = without_movable_prefix(name);
      if (!is_ours(pool)) continue;
      const std::int64_t whole = is_known ? std::max(room[pool], used[pool]) : unlimited;
      const std::int64_t of_unmanaged = used[pool] - used[name];
      std::int64_t& amount = amounts.try_emplace(name, whole - of_unmanaged).first->second;
      if (amount < used[name]) amount = std::max(amount, room[pool] - of_unmanaged);
    }
  }
  return differences(present, next);
}

Edits copy_amounts(const Capacity& present, const std::map<std::string, Amounts>& copies) {
  const auto is_written_by_us = [](const auto& one) {
    return is_ours(without_movable_prefix(one.first)) || one.second == unlimited;
  };
  const std::set<std::string> needed = needed_attributes(present);
  std::map<std::string, Amounts> next = copies;
  for (auto& [node, amounts] : next) {
    std::erase_if(amounts, is_written_by_us);
    if (!present.settings || !present.nodes.contains(node)) continue;
    for (const auto& one : present.nodes.at(node)) {
      if (is_written_by_us(one) && needed.contains(one.first)) amounts.insert(one);
    }
  }
  Edits edits;
  add_differences(Section::capacity, copies, next, edits);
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
