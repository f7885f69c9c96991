// Makes the log and the trace of one method from what the driver tells. Each decision is a sentence
// (log_sentences.hpp). With debug on, every step is logged with the state of the tables, and the
// trace is written as NDJSON (model/trace), which can be fed back through them.
//
//   MethodRecorder recorder(log, names, {.node = "n1", .resource = "web-rs"}, trace_writer);
#pragma once

#include "agent/guest/driver/job.hpp"
#include "agent/guest/driver/log.hpp"
#include "model/machine/context.hpp"
#include "model/records/claim_record.hpp"
#include "model/text/foreign_text.hpp"
#include "model/trace/trace.hpp"

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// What a method saw and did, in few lines that are kept after it: how it began and how it ended; a
// stop that waited for an hour is no longer than another.
//
//   MethodStory story;
//   story.tell("n1: running -> success: healthy (n1)");
//   keep(story.lines());
class MethodStory {
 public:
  static constexpr std::size_t first_kept = 12;
  static constexpr std::size_t last_kept = 20;
  static constexpr std::size_t longest = 600;  // bytes of a line: QEMU names its whole option first

  void tell(std::string_view line) {
    std::string text = text::shortened(text::one_line(line), longest);
    if (text == latest_) return;
    latest_ = text;
    if (first_.size() < first_kept) {
      first_.push_back(std::move(text));
      return;
    }
    last_.push_back(std::move(text));
    if (last_.size() <= last_kept) return;
    last_.pop_front();
    ++left_out_;
  }

  std::vector<std::string> lines() const {
    std::vector<std::string> all = first_;
    if (left_out_ > 0) all.push_back("... (" + std::to_string(left_out_) + " more) ...");
    all.insert(all.end(), last_.begin(), last_.end());
    return all;
  }

 private:
  std::vector<std::string> first_;
  std::deque<std::string> last_;
  std::string latest_;
  std::size_t left_out_ = 0;
};

// How long a move took, and how long the guest stood still meanwhile, as the method itself saw it:
// from the first look that found it paused at its source until it was resumed at the target. The
// hypervisor's own figure leaves out the commit.
//
//   times.feed(at_us, event, actions);      // each step of the method
//   if (const std::optional<Move> move = times.move()) tell(move->took_ms, move->paused_ms);
struct Move {
  std::uint64_t took_ms = 0;
  std::optional<std::uint64_t> paused_ms{};  // none: nobody saw when the pause began
  friend bool operator==(const Move&, const Move&) = default;
};

class MoveTimes {
 public:
  void feed(std::int64_t at_us, const Event& event, const Outbox& actions) {
    const auto* seen = std::get_if<Observed>(&event);
    const bool is_pause =
        seen != nullptr && seen->node == source_ && is_paused_copy(classify(seen->seen));
    if (began_us_ && !ended_us_ && !paused_us_ && is_pause) paused_us_ = at_us;
    const auto* acted = std::get_if<Acted>(&event);
    const bool is_end = acted != nullptr && acted->verb == Verb::resume && acted->node == target_ &&
                        acted->outcome == CallOutcome::ok;
    if (began_us_ && is_end) ended_us_ = at_us;
    for (const Action& action : actions) {
      const auto* copy = std::get_if<StartMigration>(&action);
      if (copy == nullptr) continue;
      *this = {};
      began_us_ = at_us;
      source_ = copy->source;
      target_ = copy->target;
    }
  }

  // None: the guest did not move, or not yet.
  std::optional<Move> move() const {
    if (!ended_us_) return std::nullopt;
    Move move{.took_ms = ms(*ended_us_ - *began_us_)};
    if (paused_us_) move.paused_ms = ms(*ended_us_ - *paused_us_);
    return move;
  }

 private:
  static std::uint64_t ms(std::int64_t us) { return static_cast<std::uint64_t>(us) / 1000; }

  NodeId source_ = NodeId::none;
  NodeId target_ = NodeId::none;
  std::optional<std::int64_t> began_us_;
  std::optional<std::int64_t> paused_us_;
  std::optional<std::int64_t> ended_us_;
};

// Whether a method has destroyed a guest that was alive, and why. A copy that has crashed, or that
// a migration has left, loses nothing by that.
class PowerCut {
 public:
  void feed(std::int64_t at_us, const Event& event, const Outbox& actions);
  // Empty: it has not.
  const std::string& why() const { return why_; }

 private:
  std::array<Observation, max_nodes> seen_{};
  std::optional<std::int64_t> asked_us_;
  std::string why_;
};

// What others said when they refused or gave no answer: libvirt's sentence, the file system's
// error, who holds a lock. A verdict of the tables is a bounded word; this is why.
//
//   refusals.note(Acted{Verb::create, n1, CallOutcome::refused}, "libvirt 1/10: ... \"write\"
//   lock"); refusals.behind({Result::failed, Reason::not_executing, n1}) == "libvirt 1/10: ...
//   lock"
class Refusals {
 public:
  // Each answer; one without words takes back what the same question brought before.
  void note(const Event& event, std::string_view words);

  // One line of UTF-8; empty: nobody said anything about this.
  std::string behind(const Finish& finish) const;

 private:
  struct Said {
    std::size_t turn = 0;  // 0: nothing was said
    std::string words;
  };
  enum class Topic : std::uint8_t {
    claim_read,
    claim_linked,
    exported,
    observed,
    defined,
    created,
    acted,
    moved,
    elsewhere,
    idle,
    plugin,
    inspected,
    resumed,
    stop_refused,
    other,
  };
  static constexpr std::size_t topics = static_cast<std::size_t>(Topic::other) + 1;

  struct Place {
    Topic topic;
    NodeId node;
  };
  static Place place_of(const Event& event);
  const Said& at(Topic topic, NodeId node) const;
  const Said& newest(Topic topic) const;

  std::array<std::array<Said, max_nodes + 1>, topics> said_;  // the last place: no node
  std::size_t turn_ = 0;
};

struct Identity {
  std::string node;
  std::string domain;
  std::string resource;
};

class MethodRecorder final : public Recorder {
 public:
  // `trace` may be null: no debug.
  MethodRecorder(Log& log, trace::NodeNames names, Identity identity, trace::Writer* trace);

  void begun(const Setting& setting) override;
  void stepped(std::int64_t at_us, const Machine& before, const Event& event, Taken taken,
               const Outbox& actions, const Machine& after) override;
  void detail(std::string_view what, std::string_view text) override;
  void answered(const Event& event, std::string_view words) override;
  void gave_up(std::string_view what, std::int64_t bound_ms) override;
  void late(std::int64_t at_us, std::string_view what, const Answer& answer) override;

  const MethodStory& story() const { return story_; }
  // The others' own words behind this end; empty: there are none.
  std::string because(const Finish& finish) const { return refusals_.behind(finish); }
  std::optional<Move> move() const { return move_times_.move(); }
  const std::string& power_cut() const { return power_cut_.why(); }
  // What this node's hypervisor said last.
  const Observation& seen_here() const { return seen_here_; }

 private:
  void write(std::int64_t at_us, trace::Payload payload);

  Log& log_;
  trace::NodeNames names_;
  Identity identity_;
  trace::Writer* trace_;
  std::optional<Method> method_;
  NodeId self_ = NodeId::none;
  Observation seen_here_;
  std::uint64_t sequence_ = 0;
  MethodStory story_;
  Refusals refusals_;
  MoveTimes move_times_;
  PowerCut power_cut_;
  std::map<std::string, std::string> last_details_;  // by call
};

}  // namespace xvm::agent
