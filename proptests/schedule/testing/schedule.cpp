#include "proptests/schedule/testing/schedule.hpp"

#include "sim/program/simulator.hpp"
#include "sim/replay/shrink.hpp"
#include "sim/timed/run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <ostream>

namespace xvm {

// --- schedule ------------------------------------------------------------------------------------

namespace {

sim::RunOptions drawn(const Schedule& s) {
  const sim::ClusterSize size{.nodes = 3, .domains = 1 + static_cast<unsigned>(s.seed % 3)};
  const sim::RunOptions o = sim::draw_options(s.seed, size);
  return s.engine == Engine::gds ? o : sim::under_pacemaker(o);
}

// Mostly a few events, so that what follows strikes in the middle of something; now and then enough
// of them to come to rest.
std::uint16_t draw_events(Dice& dice) {
  const std::size_t most = dice.percent(95) ? 6 : 200;
  return static_cast<std::uint16_t>(1 + dice.below(most));
}

ScheduleStep draw_step(Dice& dice) {
  if (dice.percent(90)) return {.events = draw_events(dice)};
  return {0, static_cast<std::uint8_t>(dice.roll()), static_cast<std::uint8_t>(dice.roll())};
}

}  // namespace

void showValue(const std::vector<ScheduleStep>& steps, std::ostream& out) {
  const auto strikes = [](const ScheduleStep& step) { return step.events == 0; };
  out << steps.size() << " steps, of which something strikes in "
      << std::count_if(steps.begin(), steps.end(), strikes);
}

rc::Gen<std::vector<ScheduleStep>> any_steps(std::size_t least) {
  return list_of(least, 2 * least, draw_step);
}

sim::RunOptions options_of(const Schedule& s) {
  sim::RunOptions o = drawn(s);
  o.mean_s.fill(0);
  o.storm_s = 0;
  return o;
}

std::vector<sim::Fault> kinds_of(const Schedule& s) {
  const sim::RunOptions o = drawn(s);
  std::vector<sim::Fault> kinds{sim::Fault::command};
  for (std::size_t f = 0; f < sim::fault_kinds; ++f) {
    if (o.mean_s[f] != 0) kinds.push_back(static_cast<sim::Fault>(f));
  }
  return kinds;
}

std::uint64_t seed_with(std::uint64_t seed, Engine engine, std::span<const sim::Fault> kinds) {
  for (;; ++seed) {
    const std::vector<sim::Fault> drawn = kinds_of({seed, engine, {}});
    const auto is_drawn = [&](sim::Fault f) { return std::ranges::count(drawn, f) != 0; };
    if (std::ranges::all_of(kinds, is_drawn)) return seed;
  }
}

// --- perform schedule ----------------------------------------------------------------------------

namespace {

using sim::Course;

template <class W>
class Performance {
 public:
  explicit Performance(const Schedule& schedule)
      : schedule_(schedule), kinds_(kinds_of(schedule)), course_(options_of(schedule)) {}

  Course<W>& course() { return course_; }

  void go() {
    for (const ScheduleStep& step : schedule_.steps) {
      if (!course_.result().ok()) return;
      if (step.events == 0) {
        strike(step);
      } else {
        pass(step.events);
      }
    }
  }

 private:
  static constexpr std::int64_t longest_us = 600 * sim::second;  // when nothing is going on

  void pass(unsigned events) {
    const std::int64_t end_us = course_.now_us() + longest_us;
    while (events > 0 && course_.advance(end_us)) --events;
    // A scenario names a moment: nothing else may be due at this one.
    while (course_.result().ok() && course_.advance(course_.now_us())) {
    }
  }
  void strike(const ScheduleStep& step) {
    list_faults(course_.world(), kinds_[step.kind % kinds_.size()], places_);
    if (!places_.empty()) course_.happen(places_[step.place % places_.size()]);
  }

  const Schedule& schedule_;
  const std::vector<sim::Fault> kinds_;
  Course<W> course_;
  sim::FaultChoices<W::node_capacity, W::domain_capacity> places_{};
};

// Calls use(performance) under the schedule's cluster manager.
template <class Use>
auto with_performance(const Schedule& s, Use&& use) {
  if (s.engine == Engine::gds) return use(*std::make_unique<Performance<sim::World33>>(s));
  return use(*std::make_unique<Performance<sim::PacemakerWorld33>>(s));
}

// A broken invariant ends a run; calm comes after all others.
template <class W>
sim::RunResult with_calm(Performance<W>& performance) {
  performance.go();
  Course<W>& course = performance.course();
  return course.result().ok() ? course.go() : course.result();
}

}  // namespace

sim::RunResult perform(const Schedule& s) {
  return with_performance(s, [](auto& performance) { return with_calm(performance); });
}

std::string save(const Schedule& s, const std::string& folder) {
  return with_performance(s, [&]<class W>(Performance<W>& performance) {
    sim::DeedWatch<W> watch;
    performance.course().watch(&watch);
    const sim::RunResult r = with_calm(performance);
    sim::SavedRun saved = save_run(options_of(s), watch.done(), r);
    saved.scenario.name = "a schedule: " + what_failed(r);
    saved.scenario.origin = "proptests/cluster_test.cpp";
    const std::string path = fmt::format("{}/schedule-{}.scn", folder, s.seed);
    if (r.verdict) return save_failure(saved, path);
    // That a domain does not run proves nothing by itself: shrinking would find a good reason.
    if (const std::string trouble = write_scenario(path, saved.scenario); !trouble.empty()) {
      return "  not saved: " + trouble + "\n";
    }
    const bool same = failure_of(saved.scenario).kind == saved.kind;
    return fmt::format("  saved: {}; again: xvm-sim replay {}\n{}", path, path,
                       same ? "" : "  the scenario is not the same run: it does not fail so\n");
  });
}

}  // namespace xvm
