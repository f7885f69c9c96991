// What the Promela twin (proptests/twin/migration.pml) and the simulated world have in common: for
// each node its power, the domain's copy and what a method is busy with, then the newest claim
// without its epoch. Both print it in the same words, one state a line.
//
//   projection_of(world)       // "up executing stopping, up incomplete idle, moving 0 1"
#pragma once

#include "sim/world/world.hpp"

#include <fmt/format.h>

#include <string>

namespace xvm {

// What the innermost of the tables that matter here is about.
inline std::string_view phase_of(const Machine& machine) {
  std::string_view phase = "idle";
  for (unsigned i = 0; i < machine.depth; ++i) {
    switch (machine.frames[i].table) {
      case Table::start: phase = "starting"; break;
      case Table::stop: phase = "stopping"; break;
      case Table::migration: phase = "migrating"; break;
      case Table::settling: phase = "settling"; break;
      default: break;  // the others are steps of these
    }
  }
  return phase;
}

template <class W>
std::string projection_of(const W& w, unsigned domain, unsigned node) {
  const auto& place = w.domains[domain].places[node];
  const auto& run = place.runs[0];
  const bool runs = run.life == sim::Life::running;
  return fmt::format("{} {} {}", w.hosts[node].up ? "up" : "down",
                     to_text(classify(fakes::observe(place.cell))),
                     runs ? phase_of(run.machine) : "idle");
}

inline std::string projection_of(const Claim& claim) {
  std::string text(to_text(claim.state));
  if (claim.owner != NodeId::none) text += fmt::format(" {}", index(claim.owner));
  if (claim.other != NodeId::none) text += fmt::format(" {}", index(claim.other));
  return text + (claim.resume_owed ? " owed" : "");
}

template <class W>
std::string projection_of(const W& w) {
  std::string text;
  for (unsigned n = 0; n < w.node_count; ++n) text += projection_of(w, 0, n) + ", ";
  return text + projection_of(w.domains[0].newest);
}

}  // namespace xvm
