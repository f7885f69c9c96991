#include "agent/pacemaker/rule_influence.hpp"

#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/dependencies.hpp"
#include "agent/pacemaker/rule_members.hpp"
#include "agent/pacemaker/rules.hpp"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <map>
#include <set>

namespace xvm::agent::pacemaker {
namespace {

struct OptionalColocation {
  placement::Rule rule{};
  bool has_influence = true;
  bool may_have_influence = true;
};

std::vector<OptionalColocation> optional_colocations(pugi::xml_node configuration,
                                                     const placement::Places& places) {
  std::map<std::string, bool> influences;
  for (const pugi::xml_node one : configuration.child("constraints").children("rsc_colocation")) {
    if (std::abs(parse_score(one.attribute("score").value())) < infinite_score)
      influences[one.attribute("id").value()] =
          is_true(one.attribute("influence").as_string("true"));
  }
  if (influences.empty()) return {};
  const Dependencies dependencies = read_dependencies(configuration);
  std::set<std::string> followed;
  for (const node::Dependency& d : dependencies.all) {
    if (d.tie == node::Tie::colocation)
      followed.insert(dependencies.primitives[d.needed].attribute("id").value());
  }
  const RuleMembers members(configuration);
  std::vector<OptionalColocation> all;
  for (const placement::Rule& rule : read_rules(configuration)) {
    if (!influences.contains(rule.id)) continue;
    const bool has_followers = std::ranges::any_of(
        members.expand(rule), [&](const auto& one) { return followed.contains(one.resource); });
    all.push_back({rule, influences.at(rule.id),
                   may_have_influence(rule, has_followers, members.is_met(rule, places) == false)});
  }
  return all;
}

}  // namespace

bool has_influence_in_schema(pugi::xml_node configuration) {
  const char* const schema = configuration.parent().attribute("validate-with").value();
  return !std::string_view(schema).starts_with("pacemaker-") ||
         ::strverscmp(schema, "pacemaker-3.6") >= 0;
}

std::vector<placement::Rule> rules_that_move_partners(pugi::xml_node configuration) {
  std::vector<placement::Rule> rules;
  for (OptionalColocation& one : optional_colocations(configuration, {})) {
    if (one.has_influence && !one.may_have_influence) rules.push_back(std::move(one.rule));
  }
  return rules;
}

std::vector<placement::Attribute> influence_edits(pugi::xml_node configuration,
                                                  const placement::Places& places) {
  std::vector<placement::Attribute> edits;
  if (!has_influence_in_schema(configuration)) return edits;
  for (const OptionalColocation& one : optional_colocations(configuration, places)) {
    if (!one.rule.is_own_colocation() || one.has_influence == one.may_have_influence) continue;
    edits.push_back({placement::Section::influence, one.rule.id, "influence",
                     one.may_have_influence ? "" : "false"});
  }
  return edits;
}

}  // namespace xvm::agent::pacemaker
