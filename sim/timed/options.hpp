// Everything that one run draws from its seed before it begins, swarm style: which kinds of fault
// strike and how often, how slow each part of the cluster is, and what the groups look like.
//
//   const RunOptions o = draw_options(seed, {.nodes = 5, .domains = 8});
//   o.mean_s[index(Fault::host_crash)]       // 0: never in this run
#pragma once

#include "model/machine/dice.hpp"
#include "model/methods/time_plan.hpp"
#include "model/storage/admin_lease.hpp"
#include "model/vocabulary/claim.hpp"
#include "sim/world/choice.hpp"
#include "sim/world/formation.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>

namespace xvm::sim {

inline constexpr std::size_t fault_kinds = enum_count<Fault>;

// How slow each part of the cluster is.
struct Pace {
  bool stragglers = false;      // abandoned calls (R14) may land many seconds later
  std::uint8_t slow_calls = 1;  // factors
  std::uint8_t slow_guests = 1;
  std::uint8_t slow_copies = 1;
  std::uint8_t slow_repairs = 1;
};

// The cluster of a seed. The first two have no service.
enum class Setup : std::uint8_t {
  gds,
  pacemaker,
  protect,
  varied,
  typical,
  jobs,
  health,
  placement
};

// Where nobody names one: half of all seeds run what `xvm protect` sets up.
constexpr Setup usual_setup(std::uint64_t seed) {
  return std::array{Setup::protect, Setup::jobs, Setup::varied, Setup::gds}[seed % 4];
}

// The options of xvm-sim that choose it.
std::string words_for(Setup setup);

struct RunOptions : Pace {
  std::uint64_t seed = 0;
  Setup setup = Setup::gds;
  Formation formation{};
  std::array<std::uint32_t, fault_kinds> mean_s{};  // between two faults of a kind; 0: none
  std::uint32_t storm_s = 3600;                     // faults strike for so long
  std::uint32_t calm_s = 9000;  // then everything is repaired, and there is so much time to settle
  bool eager = false;           // faults wait until a start, stop or migration is under way
  // What is broken is repaired after a while; false: a scenario's deeds alone repair it.
  bool repairs_itself = true;
};

// No fault at all; the shape of the cluster is drawn all the same.
RunOptions draw_quiet(std::uint64_t seed, ClusterSize size = {});

// A random subset of the fault kinds, with random rates.
RunOptions draw_options(std::uint64_t seed, ClusterSize size = {});

// One kind of fault alone; commands of administrators beside it keep the domains moving.
RunOptions draw_one_fault(std::uint64_t seed, Fault fault, ClusterSize size = {});

// The same under Pacemaker. Its own options are drawn from the seed too.
RunOptions under_pacemaker(RunOptions options);

// The same in that cluster. Setup::protect is exactly what `xvm protect` sets up, with the seed's
// guests, latencies and faults. Setup::varied has the service beside other settings.
RunOptions with_setup(RunOptions options, Setup setup);

// In one line, for people; domains that differ from the first add a line each.
std::string text_of(const RunOptions& options);

// How long each thing takes on the virtual clock, drawn from the run's dice.
//
//   Latency latency(options, ~seed);
//   const std::int64_t at_us = now_us + latency.of_turn(turn, phase);

// S6 on the virtual clock: a method comes to its verdict within its budget, and nobody takes a
// guest down that he saw executing before its graceful phase is over. Where the settling table or
// the claim (R4) demand a destroy there is no graceful phase.
//
//   MethodTimes times(now_us, budget_ms);
//   times.shutdown_begins(now_us);
//   times.may_destroy(NodeId{0}, now_us)        // from 70 % of what was left on
class MethodTimes {
 public:
  MethodTimes() = default;
  MethodTimes(std::int64_t began_us, std::int64_t budget_ms)
      : began_us_(began_us), budget_ms_(budget_ms) {}

  // Its graceful phase is 70 % of what is left.
  void shutdown_begins(std::int64_t now_us) {
    const ShutdownPhases phases = shutdown_phases(budget_ms_, (now_us - began_us_) / 1000);
    graceful_end_us_ = began_us_ + phases.graceful_end_ms * 1000;
  }
  // The guest has really been hung for as long as its heartbeat allows: it needs no more time.
  void guest_hangs(std::int64_t now_us) { graceful_end_us_ = now_us; }
  // What the method's last look found there.
  void looked(NodeId n, bool executes) {
    saw_executing_ = executes ? saw_executing_.with(n) : saw_executing_.without(n);
  }
  // Never, unless the guest was asked to shut down before.
  bool may_destroy(NodeId n, std::int64_t now_us) const {
    return !saw_executing_.contains(n) || now_us >= graceful_end_us_;
  }

