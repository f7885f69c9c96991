#include "agent/cluster/placement/free_room.hpp"

#include "agent/cluster/placement/placement_text.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/lost_node.hpp"
#include "agent/pacemaker/placement_edits.hpp"
#include "agent/pacemaker/rule_members.hpp"
#include "agent/pacemaker/rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <future>

namespace xvm::agent {

using placement::Places;

FreeRoom::FreeRoom(pugi::xml_node configuration)
    : capacity_(pacemaker::read_capacity(configuration)) {
  const RuleMembers members(configuration);
  for (const placement::Rule& rule : pacemaker::read_rules(configuration))
    std::ranges::move(members.expand(rule), std::back_inserter(rules_));
}

std::set<std::string> FreeRoom::usable_nodes(const std::string& resource, const CrmStatus& status,
                                             const Places& places) const {
  std::set<std::string> nodes;
  for (const CrmNode& node : status.nodes) {
    const auto forbids_it = [&](const placement::Rule& rule) {
      return rule.resource == resource && forbids(rule, node.name, places);
    };
    if (node.is_member() && node.takes_resources() && status.can_run(resource, node) &&
        std::ranges::none_of(rules_, forbids_it))
      nodes.insert(node.name);
  }
  return nodes;
}

std::string FreeRoom::lack_on(std::set<std::string> nodes, const std::string& resource,
                              const Places& places) const {
  if (const auto own = places.find(resource); own != places.end())
    std::erase_if(nodes, [&](const std::string& node) { return own->second.contains(node); });
  std::vector<std::string> left;
  for (const auto& [node, mib] : nodes_without_room(resource, nodes, capacity_, places))
    left.push_back(fmt::format("{} has {} MiB left", node, mib));
  if (left.empty()) return {};
  std::vector<std::string> needs;
  for (const auto& [pool, mib] : capacity_.needs.at(resource)) {
    if (pool == placement::memory_name) needs.push_back(fmt::format("{} MiB", mib));
    if (pool.starts_with(placement::huge_pages_prefix))
      needs.push_back(fmt::format("{} MiB of huge pages", mib));
  }
  return fmt::format("it needs {}, and {}", fmt::join(needs, " plus "), fmt::join(left, ", "));
}

std::string FreeRoom::lack(const std::string& resource, const CrmStatus& status,
                           const Places& places) const {
  const std::set<std::string> nodes = usable_nodes(resource, status, places);
  const bool fits = nodes_without_room(resource, nodes, capacity_, places).size() < nodes.size();
  return fits ? "" : lack_on(nodes, resource, places);
}

std::vector<std::string> FreeRoom::waiting(const Schedule& schedule) const {
  Places places = schedule.places_afterwards();
  std::vector<std::string> down;
  for (const CrmResource& r : schedule.status.resources) {
    if (r.managed && !r.disabled && places[r.id].empty() &&
        !lack(r.id, schedule.status, places).empty())
      down.push_back(r.id);
  }
  return down;
}

std::string FreeRoom::rule_against(const std::string& resource, const std::string& node,
                                   const Schedule& schedule) const {
  const Places places = schedule.places_afterwards();
  const auto is_against = [&](const placement::Rule& rule) {
    return rule.resource == resource && forbids(rule, node, places);
  };
  // No other preference outweighs that one.
  const auto keeps_it = [&](const placement::Rule& rule) {
    return rule.resource == resource && rule.kind == placement::RuleKind::prefer &&
           rule.is_mandatory && std::ranges::count(rule.nodes, node) == 0 &&
           is_met(rule, places) == true;
  };
  auto found = std::ranges::find_if(rules_, is_against);
  if (found == rules_.end()) found = std::ranges::find_if(rules_, keeps_it);
  return found == rules_.end() ? ""
                               : fmt::format("{} ({})", pacemaker::describe(*found), found->id);
}

std::string FreeRoom::node_despite_rules(const std::string& resource,
                                         const Schedule& schedule) const {
  Places places = schedule.places_afterwards();
  const std::set<std::string> nodes = usable_nodes(resource, schedule.status, places);
  const auto full = nodes_without_room(resource, nodes, capacity_, places);
  for (const placement::Rule& rule : rules_) {
    if (rule.is_mandatory || !rule.is_own_colocation() || !rule.is_about(resource)) continue;
    for (const std::string& node :
         places[rule.resource == resource ? rule.partner : rule.resource]) {
      if (nodes.contains(node) && !full.contains(node) && !full.empty()) return node;
    }
  }
  return {};
}

bool FreeRoom::is_last_resort(const std::string& resource, const std::string& node,
                              const Schedule& schedule) const {
  const auto scores = schedule.disfavoured.find(resource);
  if (scores == schedule.disfavoured.end() || !scores->second.contains(node)) return false;
  Places places = schedule.places_afterwards();
  bool avoids_partner = false;
  for (const placement::Rule& rule : rules_) {
    if (!rule.is_about(resource)) continue;
    if (rule.kind == placement::RuleKind::other ||
        (rule.kind == placement::RuleKind::avoid && std::ranges::count(rule.nodes, node) > 0))
      return false;
    avoids_partner |=
        rule.kind == placement::RuleKind::apart &&
        places[rule.resource == resource ? rule.partner : rule.resource].contains(node);
  }
  return avoids_partner;
}

bool FreeRoom::is_ample_without(const std::string& node, const Places& places) const {
  const placement::Amounts arriving = used_on(node, capacity_, places);
  for (const auto& [other, room] : capacity_.nodes) {
    placement::Amounts used = used_on(other, capacity_, places);
    for (const auto& [pool, need] : arriving) {
      if (other != node && used[pool] + need > placement::amount_in(room, pool)) return false;
    }
  }
  return true;
}

std::vector<std::string> warnings_of_node_loss(const CrmClient& crm, const Schedule& now) {
  pugi::xml_document document;
  (void)pacemaker::load_cib(document, now.cib);
  const FreeRoom room(pacemaker::configuration_of(document));
  if (!room.is_counted()) return {};
  const Places places = now.places_afterwards();
  std::map<std::string, std::future<Schedule>> losses;
  for (auto& [node, input] : cib_after_each_loss(now.cib)) {
    if (room.is_ample_without(node, places)) continue;
    losses[node] = std::async(std::launch::async,
                              [&crm, cib = std::move(input)] { return crm.schedule(cib); });
  }
  const std::vector<std::string> already = room.waiting(now);
  std::vector<std::string> warnings;
  for (auto& [node, answer] : losses) {
    const Schedule loss = answer.get();
    if (!loss.trouble.empty())
      warnings.push_back(
          fmt::format("cannot tell what happens if {} fails: {}", node, loss.trouble));
    std::vector<std::string> down = room.waiting(loss);
    std::erase_if(down, [&](const std::string& id) { return std::ranges::count(already, id) > 0; });
    if (down.empty()) continue;
    for (std::string& id : down) {
      const auto home = places.find(id);
      if (home != places.end() && !home->second.empty() && !home->second.contains(node))
        id += fmt::format(" (shut down on {})", *home->second.begin());
    }
    warnings.push_back(
        fmt::format("if {} fails, there is no room for {}", node, fmt::join(down, ", ")));
  }
  return warnings;
}

}  // namespace xvm::agent
