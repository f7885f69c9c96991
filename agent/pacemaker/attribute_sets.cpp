#include "agent/pacemaker/attribute_sets.hpp"

#include <algorithm>

namespace xvm::agent::pacemaker {

namespace {

int score_of(pugi::xml_node set) {
  constexpr int infinity = 1'000'000;
  if (set.attribute("id").value() == "cib-bootstrap-options"sv) return infinity + 1;
  const std::string_view score = set.attribute("score").value();
  if (score.find("INFINITY") == std::string_view::npos) return set.attribute("score").as_int();
  return score[0] == '-' ? -infinity : infinity;
}

}  // namespace

pugi::xml_node with_id(pugi::xml_node below, std::string_view id) {
  if (id.empty()) return {};
  return below.find_node([&](pugi::xml_node n) { return n.attribute("id").value() == id; });
}

std::vector<AttributeSet> sets_of(pugi::xml_node configuration, pugi::xml_node owner,
                                  const char* element) {
  std::vector<AttributeSet> sets;
  for (const pugi::xml_node there : owner.children(element)) {
    const pugi::xml_attribute other = there.attribute("id-ref");
    const pugi::xml_node meant = other ? with_id(configuration, other.value()) : there;
    sets.push_back({there, meant, score_of(meant)});
  }
  return sets;
}

// The highest score counts, among equals the last set, within a set the first pair.
std::map<std::string, std::string> values_of(pugi::xml_node configuration,
                                             std::vector<AttributeSet> sets) {
  std::map<std::string, std::string> values;
  std::reverse(sets.begin(), sets.end());
  std::stable_sort(sets.begin(), sets.end(),
                   [](const AttributeSet& a, const AttributeSet& b) { return a.score > b.score; });
  for (const AttributeSet& set : sets) {
    if (set.has_rule()) continue;
    for (const pugi::xml_node pair : set.meant.children("nvpair")) {
      const pugi::xml_node other = with_id(configuration, pair.attribute("id-ref").value());
      const auto part = [&](const char* name) -> std::string {
        return (pair.attribute(name) ? pair : other).attribute(name).value();
      };
      if (part("value") != "#default") values.emplace(part("name"), part("value"));
    }
  }
  return values;
}

}  // namespace xvm::agent::pacemaker
