// Reads Corosync's votes for model/node/quorum.hpp.
#pragma once

#include "model/node/quorum.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace xvm::agent {

// What corosync-quorumtool -s prints.
std::string ask_quorum(std::uint32_t bound_ms);

// The nodes whose failure would cost the others their quorum. Pure.
std::vector<std::string> nodes_that_quorum_needs(const std::string& quorumtool_status);
// Once those others are gone. Corosync may list a node by its full name, or by an address, which
// could be any node's.
bool quorum_may_need(const std::string& quorumtool_status, const std::string& node,
                     const std::vector<std::string>& gone = {});

// Pure.
node::Votes votes_in(const std::string& quorumtool_status);

}  // namespace xvm::agent
