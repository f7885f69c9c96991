// Corosync's votes, and which departures the quorum survives.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent {

// What corosync-quorumtool -s prints.
std::string ask_quorum(std::uint32_t bound_ms);

// The nodes whose failure would cost the others their quorum. Pure.
std::vector<std::string> nodes_that_quorum_needs(const std::string& quorumtool_status);
// Corosync may list a node by its full name, or by an address, which could be any node's.
bool quorum_may_need(const std::string& quorumtool_status, const std::string& node);

// Whether the quorum is certain to end when so many members have left, whichever they are. Pure.
bool quorum_ends_without(const std::string& quorumtool_status, std::size_t members);

}  // namespace xvm::agent
