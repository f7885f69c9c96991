// What one choice did, for the invariants and for whoever keeps lists up to date, and the outboxes
// that a step needs. They are large, so that they live as long as the run.
//
//   Scratch scratch;
//   apply(world, choice, scratch);
//   scratch.deeds.touched                // a bit for each domain whose choices may have changed
#pragma once

#include "fakes/pacemaker/event.hpp"
#include "fakes/rgm/event.hpp"
#include "model/invariants/step_invariants.hpp"
#include "model/machine/action.hpp"
#include "model/machine/context.hpp"
#include "model/machine/step.hpp"
#include "sim/world/world.hpp"

namespace xvm::sim {

// Who looks on while machines are stepped, to write the trace (model/trace). Without one a step
// costs a comparison more. Called on the run's own thread; must not change the world.
//
//   struct Counter : StepWatch { void stepped(const SteppedRun&) override { ++steps; } ... };
//   scratch.watch = &counter;

// One step of the method of `domain` on `node`. The machine is as it was after the step.
struct SteppedRun {
  std::uint8_t domain;
  NodeId node;
  std::uint8_t probe;
  const Machine& before;
  const Event& event;
  const Outbox& actions;
  const Machine& after;
};

class StepWatch {
 public:
  virtual ~StepWatch() = default;
  virtual void stepped(const SteppedRun& step) = 0;
};

struct Deeds {
  std::uint64_t touched = 0;  // domains
  bool cluster = false;       // what concerns no single domain
  bool impossible = false;    // a machine was told what it never asked for
  std::uint8_t domain = 0;    // that the deeds below are about
  bool acted = false;
  bool migrates = false;
  bool ended = false;
  bool only_looked = false;    // nothing has changed that an invariant is about
  bool claims_struck = false;  // claim files went, by a fault or by hand
  ActDone act{};
  Claim at_reading{};  // the newest claim when the actor read it last (R4)
  MigrationBegun begun{};
  MethodEnded end{};

  void touch(std::size_t d) { touched |= std::uint64_t{1} << d; }
  void touch_all() {
    touched = ~std::uint64_t{0};
    cluster = true;
  }
  void forget() {
    touched = 0;
    cluster = impossible = acted = migrates = ended = claims_struck = only_looked = false;
  }
};

struct Scratch {
  fakes::rgm::Outbox rgm;
  fakes::pacemaker::Outbox pacemaker;
  Outbox out;
  Deeds deeds;
  StepWatch* watch = nullptr;
};

}  // namespace xvm::sim
