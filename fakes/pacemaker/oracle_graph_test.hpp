// The next transition from a state, by the model and by crm_simulate: the actions that are carried
// out if all end well, and which of them wait for which. Recurring monitors are left out.
//
//   EXPECT_EQ(model_transition(state).actions, real_transition(state, folder).actions);
#pragma once

#include "fakes/pacemaker/oracle_cib_test.hpp"

#include <set>
#include <string>

namespace xvm::fakes::pacemaker {

struct Transition {
  std::set<std::string> actions;  // "stop fs n1", "fence n2"; "invalid" if it cannot be finished
  std::set<std::string> waits;    // "stop fs n1 after stop r1 n1", for each action that takes time
};

Transition model_transition(const OracleState& s);
Transition real_transition(const OracleState& s,
                           const std::string& folder);  // writes cib.xml there

}  // namespace xvm::fakes::pacemaker
