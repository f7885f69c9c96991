// Draws scenarios: every word, option and trigger of the language in any company that it allows.
// Nothing needs to be possible on a cluster.
//
//   const sim::Scenario s = any_scenario(*any_seed(), *any_statements());    // within a property
#pragma once

#include "proptests/testing/property.hpp"
#include "sim/scenario/scenario.hpp"

namespace xvm {

// A statement is drawn for a cluster, and a list of them shrinks: so seeds stand for them.
inline rc::Gen<std::vector<std::uint64_t>> any_statements(std::size_t most = 20) {
  return list_of(0, most, [](Dice& dice) { return dice.roll(); });
}

sim::Scenario any_scenario(std::uint64_t seed, const std::vector<std::uint64_t>& statements);

}  // namespace xvm
