#include "model/methods/time_plan.hpp"

#include <algorithm>

namespace xvm {

// --- stop budget ---------------------------------------------------------------------------------

namespace {

constexpr std::int64_t percent(std::int64_t whole, int share) {
  // Split so that the product cannot overflow for any 64-bit number of milliseconds.
  return whole / 100 * share + whole % 100 * share / 100;
}

}  // namespace

std::int64_t stop_budget_ms(std::int64_t stop_timeout_ms, bool through_sunw_gds) {
  const std::int64_t whole = std::max<std::int64_t>(stop_timeout_ms, 0);
  return through_sunw_gds ? percent(whole, 80) : whole;
}

ShutdownPhases shutdown_phases(std::int64_t budget_ms, std::int64_t begun_ms) {
  const std::int64_t budget = std::max<std::int64_t>(budget_ms, 0);
  const std::int64_t begun = std::clamp<std::int64_t>(begun_ms, 0, budget);
  const std::int64_t left = budget - begun;
  const std::int64_t graceful_end = begun + percent(left, 70);
  return {graceful_end, graceful_end + percent(left, 25)};
}

MigrationPhases migration_phases(std::int64_t budget_ms, bool is_migrate_to) {
  const std::int64_t budget = std::max<std::int64_t>(budget_ms, 0);
  const MigrationPhases of_stop{percent(budget, 45), percent(budget, 50)};
  if (!is_migrate_to) return of_stop;
  return {std::max(of_stop.abort_at_ms, budget - migrate_to_reserve_ms),
          std::max(of_stop.settled_by_ms, budget - migrate_to_reserve_ms / 2)};
}

// --- time plan -----------------------------------------------------------------------------------

MethodEnd method_end(std::int64_t budget_ms) {
  constexpr std::int64_t longest_reserve_ms = 2'000;
  const std::int64_t budget = std::max<std::int64_t>(budget_ms, 0);
  const std::int64_t reserve = std::min(budget / 40, longest_reserve_ms);
  return {budget - reserve, budget - reserve / 2};
}

std::int64_t scaled_bound_ms(std::int64_t usual_ms, std::int64_t budget_ms,
                             std::int64_t whole_from_ms) {
  constexpr std::int64_t healthy_ms = 1'000;  // a healthy call on a crowded node
  if (budget_ms >= whole_from_ms) return usual_ms;
  const std::int64_t share = usual_ms * std::max<std::int64_t>(budget_ms, 0) / whole_from_ms;
  return std::max(share, std::min(usual_ms, healthy_ms));
}

std::int64_t longest_call_ms(std::int64_t budget_ms, std::int64_t now_ms) {
  const std::int64_t left = method_end(budget_ms).calls_ms - std::max<std::int64_t>(now_ms, 0);
  return left <= 0 ? 0 : left - std::min(left / 2, budget_ms / 20);
}

CallBounds call_bounds(std::int64_t budget_ms, std::int64_t spent_ms, std::int64_t whole_from_ms) {
  CallBounds bounds;
  for (std::int64_t* bound : {&bounds.question_ms, &bounds.stranger_ms, &bounds.act_ms,
                              &bounds.idle_wait_ms, &bounds.migration_return_ms}) {
    *bound = scaled_bound_ms(*bound, budget_ms, whole_from_ms);
  }
  // A daemon that hangs must be known for that before the graceful phase ends.
  bounds.shutdown_ms = std::max(bounds.act_ms, std::min(bounds.shutdown_ms, budget_ms * 3 / 5));
  // Who raised Start_timeout did so because the guest takes long to start: it gets half of that.
  bounds.create_ms = std::max(scaled_bound_ms(bounds.create_ms, budget_ms, whole_from_ms),
                              longest_call_ms(budget_ms, spent_ms) / 2);
  return bounds;
}

TimePlan::TimePlan(TimeSettings settings) : settings_(settings) {
  // A short budget still gets more than one try of everything.
  settings_.repeat_ms =
      std::min(settings_.repeat_ms, std::max<std::int64_t>(settings_.budget_ms / 20, 50));
}

std::int64_t TimePlan::phase_end_ms(Timer timer, std::int64_t now_ms) {
  if (timer == Timer::graceful || !phases_) phases_ = shutdown_phases(settings_.budget_ms, now_ms);
  const std::int64_t patience = std::min(settings_.graceful_ms, settings_.budget_ms);
  const std::int64_t end = timer == Timer::graceful
                               ? std::min(phases_->graceful_end_ms, now_ms + patience)
                               : phases_->immediate_end_ms;
  if (timer == Timer::immediate) phases_.reset();  // the next shutdown splits what is left then
  return end;
}

// A long timeout is for a long copy. Pacemaker fences no silent target while migrate_to waits for
// it.
std::int64_t TimePlan::settled_by_ms(std::int64_t now_ms) const {
  if (!settings_.is_migrate_to) return migration().settled_by_ms;
  const std::int64_t after_short_copy = std::min<std::int64_t>(settings_.budget_ms / 2, 300'000);
  return std::min(migration().settled_by_ms,
                  std::max(after_short_copy, now_ms + migrate_to_reserve_ms));
}

std::int64_t TimePlan::call_ms(std::int64_t bound_ms, std::int64_t now_ms) const {
  return std::min(bound_ms, longest_call_ms(settings_.budget_ms, now_ms));
}

std::int64_t TimePlan::note_ms(std::int64_t bound_ms, std::int64_t now_ms) const {
  return std::clamp<std::int64_t>(loop_end_ms() - now_ms, 0, bound_ms);
}

std::int64_t TimePlan::deadline_ms(Timer timer, std::int64_t now_ms) {
  constexpr std::int64_t settle_alone_ms = 30'000;  // start, reconcile: no phase of B is set aside
  // Measured on Xen: 1-2 s from the end of the old domain to the first sight of the new one.
  constexpr std::int64_t reboot_gap_ms = 3'000;
  constexpr std::int64_t last_try_ms = 30'000;  // a look, a wait and a create
  const std::int64_t budget = settings_.budget_ms;
  const std::int64_t calls_end = method_end(budget).calls_ms;
  std::int64_t at = now_ms;
  switch (timer) {
    case Timer::graceful:
    case Timer::immediate: at = std::min(phase_end_ms(timer, now_ms), calls_end); break;
    case Timer::repeat:
      at = now_ms + settings_.repeat_ms;
      // Once more when calls end, and once after, for a verdict; else it would be asked for ever.
      for (const std::int64_t last : {(calls_end + loop_end_ms()) / 2, calls_end}) {
        if (now_ms < last) at = std::min(at, last);
      }
      break;
    case Timer::settle_poll: at = now_ms + settings_.settle_poll_ms; break;
    case Timer::migration_limit: at = migration().abort_at_ms; break;
    case Timer::reboot_gap: at = std::min(now_ms + reboot_gap_ms, calls_end); break;
    case Timer::storage_limit: at = calls_end - std::min(last_try_ms, budget / 4); break;
    case Timer::settle_limit:
      at = settings_.migrates ? settled_by_ms(now_ms)
                              : std::min(now_ms + settle_alone_ms, calls_end);
      break;
  }
  return std::max(at, now_ms);
}

}  // namespace xvm
