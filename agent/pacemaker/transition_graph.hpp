// What Pacemaker would run of a transition, from the graph that the scheduler saves. Pure.
// crm_simulate can also carry the graph out, but it then rewrites the CIB for every action, which
// takes six times as long for ten migrations among 30 guests, and grows with both numbers.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace xvm::agent {

// Actions that wait for each other, or for one that the graph lacks, never run.
struct Transition {
  std::set<std::string> probed{};  // the resources that it probes
  bool is_futile = true;           // it runs no action of any resource
};

// None: that is no graph.
std::optional<Transition> read_transition_graph(std::string_view xml);

}  // namespace xvm::agent
