#include "agent/pacemaker/schedule.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>

namespace xvm::agent {
namespace {

ScheduledAction read_scheduled_action(pugi::xml_node element) {
  const auto first_of = [&](std::initializer_list<const char*> names) -> std::string {
    for (const char* name : names) {
      if (element.attribute(name)) return element.attribute(name).value();
    }
    return {};
  };
  ScheduledAction a{.subject = first_of({"resource", "node"}),
                    .action = first_of({"action", "task"}),
                    .is_of_resource = static_cast<bool>(element.attribute("resource")),
                    .is_blocked = element.attribute("blocked").as_bool()};
  if (a.is_of_resource && a.action != "stop") a.to = first_of({"dest", "node", "source"});
  const bool stays = a.action == "promote" || a.action.starts_with("reload");
  if (a.is_of_resource && a.action != "start" && !stays) {
    a.from = first_of({"source", "node"});
  }
  return a;
}

}  // namespace

std::map<std::string, std::string> Schedule::runnable() const {
  std::map<std::string, std::string> all;
  for (const ScheduledAction& a : actions) {
    if (!a.is_blocked) all[a.subject] = a.action;
  }
  return all;
}

std::string Schedule::describe_actions() const {
  std::string words;
  for (const auto& [subject, action] : runnable())
    words += fmt::format("{}{} {}", words.empty() ? "" : ", ", action, subject);
  return words;
}

const ScheduledAction* Schedule::action_on(std::string_view resource) const {
  const auto found = std::ranges::find_if(actions, [&](const ScheduledAction& a) {
    const std::string_view instance = a.subject;
    return a.is_of_resource &&
           (instance == resource || instance.substr(0, instance.find(':')) == resource);
  });
  return found == actions.end() ? nullptr : &*found;
}

std::map<std::string, std::set<std::string>> Schedule::places_afterwards() const {
  auto places = status.places();
  for (const ScheduledAction& a : actions) {
    if (!a.is_of_resource || a.is_blocked || a.action.starts_with("reload")) continue;
    places[a.subject].erase(a.from);
    if (!a.to.empty()) places[a.subject].insert(a.to);
  }
  return places;
}

std::vector<std::string> Schedule::nodes_open_to(const std::string& resource) const {
  std::vector<std::string> nodes;
  const auto scored = allowed.find(resource);
  if (scored == allowed.end()) return nodes;
  for (const std::string& node : scored->second) {
    if (status.is_member(node) && status.node(node)->takes_resources()) nodes.push_back(node);
  }
  return nodes;
}

Schedule read_schedule(std::string_view xml, ScheduleDetail detail) {
  pugi::xml_document answer;
  const bool is_read = static_cast<bool>(answer.load_buffer(xml.data(), xml.size()));
  const pugi::xml_node root = answer.document_element();
  const bool lacks_scores = detail == ScheduleDetail::scores && !root.child("allocations");
  if (!is_read || !root.child("cluster_status") || lacks_scores) {
    return {.trouble = "cannot parse the output of crm_simulate"};
  }
  Schedule schedule{.status = read_crm_status(xml).value_or(CrmStatus{})};
  for (const pugi::xml_node action : root.child("actions").children()) {
    ScheduledAction a = read_scheduled_action(action);
    (is_internal(a.subject) ? schedule.internal_actions : schedule.actions).push_back(std::move(a));
  }
  for (const pugi::xml_node weight : root.child("allocations").children("node_weight")) {
    const std::string node = weight.attribute("node").value();
    std::set<std::string>& banned = schedule.banned[weight.attribute("id").value()];
    std::set<std::string>& allowed = schedule.allowed[weight.attribute("id").value()];
    const bool is_banned = *weight.attribute("score").value() == '-';
    (is_banned ? banned : allowed).insert(node);
    (is_banned ? allowed : banned).erase(node);  // the last score counts
    std::set<std::string>& disfavoured = schedule.disfavoured[weight.attribute("id").value()];
    disfavoured.erase(node);
    if (weight.attribute("score").as_int() < 0) disfavoured.insert(node);
  }
  return schedule;
}

}  // namespace xvm::agent
