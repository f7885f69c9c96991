// A derived priority or stickiness (model/placement) as it stands in the CIB. Its id tells the
// derived value and the resource's own, because crmsh warns of meta attributes that it does not
// know. Once a tool has changed the value, that is the resource's own. Pure.
//
//   <nvpair id="dns.xvm-derived.10.5" name="priority" value="10"/>
#pragma once

#include "model/placement/priority.hpp"
#include "model/placement/stickiness.hpp"

#include <pugixml.hpp>

namespace xvm::agent::pacemaker {

inline constexpr std::string_view derived_priority_mark = ".xvm-derived.";

// Without what is cloned.
placement::Ranks read_ranks(pugi::xml_node configuration);

placement::Stickinesses read_stickinesses(pugi::xml_node configuration);

// Either may be empty, for none.
void write_derived_priority(pugi::xml_node resource, const std::string& own,
                            const std::string& derived);
void write_derived_stickiness(pugi::xml_node resource, const std::string& own,
                              const std::string& derived);

}  // namespace xvm::agent::pacemaker
