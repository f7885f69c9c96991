// What the machines ask of a hypervisor and how it answers, as plain data. libvirt, xl, the fake
// node and the simulated world are four executors of these requests. An executor answers each
// request exactly once, from any thread it likes, by handing the outcome to the one loop that steps
// the machine.
//
//   Observe{node}     -> Observed{node, Observation}   "virsh domstate --reason", "is it defined"
//   Act{destroy, n}   -> Acted{destroy, n, CallOutcome}
//
// A request to a node that does not answer ends as unknown; it is never dropped.
#pragma once

#include "model/vocabulary/claim.hpp"
#include "model/vocabulary/enum_text.hpp"
#include "model/vocabulary/method.hpp"
#include "model/vocabulary/observation.hpp"

namespace xvm {

// How any call through a port can end. There is no fourth way, and "unknown" may still take effect
// later (R14).
enum class CallOutcome : std::uint8_t {
  ok,       // the callee said that it did it; decide from observation all the same
  refused,  // the callee said no: nothing was begun
  // no answer in time, connection lost, answer unparsable: may have happened, may yet happen
  unknown,
};

// Acts change what runs or what is defined; R4 asks for the claim to be read right before each.
enum class Verb : std::uint8_t { create, resume, destroy, undefine };

// --- requests ------------------------------------------------------------------------------------

struct Observe {  // the domain's state on `node`, now
  NodeId node;
  friend constexpr bool operator==(const Observe&, const Observe&) = default;
};
struct Watch {  // send Observed whenever the state on `node` changes (lifecycle events, slow audit)
  NodeId node;
  friend constexpr bool operator==(const Watch&, const Watch&) = default;
};
struct Unwatch {
  NodeId node;
  friend constexpr bool operator==(const Unwatch&, const Unwatch&) = default;
};
struct Define {  // from the current version (R18); on an active transient domain: make it
                 // persistent
  NodeId node;
  friend constexpr bool operator==(const Define&, const Define&) = default;
};
struct SendShutdown {  // the graceful request; success means "sent", not "heard"
  NodeId node;
  friend constexpr bool operator==(const SendShutdown&, const SendShutdown&) = default;
};
struct Act {  // create also refuses managed saves older than the claim (R8)
  Verb verb;
  NodeId node;
  friend constexpr bool operator==(const Act&, const Act&) = default;
};
struct StartMigration {  // PERSIST_DEST | UNDEFINE_SOURCE | PAUSED (| LIVE), peer to peer, bounded
  NodeId source;
  NodeId target;
  bool live;
  bool post_copy = false;  // in place of PAUSED: it runs at the target and fetches its memory
  friend constexpr bool operator==(const StartMigration&, const StartMigration&) = default;
};
struct AbortJob {  // the hypervisor's own abort, never a kill of the client
  NodeId node;
  friend constexpr bool operator==(const AbortJob&, const AbortJob&) = default;
};
struct AwaitIdle {  // until no job runs and no call of ours is pending for the domain there (R14)
  NodeId node;
  friend constexpr bool operator==(const AwaitIdle&, const AwaitIdle&) = default;
};
struct AskWitness {  // second witness when the hypervisor is silent (R1)
  NodeId node;
  friend constexpr bool operator==(const AskWitness&, const AskWitness&) = default;
};
struct CheckTarget {  // migration, step 1: is `target` fit for what runs on `source`?
  NodeId source;
  NodeId target;
  friend constexpr bool operator==(const CheckTarget&, const CheckTarget&) = default;
};
// A guest that is to be shut down for planned work: is that still wanted, and who could boot it?
// With `needs_admin` only nodes count that were seen to reach ADMIN, which `from` does not.
struct AskElsewhere {
  NodeId from;
  bool needs_admin;
  friend constexpr bool operator==(const AskElsewhere&, const AskElsewhere&) = default;
};
struct RunPlugin {  // PLUGIN_PROBE (2008 design, section 6)
  friend constexpr bool operator==(const RunPlugin&, const RunPlugin&) = default;
};

// --- outcomes ------------------------------------------------------------------------------------

struct Observed {
  NodeId node;
  Observation seen;
  friend constexpr bool operator==(const Observed&, const Observed&) = default;
};
struct Defined {
  NodeId node;
  CallOutcome outcome;         // refused also when there is no intact export to define from
  Reason veto = Reason::none;  // R18: why no definition may be booted
  friend constexpr bool operator==(const Defined&, const Defined&) = default;
};
struct ShutdownSent {
  NodeId node;
  CallOutcome outcome;
  friend constexpr bool operator==(const ShutdownSent&, const ShutdownSent&) = default;
};
struct Acted {
  Verb verb;
  NodeId node;
  CallOutcome outcome;
  Reason hindrance = Reason::none;  // R20: why a create was refused, if that can pass by itself
  bool spares_another = false;      // ... and does not seem to hinder some other member
  friend constexpr bool operator==(const Acted&, const Acted&) = default;
};
struct Migrated {  // R6: whatever this says, both sides are observed afterwards
  CallOutcome outcome;
  bool outpaced = false;  // given up early: the guest changes its memory faster than it is copied
  friend constexpr bool operator==(const Migrated&, const Migrated&) = default;
};
struct JobAborted {
  CallOutcome outcome;
  friend constexpr bool operator==(const JobAborted&, const JobAborted&) = default;
};
struct JobIdle {
  NodeId node;
  CallOutcome outcome;  // ok: idle; refused: still busy when the wait was over; unknown: no answer
  friend constexpr bool operator==(const JobIdle&, const JobIdle&) = default;
};
struct Witnessed {
  NodeId node;
  Witness witness;
  friend constexpr bool operator==(const Witnessed&, const Witnessed&) = default;
};

// What is wrong with a migration target; several may hold (methods/settling.hpp ranks them).
enum class TargetFault : std::uint8_t {
  not_a_member,
  no_answer,
  abandoned_call,  // R14: a node with an abandoned call is no migration target
  domain_active,   // same UUID already active there (the leaked-job bug of libvirt 9.0 on Xen)
  job_busy,
  name_taken,  // same name, other UUID
  version_older,
  memory_short,
  storage_missing,
  bridge_missing,
  local_state,    // node-local NVRAM or TPM state cannot follow
  mirror_behind,  // R20: its side of a DRBD mirror is not connected and up to date
};

struct TargetReport {
  std::uint16_t faults = 0;  // bit per TargetFault
  constexpr bool has(TargetFault f) const { return faults >> static_cast<unsigned>(f) & 1u; }
  constexpr TargetReport with(TargetFault f) const {
    return {static_cast<std::uint16_t>(faults | 1u << static_cast<unsigned>(f))};
  }
  friend constexpr bool operator==(const TargetReport&, const TargetReport&) = default;
};
struct TargetChecked {
  NodeId node;
  TargetReport report;
  friend constexpr bool operator==(const TargetChecked&, const TargetChecked&) = default;
};

struct ElsewhereTold {
  NodeSet homes = {};  // other members that could boot the guest, as far as anybody can tell
  // A stop that fails leaves the guest running and costs nothing else: the cluster manager resets
  // no node for it, and the host does not go down by itself.
  bool may_stay = false;
  bool called_off =
      false;  // by an administrator, who wants the guest to stay (xvm switch --cancel)
  friend constexpr bool operator==(const ElsewhereTold&, const ElsewhereTold&) = default;
};

enum class PluginEnd : std::uint8_t { exited, timed_out, not_started };
struct PluginReturned {
  PluginEnd end;
  std::uint8_t status;  // exit status; 0 unless end is exited
  friend constexpr bool operator==(const PluginReturned&, const PluginReturned&) = default;
};

}  // namespace xvm
