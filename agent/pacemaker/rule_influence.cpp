#include "agent/pacemaker/rule_influence.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/dependencies.hpp"
#include "agent/pacemaker/rule_members.hpp"
#include "agent/pacemaker/rules.hpp"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <set>

namespace xvm::agent::pacemaker {
namespace {

constexpr const char* first_schema_with_influence = "pacemaker-3.6";

std::vector<placement::Rule> optional_rules_with_influence(pugi::xml_node configuration) {
  std::set<std::string> ids;
  for (const pugi::xml_node one : configuration.child("constraints").children("rsc_colocation")) {
    if (std::abs(parse_score(one.attribute("score").value())) < infinite_score &&
        is_true(one.attribute("influence").as_string("true")))
      ids.insert(one.attribute("id").value());
  }
  if (ids.empty()) return {};
  std::vector<placement::Rule> rules = read_rules(configuration);
  std::erase_if(rules, [&](const placement::Rule& rule) { return !ids.contains(rule.id); });
  return rules;
}

}  // namespace

bool has_influence_in_schema(pugi::xml_node configuration) {
  const char* const schema = configuration.parent().attribute("validate-with").value();
  return !std::string_view(schema).starts_with("pacemaker-") ||
         ::strverscmp(schema, first_schema_with_influence) >= 0;
}

std::vector<placement::Rule> rules_that_move_partners(pugi::xml_node configuration) {
  std::vector<placement::Rule> rules = optional_rules_with_influence(configuration);
  if (rules.empty()) return {};
  const Dependencies dependencies = read_dependencies(configuration);
  std::set<std::string> followed;
  for (const node::Dependency& d : dependencies.all) {
    if (d.tie == node::Tie::colocation)
      followed.insert(dependencies.primitives[d.needed].attribute("id").value());
  }
  const RuleMembers members(configuration);
  std::erase_if(rules, [&](const placement::Rule& rule) {
    return std::ranges::none_of(members.expand(rule),
                                [&](const auto& one) { return followed.contains(one.resource); });
  });
  return rules;
}

std::vector<placement::Attribute> influence_edits(pugi::xml_node configuration) {
  std::vector<placement::Attribute> edits;
  for (const placement::Rule& rule : optional_rules_with_influence(configuration)) {
    if (rule.must_lack_influence()) edits.push_back({placement::Section::influence, rule.id});
  }
  return edits;
}

void remove_influence(pugi::xml_node colocation) {
  set_attribute(colocation, "influence", "false");
  const pugi::xml_node configuration = colocation.parent().parent();
  if (!has_influence_in_schema(configuration))
    set_attribute(configuration.parent(), "validate-with", first_schema_with_influence);
}

}  // namespace xvm::agent::pacemaker
