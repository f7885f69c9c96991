// The whole memory of a method call: which table is loaded in which state, down the stack of calls,
// and a plain context that the tables share. Trivially copyable: it is copied, compared and hashed
// by the explorer, stored in snapshots and printed in traces.
//
//   Machine m = begin_method(setting);
//   Machine snapshot = m;               // a copy is a snapshot: nothing hides elsewhere
#pragma once

#include "model/methods/settling.hpp"
#include "model/methods/start_judgement.hpp"
#include "model/ports/cluster.hpp"
#include "model/ports/examination.hpp"
#include "model/ports/hypervisor.hpp"
#include "model/ports/inspection.hpp"
#include "model/vocabulary/fixed_list.hpp"
#include "model/vocabulary/method.hpp"

#include <array>
#include <cstddef>
#include <cstdlib>
#include <type_traits>
#include <variant>

namespace xvm {

// --- action --------------------------------------------------------------------------------------

// Everything that a machine can ask for: requests of the ports, named timers, and the method's
// result. Effects are data (why not callbacks: they would spread the interface over the tables,
// force mocks, and raise the question of what happens when a callback fails). An Outbox has room
// for the longest step and never allocates.
//
//   Outbox out;
//   step(machine, Begin{}, out);
//   for (const Action& a : out) execute(a);

// Everything that can be told to a machine. Events are the outcomes of the ports, timer expiries
// and the begin of the method; nothing else reaches a table.
//
//   Event e = Observed{self, {.activity = Activity::running, .defined = true}};
struct Begin {
  friend constexpr bool operator==(const Begin&, const Begin&) = default;
};
struct Expired {
  Timer timer;
  friend constexpr bool operator==(const Expired&, const Expired&) = default;
};

using Event = std::variant<Begin, FactsRead, ProcessMonitorSilenced, ClaimRead, ClaimLinked,
                           Exported, Quarantined, Observed, Witnessed, Defined, ShutdownSent, Acted,
                           Migrated, JobAborted, JobIdle, TargetChecked, ElsewhereTold,
                           PluginReturned, Examined, Inspected, StopRefused, Expired>;
static_assert(std::is_trivially_copyable_v<Event>);

struct ArmTimer {  // (re)start the named timer
  Timer timer;
  friend constexpr bool operator==(const ArmTimer&, const ArmTimer&) = default;
};
struct DisarmTimers {  // all of them: the phase that armed them is over
  friend constexpr bool operator==(const DisarmTimers&, const DisarmTimers&) = default;
};
struct Finish {  // the method is over; nothing follows
  Result result;
  Reason reason;
  NodeId node;              // the node that the reason is about, or none
  std::uint8_t plugin = 0;  // Result::plugin: the status to pass through
  friend constexpr bool operator==(const Finish&, const Finish&) = default;
};
struct Report {  // something an administrator must hear of, whatever the result
  Reason reason;
  NodeId node;
  friend constexpr bool operator==(const Report&, const Report&) = default;
};

using Action =
    std::variant<ReadFacts, SilenceProcessMonitor, ReadClaim, LinkClaim, Export, Quarantine,
                 RecordDebt, SettleDebts, Observe, Watch, Unwatch, AskWitness, Define, SendShutdown,
                 Act, StartMigration, AbortJob, AwaitIdle, CheckTarget, AskElsewhere, RunPlugin,
                 Examine, Inspect, RefuseStop, ArmTimer, DisarmTimers, Report, Finish>;
static_assert(std::is_trivially_copyable_v<Action>);

// A survey asks every node; a step adds at most a few more. No alias: that would put every kind of
// action into the name of every row.
class Outbox : public FixedList<Action, max_nodes + 8> {};

// --- context -------------------------------------------------------------------------------------

// Validate, start, stop, probe and reconcile are methods; the others are called by them.
enum class Table : std::uint8_t {
  validate,
  start,
  stop,
  probe,
  reconcile,
  shutdown,   // phased shutdown of one copy on one node
  migration,  // two-phase migration from source to target
  settling,   // who owns the domain after a migration
  act,        // one act, with the claim read right before it (R4)
};

// What a called table returns to its caller.
enum class Return : std::uint8_t {
  ok,
  refused,  // by the hypervisor, the target check or the store: nothing was begun
  unknown,
  overtaken,  // R4: a newer claim was found; nothing of what was believed before counts
  blind,      // the claim could not be read, so nothing was done
  stopped,
  failed,
  on_target,
  on_source,
  nowhere,
  unsettled,
  hindered,  // R20: refused for a reason that can pass by itself
};

// What a table asks the stepper to do once its row is done (events that tables raise are data too).
enum class Next : std::uint8_t { wait, judged, call, give_back, finished };

class TimerSet {
 public:
  constexpr bool contains(Timer t) const { return bits_ >> static_cast<unsigned>(t) & 1u; }
  constexpr void insert(Timer t) {
    bits_ = static_cast<std::uint8_t>(bits_ | 1u << static_cast<unsigned>(t));
  }
  constexpr void erase(Timer t) {
    bits_ = static_cast<std::uint8_t>(bits_ & ~(1u << static_cast<unsigned>(t)));
  }
  constexpr void clear() { bits_ = 0; }
  friend constexpr bool operator==(TimerSet, TimerSet) = default;

