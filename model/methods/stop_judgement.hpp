// What a stop (or hand-over) does next, given its intent, the newest claim and what was seen here
// (2008 design, section 5; R1, R10, R15).
//
//   judge_stop(view) -> {StopMove::migrate, Reason::none, target}
#pragma once

#include "model/ports/cluster.hpp"
#include "model/ports/hypervisor.hpp"
#include "model/vocabulary/method.hpp"
#include "model/vocabulary/observation.hpp"

namespace xvm {

// --- stop intent ---------------------------------------------------------------------------------

// What does this stop mean? 2008 design, section 5: "Determine if the resource is being disabled or
// switched to another node".
//
//   stop_intent(Engine::gds, facts, self) == StopIntent::switch_over

// Anything unreadable means evacuate, that is: phased shutdown, never a migration. Pacemaker tells
// a stop nothing; its hand-over is a method of its own.
StopIntent stop_intent(Engine engine, const Facts& facts, NodeId self);

// R10: only a switch of a sound, executing domain migrates, and only where FAILOVER asks for it.
bool may_migrate(const Setting& setting, const Facts& facts, StopIntent intent, Seen here);

// --- stop judgement ------------------------------------------------------------------------------

enum class StopMove : std::uint8_t {
  finish,         // the method is over: success with the reason
  fail,           // hand-over only: nothing can be handed over
  ask_witness,    // the hypervisor is silent: ask the emulator's pid, or xl
  settle,         // a migration from or to here is unfinished
  migrate,        // to node
  ask_elsewhere,  // a sound guest is to leave: who could boot it then?
  refuse,         // the guest is healthy: does anybody really want it stopped?
  bring_down,     // phased shutdown of the copy on node
  clean,          // inactive here, definition left: undefine it
  release,        // nothing here, claim still ours: write released
};

struct StopVerdict {
  StopMove move = StopMove::fail;
  Reason reason = Reason::none;
  NodeId node = NodeId::none;
  friend constexpr bool operator==(const StopVerdict&, const StopVerdict&) = default;
};

// Whether anybody gains by the shutdown of a sound guest (ports/hypervisor.hpp, ElsewhereTold).
enum class Elsewhere : std::uint8_t {
  not_asked,
  somebody,  // another member could boot it, or a stop that fails has a price
  nobody,
  called_off,  // nobody wants the guest to leave any more
};

struct StopView {
  const Setting& setting;
  const Facts& facts;
  const Claim& claim;  // the newest, or the last seen one when ADMIN is unreadable
  bool admin_readable;
  Seen here;
  bool migration_spent;         // this method tried one already
  bool settle_spent;            // a settle ended without a result
  bool shutdown_begun = false;  // of the copy here: its time is running, and it may be half down
  Elsewhere elsewhere = Elsewhere::not_asked;
  bool suspended = false;       // paused by a person, not by a fault
  bool waits_for_disk = false;  // paused by an I/O error
  bool may_refuse = false;      // by its setting, and it has tries left
  bool has_run_here = false;    // see has_run_before_pause()
};

// A copy that has arrived and never run is persistent. libvirt calls it "paused by the user", like
// a guest that a person has suspended.
constexpr bool has_run_before_pause(const Observation& o) {
  const bool is_by_guest = o.pause == PauseReason::io_error || o.pause == PauseReason::watchdog;
  return o.activity == Activity::paused &&
         (!o.defined || is_by_guest || o.pause == PauseReason::saving);
}

inline constexpr std::uint8_t most_refusals = 2;

StopVerdict judge_stop(const StopView& view);

// A probe may find what a failed migration left. Without the claim, it would take that copy for a
// guest which a person has paused.
bool claim_marks_stale_copy(const StopView& view);

// R23, when the hypervisor is silent: a monitor would not call the guest failed either.
bool refuses_unseen(const StopView& view, Witness witness);

// R4 asks for the claim before every act. A stop must not hang on a dead ADMIN (R1): its own copy
// may be destroyed blind, and undefined blind unless the last seen claim is moving from here. It is
// never resumed blind: another node may have settled meanwhile, and runs the domain.
bool may_act_blind(Method method, bool on_self, Verb verb, const Claim& last_seen, NodeId self);

}  // namespace xvm
