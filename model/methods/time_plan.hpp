// When the named timers of a method run out, and how long its calls may take, in milliseconds since
// the method's real start on a monotonic clock (R11). Production and the simulator keep the same
// times. A TimePlan has one owner.
//
//   TimePlan plan({.budget_ms = 600'000});
//   plan.deadline_ms(Timer::graceful, 0) == 420'000
//   scaled_bound_ms(10'000, /*budget_ms=*/20'000) == 2'000
#pragma once

#include "model/vocabulary/method.hpp"

#include <cstdint>
#include <limits>
#include <optional>

namespace xvm {

// R11, how the time of a stop is split. All values are milliseconds since the method's real start,
// on a monotonic clock.
//
//   stop_budget_ms(600'000, /*through_sunw_gds=*/false) == 600'000
//   shutdown_phases(600'000, 0) == {.graceful_end_ms = 420'000, .immediate_end_ms = 570'000}
//
// The 2008 design (section 5) says 70/25/5 % of 600 s is "450 and 150": it is 420, 150 and 30.

// B. SUNW.gds kills the stop command after 80 % of Stop_timeout.
std::int64_t stop_budget_ms(std::int64_t stop_timeout_ms, bool through_sunw_gds);

struct ShutdownPhases {
  std::int64_t graceful_end_ms;
  std::int64_t immediate_end_ms;
  friend bool operator==(const ShutdownPhases&, const ShutdownPhases&) = default;
};

struct MigrationPhases {
  std::int64_t abort_at_ms;
  std::int64_t settled_by_ms;
  friend bool operator==(const MigrationPhases&, const MigrationPhases&) = default;
};

// 70 % graceful, 25 % immediate, 5 % reserve of what is left of B at `begun_ms`. Values beyond B,
// and negative ones, count as B and 0: the phases are never negative and never end after B.
ShutdownPhases shutdown_phases(std::int64_t budget_ms, std::int64_t begun_ms);

// When to ask whether a graceful phase that begins now is in vain. The method waits for the answer,
// so a phase that is hardly longer than `after_ms` just runs out.
constexpr std::optional<std::int64_t> early_question_ms(std::int64_t now_ms, std::int64_t end_ms,
                                                        std::int64_t after_ms) {
  return now_ms + 3 * after_ms < end_ms ? std::optional(now_ms + after_ms) : std::nullopt;
}

// A stop keeps half of B for the shutdown: 45 % and 50 %. No shutdown follows in migrate_to, which
// keeps only this reserve, to settle the migration and hold the guest.
inline constexpr std::int64_t migrate_to_reserve_ms = 60'000;
MigrationPhases migration_phases(std::int64_t budget_ms, bool is_migrate_to = false);

struct TimeSettings {
  std::int64_t budget_ms = 600'000;  // B
  std::int64_t repeat_ms = 2'000;    // graceful request again; next destroy (at most 5 % of B)
  std::int64_t settle_poll_ms = 250;
  // The state of a watched domain is asked for although no event came: a daemon that was restarted
  // loses events.
  std::int64_t audit_ms = 1'000;
  bool migrates = false;  // a stop or hand-over that may migrate
  bool is_migrate_to = false;
  // The longest that a guest is waited for before it is destroyed; the phases of B may give less.
  std::int64_t graceful_ms = std::numeric_limits<std::int64_t>::max();
};

// B ends with a kill by the framework: what is not logged by then was never said. So the calls end
// before it, and the loop a little later, whatever hangs. At 600 s: 598 and 599 s.
struct MethodEnd {
  std::int64_t calls_ms;  // nothing is begun any more, and nothing waited for
  std::int64_t loop_ms;   // the verdict is there; notes that are not written by now are lost
};
MethodEnd method_end(std::int64_t budget_ms);

// A bound in proportion to a short budget, so that one silent daemon cannot use it up: `usual_ms`
// from `whole_from_ms` on, less below it, but never less than a healthy answer needs.
std::int64_t scaled_bound_ms(std::int64_t usual_ms, std::int64_t budget_ms,
                             std::int64_t whole_from_ms = 100'000);

// The longest that a call begun at `now_ms` may take: it leaves 5 % of B to those that follow, and
// near the end half of what is left. 0: it must not be begun.
std::int64_t longest_call_ms(std::int64_t budget_ms, std::int64_t now_ms);

// How long each kind of call may take before it counts as unknown.
struct CallBounds {
  std::int64_t question_ms = 10'000;
  std::int64_t stranger_ms = 300;        // the first look at a node that is no member
  std::int64_t silent_stranger_ms = 50;  // ... and the next, when it did not answer
  std::int64_t act_ms = 30'000;          // a destroy of QEMU takes up to 15 s
  // Through a guest agent, libvirt waits up to 60 s for the power-off (qemuAgentShutdown).
  std::int64_t shutdown_ms = 75'000;
  // A start: its daemon may have to set aside all of the guest's memory before it answers.
  std::int64_t create_ms = 120'000;
  std::int64_t idle_wait_ms = 10'000;         // R14: how long a stop waits for calls to end
  std::int64_t migration_return_ms = 10'000;  // from the abort of a copy until its call is back
  std::int64_t stop_facts_ms = 0;   // a longer time for the cluster's answers: stop_facts_ms()
  std::int64_t plugin_ms = 28'000;  // PLUGIN_TIMEOUT, and the end of the plugin

  std::int64_t facts_ms() const {
    return question_ms > stop_facts_ms ? question_ms : stop_facts_ms;
  }

  // For a look at a node. No answer of one that is no member is needed (R3), and a node without
  // power gives none: a failover must not wait for it as for the others, and not twice.
  std::int64_t look_ms(bool member, bool was_silent) const {
    if (member) return question_ms;
    return was_silent ? silent_stranger_ms : stranger_ms;
  }
};
// Only the Resource Group Manager can tell a stop that it is a switch. Without its answer the guest
// is shut down.
constexpr std::int64_t stop_facts_ms(Engine engine, Method method, FailoverType failover,
                                     std::int64_t budget_ms) {
  const bool may_migrate = method == Method::stop && failover != FailoverType::normal;
  return engine == Engine::gds && may_migrate ? budget_ms / 10 : 0;
}
// Those of a method with this budget, of which `spent_ms` are over.
CallBounds call_bounds(std::int64_t budget_ms, std::int64_t spent_ms, std::int64_t whole_from_ms);

class TimePlan {
 public:
  explicit TimePlan(TimeSettings settings);

  // When the timer, armed at `now_ms`, runs out. Never in the past; no phase ends after the calls.
  std::int64_t deadline_ms(Timer timer, std::int64_t now_ms);

  // How long a call of that bound may take; 0: it must not be begun. A note (a call that nobody
  // waits for an answer of) may use the reserve.
  std::int64_t call_ms(std::int64_t bound_ms, std::int64_t now_ms) const;
  std::int64_t note_ms(std::int64_t bound_ms, std::int64_t now_ms) const;

  // An earlier end for Timer::settle_limit, since the guest is down meanwhile. Before each further
  // attempt, its node has answered that it is still paused.
  std::optional<std::int64_t> after_failed_resume(std::int64_t now_ms) {
    return ++failed_resumes_ == 3 ? std::optional(now_ms + 20'000) : std::nullopt;
  }

  std::int64_t loop_end_ms() const { return method_end(settings_.budget_ms).loop_ms; }
  MigrationPhases migration() const {
    return migration_phases(settings_.budget_ms, settings_.is_migrate_to);
  }
  std::int64_t audit_ms() const { return settings_.audit_ms; }

 private:
  std::int64_t phase_end_ms(Timer timer, std::int64_t now_ms);
  std::int64_t settled_by_ms(std::int64_t now_ms) const;

  TimeSettings settings_;
  std::optional<ShutdownPhases> phases_;  // of the shutdown that began last
  int failed_resumes_ = 0;
};

}  // namespace xvm
