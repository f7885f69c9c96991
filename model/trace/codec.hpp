// One entry as one line of JSON text, and back.
//
//   std::string line = print_line(entry);        // without the line end
//   Checked<Entry> back = parse_line(line);      // back == entry
//
// Empty texts and a missing method are left out of the line. Text that is not UTF-8 is written with
// U+FFFD in place of the bad bytes: a trace line is always valid JSON.
#pragma once

#include "model/json/codec.hpp"
#include "model/machine/action.hpp"
#include "model/text/checked.hpp"
#include "model/trace/entry.hpp"

#include <string>
#include <string_view>

namespace xvm::json {

// Events and actions of the machines as JSON, both directions (shapes.hpp lists the fields).
//
//   dump(Event{Begin{}}) == R"({"kind":"begin"})"
template <>
struct Codec<Event> {
  static void encode(Out& out, const Event& event);
  static bool decode(const In& in, Event& event, Decoding& how);
};

template <>
struct Codec<Action> {
  static void encode(Out& out, const Action& action);
  static bool decode(const In& in, Action& action, Decoding& how);
};

}  // namespace xvm::json

namespace xvm::trace {

std::string print_line(const Entry& entry);

// Unknown keys are passed over; an unknown kind, a missing key or a wrong type is an error that
// names the path. A Header of a newer format is Fault::newer_format.
Checked<Entry> parse_line(std::string_view line);

}  // namespace xvm::trace
