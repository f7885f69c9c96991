#include "model/placement/priority.hpp"

#include <algorithm>

namespace xvm::placement {
namespace {

// Each guest, and whatever it needs, with the highest priority of the guests that depend on it.
std::map<std::string, long> highest_priorities(const Ranks& ranks) {
  std::map<std::string, long> highest;
  for (const auto& [guest, rank] : ranks) {
    if (!rank.is_guest) continue;
    for (std::vector<std::string> open{guest}; !open.empty();) {
      const std::string one = std::move(open.back());
      open.pop_back();
      const auto [known, is_new] = highest.try_emplace(one, rank.priority);
      if (!is_new && known->second >= rank.priority) continue;
      known->second = rank.priority;
      if (const auto next = ranks.find(one); next != ranks.end())
        open.insert(open.end(), next->second.needs.begin(), next->second.needs.end());
    }
  }
  return highest;
}

// Of guests and their groups.
std::map<std::string, long> wanted_priorities(const Ranks& ranks) {
  std::map<std::string, long> wanted;
  for (const auto& [id, priority] : highest_priorities(ranks)) {
    if (!ranks.contains(id) || !ranks.at(id).is_guest) continue;
    wanted[id] = priority;
    const auto group = ranks.find(ranks.at(id).group);
    if (group == ranks.end()) continue;
    long& of_group =
        wanted.try_emplace(group->first, group->second.own.value_or(priority)).first->second;
    of_group = std::max(of_group, priority);
  }
  return wanted;
}

std::string number_or_nothing(std::optional<long> number) {
  return number ? std::to_string(*number) : "";
}

}  // namespace

Edits derive_priorities(const Ranks& ranks, bool is_capacity_on) {
  const std::map<std::string, long> wanted = wanted_priorities(ranks);
  Edits edits;
  for (const auto& [id, rank] : ranks) {
    std::optional<long> derived;
    if (is_capacity_on && wanted.contains(id) && wanted.at(id) != rank.priority)
      derived = wanted.at(id);
    if (derived == rank.derived && rank.is_marked == derived.has_value()) continue;
    edits.attributes.push_back(
        {Section::derived_priority, id, number_or_nothing(rank.own), number_or_nothing(derived)});
  }
  return edits;
}

}  // namespace xvm::placement
