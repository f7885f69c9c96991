// One function per table, compiled apart because Boost.MSM's back-end is expensive to compile.
#pragma once

#include "model/machine/step.hpp"

#include <variant>

namespace xvm {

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
