#include "agent/pacemaker/rule_members.hpp"

#include "agent/pacemaker/rules.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace xvm::agent {

// A clone stands for itself: its rules are about each of its instances.
RuleMembers::RuleMembers(pugi::xml_node configuration) {
  for (const pugi::xpath_node& found :
       configuration.select_nodes("resources/primitive | resources/group/primitive")) {
    const std::string id = found.node().attribute("id").value();
    for (const pugi::xml_attribute owner :
         {found.parent().attribute("id"), found.node().attribute("template")}) {
      if (owner) members_[owner.value()].push_back(id);
    }
  }
  for (const pugi::xml_node tag : configuration.child("tags").children("tag")) {
    std::vector<std::string> all;
    for (const pugi::xml_node one : tag.children("obj_ref"))
      std::ranges::copy(members_of(one.attribute("id").value()), std::back_inserter(all));
    members_[tag.attribute("id").value()] = std::move(all);
  }
}

std::vector<std::string> RuleMembers::members_of(const std::string& id) const {
  const auto found = members_.find(id);
  return found == members_.end() ? std::vector{id} : found->second;
}

std::vector<placement::Rule> RuleMembers::expand(const placement::Rule& rule) const {
  std::vector<placement::Rule> all;
  for (const std::string& resource : members_of(rule.resource)) {
    for (const std::string& partner : members_of(rule.partner)) {
      if (partner == resource) continue;
      all.emplace_back(rule).resource = resource;
      all.back().partner = partner;
    }
  }
  return all;
}

std::vector<placement::Rule> RuleMembers::expand(const std::vector<placement::Rule>& rules) const {
  std::vector<placement::Rule> all;
  for (const placement::Rule& rule : rules)
    std::ranges::move(expand(rule), std::back_inserter(all));
  return all;
}

std::vector<std::string> RuleMembers::bound_by(const placement::Rule& rule) const {
  std::vector<std::string> all = members_of(rule.resource);
  for (const std::string& partner : members_of(rule.partner)) {
    if (!partner.empty() && std::ranges::count(all, partner) == 0) all.push_back(partner);
  }
  return all;
}

std::string RuleMembers::describe(placement::Rule rule) const {
  for (std::string* id : {&rule.resource, &rule.partner}) {
    if (members_.contains(*id)) *id += fmt::format(" ({})", fmt::join(members_.at(*id), ", "));
  }
  return pacemaker::describe(rule);
}

std::optional<bool> RuleMembers::is_met(const placement::Rule& rule,
                                        const placement::Places& places) const {
  std::optional<bool> by_all;
  for (const placement::Rule& one : expand(rule)) {
    const std::optional<bool> by_one = placement::is_met(one, places);
    if (by_one == false) return false;
    if (by_one) by_all = true;
  }
  return by_all;
}

}  // namespace xvm::agent
