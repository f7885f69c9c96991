// A refused stop as it stands in the CIB: its record, and a marked on-fail beside the guest's hold.
//
//   <op id="web-stop" name="stop" ...>
//     <meta_attributes id="web-stop.xvm-refused"><nvpair name="on-fail" value="block" .../>
#pragma once

#include "agent/pacemaker/cibadmin.hpp"

#include <pugixml.hpp>

#include <string>

namespace xvm::agent::pacemaker {

pugi::xml_node pending_stop(pugi::xml_node cib, const std::string& resource,
                            const std::string& node);
// By crm_resource --fail, since the last other action.
bool was_failed_by_hand(pugi::xml_node history);
// For people: why Pacemaker stops it. Empty: none has failed.
std::string failed_action(pugi::xml_node cib, const std::string& resource);

// Returns the stop operation, which write_refusal() takes. That returns why it failed.
pugi::xml_node block_in_place(pugi::xml_node primitive, std::int64_t timeout_ms);
std::string write_refusal(const Cibadmin& cibadmin, pugi::xml_node operation);

// One that runs or has failed, on any node.
bool has_unfinished_stop(pugi::xml_node cib, const std::string& resource);

// Without effect while there is such a stop. Returns why it failed.
std::string restore_on_fail(const Cibadmin& cibadmin, const std::string& resource);

}  // namespace xvm::agent::pacemaker
