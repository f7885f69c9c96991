// toy_search: visits the counting toy with 3 nodes, 3 domains and at most 4 crashes, to be compared
// with Spin (ci/bench explore).
#include "sim/explore/search.hpp"
#include "sim/explore/testing/counting_toy.hpp"

#include <fmt/format.h>

int main() {
  namespace explore = xvm::sim::explore;
  explore::CountingToy toy({.nodes = 3, .domains = 3, .crashes = 4});
  explore::Search search(toy);
  search.run();
  const explore::Tally& t = search.tally();
  fmt::print("{} states, {} transitions, {:.1f} bytes a state\n", t.states, t.transitions,
             static_cast<double>(t.bytes) / static_cast<double>(t.states));
  return 0;
}
