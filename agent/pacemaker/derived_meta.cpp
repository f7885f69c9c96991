#include "agent/pacemaker/derived_meta.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/dependencies.hpp"
#include "agent/pacemaker/rule_members.hpp"
#include "agent/pacemaker/rules.hpp"

#include <fmt/format.h>

namespace xvm::agent::pacemaker {
namespace {

struct DerivedMeta {
  const char* name;
  std::string_view mark;
};
constexpr DerivedMeta priority_meta{"priority", derived_priority_mark};
constexpr DerivedMeta stickiness_meta{"resource-stickiness", "-xvm-stickiness."};

pugi::xml_node pair_of(pugi::xml_node resource, const DerivedMeta& meta) {
  const std::string path = fmt::format("meta_attributes[not(rule)]/nvpair[@name='{}']", meta.name);
  return resource.select_node(path.c_str()).node();
}

struct DerivedValues {
  std::optional<long> own{};
  std::optional<long> derived{};
  bool is_marked = false;
};

// `resource` is left as it would be if nothing were derived.
DerivedValues take_derived(pugi::xml_node resource, const DerivedMeta& meta) {
  const pugi::xml_node pair = pair_of(resource, meta);
  DerivedValues values;
  if (!pair.attribute("value")) return values;
  const std::string value = pair.attribute("value").value();
  values.own = parse_score(value);
  const std::string id = pair.attribute("id").value();
  const std::size_t mark = id.rfind(meta.mark);
  values.is_marked = mark != std::string::npos;
  if (!values.is_marked) return values;
  const std::string both = id.substr(mark + meta.mark.size());
  if (!both.starts_with(value + ".")) return values;
  const std::string own = both.substr(value.size() + 1);
  values.derived = values.own;
  values.own = own.empty() ? std::nullopt : std::optional(parse_score(own));
  set_meta(resource, meta.name, own);
  return values;
}

void write_derived(pugi::xml_node resource, const DerivedMeta& meta, const std::string& own,
                   const std::string& derived) {
  set_meta(resource, meta.name, derived.empty() ? own : derived);
  const pugi::xml_node pair = pair_of(resource, meta);
  if (!derived.empty()) {
    set_attribute(pair, "id",
                  fmt::format("{}{}{}.{}", attribute_of(resource, "id"), meta.mark, derived, own));
  } else if (attribute_of(pair, "id").find(meta.mark) != std::string_view::npos) {
    set_attribute(pair, "id", fmt::format("{}-{}", attribute_of(pair.parent(), "id"), meta.name));
  }
}

}  // namespace

placement::Ranks read_ranks(pugi::xml_node configuration) {
  pugi::xml_document document;
  const pugi::xml_node underived = document.append_copy(configuration);
  placement::Ranks ranks;
  // A group comes before its members, which inherit from it.
  pugi::xpath_node_set all =
      underived.select_nodes("resources/primitive | resources/group | resources/group/primitive");
  all.sort();
  for (const pugi::xpath_node& found : all) {
    const pugi::xml_node resource = found.node();
    const DerivedValues values = take_derived(resource, priority_meta);
    placement::Rank rank{
        .own = values.own, .derived = values.derived, .is_marked = values.is_marked};
    rank.is_guest = is_our_guest(underived, resource);
    rank.group = resource.parent().attribute("id").value();
    rank.priority = parse_score(CibValues(underived, resource).meta("priority"));
    ranks[resource.attribute("id").value()] = std::move(rank);
  }
  const Dependencies dependencies = read_dependencies(underived);
  for (const node::Dependency& d : dependencies.all) {
    const auto user = ranks.find(dependencies.primitives[d.dependent].attribute("id").value());
    if (user != ranks.end() && d.tie != node::Tie::optional_order)
      user->second.needs.insert(dependencies.primitives[d.needed].attribute("id").value());
  }
  return ranks;
}

placement::Stickinesses read_stickinesses(pugi::xml_node configuration) {
  std::vector<placement::Rule> links = read_rules(configuration);
  std::erase_if(links, [](const placement::Rule& rule) {
    return rule.kind != placement::RuleKind::apart &&
           (rule.kind != placement::RuleKind::together || rule.is_mandatory);
  });
  const std::string marked =
      fmt::format("resources//nvpair[contains(@id, '{}')]", stickiness_meta.mark);
  if (links.empty() && !configuration.select_node(marked.c_str())) return {};
  pugi::xml_document document;
  const pugi::xml_node underived = document.append_copy(configuration);
  placement::Stickinesses all;
  for (const pugi::xpath_node& found :
       underived.select_nodes("resources/primitive | resources/group/primitive")) {
    const pugi::xml_node resource = found.node();
    const DerivedValues values = take_derived(resource, stickiness_meta);
    all[resource.attribute("id").value()] = {
        is_our_guest(underived, resource),
        parse_score(CibValues(underived, resource).meta(stickiness_meta.name)), values.own,
        values.derived};
  }
  const auto link = [&](const std::string& dependent, const std::string& partner, bool is_tight) {
    if (all.contains(partner)) all[partner].dependents.try_emplace(dependent, is_tight);
  };
  for (const placement::Rule& rule : RuleMembers(underived).expand(links))
    link(rule.resource, rule.partner, false);
  const Dependencies dependencies = read_dependencies(underived);
  for (const node::Dependency& d : dependencies.all) {
    if (d.tie != node::Tie::colocation) continue;
    link(dependencies.primitives[d.dependent].attribute("id").value(),
         dependencies.primitives[d.needed].attribute("id").value(), true);
  }
  return all;
}

void write_derived_priority(pugi::xml_node resource, const std::string& own,
                            const std::string& derived) {
  write_derived(resource, priority_meta, own, derived);
}

void write_derived_stickiness(pugi::xml_node resource, const std::string& own,
                              const std::string& derived) {
  write_derived(resource, stickiness_meta, own, derived);
}

}  // namespace xvm::agent::pacemaker
