// Parameters, meta attributes and options as Pacemaker puts them together: from several sets with
// scores, and from sets and values that stand elsewhere (id-ref). The configuration must outlive
// what is asked of it. Pure.
//
//   std::vector<AttributeSet> sets = sets_of(configuration, primitive);
//   values_of(configuration, sets).at("config")
#pragma once

#include "model/vocabulary/enum_text.hpp"

#include <map>
#include <pugixml.hpp>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

struct AttributeSet {
  pugi::xml_node there;  // a child of the resource or of its template
  pugi::xml_node meant;  // the same, or what it refers to
  int score = 0;

  bool has_rule() const { return static_cast<bool>(meant.child("rule")); }
};

std::vector<AttributeSet> sets_of(pugi::xml_node configuration, pugi::xml_node owner,
                                  const char* element = "instance_attributes");

// Without those that depend on a rule. `sets`: those of the template first.
std::map<std::string, std::string> values_of(pugi::xml_node configuration,
                                             std::vector<AttributeSet> sets);

// The element of that id; none for an empty one.
pugi::xml_node with_id(pugi::xml_node below, std::string_view id);

}  // namespace xvm::agent::pacemaker
