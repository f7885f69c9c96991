#include "agent/service/service_loop.hpp"

#include "agent/cluster/ocf/own_name.hpp"
#include "agent/pacemaker/resource_history.hpp"
#include "agent/service/node_upkeep.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace xvm::agent {
namespace {

using Clock = std::chrono::steady_clock;

// Without a cause, the scheduler would compete with another node's migrations for the CPU.
Deadline look_after_change(NodeController& controller) {
  if (controller.is_concerned()) return Clock::now();
  return in_seconds(controller.has_jobs_under_way() ? jobs::waiting_look_s : jobs::alert_look_s);
}

}  // namespace

void run_service(ControllerSetup setup, FindStorageLosses find_losses) {
  using namespace std::chrono_literals;
  for (CibWatch watch(setup.programs.crm, 2s);
       (setup.self = pacemaker::own_name({}, 5'000)).empty();) {
    (void)watch.await(CibPart::configuration, in_seconds(2));
  }
  NodeUpkeep upkeep(setup.locations, setup.programs, setup.tell);
  NodeController controller(setup, std::move(find_losses));
  const CrmClient crm = setup.programs.crm.within(2'000);
  const std::string incoming = pacemaker::path_of_migrations_to(setup.self);
  bool is_target = false;
  Deadline next_look;
  Deadline next_tick;
  const auto look_by = [&](Deadline latest) { next_look = std::min(next_look, latest); };
  for (;;) {
    const CibWatch::End woken = controller.await_change(std::min(next_look, next_tick));
    if (woken == CibWatch::End::change) look_by(look_after_change(controller));
    // Not at once: a call to libvirt that fails is made again by the next look.
    if (woken == CibWatch::End::interrupted) look_by(Clock::now() + 100ms);
    if (has_passed(next_tick)) {
      // Pacemaker may begin a migration without any change of the configuration.
      const bool was_target = std::exchange(is_target, crm.cib().has(incoming));
      const bool has_news = controller.exchange_reports() || (is_target && !was_target);
      if (upkeep.tick(controller.snapshot().schedule().status) || has_news)
        look_by(controller.rested());
      next_tick = in_seconds(3);
    }
    if (!controller.collect_ended() && !has_passed(next_look)) continue;
    const bool is_read = controller.read().empty();
    const bool has_changed = is_read && controller.look();
    next_look = has_changed ? Clock::now() : is_read ? controller.next_look() : in_seconds(3);
  }
}

void run_rounds(ControllerSetup setup, std::int64_t rounds) {
  NodeUpkeep upkeep(setup.locations, setup.programs, setup.tell);
  NodeController controller(without_jobs(std::move(setup)));
  for (std::int64_t round = 1;; ++round) {
    const Deadline end = in_seconds(150);
    while (controller.read().empty() && !has_passed(end)) {
      if (controller.look()) continue;
      if (!controller.is_at_work()) break;
      (void)controller.await_change(controller.next_look());
    }
    (void)upkeep.tick(controller.snapshot().schedule().status);
    upkeep.finish();
    if (round == rounds) return;
    for (const Deadline next = in_seconds(jobs::waiting_look_s); !has_passed(next);)
      (void)controller.await_change(next);
  }
}

}  // namespace xvm::agent
