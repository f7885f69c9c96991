#include "agent/pacemaker/cib_values.hpp"

#include "agent/pacemaker/attribute_sets.hpp"

#include <regex.h>
#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

namespace xvm::agent::pacemaker {

namespace {

pugi::xml_node by_id(pugi::xml_node below, std::string_view element, std::string_view id) {
  return below.find_node([&](pugi::xml_node node) {
    return node.name() == element && node.attribute("id").value() == id;
  });
}

using Values = std::map<std::string, std::string>;

// A template's sets compete with the resource's own, by their scores.
std::vector<AttributeSet> all_sets(pugi::xml_node configuration, pugi::xml_node owner,
                                   const char* element) {
  const pugi::xml_node outline = with_id(configuration, owner.attribute("template").value());
  std::vector<AttributeSet> sets = sets_of(configuration, outline, element);
  for (const AttributeSet& own : sets_of(configuration, owner, element)) sets.push_back(own);
  return sets;
}

// Of a resource and the groups and clones around it: the innermost value counts.
Values inherited(pugi::xml_node configuration, pugi::xml_node owner, const char* element) {
  Values values;
  for (; owner && owner != configuration; owner = owner.parent()) {
    values.merge(values_of(configuration, all_sets(configuration, owner, element)));
  }
  return values;
}

std::string value_in(pugi::xml_node configuration, pugi::xml_node owner, const char* element,
                     std::string_view name) {
  return values_of(configuration, sets_of(configuration, owner, element))[std::string(name)];
}

}  // namespace

std::optional<std::uint32_t> seconds_of(std::string_view text) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || number > 1'000'000'000) return std::nullopt;
  const std::string_view unit(end, static_cast<std::size_t>(text.data() + text.size() - end));
  using Unit = std::pair<std::string_view, std::uint64_t>;  // milliseconds
  constexpr std::array units{Unit{"", 1000},      Unit{"s", 1000},      Unit{"sec", 1000},
                             Unit{"ms", 1},       Unit{"msec", 1},      Unit{"m", 60'000},
                             Unit{"min", 60'000}, Unit{"h", 3'600'000}, Unit{"hr", 3'600'000}};
  for (const auto& [name, ms] : units) {
    if (unit == name) return static_cast<std::uint32_t>(number * ms / 1000);
  }
  return std::nullopt;
}

bool matches_pattern(const std::string& pattern, const std::string& name) {
  regex_t compiled{};
  if (pattern.empty() || ::regcomp(&compiled, pattern.c_str(), REG_EXTENDED | REG_NOSUB) != 0)
    return false;
  const bool is_match = ::regexec(&compiled, name.c_str(), 0, nullptr, 0) == 0;
  ::regfree(&compiled);
  return is_match;
}

bool is_true(std::string_view value) {
  std::string word(value);
  std::transform(word.begin(), word.end(), word.begin(),
                 [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  return word == "true" || word == "1" || word == "yes" || word == "on" || word == "y";
}

std::string cluster_option(pugi::xml_node configuration, std::string_view name) {
  return value_in(configuration, configuration.child("crm_config"), "cluster_property_set", name);
}

bool may_act(pugi::xml_node cib) {
  return cib.attribute("have-quorum").as_bool() ||
         cluster_option(cib.child("configuration"), "no-quorum-policy") == "ignore";
}

bool is_forming(pugi::xml_node cib) {
  const auto count = [&](const char* path) { return cib.select_nodes(path).size(); };
  const bool misses_node = count("status/node_state[@expected]") <
                           count("configuration/nodes/node[not(@type='remote')]");
  // While two partitions merge, a node's join state is missing.
  const bool awaits_join =
      count("status/node_state[@crmd='online' or @crmd>0][not(@join='member' or @join='banned')]") >
      0;
  return count("status/node_state[@join='member']") == 0 || (misses_node && !may_act(cib)) ||
         awaits_join;
}

pugi::xml_node CibValues::resource_template() const {
  const char* id = primitive_.attribute("template").value();
  return *id == '\0' ? pugi::xml_node() : by_id(configuration_, "template", id);
}

pugi::xml_node CibValues::agent() const {
  return primitive_.attribute("template") ? resource_template() : primitive_;
}

std::map<std::string, std::string> CibValues::parameters() const {
  return inherited(configuration_, primitive_, "instance_attributes");
}

std::vector<AttributeSet> CibValues::parameter_sets(pugi::xml_node owner) const {
  return all_sets(configuration_, owner, "instance_attributes");
}

std::string CibValues::parameter(std::string_view name) const {
  return parameters()[std::string(name)];
}

std::string CibValues::meta(std::string_view name) const {
  std::string value = inherited(configuration_, primitive_, "meta_attributes")[std::string(name)];
  if (!value.empty()) return value;
  return value_in(configuration_, configuration_.child("rsc_defaults"), "meta_attributes", name);
}

CibOperation CibValues::operation(std::string_view name) const {
  CibOperation found;
  for (const pugi::xml_node owner : {primitive_, resource_template()}) {
    for (const pugi::xml_node op : owner.child("operations").children("op")) {
      if (found.is_there || op.attribute("name").value() != name) continue;
      const auto value = [&](const char* key) -> std::string {
        const pugi::xml_attribute own = op.attribute(key);
        return own ? own.value() : value_in(configuration_, op, "meta_attributes", key);
      };
      if (const std::string enabled = value("enabled"); !enabled.empty() && !is_true(enabled)) {
        continue;
      }
      found = {true, value("timeout"), value("on-fail")};
    }
  }
  const pugi::xml_node defaults = configuration_.child("op_defaults");
  for (const auto& [key, place] :
       {std::pair("timeout", &found.timeout), std::pair("on-fail", &found.on_fail)}) {
    if (place->empty()) *place = value_in(configuration_, defaults, "meta_attributes", key);
  }
  return found;
}

bool allows_migration(pugi::xml_node configuration, const std::string& resource) {
  const pugi::xml_node guest = by_id(configuration.child("resources"), "primitive", resource);
  return guest && is_true(CibValues(configuration, guest).meta("allow-migrate"));
}

bool follows_other_resources(pugi::xml_node configuration, const std::string& resource) {
  const pugi::xml_node guest = by_id(configuration.child("resources"), "primitive", resource);
  if (!guest || allows_migration(configuration, resource)) return false;
  if (guest.parent().attribute("id") && guest.previous_sibling("primitive")) return true;
  const auto ordered = configuration.select_nodes(
      "constraints/rsc_order/@then | constraints/rsc_order//resource_ref/@id");
  return std::any_of(ordered.begin(), ordered.end(), [&](const pugi::xpath_node& later) {
    const std::string_view name = later.attribute().value();
    return name == resource || name == guest.parent().attribute("id").value();
  });
}

bool can_fence(pugi::xml_node configuration) {
  const pugi::xml_node device = configuration.find_node([](pugi::xml_node node) {
    return std::string_view(node.attribute("class").value()) == "stonith";
  });
  return device || fences_by_watchdog(configuration);
}

bool has_sbd(pugi::xml_node configuration) {
  return is_true(cluster_option(configuration, "have-watchdog"));
}

bool fences_by_watchdog(pugi::xml_node configuration) {
  std::string wait = cluster_option(configuration, "fencing-watchdog-timeout");
  if (wait.empty()) wait = cluster_option(configuration, "stonith-watchdog-timeout");
  const bool waits = !wait.empty() && seconds_of(wait) != std::uint32_t{0};
  return waits && has_sbd(configuration);
}

}  // namespace xvm::agent::pacemaker