  // The host stood still meanwhile: nobody can keep a deadline there.
  void stood_still() { excused_ = true; }
  bool is_excused() const { return excused_; }

 private:
  std::int64_t began_us_ = 0;
  std::int64_t budget_ms_ = 0;
  std::int64_t graceful_end_us_ = std::numeric_limits<std::int64_t>::max();
  NodeSet saw_executing_{};
  bool excused_ = false;
};

// When the timers of a method run out and how long its calls may take, in microseconds on the
// virtual clock: production's own plan (model/methods/time_plan.hpp) over the same budget.
//
//   MethodClock clock(now_us, {.budget_ms = 600'000, .migrates = true});
//   clock.deadline_us(Timer::graceful, now_us)
class MethodClock {
 public:
  // Bounds of calls are whole from such a budget on; a probe has few calls (agent/guest/control).
  static constexpr std::int64_t usual_whole_from_ms = 100'000;
  static constexpr std::int64_t probe_whole_from_ms = 30'000;

  MethodClock() = default;
  MethodClock(std::int64_t began_us, const TimeSettings& times,
              std::int64_t whole_from_ms = usual_whole_from_ms)
      : began_us_(began_us),
        budget_ms_(times.budget_ms),
        whole_from_ms_(whole_from_ms),
        plan_(times) {}

  std::int64_t deadline_us(Timer timer, std::int64_t now_us) {
    return std::max(now_us, began_us_ + plan_.deadline_ms(timer, spent_ms(now_us)) * 1000);
  }
  // The memory of a simulated guest is there at once: a create takes no longer than other acts.
  CallBounds bounds() const {
    CallBounds bounds = call_bounds(budget_ms_, 0, whole_from_ms_);
    bounds.create_ms = bounds.act_ms;
    return bounds;
  }
  // 0: it must not be begun any more.
  std::int64_t call_us(std::int64_t bound_ms, std::int64_t now_us) const {
    return plan_.call_ms(bound_ms, spent_ms(now_us)) * 1000;
  }
  std::int64_t until_abort_ms(std::int64_t now_us) const {
    return plan_.migration().abort_at_ms - spent_ms(now_us);
  }
  std::optional<std::int64_t> after_failed_resume_us(std::int64_t now_us) {
    const auto end_ms = plan_.after_failed_resume(spent_ms(now_us));
    return end_ms ? std::optional(began_us_ + *end_ms * 1000) : std::nullopt;
  }
  // Of a start.
  std::int64_t admin_timeout_us(Engine engine) const {
    return began_us_ + storage::admin_timeout_ms(engine, Method::start, budget_ms_) * 1000;
  }
  // Whatever hangs, the method has its verdict by then.
  std::int64_t end_us() const { return began_us_ + plan_.loop_end_ms() * 1000; }

 private:
  std::int64_t spent_ms(std::int64_t now_us) const { return (now_us - began_us_) / 1000; }

  std::int64_t began_us_ = 0;
  std::int64_t budget_ms_ = 0;
  std::int64_t whole_from_ms_ = usual_whole_from_ms;
  TimePlan plan_{TimeSettings{}};
};

inline constexpr std::int64_t ms = 1'000;
inline constexpr std::int64_t second = 1'000'000;

class Latency {
 public:
  Latency(const Pace& pace, std::uint64_t seed) : o_(pace), dice_(seed) {}

  Dice& dice() { return dice_; }
  // Short ones are more frequent than long ones.
  std::int64_t between(std::int64_t low_us, std::int64_t high_us) {
    const auto span = static_cast<std::uint64_t>(high_us - low_us) + 1;
    const std::uint64_t one = dice_.roll() % span;
    const std::uint64_t other = dice_.roll() % span;
    return low_us + static_cast<std::int64_t>(std::min(one, other));
  }

  std::int64_t of_call(Asked asked, std::uint8_t detail, bool far);
  std::int64_t of_answer(bool far) { return between(200, far ? 20 * ms : 2 * ms) * o_.slow_calls; }
  std::int64_t of_guest(fakes::Ask ask);
  std::int64_t of_turn(fakes::Turn turn, fakes::Phase phase);
  std::int64_t of_late();
  std::int64_t of_repair(Kind kind);

 private:
  Pace o_;
  Dice dice_;
};

}  // namespace xvm::sim
