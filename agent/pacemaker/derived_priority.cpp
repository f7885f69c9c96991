#include "agent/pacemaker/derived_priority.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/dependencies.hpp"
#include "agent/pacemaker/rules.hpp"

#include <fmt/format.h>

namespace xvm::agent::pacemaker {
namespace {

pugi::xml_node priority_pair_of(pugi::xml_node resource) {
  return resource.select_node("meta_attributes[not(rule)]/nvpair[@name='priority']").node();
}

placement::Rank read_priority_pair(pugi::xml_node pair) {
  placement::Rank rank;
  if (!pair.attribute("value")) return rank;
  const std::string value = pair.attribute("value").value();
  rank.own = parse_score(value);
  const std::string id = pair.attribute("id").value();
  const std::size_t mark = id.rfind(derived_priority_mark);
  rank.is_marked = mark != std::string::npos;
  if (!rank.is_marked) return rank;
  const std::string both = id.substr(mark + derived_priority_mark.size());
  if (!both.starts_with(value + ".")) return rank;
  const std::string own = both.substr(value.size() + 1);
  rank.derived = rank.own;
  rank.own = own.empty() ? std::nullopt : std::optional(parse_score(own));
  return rank;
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
    placement::Rank rank = read_priority_pair(priority_pair_of(resource));
    if (rank.derived) set_meta(resource, "priority", rank.own ? std::to_string(*rank.own) : "");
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

void write_derived_priority(pugi::xml_node resource, const std::string& own,
                            const std::string& derived) {
  set_meta(resource, "priority", derived.empty() ? own : derived);
  const pugi::xml_node pair = priority_pair_of(resource);
  if (!derived.empty()) {
    set_attribute(pair, "id",
                  fmt::format("{}{}{}.{}", attribute_of(resource, "id"), derived_priority_mark,
                              derived, own));
  } else if (attribute_of(pair, "id").find(derived_priority_mark) != std::string_view::npos) {
    set_attribute(pair, "id", fmt::format("{}-priority", attribute_of(pair.parent(), "id")));
  }
}

}  // namespace xvm::agent::pacemaker
