// Feeds a whole trace through the tables (docs/developers/views.md): each recorded step must be one
// that the model makes, with the recorded actions and states. Several processes may have written
// one file, line by line in any mixture. Whatever the bytes are, it ends, never throws for them,
// and says at most one line about each line of the file (and the event with both outcomes below a
// refusal).
//
//   std::ifstream file("trace.ndjson");
//   const Retraced r = retrace(file);
//   if (r.refusal) complain(r.refusal->text("trace.ndjson"));
//
// A step is attributed to its call by node, domain, resource and method, then by sequence and time.
// Where two calls fit (two probes at once), both readings are followed until one of them fails.
#pragma once

#include "model/machine/context.hpp"
#include "model/trace/trace.hpp"
#include "model/vocabulary/method.hpp"
#include "sim/scenario/parse.hpp"

#include <cstdint>
#include <iosfwd>
#include <optional>
#include <string>
#include <vector>

namespace xvm::sim {

// --- retraced call -------------------------------------------------------------------------------

// One recorded method call beside the machine that should have made it: each recorded event is told
// to the machine, and actions and states must be those of the record. A copy is a snapshot.
//
//   RetracedCall call(line, entry, setting);
//   if (auto refusal = call.take(line, entry, step)) complain(refusal->text("web.ndjson"));

// What a trace says is checked before a machine is told: a machine may rely on what its executors
// promise (claims as model/records lets them pass, a node that is in its own list). An empty text:
// nothing is wrong.
//
//   fault_of(setting)         == "setting.self: node 3 is not in setting.nodes"
//   fault_of(event, setting)  == "claim.owner: node 9 is not in setting.nodes"
std::string fault_of(const Setting& setting);
std::string fault_of(const Event& event, const Setting& setting);

// What a method has asked for and what it may be told therefore: one answer for each request,
// timers while they are armed, observations while a node is watched. That is what the ports
// promise, whoever executes (model/ports).
//
//   OpenRequests open;                    // only Begin is allowed
//   open.hears(Begin{});  open.note_requests(out);
//   open.allows(FactsRead{})              // true, if out held ReadFacts
class OpenRequests {
 public:
  bool allows(const Event& event) const;
  // An allowed event was told: what it answers is open no more.
  void hears(const Event& event);
  // What the step asked for then.
  void note_requests(const Outbox& out);

  friend bool operator==(const OpenRequests&, const OpenRequests&) = default;

 private:
  void note_requests(const Action& action);
  std::size_t answered_by(const Event& event) const;  // requests_.size(): none
  bool is_watched(const Event& event) const;

  std::vector<Action> requests_;
  TimerSet armed_;
  NodeSet watched_;
  bool begun_ = false;
};

// A recorded step that the model would not have made.
struct Refusal {
  std::size_t line = 0;       // 1-based, of the file
  std::size_t call_line = 0;  // where the call began; 0: nowhere
  std::string step;           // "start of web-rs (domain web) on n1, step 7"
  std::string why;            // one line
  // As JSON; empty when the step was not compared.
  std::string event{};
  std::string recorded{};
  std::string expected{};

  // "FILE:LINE: ..." and, below it, the event and both outcomes.
  std::string text(const std::string& file) const;
};

// Who steps: "start of web-rs (domain web) on n1, step 7".
std::string name_of(const trace::Entry& entry);

class RetracedCall {
 public:
  // The setting is plausible. `counts_alone`: the sequence counts this call's own entries, so that
  // a gap shows a lost line.
  RetracedCall(std::size_t line, const trace::Entry& entry, const Setting& setting,
               bool counts_alone);

  bool is_over() const { return machine_.finished(); }
  // By sequence and time, the entry may be the next one of this call.
  bool may_continue(const trace::Entry& entry) const;
  bool is_next(const trace::Entry& entry) const { return entry.sequence == sequence_ + 1; }
  bool counts_alone() const { return counts_alone_; }

  // Nothing: the model made the same step. After a refusal the call is what it was.
  std::optional<Refusal> take(std::size_t line, const trace::Entry& entry, const trace::Step& step);
  // An entry that steps nothing.
  void pass(const trace::Entry& entry);

  // Whatever comes is the same for both, but where they began.
  friend bool operator==(const RetracedCall& a, const RetracedCall& b) {
    return a.machine_ == b.machine_ && a.open_ == b.open_ && a.at_us_ == b.at_us_ &&
           a.sequence_ == b.sequence_ && a.counts_alone_ == b.counts_alone_;
  }

 private:
  std::string gap_before(const trace::Entry& entry) const;

  Machine machine_;
  OpenRequests open_;
  std::size_t line_;
  std::uint64_t at_us_;
  std::uint64_t sequence_;
  bool counts_alone_;
};

// --- retrace -------------------------------------------------------------------------------------

// The calls of one method of one resource on one node that a trace began and did not end. Hardly
// ever more than one; where an entry fits several, each possibility is followed.
//
//   calls.begin(RetracedCall(...));
//   if (auto refusal = calls.take(line, entry, step)) ...
class OpenCalls {
 public:
  // More possibilities than these are not followed; a false refusal would need so many calls that
  // run at once and have done all the same in the same moments.
  static constexpr std::size_t most_readings = 32;

  // A call of a writer that counts all its calls together ends the one before: it was killed.
  void begin(const RetracedCall& call);

  std::optional<Refusal> take(std::size_t line, const trace::Entry& entry, const trace::Step& step);
  // An entry of whichever call it is, that steps nothing.
  void pass(const trace::Entry& entry);

  bool any() const { return !readings_.front().empty(); }
  bool ended() const { return ended_; }  // the last take() was the end of a call

 private:
  using Reading = std::vector<RetracedCall>;

  std::optional<Refusal> take(const Reading& reading, std::size_t line, const trace::Entry& entry,
                              const trace::Step& step);
  void keep(Reading reading);

  std::vector<Reading> readings_{1};
  std::vector<Reading> next_{};
  bool ended_ = false;
};

struct Remark {
  std::size_t line = 0;
  std::string text;  // one line
};

struct Retraced {
  std::optional<Refusal> refusal;  // the first; reading ended there
  std::vector<Remark> unread;      // lines that cannot be understood: what they held is not checked
  std::vector<Remark> notes;       // of no harm: a torn last line, a part of a trace
  std::uint64_t lines_unread = 0;  // of which `unread` holds the first ones
  std::uint64_t calls = 0;
  std::uint64_t finished = 0;  // of these; the others were killed or still ran
  std::uint64_t steps = 0;

  // Every line was read and every step is the model's.
  bool ok() const { return !refusal && lines_unread == 0 && calls != 0; }
};

Retraced retrace(std::istream& trace);

// What people see, and the exit code: 0 the model makes every step, 1 it does not, 2 the file is no
// whole trace.
struct RetraceReport {
  std::string text;
  int exit_code = 0;
};
RetraceReport report_of(const Retraced& retraced, const std::string& file);
RetraceReport retrace_file(const std::string& path);
RetraceReport retrace_file(InputFile& file);

// Of one file: half a year of a node with debug left on.
inline constexpr std::uint64_t most_trace_bytes = std::uint64_t{1} << 30;

}  // namespace xvm::sim
