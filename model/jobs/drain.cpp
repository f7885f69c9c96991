#include "model/jobs/drain.hpp"

#include "model/jobs/placement.hpp"
#include "model/jobs/submission.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace xvm::jobs {
namespace {

class DrainStep {
 public:
  DrainStep(const Snapshot& s, Configuration& next, Node n)
      : s_(s), next_(next), node_(n), drain_(next.nodes[n].drain) {}

  void run(const Host& host) {
    const bool is_called_off = host.self == node_ && !host.is_stopping;
    const bool is_over = !s_.is_member(node_) || s_.nodes[node_].is_stopping;
    if (is_over || (drain_.is_for_shutdown && is_called_off)) return end();
    drain_.is_awaited &= !is_called_off;
    if (next_.nodes[node_].is_in_standby || s_.nodes[node_].has_other_standby) {
      // Pacemaker would leave without a stop for a guest that it has not found here yet.
      if (!s_.expects_guest(node_)) end();
      return;
    }
    if (drain_.stage == DrainStage::ready) return;
    if (drain_.is_for_shutdown && !has_open_node()) return stop_together();
    if (drain_.is_for_shutdown && s_.has_shutdown_lock) drain_.stage = DrainStage::shutting_down;
    if (drain_.stage != DrainStage::shutting_down && queue_migrations())
      drain_.stage = DrainStage::migrating;
    if (host.self == node_ && host.gives_up_copies) cancel_migrations();
    if (has_work() || awaits_boot_check(host)) {
      if (drain_.stage == DrainStage::blocked) drain_.stage = DrainStage::migrating;
      return;
    }
    Configuration standby = next_;
    standby.nodes[node_].is_in_standby = true;
    const Plan plan = s_.forecast(standby);
    // While a clone starts or a node is probed, Pacemaker would reboot what can migrate later.
    if (s_.is_busy() && shuts_guest_down(plan)) return;
    // A guest may have been started by hand since the drain began.
    std::optional<bool> is_unsafe = is_blocked(plan);
    if (!*is_unsafe && !drain_.is_for_shutdown) is_unsafe = s_.kills_guest(standby, drain_.consent);
    if (!is_unsafe) return;
    const bool blocks = *is_unsafe;
    const bool may_go_on = drain_.node_stops() || !blocks;
    if (may_go_on && drain_.stage != DrainStage::shutting_down && queue_shutdowns(plan)) {
      drain_.stage = DrainStage::shutting_down;
    } else if (drain_.is_for_shutdown) {
      drain_.stage = DrainStage::ready;
    } else if (blocks) {
      drain_.stage = DrainStage::blocked;
    } else {
      end();
    }
  }

 private:
  std::size_t count() const { return s_.resources.size(); }
  bool is_here(Resource r) const { return has(s_.resources[r].nodes, node_); }

  bool has_open_node() const {
    for (std::size_t n = 0; n < s_.nodes.size(); ++n) {
      if (s_.is_open(static_cast<Node>(n))) return true;
    }
    return false;
  }

  // The whole cluster stops. Pacemaker would send the guests of the first node to the last one.
  void stop_together() {
    for (std::size_t n = 0; n < s_.nodes.size(); ++n) {
      const DrainStep other(s_, next_, static_cast<Node>(n));
      if (other.drain_.is_for_shutdown && other.has_work()) return;
    }
    for (NodeSettings& other : next_.nodes) {
      if (other.drain.is_for_shutdown) other.drain.stage = DrainStage::ready;
    }
  }

  void end() {
    next_.nodes[node_].is_in_standby |= !drain_.is_for_shutdown;
    const Drain ended = std::exchange(drain_, {});
    for (Resource r = 0; r < count(); ++r) {
      Job& job = next_.resources[r].job;
      if (job.goal == Goal::evacuate && job.source == node_ && !is_under_way(s_, r)) job = {};
    }
    if (!ended.is_for_shutdown) request_evacuations(s_, next_, node_, ended.consent, false);
  }

  // Its answer may turn a failed migration into a reboot, so the drain is not blocked yet.
  bool awaits_boot_check(const Host& host) const {
    for (Resource r = 0; r < count(); ++r) {
      if (is_here(r) && host.guests[r].memory.boot_checks.wanted != no_node) return true;
    }
    return false;
  }

  bool queue_migrations() {
    bool has_queued = false;
    for (Resource r = 0; r < count(); ++r) {
      const ResourceState& guest = s_.resources[r];
      Job& job = next_.resources[r].job;
      if (job.exists() || !guest.takes_jobs || !guest.can_migrate || !s_.rests_on(r, node_))
        continue;
      job = {Goal::evacuate, JobState::queued, node_};
      has_queued = true;
    }
    return has_queued;
  }

