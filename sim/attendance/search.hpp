// Every state of the tended cluster that a number of deeds leads to. None may be harmed, and from
// each one Pacemaker and `xvm attend` alone must be able to settle the cluster.
//
//   const Findings found = search({}, 5);      // found.harm == Harm::none && !found.is_stuck
#pragma once

#include "sim/attendance/tended_cluster.hpp"

#include <cstddef>
#include <set>
#include <string>

namespace xvm::sim::attendance {

struct Findings {
  Harm harm = Harm::none;
  bool is_stuck = false;
  std::string story{};  // the fewest steps that lead to either
  std::size_t states = 0;
  std::set<std::string> steps{};  // all that were taken
};

Findings search(const Decisions& decisions, std::uint8_t deeds);

}  // namespace xvm::sim::attendance
