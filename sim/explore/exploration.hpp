// A search over a simulated cluster, whatever its size and cluster manager: what it begins with,
// which faults may strike, and what came of it (docs/developers/verification.md).
//
//   Exploration e{.formation = alike({.nodes = 3, .domains = 1}), .any_faults = 1};
//   e.faults.fill(1);                              // every single fault
//   const Explored found = explore(e);
//   found.outcome == Outcome::complete;  found.tally.states;
#pragma once

#include "sim/explore/search.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/timed/run.hpp"
#include "sim/trace/recorder.hpp"
#include "sim/world/choice.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace xvm::sim::explore {

// When what a fault left behind is repaired, and when nodes are fenced and join: that is what makes
// searches with several faults large.
//
//   Moves<World21> moves(Repairs::between);
enum class Repairs : std::uint8_t {
  any_time,
  between  // not in the very milliseconds in which methods ask and are answered
};

// Whether a copy that can go on may reach its time limit. The service retries what has timed out,
// and every round of that multiplies the states.
enum class Copies : std::uint8_t { may_time_out, quick };

// Whether a service's call of a tool of Pacemaker may outlast what takes seconds, and a fencing the
// boot of its node. Faults strike between two calls either way.
enum class Tools : std::uint8_t { may_be_slow, quick };

struct Exploration {
  Formation formation{};                           // at most 3 nodes and 2 domains
  std::array<std::uint8_t, fault_count> faults{};  // how many of each kind can strike
  std::uint8_t any_faults = 0;                     // ... and of all kinds together
  bool cold = false;    // begins when the nodes have just joined, not when every domain runs
  bool reduced = true;  // false: every order of steps, to compare
  Repairs repairs = Repairs::any_time;
  Copies copies = Copies::may_time_out;
  Tools tools = Tools::may_be_slow;
  Limits limits{};
};

struct Explored {
  Outcome outcome = Outcome::complete;
  Tally tally{};
  std::uint64_t ends = 0;      // states in which the cluster rests for good
  std::uint64_t strays = 0;    // ... in which a stray waits beside the guest (sim/world/judge.hpp)
  std::vector<Choice> path{};  // after a violation: a shortest way there
  RunResult failure{};         // ... and what is wrong in its end
};

inline constexpr ClusterSize largest_explored{.nodes = 3, .domains = 2};

using ShowTally = std::function<void(const Tally&)>;
Explored explore(const Exploration& e, const ShowTally& show = {});

// Goes the way again, a choice a second, and tells what happens; what is wrong in its end.
RunResult follow(const Exploration& e, const std::vector<Choice>& path, const Recording& recording);

// The way in the language of scenarios (sim/explore/exploration_body.hpp).
std::vector<Statement> tell(const Exploration& e, const std::vector<Choice>& path);

// The capacities that are compiled for searches, each on its own (capacity.cpp.in): the smaller a
// world, the faster it is copied and compared.
//
//   Explorer<World21>::explore(exploration, show);
template <class W>
struct Explorer {
  static W first_world(const Exploration& e);
  static Explored explore(const Exploration& e, const ShowTally& show);
  static RunResult follow(const Exploration& e, const std::vector<Choice>& path,
                          const Recording& recording);
  static std::vector<Statement> tell(const Exploration& e, const std::vector<Choice>& path);
};

extern template struct Explorer<World21>;
extern template struct Explorer<World31>;
extern template struct Explorer<World32>;
extern template struct Explorer<PacemakerWorld32>;

// A way through the states as a file: an event a line, as seven numbers; # begins a comment. A
// scenario cannot say it, because its latencies are drawn and here their order counts.
//
//   if (const auto path = read_path("failures/explored-2x1-gds.path")) follow(e, *path, ...);
std::string line_of(const Choice& choice);

// nullopt: no such file, or something in it is no event.
std::optional<std::vector<Choice>> read_path(const std::string& file);

// Every pair of faults, each in a search of its own: together they visit what one search with any
// two faults would, in less memory, and on several cores. Call from one thread; `tell` is called on
// one thread at a time, in the order of the pairs, whatever the number of threads.
//
//   explore_pairs(exploration, {.threads = 2}, [](const ExploredPair& p) { print(p.one, p.other,
//   p.found); });
struct ExploredPair {
  Fault one = Fault::host_crash;
  Fault other = Fault::host_crash;  // the same one: it strikes twice
  Exploration exploration{};
  Explored found{};
  // When that came to its limit: the smaller search whose repairs wait for the methods.
  std::optional<Explored> smaller{};
};

struct PairsOptions {
  unsigned threads = 1;
  std::size_t skip = 0;  // so many of the first ones
};

// Of the kinds that `e` allows. Its limits are those of each search.
void explore_pairs(const Exploration& e, const PairsOptions& options,
                   const std::function<void(const ExploredPair&)>& tell);

}  // namespace xvm::sim::explore
