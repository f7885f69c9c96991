// The trace that everything writes which steps a machine: its entries, their lines of JSON, and
// their words for people.
#pragma once

#include "model/machine/context.hpp"
#include "model/machine/step.hpp"
#include "model/text/foreign_text.hpp"
#include "model/text/json.hpp"
#include "model/vocabulary/method.hpp"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <istream>
#include <map>
#include <optional>
#include <ostream>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace xvm::trace {

// --- entry ---------------------------------------------------------------------------------------

// One line of the trace that production, simulator, explorer and labs write
// (docs/developers/views.md). Everything else (columns, timelines, diagrams) is a converter of
// these lines.
//
//   Entry e{.at_us = 1500, .sequence = 3, .node = "n1", .domain = "web", .resource = "web-rs",
//           .method = Method::start, .payload = Step{event, actions, "Begun", "Surveying"}};
//   writer.write(e);
//
// A trace begins with a Header; a file that several method calls append to has one for each. A
// MethodCall comes before the first Step of each method call: with its Setting and the Events, the
// tables can be run again and must give the recorded Actions.

// The format that this version writes. It grows when an old reader would misread the new text;
// additional keys do not count, for readers pass over keys they do not know.
inline constexpr std::uint32_t current_format = 1;

struct Header {
  std::uint32_t format = current_format;
  std::string program{};  // "xvm", "xvm-sim", ...
  std::string version{};  // of the program
  std::string engine{};   // "gds", "pacemaker", or what stands in for one: "explorer"
  std::string started{};  // wall time as text; for people only, nothing is computed from it

  friend bool operator==(const Header&, const Header&) = default;
};

struct MethodCall {
  Setting setting;

  friend bool operator==(const MethodCall&, const MethodCall&) = default;
};

struct Step {
  Event event;
  std::vector<Action> actions;
  std::string before;  // state names of the method's table
  std::string after;

  friend bool operator==(const Step&, const Step&) = default;
};

enum class Level : std::uint8_t { debug, info, notice, warning, error };

struct Note {
  Level level = Level::info;
  std::string text;

  friend bool operator==(const Note&, const Note&) = default;
};

// An abandoned call ended after all (R14): logged, never fed to a machine.
struct Late {
  std::string call;  // "destroy n2"
  CallOutcome outcome = CallOutcome::unknown;
  std::string text;  // what the callee said

  friend bool operator==(const Late&, const Late&) = default;
};

// Something that happened in the world, not in a machine: "node-crashed", "link-cut", "guest-hung".
struct Fact {
  std::string name;
  std::map<std::string, std::string> fields;

  friend bool operator==(const Fact&, const Fact&) = default;
};

using Payload = std::variant<Header, MethodCall, Step, Note, Late, Fact>;

struct Entry {
  std::uint64_t at_us = 0;     // microseconds since the method call or the run began
  std::uint64_t sequence = 0;  // the caller counts; a gap shows that lines were lost
  std::string node{};          // name, or position as text; empty: the whole cluster
  std::string domain{};
  std::string resource{};
  std::optional<Method> method{};
  Payload payload{};

  friend bool operator==(const Entry&, const Entry&) = default;
};

}  // namespace xvm::trace

namespace xvm::json {

// --- codec ---------------------------------------------------------------------------------------

// One entry as one line of JSON text, and back.
//
//   std::string line = print_line(entry);        // without the line end
//   Checked<Entry> back = parse_line(line);      // back == entry
//
// Empty texts and a missing method are left out of the line. Text that is not UTF-8 is written with
// U+FFFD in place of the bad bytes: a trace line is always valid JSON.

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

// --- reader --------------------------------------------------------------------------------------

// Reads a trace line by line. Whatever the text holds, each line ends in an entry or in one error;
// after an error the next line is read as usual.
//
//   Reader reader(stream);
//   for (;;) {
//     ReadResult result = reader.next();
//     if (std::holds_alternative<EndOfTrace>(result)) break;
//     if (const auto* error = std::get_if<ReadError>(&result)) complain(error->text());
//     else use(std::get<Entry>(result));
//   }

// Writes entries, one line each, to a stream or to a function that the caller gives. One thread at
// a time. Nothing is kept between lines: what write() accepted is with the sink when it returns (a
// stream may still buffer it).
//
//   Writer writer(stream);                                   // or Writer([fd](std::string_view l)
//   {...}) writer.write(entry); if (writer.lost() != 0) ...                              // a trace
//   must never stop a method
class Writer {
 public:
  // Gets one whole line with its line end. False or an exception: the line is lost, perhaps after a
  // part of it was written.
  using Sink = std::function<bool(std::string_view line)>;

  explicit Writer(Sink sink) : sink_(std::move(sink)) {}
  explicit Writer(std::ostream& stream);  // which must outlive the writer

  // False: the sink is full, gone or threw; the entry is lost. Never throws. After a loss the next
  // line begins with a line end, so that a torn line does not take its successor with it.
  bool write(const Entry& entry) noexcept;

  // How many entries were lost so far.
  std::uint64_t lost() const { return lost_; }

 private:
  Sink sink_;
  std::uint64_t lost_ = 0;
  bool torn_ = false;
};

enum class Unread : std::uint8_t {
  wrong,     // this line holds nothing that can be used
  torn,      // nor does this one: it is the last and has no end, for its writer was ended
  headless,  // nothing is wrong with this first line, but that a header should stand before it
};

struct ReadError {
  std::size_t line = 0;  // 1-based
  Problem problem;       // column 0: not known
  Unread why = Unread::wrong;

  // "line 7, column 12: ...", one line.
  std::string text() const;
};

struct EndOfTrace {};

using ReadResult = std::variant<Entry, ReadError, EndOfTrace>;

class Reader {
 public:
  // Longer lines are passed over and reported; the largest step is a few kilobytes.
  static constexpr std::size_t default_max_line_bytes = 4u << 20;

  // The stream must outlive the reader.
  explicit Reader(std::istream& stream, std::size_t max_line_bytes = default_max_line_bytes)
      : stream_(stream), max_line_bytes_(max_line_bytes) {}

  // Never throws. Blank lines are passed over. The first entry must be a header (it is reported
  // once when it is not; the lines are read all the same, so that a part of a trace can be viewed).
  ReadResult next() noexcept;

  // Of what next() returned, 1-based.
  std::size_t line() const { return line_; }

 private:
  enum class Line : std::uint8_t { whole, cut_off, too_long, none };

  ReadResult read_next();
  ReadResult read_entry(Line kind);
  Line read_line();
  ReadError error(std::string text, Unread why = Unread::wrong) const;

  std::istream& stream_;
  std::size_t max_line_bytes_;
  std::string text_;
  std::size_t line_ = 0;
  bool header_seen_ = false;
  bool failed_ = false;
  std::optional<Entry> held_;  // the first entry, after the report that it is no header
};

// --- step text -----------------------------------------------------------------------------------

// Events and actions as short text for people: what was observed, what follows, why.
//
//   text_of(Observed{n1, running}, names) == "n1: running, defined"
//   text_of(LinkClaim{held}, names)       == "claim epoch 4: held by n1"

using NodeNames = std::vector<std::string>;

std::string text_of(const Observation& seen);
std::string text_of(const Claim& claim, const NodeNames& names);
std::string text_of(const Event& event, const NodeNames& names);
std::string text_of(const Action& action, const NodeNames& names);
std::string text_of(const Finish& finish, const NodeNames& names);

// "stop/shutdown.Graceful": the chain of tables and the state of the innermost.
std::string place_of(const Machine& machine);

}  // namespace xvm::trace
