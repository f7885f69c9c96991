// Whether a node may ever run a guest is for Pacemaker's scheduler to say: constraints have rules,
// patterns, sets and tags, and a cluster may be opt-in. So it is given a configuration in which
// nothing but location constraints keeps the guests from one node. Pure.
//
//   forecast(confined_to(cib, {"web"}, "n3")).deeds["web"] == "start"      // n3 may run it
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace xvm::agent::pacemaker {

// The resources run nowhere, and are banned from all other nodes. What is temporary is left out:
// standby, maintenance, failures, and the constraints of crm_resource --move and --ban.
std::string confined_to(std::string_view cib, const std::set<std::string>& resources,
                        const std::string& node);

}  // namespace xvm::agent::pacemaker
