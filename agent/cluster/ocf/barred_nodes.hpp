// Nodes where Pacemaker neither runs a resource nor looks for it: resource-discovery of its
// location constraints is `never` beside a score of -INFINITY, or other nodes are `exclusive`. No
// start has to wait for the word of a machine that an administrator keeps out of this. barred_nodes
// is pure; ask_constraints blocks until its bound.
//
//   barred_nodes(ask_constraints(4'000), {"vm1", "its-group"}, {"n1", "n2", "quorum"})
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

// As `cibadmin --query --scope constraints` prints them; empty: nobody answers, nobody is barred.
std::string ask_constraints(std::uint32_t bound_ms);

// `resources`: it and the groups that it is in. Constraints with rules are passed over: what they
// say changes with the nodes' attributes.
std::vector<std::string> barred_nodes(std::string_view constraints,
                                      const std::vector<std::string>& resources,
                                      const std::vector<std::string>& nodes);

// Nodes where Pacemaker looks for the resource, but that a lasting constraint keeps it from.
// Those of a move or a ban by command (cli-...) do not count, nor do the service's own. Pure.
std::vector<std::string> excluded_nodes(std::string_view constraints,
                                        const std::vector<std::string>& resources);

}  // namespace xvm::agent::pacemaker
