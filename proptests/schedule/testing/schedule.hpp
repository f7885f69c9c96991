// What is done to a cluster, step by step: something strikes (a command of an administrator, a
// fault), or events of its own go by. A step names what strikes by numbers that are taken modulo
// what is possible at its moment, so that any part of a schedule is one, too.
//
//   const Schedule s{*any_seed(), Engine::gds, *any_steps(500)};      // within a property
//
// Not rapidcheck/state.h: its sequences have random lengths from 1 on, and each try of its
// shrinking copies all commands and applies a second model of the cluster to them.
#pragma once

#include "proptests/testing/property.hpp"
#include "sim/timed/options.hpp"
#include "sim/timed/run.hpp"

#include <span>
#include <string>

namespace xvm {

struct ScheduleStep {
  std::uint16_t events = 0;  // so many go by; 0: something strikes
  std::uint8_t kind = 0;     // of the kinds that this schedule draws from
  std::uint8_t place = 0;    // of the places where it can strike now
  friend constexpr bool operator==(const ScheduleStep&, const ScheduleStep&) = default;
};
void showValue(const std::vector<ScheduleStep>& steps, std::ostream& out);  // for RapidCheck

struct Schedule {
  std::uint64_t seed = 0;  // of the cluster, its latencies, and the kinds that strike
  Engine engine = Engine::gds;
  std::vector<ScheduleStep> steps;
};

// At least so many.
rc::Gen<std::vector<ScheduleStep>> any_steps(std::size_t least);

// Of the cluster: nothing strikes by itself.
sim::RunOptions options_of(const Schedule& schedule);
// The kinds that strike in it; a random few, because many of them hide what one would show.
std::vector<sim::Fault> kinds_of(const Schedule& schedule);

// The first seed from `seed` on in whose schedules all of `kinds` can strike.
std::uint64_t seed_with(std::uint64_t seed, Engine engine, std::span<const sim::Fault> kinds);

// Performs a schedule on a simulated cluster (sim/timed): every event is held against the
// invariants; then everything is repaired and every domain must execute on exactly one node, or the
// run names why not (L1). A schedule that fails can be saved as a scenario.
//
//   const sim::RunResult r = perform(schedule);
//   if (!r.ok()) fmt::print("{}", save(schedule, "failures"));
sim::RunResult perform(const Schedule& schedule);

// Writes a shrunk FOLDER/schedule-SEED.scn; says where it is and the command that repeats it.
std::string save(const Schedule& schedule, const std::string& folder);

}  // namespace xvm