  // Their guests are then shut down, like those that no node accepts.
  void cancel_migrations() {
    for (Resource r = 0; r < count(); ++r) {
      if (next_.resources[r].job.source == node_) cancel_migration(next_, r);
    }
  }

  bool has_work() const {
    if (s_.expects_guest(node_)) return true;
    for (Resource r = 0; r < count(); ++r) {
      const Job& job = next_.resources[r].job;
      const bool is_new = job.state == JobState::queued;
      if (job.source == node_ && (is_new || is_under_way(s_, r))) return true;
      // It gets its job when Pacemaker has started or found it.
      const ResourceState& guest = s_.resources[r];
      const bool arrives = has(s_.plan[r].starts_on, node_) || (is_here(r) && guest.is_pending);
      if (guest.takes_jobs && (arrives || (guest.is_unprobed && guest.nodes == 0))) return true;
      // It may be held on its arrival, which must come before this node's holds are ended.
      if (guest.takes_jobs && guest.sent_to == node_ && drain_.node_stops()) return true;
    }
    return false;
  }

  bool is_shut_down(const Plan& plan, Resource r) const {
    const bool is_live = plan[r].is_live && s_.resources[r].can_migrate &&
                         next_.resources[r].job.state != JobState::failed;
    return s_.resources[r].is_any_guest() && plan[r].stops_on != 0 && !is_live &&
           !s_.plan[r].shuts_down();
  }

  // Pacemaker's choice, unless a job restarts the guest on a healthier node.
  Node target_of(const Plan& plan, Resource r) const {
    if (plan[r].starts_on == 0) return no_node;
    const auto chosen = static_cast<Node>(std::countr_zero(plan[r].starts_on));
    if (!s_.is_worse_for(r, chosen) || !is_shut_down(plan, r)) return chosen;
    const Node other = healthy_target(s_, next_, r);
    return other == no_node ? chosen : other;
  }

  bool shuts_guest_down(const Plan& plan) const {
    for (Resource r = 0; r < count(); ++r) {
      if (is_shut_down(plan, r)) return true;
    }
    return false;
  }

  // The cluster may have changed since the administrator saw the plan.
  bool is_blocked(const Plan& plan) const {
    for (Resource r = 0; r < count(); ++r) {
      const ResourceState& guest = s_.resources[r];
      if (is_here(r) && next_.resources[r].job.state == JobState::failed) return true;
      if (is_shut_down(plan, r) && !may_drain(true, plan[r].starts_on == 0, drain_.consent))
        return true;
      if (is_here(r) && !drain_.consent.stop && s_.is_worse_for(r, target_of(plan, r))) return true;
      if (is_here(r) && guest.reboots_once_managed() && !may_drain(true, false, drain_.consent))
        return true;
      // Pacemaker does not wait for an unmanaged guest before it stops that guest's storage.
      if (guest.is_any_guest() && is_here(r) && !guest.is_managed &&
          stops_needed_on(s_, plan, r, node_))
        return true;
    }
    return false;
  }

  // Without a ban, only its pin keeps the guest from starting on this node again.
  bool stays_away(Resource r, Node target) const {
    if (drain_.bans_node()) return true;
    Configuration pinned = next_;
    return s_.is_open(target) && pinned.resources[r].pin_to(target) &&
           s_.forecast(pinned)[r].starts_on == only(target);
  }

  bool queue_shutdowns(const Plan& plan) {
    bool has_queued = false;
    for (Resource r = 0; r < count(); ++r) {
      if (!is_shut_down(plan, r) || !s_.rests_on(r, node_) || moves_with_other(s_, plan, r))
        continue;
      const Node target = target_of(plan, r);
      if (!stays_away(r, target)) continue;
      const Job job{.goal = Goal::restart, .target = target};
      has_queued |= submit_shutdown(s_, next_, {r}, job) == Submission::queued;
    }
    return has_queued;
  }

  const Snapshot& s_;
  Configuration& next_;
  Node node_;
  Drain& drain_;
};

}  // namespace

void step_drains(const Snapshot& s, const Host& host, Configuration& next) {
  for (std::size_t i = 0; i < s.nodes.size(); ++i) {
    const auto n = static_cast<Node>(i);
    if (s.is_draining(n) && (n == host.self || !s.has_service(n))) DrainStep(s, next, n).run(host);
  }
}

}  // namespace xvm::jobs
