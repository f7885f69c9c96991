// Pacemaker's constraints as the rules of model/placement/rule.hpp, whichever tool has made them.
// Pure.
#pragma once

#include "model/placement/rule.hpp"

#include <pugixml.hpp>

namespace xvm::agent::pacemaker {

inline constexpr long infinite_score = 1'000'000;

long parse_score(const std::string& text);

// Without those that ha-xvm sets and removes by itself.
std::vector<placement::Rule> read_rules(pugi::xml_node configuration);

void write_rule(pugi::xml_node constraints, const placement::Rule& rule, bool outweighs_stickiness);

// "replica must run apart from db"
std::string describe(const placement::Rule& rule);

}  // namespace xvm::agent::pacemaker
