#include "agent/pacemaker/cib_values.hpp"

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

// In the sets `element` of `owner`, in their order. Sets that count at certain hours only, by a
// rule, are passed over.
std::string value_in(pugi::xml_node configuration, pugi::xml_node owner, const char* element,
                     std::string_view name) {
  for (pugi::xml_node set : owner.children(element)) {
    if (const pugi::xml_attribute other = set.attribute("id-ref")) {
      set = by_id(configuration, element, other.value());
    }
    if (set.child("rule")) continue;
    for (const pugi::xml_node pair : set.children("nvpair")) {
      if (pair.attribute("name").value() == name) return pair.attribute("value").value();
    }
  }
  return {};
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

bool is_true(std::string_view value) {
  std::string word(value);
  std::transform(word.begin(), word.end(), word.begin(),
                 [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  return word == "true" || word == "1" || word == "yes" || word == "on" || word == "y";
}

std::string cluster_option(pugi::xml_node configuration, std::string_view name) {
  return value_in(configuration, configuration.child("crm_config"), "cluster_property_set", name);
}

pugi::xml_node CibValues::resource_template() const {
  const char* id = primitive_.attribute("template").value();
  return *id == '\0' ? pugi::xml_node() : by_id(configuration_, "template", id);
}

std::string CibValues::parameter(std::string_view name) const {
  std::string value = value_in(configuration_, primitive_, "instance_attributes", name);
  if (!value.empty()) return value;
  return value_in(configuration_, resource_template(), "instance_attributes", name);
}

std::string CibValues::meta(std::string_view name) const {
  std::string value = value_in(configuration_, primitive_, "meta_attributes", name);
  if (value.empty()) {
    value = value_in(configuration_, resource_template(), "meta_attributes", name);
  }
  for (pugi::xml_node outer = primitive_.parent(); value.empty() && outer; outer = outer.parent()) {
    value = value_in(configuration_, outer, "meta_attributes", name);
  }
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

}  // namespace xvm::agent::pacemaker
