// The attribute `influence` of optional colocations: see placement::may_have_influence().
#pragma once

#include "model/placement/edits.hpp"

#include <pugixml.hpp>

#include <vector>

namespace xvm::agent::pacemaker {

bool has_influence_in_schema(pugi::xml_node configuration);

// Those, also of other tools, that can move their partner from where it runs.
std::vector<placement::Rule> rules_that_move_partners(pugi::xml_node configuration);

// For the rules of `xvm rule`. None if the schema lacks the attribute.
std::vector<placement::Attribute> influence_edits(pugi::xml_node configuration,
                                                  const placement::Places& places);

}  // namespace xvm::agent::pacemaker
