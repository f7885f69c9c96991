// The next transition from a state, by the model and by crm_simulate: the actions that are carried
// out if all end well, and which of them wait for which.
//
//   EXPECT_EQ(model_transition(state).actions, real_transition(state, folder).actions);
#pragma once

#include "fakes/pacemaker/oracle_cib_test.hpp"

#include <set>
#include <string>

namespace xvm::fakes::pacemaker {

struct Transition {
  std::set<std::string> actions;   // "stop fs n1", "fence n2"; "invalid" if it cannot be finished
  std::set<std::string> waits;     // "stop fs n1 after stop r1 n1", for each action that takes time
  std::set<std::string> monitors;  // the recurring ones, which are not among the actions
};

Transition model_transition(const OracleState& s);
Transition real_transition(const OracleState& s,
                           const std::string& folder);  // writes cib.xml there

// Without the monitors that the other transition lacks: the oracle's CIB records none as running.
std::set<std::string> comparable_waits(const Transition& t, const Transition& other);

}  // namespace xvm::fakes::pacemaker
