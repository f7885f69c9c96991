// Shows that an engine finds what is planted: seeds until the first that breaks an invariant in the
// expected way, a scenario that the shipped machine passes, every course of a small cluster, or
// walks of single methods against adversaries.
//
//   const Catch c = catch_by_seeds({.fault = "host-crash", .last = 50}, "S1-two-execute");
//   if (!c.is_caught) complain(c.repeat);
#pragma once

#include "sim/program/run_command.hpp"

#include <string>
#include <string_view>

namespace xvm::sim {

struct Catch {
  bool is_caught = false;
  bool is_complete = false;  // all that the engine can come to was visited
  std::string by;            // the invariant or expectation that was broken last
  std::string repeat;        // the words of xvm-flaws after --plant ...
  std::uint64_t events = 0;  // of all runs; of a search its transitions
  std::uint64_t states = 0;  // of a search
};

// Empty `trips`, here and below: anything counts.
Catch catch_by_seeds(const Campaign& campaign, std::string_view trips);

// `file` below the checkout.
Catch catch_by_scenario(const std::string& file, std::string_view trips);

// Each of the kinds of fault can strike once: "command,agent-kill".
struct Bounds {
  std::string_view faults{};
  unsigned most = 9;  // faults of all kinds together
  Engine engine = Engine::gds;
  unsigned nodes = 2;
  bool is_cold = false;       // begins when the nodes have just joined
  std::size_t megabytes = 8;  // about 100,000 states; then it is incomplete
  bool no_folder = false;
  bool post_copy = false;
  friend constexpr bool operator==(const Bounds&, const Bounds&) = default;
};
Catch catch_by_search(const Bounds& bounds, std::string_view trips);

// The walks of model/machine/walk.hpp from 0 to `last`.
Catch catch_by_walks(std::uint64_t last, std::string_view trips);

}  // namespace xvm::sim
