#include "agent/pacemaker/rules.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/crm_mon.hpp"
#include "agent/pacemaker/move_constraint.hpp"
#include "model/placement/fallback.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

namespace xvm::agent::pacemaker {
namespace {

using placement::Rule;
using placement::RuleKind;

long score_in(pugi::xml_node element) { return parse_score(element.attribute("score").value()); }

std::vector<std::string> ids_at(pugi::xml_node element, const char* path) {
  std::vector<std::string> ids;
  for (const pugi::xpath_node& found : element.select_nodes(path))
    ids.emplace_back(found.attribute().value());
  return ids;
}

// Of a rule that only compares node names; none for any other.
std::vector<std::string> compared_nodes(pugi::xml_node rule, std::string_view operation) {
  std::vector<std::string> nodes;
  for (const pugi::xml_node one : rule.children()) {
    if (attribute_of(one, "attribute") != "#uname" || attribute_of(one, "operation") != operation)
      return {};
    nodes.emplace_back(attribute_of(one, "value"));
  }
  const bool is_any = attribute_of(rule, "boolean-op") == "or";
  if (rule.next_sibling("rule") || (nodes.size() > 1 && is_any != (operation == "eq"))) return {};
  return nodes;
}

void read_location(pugi::xml_node constraint, std::vector<Rule>& all) {
  const pugi::xml_node expression = constraint.child("rule");
  const long score = score_in(expression ? expression : constraint);
  Rule rule{.id = constraint.attribute("id").value(),
            .kind = score < 0 ? RuleKind::avoid : RuleKind::prefer,
            .is_mandatory = std::abs(score) >= infinite_score,
            .nodes = expression ? compared_nodes(expression, "eq") : ids_at(constraint, "@node")};
  if (rule.nodes.empty() && score < 0) {
    rule.nodes = compared_nodes(expression, "ne");
    rule.kind = RuleKind::only;
  }
  if (expression && rule.kind == RuleKind::prefer && !rule.is_mandatory) rule.kind = RuleKind::only;
  if (rule.nodes.empty() || score == 0) rule.kind = RuleKind::other;
  std::vector<std::string> resources = ids_at(constraint, "@rsc | resource_set/*/@id");
  if (const std::string pattern = constraint.attribute("rsc-pattern").value(); !pattern.empty()) {
    const bool is_negated = pattern.starts_with('!');
    resources = ids_at(constraint, "../../resources/*/@id");
    std::erase_if(resources, [&](const std::string& id) {
      return matches_pattern(pattern.substr(is_negated ? 1 : 0), id) == is_negated;
    });
  }
  for (std::string& resource : resources) all.emplace_back(rule).resource = std::move(resource);
}

void read_pairs(pugi::xml_node constraint, std::vector<Rule>& all) {
  const bool is_order = std::string_view(constraint.name()) == "rsc_order";
  const auto add = [&](pugi::xml_node scored, const std::string& one, const std::string& partner) {
    const long score = score_in(scored);
    Rule rule{constraint.attribute("id").value(), score < 0 ? RuleKind::apart : RuleKind::together,
              std::abs(score) >= infinite_score, one, partner};
    if (is_order) {
      const bool is_of_starts = !constraint.select_node(
          "@kind[.='Serialize'] | @first-action[.='stop'] | @then-action[.='stop']");
      rule.kind = is_of_starts ? RuleKind::after : RuleKind::other;
      rule.is_mandatory = !constraint.select_node("@kind[.='Optional'] | @score[.='0']");
    }
    if (!one.empty()) all.push_back(std::move(rule));
  };
  add(constraint, constraint.attribute(is_order ? "then" : "rsc").value(),
      constraint.attribute(is_order ? "first" : "with-rsc").value());
  std::vector<std::string> before;
  for (const pugi::xml_node set : constraint.children("resource_set")) {
    const std::vector<std::string> members = ids_at(set, "*/@id");
    const pugi::xml_node scored = set.attribute("score") ? set : constraint;
    const bool is_sequential = is_true(set.attribute("sequential").as_string("true"));
    for (std::size_t i = 1; is_sequential && i < members.size(); ++i) {
      for (std::size_t k = score_in(scored) < 0 ? 0 : i - 1; k < i; ++k)
        add(scored, members[i], members[k]);
    }
    for (const std::string& earlier : before) {
      for (const std::string& later : members)
        add(constraint, is_order ? later : earlier, is_order ? earlier : later);
    }
    before = members;
  }
}

}  // namespace

long parse_score(const std::string& text) {
  if (text.ends_with("INFINITY")) return text.starts_with('-') ? -infinite_score : infinite_score;
  return std::clamp(std::strtol(text.c_str(), nullptr, 10), -infinite_score, infinite_score);
}

std::vector<Rule> read_rules(pugi::xml_node configuration) {
  std::vector<Rule> all;
  for (const pugi::xml_node one : configuration.child("constraints").children()) {
    const std::string_view kind = one.name();
    if (attribute_of(one, "id").starts_with("xvm-job-") || is_internal(attribute_of(one, "id")) ||
        attribute_of(one, "id").starts_with(placement::fallback_prefix))
      continue;
    if (attribute_of(one, "id").starts_with("cli-prefer-") && is_ours(owner_of_constraint(one)))
      continue;
    kind == "rsc_order" || kind == "rsc_colocation" ? read_pairs(one, all)
                                                    : read_location(one, all);
  }
  return all;
}

void write_rule(pugi::xml_node constraints, const Rule& rule, bool outweighs_stickiness) {
  const int weak = rule.has_partner() ? placement::partner_score : placement::node_score;
  const std::string score =
      rule.is_mandatory ? "INFINITY" : std::to_string(outweighs_stickiness ? weak * 1'000 : weak);
  const auto add = [&](const char* name, Attributes attributes) {
    return with_attributes(with_attributes(constraints.append_child(name), {{"id", rule.id}}),
                           attributes);
  };
  if (rule.kind == RuleKind::after) {
    add("rsc_order", {{"first", rule.partner},
                      {"then", rule.resource},
                      {"kind", rule.is_mandatory ? "Mandatory" : "Optional"}});
  } else if (rule.has_partner()) {
    add("rsc_colocation", {{"rsc", rule.resource},
                           {"with-rsc", rule.partner},
                           {"score", (rule.kind == RuleKind::apart ? "-" : "") + score}});
  } else if (rule.kind == RuleKind::prefer) {
    add("rsc_location", {{"rsc", rule.resource}, {"node", rule.nodes.front()}, {"score", score}});
  } else {
    // Any negative score forbids a node.
    const bool bans = rule.is_mandatory;
    pugi::xml_node expression =
        with_attributes(add("rsc_location", {{"rsc", rule.resource}}).append_child("rule"),
                        {{"id", rule.id + "-rule"},
                         {"score", (bans ? "-" : "") + score},
                         {"boolean-op", bans ? "and" : "or"}});
    for (const std::string& node : rule.nodes) {
      with_attributes(expression.append_child("expression"),
                      {{"id", fmt::format("{}-rule-{}", rule.id, node)},
                       {"attribute", "#uname"},
                       {"operation", bans ? "ne" : "eq"},
                       {"value", node}});
    }
  }
}

std::string describe(const Rule& rule) {
  const auto says = [&](const char* what, const char* end = "") {
    return fmt::format("{} {} {} {}{}{}", rule.resource, rule.is_mandatory ? "must" : "should",
                       what, rule.partner, fmt::join(rule.nodes, " or "), end);
  };
  switch (rule.kind) {
    case RuleKind::apart: return says("run apart from");
    case RuleKind::together: return says("run together with");
    case RuleKind::after: return says("start after");
    case RuleKind::prefer: return says("run on", rule.is_mandatory ? " whenever it can" : "");
    case RuleKind::only: return says("run only on");
    case RuleKind::avoid: return says("not run on");
    case RuleKind::other: break;
  }
  return rule.resource +
         " has a constraint of another kind: see pcs constraint, or crm configure show";
}

}  // namespace xvm::agent::pacemaker
