// One guest on two nodes under Pacemaker, reduced to what the decisions of model/attendance see:
// `xvm attend` on each node, one `xvm switch` or `--cancel` that can be killed between any two of
// its steps, an administrator, and one node that dies or where Pacemaker stops.
//
// A process looks in one step and writes in a later one; the write is lost if the configuration
// changed in between. Pacemaker's own steps are not overtaken by a write: a refresh and a new
// constraint follow their look at once. Pauses are over whenever the search likes.
//
//   for (const Step& step : steps_from(State{}, Decisions{})) ...
#pragma once

#include "model/attendance/errand.hpp"
#include "model/attendance/hold.hpp"
#include "model/attendance/permission.hpp"
#include "model/attendance/wish.hpp"

#include <array>
#include <cstdint>
#include <vector>

namespace xvm::sim::attendance {

using namespace xvm::attendance;

// Tests plant flaws here.
struct Decisions {
  HoldMove (*hold)(const HoldView&) = judge_hold;
  WishMove (*wish)(const WishView&) = judge_wish;
  SwitchMove (*begin)(const SwitchView&) = judge_switch;
  Errand (*errand)(const GuestView&, GuestMemory&, std::int64_t) = next_errand;
  bool (*adoption)(Verb) = adoption_may;
  bool writes_are_conditional = true;
};

// Of the guest, as Pacemaker has it.
enum class Phase : std::uint8_t {
  runs,
  migrates,  // migrate_to
  half_way,  // before migrate_from
  failed,    // migrate_to; the guest runs on
  unprobed,  // the guest runs
  stopped,
  lost,  // with its node
  left,  // behind, on a node where Pacemaker stopped
};

enum class Wish : std::uint8_t { none, ours, foreign };
// What a process has decided to do next. From `adopt` on it is not lost with the configuration.
enum class Write : std::uint8_t {
  none,
  release,
  make_stay,
  remove_wish,
  hand_over,
  adopt,
  tend,
  rescue
};
enum class Command : std::uint8_t { none, switches, holds, aborts, clears, cancels, lets_move };

enum class Harm : std::uint8_t {
  none,
  rebooted,  // a guest that was well
  wish_changed_in_migration,
  foreign_hold_removed,
  foreign_wish_removed,
  booted_by_adoption,
  running_guest_fenced,
  released_early,  // by a rescue, though its node is well
};

inline constexpr std::uint8_t no_node = 2;

struct State {
  Phase phase = Phase::runs;
  std::uint8_t node = 0;  // where it runs; the source of a migration
  bool has_migrated = false;
  bool is_off_there = false;  // Phase::left: its host has shut it down
  bool is_silent = false;     // ... and is off
  Hold hold = Hold::none;
  Wish wish = Wish::none;  // for node 1
  bool prefers_home = false;
  bool in_standby = false;  // node 0
  bool is_disabled = false;
  bool was_found = false;
  std::uint8_t down = no_node;
  Command command = Command::none;
  std::array<Write, 3> writes{};  // of attend on each node, and of the command
  std::uint8_t deeds_left = 0;    // of people and of misfortune
  Harm harm = Harm::none;

  friend bool operator==(const State&, const State&) = default;
};

struct Step {
  const char* name = "";
  State next{};
  bool is_certain = false;  // Pacemaker or attend will do it, whatever people do
};

std::vector<Step> steps_from(const State& state, const Decisions& decisions);

// Nothing of ours is left that an administrator was not told of, and a wanted guest runs.
bool is_settled(const State& state);

}  // namespace xvm::sim::attendance
