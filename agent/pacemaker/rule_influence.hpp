// The attribute `influence` of optional colocations: see placement::Rule::must_lack_influence().
#pragma once

#include "model/placement/edits.hpp"

#include <pugixml.hpp>

#include <vector>

namespace xvm::agent::pacemaker {

bool has_influence_in_schema(pugi::xml_node configuration);

// Those, also of other tools, that can move their partner from where it runs.
std::vector<placement::Rule> rules_that_move_partners(pugi::xml_node configuration);

// For the rules that an earlier version of `xvm rule` has stored.
std::vector<placement::Attribute> influence_edits(pugi::xml_node configuration);

// It raises the CIB's schema to the first that has the attribute.
void remove_influence(pugi::xml_node colocation);

}  // namespace xvm::agent::pacemaker
