// The one entry to the tables: step(machine, event) -> actions. Production, simulator and explorer
// call nothing else. No clock, no I/O, no globals; two threads may step two machines.
//
//   Machine m = begin_method(setting);
//   Outbox out;
//   step(m, Begin{}, out);                       // out: [ReadFacts]
//   step(m, FactsRead{facts}, out);              // the caller clears out between steps
//   if (m.finished()) ...                        // the last action was Finish
#pragma once

#include "model/machine/context.hpp"

#include <string_view>
#include <variant>

namespace xvm {

// --- step ----------------------------------------------------------------------------------------

enum class Taken : std::uint8_t {
  taken,       // a row fired
  rejected,    // rows for this event exist in this state, but every guard said no
  noted,       // a timer ran out that nobody waits for now: remembered
  impossible,  // no row: the executor answered something that was not asked
};

// A machine in the initial state of the setting's method; Begin is its first event.
Machine begin_method(const Setting& setting);

// Appends the actions of this step to out. Events after the end are impossible and change nothing.
Taken step(Machine& machine, const Event& event, Outbox& out);

// The name of a state of a table as written in the table, for traces and diagrams.
std::string_view state_name(Frame frame);

// --- feeds ---------------------------------------------------------------------------------------

// One function per table, compiled apart because Boost.MSM's back-end is expensive to compile.

// Raised by the stepper, never by an executor.
struct Called {};    // the table was called, or its method begins
struct Judged {};    // a verdict lies in context.move
struct Returned {};  // the called table is through; context.returned says how

// What a table can be fed: an event of an executor, or one raised by the stepper.
using Fed = std::variant<const Event*, Called, Judged, Returned>;

#define XVM_TABLE_FEED(name)                                                             \
  Taken feed_##name(std::uint8_t& state, Context& context, Outbox& out, const Fed& fed); \
  std::string_view name##_state_name(std::uint8_t state)

XVM_TABLE_FEED(validate);
XVM_TABLE_FEED(start);
XVM_TABLE_FEED(stop);
XVM_TABLE_FEED(probe);
XVM_TABLE_FEED(reconcile);
XVM_TABLE_FEED(shutdown);
XVM_TABLE_FEED(migration);
XVM_TABLE_FEED(settling);
XVM_TABLE_FEED(act);

#undef XVM_TABLE_FEED

}  // namespace xvm