 private:
  std::uint8_t bits_ = 0;
};

struct Context {
  Setting setting;
  Facts facts;
  Claim claim;  // the newest claim this actor read or linked; last seen when ADMIN is unreadable
  Survey survey;

  // Parameters of the called tables.
  NodeId source = NodeId::none;  // migration, settling
  NodeId target = NodeId::none;
  NodeId subject = NodeId::none;  // shutdown, and the node that a verdict is about
  NodeId act_node = NodeId::none;
  Verb act_verb = Verb::create;

  // The verdict that Judged rows test, as the number of the current table's own enumeration.
  std::uint8_t move = 0;
  Result result = Result::failed;
  Reason reason = Reason::none;
  std::uint8_t plugin = 0;

  std::uint8_t looks = 0;     // how often this method looked again (bounded)
  std::uint8_t refusals = 0;  // stop: how often it has tried to refuse
  TimerSet expired;           // timers that ran out since they were armed
  NodeSet unretired;          // definitions that could not be retired
  NodeSet cleared;            // nodes whose leftover copy was destroyed, or could not be
  NodeSet unsaved;            // ... because nothing is exported
  NodeSet suspects;           // start: claims that it replaced named them, or it saw a copy there
  FindingSet findings;
  ElsewhereTold elsewhere;  // stop: what was told of the other members, once it was asked
  ExportOutcome exported = ExportOutcome::failed;  // of the definition on `subject`
  bool admin_readable = false;
  bool migration_spent = false;
  bool settle_spent = false;
  bool elsewhere_asked = false;
  bool source_died = false;  // migration: the guest was seen dead on the source while it was copied
  bool source_ran_on = false;   // settling: it was seen executing, so that its copy is stale
  bool just_copied = false;     // settling: the copy that this method made has ended well, just now
  bool resumed_first = false;   // ... and was resumed before its claim
  bool suspended = false;       // stop, hand-over: it was found paused, and migrates as it is
  bool waits_for_disk = false;  // probe: an I/O error has paused it
  bool outpaced = false;        // migration: the guest outpaced the first copy
  bool post_copy = false;       // ... and this is the second one
  bool has_linked = false;      // start: a claim of its own, or ADMIN takes none
  bool asked_twice = false;     // start: the hypervisor of this node, which gave no answer
  bool shutdown_begun = false;  // stop: of the copy here
  // a destroy, resume, retire or release was tried since the last look
  bool tried = false;
  bool export_spent = false;     // reconcile, start: exported in this run
  bool request_pending = false;  // shutdown: a graceful request has not returned yet

  Next next = Next::wait;
  Table callee = Table::act;
  Return returned = Return::ok;

  friend constexpr bool operator==(const Context&, const Context&) = default;
};

struct Frame {
  Table table = Table::probe;
  std::uint8_t state = 0;
  friend constexpr bool operator==(const Frame&, const Frame&) = default;
};

struct Machine {
  // The deepest chain: stop, migration, settling, act.
  static constexpr std::size_t max_depth = 4;

  Context context;
  std::array<Frame, max_depth> frames{};
  std::uint8_t depth = 0;  // frames in use; 0: finished
  constexpr bool finished() const { return depth == 0; }
  constexpr const Frame& top() const { return frames[depth - 1]; }

  friend constexpr bool operator==(const Machine&, const Machine&) = default;
};
static_assert(std::is_trivially_copyable_v<Machine>);

}  // namespace xvm
