// Which guests `xvm rebalance` migrates. model/placement/balance.hpp proposes the moves, and one
// forecast of them all has to confirm that each is live and affects no other guest.
#pragma once

#include "model/jobs/snapshot.hpp"

#include <map>

namespace xvm::jobs {

// A guest may have had to wait for another one to leave its target. So the command plans again
// after all have arrived, as if it were typed anew.
inline constexpr int most_rebalance_rounds = 5;

// By guest, its target. Needs Snapshot::balance_facts.
std::map<Resource, Node> moves_to_balance(const Snapshot& s);

// As if Pacemaker had been told of them.
Configuration after_moves(const Snapshot& s, const std::map<Resource, Node>& moves);

}  // namespace xvm::jobs
