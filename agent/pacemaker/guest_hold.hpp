// The agent's hold on a guest, as it stands in Pacemaker's configuration: a marked is-managed. When
// a hold begins and ends: model/node/hold.hpp. Any thread; each call of cibadmin is bounded.
//
//   <nvpair id="web-is-managed.xvm-retry" name="is-managed" value="Off"/>
//   <nvpair id="fs-is-managed.xvm-dependency" name="is-managed" value="OFF"/>
#pragma once

#include "agent/pacemaker/marked_attribute.hpp"
#include "model/node/hold.hpp"

#include <pugixml.hpp>

#include <string>

namespace xvm::agent::pacemaker {

node::Hold hold_of(pugi::xml_node primitive);

// Whether the id of such a hold is among these.
bool names_hold(const std::string& ids, node::Hold kind);

// The mark that a refused stop adds to its hold (stop_refusal.hpp).
std::string refusal_id(std::string_view resource);
bool has_refused(pugi::xml_node primitive);

// In the document. An administrator's is-managed=false is left as it is.
void set_hold_in_place(pugi::xml_node primitive, node::Hold to);

// Of one guest alone. Returns why it failed.
std::string add_hold(const Cibadmin& cibadmin, pugi::xml_node primitive, node::Hold kind);

}  // namespace xvm::agent::pacemaker
