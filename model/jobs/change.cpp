#include "model/jobs/change.hpp"

#include "model/jobs/capacity.hpp"
#include "model/jobs/controller.hpp"
#include "model/jobs/guest_request.hpp"
#include "model/jobs/hold_edit.hpp"
#include "model/jobs/placement.hpp"
#include "model/jobs/rebalance.hpp"
#include "model/jobs/reservation.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace xvm::jobs {
namespace {

// Of the guests of any agent. Without those that would fare no better without the change.
std::vector<GuestShutdown> added_shutdowns(const Snapshot& s, const Plan& without,
                                           const Plan& with) {
  std::vector<GuestShutdown> added;
  for (Resource r = 0; r < with.size(); ++r) {
    const auto harm = [&](const Effect& e) {
      if (e.stops_on == 0 || (e.is_live && s.resources[r].can_migrate)) return 0;
      return e.starts_on != 0 ? 1 : 2;
    };
    if (s.resources[r].is_any_guest() && harm(with[r]) > harm(without[r]))
      added.push_back({r, with[r].starts_on == 0});
  }
  return added;
}

class ChangePlanner {
 public:
  ChangePlanner(const Snapshot& s, const Change& change)
      : s_(s),
        change_(change),
        node_(change.node),
        p_{.goal = s.configuration, .next = s.configuration, .guests = change.guests} {}

  PlannedChange plan() {
    switch (change_.command) {
      case Command::start: start(); break;
      case Command::stop: stop(); break;
      case Command::restart: restart(p_.guests.front()); break;
      case Command::migrate: migrate(p_.guests.front()); break;
      case Command::cancel_migration:
        if (cancel_migration(p_.next, p_.guests.front())) p_.submission = Submission::queued;
        break;
      case Command::begin_maintenance: set_maintenance(true); break;
      case Command::end_maintenance: set_maintenance(false); break;
      case Command::configure: configure(); break;
      case Command::prepare_configuration: prepare_configuration(); break;
      case Command::rebalance: rebalance(); break;
      case Command::drain: drain(); break;
      case Command::leave:
        p_.submission =
            submit_drain(s_, p_.next, node_, {.is_for_shutdown = true, .consent = {true, true}});
        break;
      case Command::cancel_drain:
        if (s_.is_draining(node_)) cancel_drain(p_.next, node_);
        break;
      case Command::undrain: undrain();
    }
    if (p_.submission != Submission::later) add_requests();
    if (!s_.is_quorate) p_.refusal = Refusal::no_quorum;
    if (p_.is_refused()) p_.next = s_.configuration;
    number_requests(s_, p_.next);
    return p_;
  }

 private:
  std::vector<Resource> our_guests() const {
    std::vector<Resource> guests;
    for (Resource r = 0; r < s_.resources.size(); ++r) {
      if (s_.resources[r].kind == ResourceKind::guest) guests.push_back(r);
    }
    return guests;
  }

  // In the same change, so that the service sees to our marks the moment that Pacemaker is done.
  // What an earlier command has requested for these guests is overruled.
  void add_requests() {
    for (const Resource r : p_.guests) {
      ResourceSettings& guest = p_.next.resources[r];
      if (guest == s_.configuration.resources[r] && p_.next.holds.empty()) continue;
      const bool restarts = guest.job.shuts_down() && guest.job.goal == Goal::restart;
      if (change_.command == Command::migrate && change_.consent.reboot && !restarts &&
          s_.node_of(r) != no_node) {
        guest.request = {RequestGoal::migrate, s_.node_of(r), node_, {.reboot = true}};
      } else if (restarts || guest.request.exists() || needs_settling(s_, p_.next, r)) {
        request_settling(s_, p_.next, r);
      }
    }
  }

  bool is_left_to_pacemaker() const { return p_.submission == Submission::by_pacemaker; }

  bool is_to_stay_off(Resource r) const {
    const ResourceSettings& guest = s_.configuration.resources[r];
    return guest.role == TargetRole::stopped || guest.job.goal == Goal::stop;
  }

  void refuse(Refusal why, Resource guest) {
    if (p_.refusal != Refusal::none) return;
    p_.refusal = why;
    p_.refused_for = guest;
  }

  // The change would take effect when nobody expects it.
  void refuse_unmanaged() {
    for (const Resource r : change_.guests) {
      if (s_.resources[r].is_left_alone()) refuse(Refusal::unmanaged, r);
    }
  }

  void refuse_closed_target(Resource guest) {
    if (s_.is_open(node_)) return;
    refuse(s_.is_member(node_) ? Refusal::target_closed : Refusal::target_offline, guest);
  }

  // A guest that is cut off is as good as stopped.
  void refuse_worse_target(Resource guest, Node target) {
    if (!s_.is_worse_for(guest, target) || change_.consent.stop || p_.is_refused()) return;
    refuse(Refusal::target_closed, guest);
    p_.unhealthy_node = target;
  }

  // After a failed migration, Pacemaker lists the guest on both nodes.
  void forecast_release(Resource r, Nodes likely) {
    const Nodes active = s_.resources[r].nodes;
    const Nodes homes = (active & likely) != 0 ? active & likely : active;
    if (homes != 0) p_.goal.resources[r].released_on = static_cast<Node>(std::countr_zero(homes));
  }

  void ask_consent(const Plan& plan) {
    p_.without_consent = added_shutdowns(s_, s_.plan, plan);
    std::erase_if(p_.without_consent, [this](const GuestShutdown& one) {
      return may_drain(true, one.stays_off, change_.consent);
    });
  }

  void start() {
    refuse_unmanaged();
    if (change_.guests.empty()) {
      p_.guests = our_guests();
      // Those that were disabled before `xvm stop --all` stay so.
      std::erase_if(p_.guests, [this](Resource r) {
        return is_to_stay_off(r) && !p_.next.resources[r].was_stopped_with_all;
      });
    }
    for (const Resource r : p_.guests) {
      ResourceSettings& guest = p_.next.resources[r];
      const Node home = std::exchange(guest.stopped_on, no_node);
      guest.was_stopped_with_all = false;
      if (cancel_stop(p_.next, r) || guest.role == TargetRole::started) continue;
      guest.set_role(TargetRole::started);
      if (s_.resources[r].nodes == 0 && s_.is_member(home)) guest.pin_to(home);
    }
    p_.goal = p_.next = with_start_despite_rules(s_, p_.next);
    if (s_.has_capacity) ask_consent(s_.forecast(p_.goal));
  }

  void stop() {
    refuse_unmanaged();
    const bool is_for_all = change_.guests.empty();
    if (is_for_all) p_.guests = our_guests();
    std::vector<Resource> managed = p_.guests;
    std::erase_if(managed, [this](Resource r) { return s_.resources[r].is_left_alone(); });
    for (const Resource r : managed) {
      ResourceSettings& guest = p_.next.resources[r];
      if (is_for_all && is_to_stay_off(r)) continue;
      guest.was_stopped_with_all = is_for_all;
      guest.stopped_on = is_for_all ? s_.node_of(r) : no_node;
    }
    p_.goal = p_.next;
    for (const Resource r : managed) p_.goal.resources[r].set_role(TargetRole::stopped);
    p_.submission =
        submit_shutdown(s_, p_.next, managed, {.goal = Goal::stop, .is_forced = change_.is_forced});
    if (is_left_to_pacemaker()) p_.next = p_.goal;
  }

  // Its goal is the moment in which the guest is off.
  void restart(Resource r) {
    refuse_unmanaged();
    if (node_ != no_node) refuse_closed_target(r);
    p_.goal.resources[r].set_role(TargetRole::stopped);
    p_.submission = submit_shutdown(
        s_, p_.next, {r}, {.goal = Goal::restart, .target = node_, .is_forced = change_.is_forced});
    if (is_left_to_pacemaker() && is_to_stay_off(r)) refuse(Refusal::disabled, r);
    if (s_.has_capacity && !change_.consent.stop && loses_room(r)) p_.without_consent = {{r, true}};
    if (is_left_to_pacemaker()) restart_by_pacemaker(r);
  }

  // The controller ends a hold of the guest for its stop, and takes the mark back when it is off.
  void restart_by_pacemaker(Resource r) {
    const ResourceState& state = s_.resources[r];
    ResourceSettings& guest = p_.next.resources[r];
    if (guest.role == TargetRole::restarting) return;
    if (node_ != no_node && state.hold == node::Hold::dependency) refuse(Refusal::unmanaged, r);
    if (state.is_under_way()) {
      p_.submission = Submission::later;
      return;
    }
    // The restart was only to bring it there.
    if (node_ != no_node && s_.node_of(r) == node_) return;
    guest.role = TargetRole::restarting;
    if (node_ != no_node) return guest.move_to(node_);
    // A stopped guest has no stickiness.
    if (!state.is_drained && s_.node_of(r) != no_node) guest.pin_to(s_.node_of(r));
  }

  // While it is off, a guest that has waited takes its place, and need not give it back.
  bool loses_room(Resource guest) const {
    const Plan plan = s_.forecast(p_.goal);
    return std::ranges::any_of(our_guests(), [&](Resource r) {
      return plan[r].stops_on == 0 && plan[r].starts_on != 0 && !s_.plan[r].exists() &&
             s_.resources[r].priority >= s_.resources[guest].priority;
    });
  }

  // A command that is repeated only adds its consent to the job.
  bool joins_job(Resource r) const {
    const Job& job = s_.configuration.resources[r].job;
    if (!job.exists() || job.target != node_) return false;
    if (job.is_waiting && change_.consent.abort_backup) return true;
    const bool is_same =
        job.goal == Goal::migrate || (job.goal == Goal::restart && change_.consent.reboot);
    return is_same && !job.is_cancelled && job.state != JobState::probing;
  }

  // ... and changes nothing where Pacemaker migrates the guest for it.
  bool joins_pacemaker(Resource r) const {
    const ResourceSettings& guest = s_.configuration.resources[r];
    return s_.resources[r].sent_to == node_ && s_.resources[r].is_managed && !guest.job.exists() &&
           guest.constraint == node::Constraint::ours && guest.preferred == node_ &&
           guest.request.goal <= RequestGoal::migrate &&
           (!change_.consent.reboot || guest.request.consent.reboot);
  }

  void migrate(Resource r) {
    const ResourceState& guest = s_.resources[r];
    if (joins_pacemaker(r)) return;
    const bool joins = joins_job(r);
    p_.submission = joins ? Submission::queued : submit_migration(s_, p_.next, r, node_);
    if (Job& job = p_.next.resources[r].job; p_.submission == Submission::queued) {
      // The one that it joins may have come back with a restored configuration (R29).
      job.id = 0;
      job.aborts_backup |= change_.consent.abort_backup;
      job.may_reboot |= change_.consent.reboot && job.migrates();
    }
    if (joins || s_.node_of(r) == node_) return;
    refuse_unmanaged();
    if (guest.hold == node::Hold::dependency) refuse(Refusal::unmanaged, r);
    refuse_closed_target(r);

    refuse_worse_target(r, node_);
    if (p_.is_refused()) return;
    // As it will be told, so that one forecast serves the submission too.
    Job& job = p_.goal.resources[r].job;
    job = p_.submission == Submission::queued
              ? Job{Goal::migrate, JobState::moving, s_.node_of(r), node_}
              : Job{};
    p_.goal.resources[r].move_to(node_);
    if (is_ours(guest.hold) || s_.node_of(r) == no_node) forecast_release(r, ~only(node_));
    // In a cluster that is changing, Pacemaker would reboot what can migrate later.
    if (p_.submission == Submission::later) return;
    const Plan plan = s_.forecast(p_.goal);
    p_.without_consent = added_shutdowns(s_, s_.plan, plan);
    std::erase_if(p_.without_consent, [&](const GuestShutdown& one) {
      return may_shut_down_for_move(
          {one.guest == r, guest.can_migrate, one.stays_off, plan[r].is_live}, change_.consent);
    });
    if (is_left_to_pacemaker()) migrate_by_pacemaker(r);
  }

  // The hold ends in the same change, or the controller would take the constraint for left over.
  // One on a node that is no member ends only when the controller has seen to that node.
  void migrate_by_pacemaker(Resource r) {
    const ResourceState& guest = s_.resources[r];
    const bool is_held = is_ours(guest.hold);
    const bool releases = is_held && guest.place == node::Place::member;
    HoldEdit holds(s_);
    if (guest.is_under_way() || (is_held && (guest.has_traces || guest.has_refused)) ||
        (releases && !holds.is_known())) {
      p_.submission = Submission::later;
      return;
    }
    p_.next.resources[r].job = {};
    p_.next.resources[r].move_to(node_);
    if (releases) p_.next.holds = holds.release(r);
  }

  void set_maintenance(bool is_on) {
    for (const Resource r : p_.guests) {
      p_.next.resources[r].is_in_maintenance = is_on;
      p_.next.resources[r].is_unmanaged &= is_on && !change_.is_forced;
    }
    p_.goal = p_.next;
    // The edits keep or free the room of these guests. The service frees it, once none is held.
    p_.goal.edits = change_.edits;
    if (is_on) p_.next = p_.goal;
    if (!is_on) forecast_end_of_maintenance();
  }

  void forecast_end_of_maintenance() {
    const auto is_news = [this](Resource r, Node n) { return !has(s_.resources[r].nodes, n); };
    Configuration probed = s_.configuration;
    for (const auto& [r, n] : change_.found_on) {
      if (is_news(r, n)) probed.resources[r].released_on = p_.goal.resources[r].released_on = n;
    }
    const bool has_changed = !change_.edits.attributes.empty() || probed != s_.configuration;
    if (!has_changed && change_.may_be_on.empty()) return;
    for (const Resource r : p_.guests) {
      if (is_ours(s_.resources[r].hold)) forecast_release(r, 0);
    }
    if (has_changed) ask_consent_to_probe(probed, p_.goal);
    for (const auto& [r, nodes] : change_.may_be_on) {
      for (Node n = 0; n < s_.node_count() && p_.without_consent.empty(); ++n) {
        if (!has(nodes, n) || !is_news(r, n) || !s_.is_member(n)) continue;
        Configuration found = probed;
        Configuration goal = p_.goal;
        found.resources[r].released_on = goal.resources[r].released_on = n;
        ask_consent_to_probe(found, goal);
        if (!p_.without_consent.empty()) p_.supposed = {r, n};
      }
    }
  }

  // Pacemaker already reacts to the probe, which finds the guests while they are unmanaged.
  void ask_consent_to_probe(const Configuration& probed, const Configuration& goal) {
    for (const Configuration* step : {&probed, &goal}) {
      ask_consent(s_.forecast(*step));
      std::erase_if(p_.without_consent,
                    [this](const GuestShutdown& one) { return is_to_stay_off(one.guest); });
      if (!p_.without_consent.empty()) return;
    }
  }

  // Returns the plan; none while the change has to wait.
  Plan configure() {
    p_.goal.edits = change_.edits;
    const bool is_placing = std::ranges::any_of(our_guests(), [this](Resource r) {
      return s_.configuration.resources[r].job.migrates() && is_under_way(s_, r);
    });
    if (!takes_change(s_) || (is_placing && !change_.edits.added_rules.empty())) {
      p_.submission = Submission::later;
      return {};
    }
    Plan plan = s_.forecast(p_.goal);
    ask_consent(plan);
    refuse_stop_under_unmanaged(plan);
    for (const Resource r : our_guests()) {
      if (plan[r].stops_on != 0 && plan[r] != s_.plan[r])
        refuse_worse_target(r, static_cast<Node>(std::countr_zero(plan[r].starts_on)));
    }
    p_.next = p_.goal;
    return plan;
  }

  void prepare_configuration() {
    Plan plan = configure();
    if (plan.empty() || p_.is_refused()) return;
    // A rule that is only turned around for a new priority moves nobody.
    if (change_.edits.attributes.empty() &&
        !std::ranges::all_of(change_.edits.added_rules, &placement::Rule::is_mandatory)) {
      Configuration insisting = p_.goal;
      insisting.edits.outweighs_stickiness = true;
      plan = s_.forecast(insisting);
    }
    p_.guests.clear();
    // A rule that is replaced would bring the guest back.
    Configuration queued = s_.configuration;
    queued.edits.removed_rules = change_.edits.removed_rules;
    if (!queued.edits.removed_rules.empty() && s_.forecast(queued) != s_.plan) return;
    for (const Resource r : our_guests()) {
      const auto target = static_cast<Node>(std::countr_zero(plan[r].starts_on));
      if (!plan[r].is_live || !s_.is_open(target) || s_.is_worse_for(r, target)) continue;
      Configuration tried = queued;
      if (submit_return(s_, tried, r, target) != Submission::queued ||
          fit_of(s_, tried, r) != Fit::yes)
        continue;
      p_.next = queued = tried;
      p_.goal.resources[r].job = {Goal::move_back, JobState::moving, s_.node_of(r), target};
      p_.guests.push_back(r);
      p_.submission = Submission::queued;
    }
  }

  void rebalance() {
    const bool has_migration = std::ranges::any_of(our_guests(), [this](Resource r) {
      const Job& job = s_.configuration.resources[r].job;
      return job.migrates() && !job.is_waiting && is_under_way(s_, r);
    });
    if (has_migration || s_.is_busy()) {
      p_.submission = Submission::later;
      return;
    }
    const std::map<Resource, Node> moves = moves_to_balance(s_);
    p_.goal = after_moves(s_, moves);
    for (const auto& [guest, target] : moves) {
      p_.guests.push_back(guest);
      p_.submission = submit_return(s_, p_.next, guest, target);
    }
  }

  void drain() {
    for (const Resource r : our_guests()) {
      ResourceSettings& guest = p_.next.resources[r];
      if (!has(s_.resources[r].nodes, node_) || guest.job.shuts_down()) continue;
      if (guest.drained_from == no_node || s_.is_open(guest.drained_from))
        guest.drained_from = node_;
    }
    p_.goal = after_drains(p_.next);
    p_.goal.nodes[node_].is_in_standby = true;
    for (const Resource r : our_guests()) {
      if (is_ours(s_.resources[r].hold)) forecast_release(r, only(node_));
      forecast_end_of_restart(r);
    }
    const Plan plan = avoid_worse_targets(s_.forecast(p_.goal));
    refuse_stop_under_unmanaged(plan);
    p_.without_consent = added_shutdowns(s_, s_.plan, plan);
    for (Resource r = 0; r < plan.size(); ++r) {
      const ResourceState& guest = s_.resources[r];
      if (has(guest.nodes, node_) && guest.reboots_once_managed())
        p_.without_consent.push_back({r});
    }
    std::erase_if(p_.without_consent, [this](const GuestShutdown& one) {
      return is_to_stay_off(one.guest) || (is_restarting(one.guest) && !one.stays_off) ||
             may_drain(true, one.stays_off, change_.consent);
    });
    p_.submission = submit_drain(s_, p_.next, node_, {.consent = change_.consent});
    if (is_left_to_pacemaker()) p_.next.nodes[node_].is_in_standby = true;
    request_evacuations(s_, p_.next, node_, change_.consent, true);
  }

  bool is_restarting(Resource r) const {
    const Job& job = s_.configuration.resources[r].job;
    return job.exists() && job.goal == Goal::restart && job.source == node_ && !is_to_stay_off(r);
  }

  // Its job confines it to the node only until it is off. Then it boots on another one.
  void forecast_end_of_restart(Resource r) {
    if (!is_restarting(r)) return;
    p_.goal.resources[r].job = {};
    p_.goal.resources[r].set_role(TargetRole::started);
  }

  // Pacemaker knows nothing of a node's health. Returns the plan with the targets that the jobs
  // will choose instead.
  Plan avoid_worse_targets(Plan plan) {
    for (const Resource r : our_guests()) {
      const auto chosen = static_cast<Node>(std::countr_zero(plan[r].starts_on));
      if (!has(s_.resources[r].nodes, node_)) continue;

      if (s_.has_capacity && plan[r].stops_on != 0 && plan[r].starts_on == 0 && find_room(r))
        plan = s_.forecast(p_.goal);
      if (!s_.is_worse_for(r, chosen)) continue;
      const Node target = healthy_target(s_, p_.goal, r);
      if (target == no_node) {
        refuse_worse_target(r, chosen);
        continue;
      }
      p_.goal.resources[r].job = {Goal::evacuate, JobState::moving, node_, target};
      plan = s_.forecast(p_.goal);
    }
    return plan;
  }

  // A job also tries a node that only a "should" rule speaks against (capacity.hpp).
  bool find_room(Resource guest) {
    if (!s_.resources[guest].has_optional_rule || !s_.resources[guest].can_migrate) return false;
    for (const Node target : targets_for_drain(s_, guest)) {
      Configuration told = p_.goal;
      told.resources[guest].job = {Goal::evacuate, JobState::moving, node_, target};
      if (target == node_ || s_.is_worse_for(guest, target) || fit_of(s_, told, guest) != Fit::yes)
        continue;
      p_.goal = told;
      return true;
    }
    return false;
  }

  // Pacemaker does not wait for such a guest. What we hold for it stays held.
  void refuse_stop_under_unmanaged(const Plan& plan) {
    for (Resource guest = 0; guest < plan.size() && !p_.stopped_under; ++guest) {
      const ResourceState& state = s_.resources[guest];
      if (!state.is_any_guest() || !state.is_left_alone()) continue;
      const std::vector<bool> needed = s_.needed_by(guest);
      for (Resource r = 0; r < plan.size(); ++r) {
        const bool stops = (plan[r].stops_on & state.nodes) != 0 && s_.resources[r].is_managed;
        if (!needed[r] || s_.resources[r].is_any_guest() || !stops) continue;
        refuse(Refusal::unmanaged, guest);
        p_.stopped_under = r;
      }
    }
  }

  void undrain() {
    cancel_drain(p_.next, node_);
    for (const Resource r : our_guests()) {
      if (p_.next.resources[r].drained_from != node_) continue;
      p_.next.resources[r].drained_from = no_node;
      const Nodes active = s_.resources[r].nodes;
      if (change_.guests_stay || active == 0 || has(active, node_)) continue;
      (s_.resources[r].can_migrate && !s_.is_worse_for(r, node_) ? p_.guests : p_.staying)
          .push_back(r);
    }
    p_.goal = p_.next;
    if (!p_.guests.empty() && !try_return(p_.guests)) {
      for (const Resource r : std::exchange(p_.guests, {}))
        (try_return({r}) ? p_.guests : p_.staying).push_back(r);
    }
    for (const Resource r : p_.guests) {
      if (p_.goal.resources[r] == p_.next.resources[r]) continue;
      const Submission one = submit_return(s_, p_.next, r, node_);
      if (one == Submission::by_pacemaker) p_.next.resources[r] = p_.goal.resources[r];
      if (one == Submission::queued) p_.submission = one;
    }
    // The node may turn out to be unfit. The next undrain then finds those that have not returned.
    for (const Resource r : p_.guests) {
      if (p_.next.resources[r].job.exists() || s_.forecast(p_.goal)[r].starts_on != only(node_))
        p_.next.resources[r].drained_from = node_;
    }
    for (const Resource r : p_.staying) {
      if (s_.resources[r].can_migrate) p_.next.resources[r].drained_from = node_;
    }
  }

  // A guest that has waited for room starts as soon as the standby ends, before any other returns.
  bool displaces_others(const Configuration& pinned) const {
    const Plan without = s_.forecast(p_.next);
    const Plan with = s_.forecast(pinned);
    return std::ranges::any_of(our_guests(), [&](Resource r) {
      if (pinned.resources[r] != p_.next.resources[r]) return with[r].starts_on != only(node_);
      return s_.resources[r].nodes == 0 && without[r].starts_on != 0 &&
             with[r].starts_on != without[r].starts_on;
    });
  }

  // Adds them to the goal, unless some guest would be rebooted for it.
  bool try_return(const std::vector<Resource>& guests) {
    Configuration pinned = p_.goal;
    for (const Resource r : guests) {
      // The return replaces the job with which an unfinished drain keeps the guest away.
      if (pinned.resources[r].pin_to(node_) && !is_under_way(s_, r)) pinned.resources[r].job = {};
    }
    if (!added_shutdowns(s_, s_.forecast(p_.next), s_.forecast(pinned)).empty()) return false;
    if (s_.has_capacity && displaces_others(pinned)) return false;
    p_.goal = pinned;
    return true;
  }

  const Snapshot& s_;
  const Change& change_;
  Node node_;
  PlannedChange p_;
};

bool repeats(Configuration next, const Configuration& present) {
  for (Resource r = 0; r < next.resources.size(); ++r) {
    next.resources[r].job.id = present.resources[r].job.id;
    next.resources[r].request.id = present.resources[r].request.id;
  }
  for (std::size_t n = 0; n < next.nodes.size(); ++n)
    next.nodes[n].drain.id = present.nodes[n].drain.id;
  return next == present;
}

}  // namespace

PlannedChange plan_change(const Snapshot& s, const Change& change) {
  PlannedChange plan = ChangePlanner(s, change).plan();
  plan.is_repeated = repeats(plan.next, s.configuration);
  return plan;
}

bool may_retry_on(const Snapshot& s, const std::vector<Resource>& failed, Node n) {
  Configuration open = s.configuration;
  open.nodes[n].is_in_standby = false;
  Configuration retried = open;
  for (const Resource r : failed) retried.resources[r].retried_on = n;
  return added_shutdowns(s, s.forecast(open), s.forecast(retried)).empty();
}

bool needs_controller(const Change& change, const PlannedChange& plan) {
  return change.command == Command::restart || change.command == Command::migrate ||
         (change.command == Command::stop && change.is_forced &&
          plan.submission == Submission::queued);
}

std::vector<Resource> requested_guests(const Snapshot& s, const Change& change,
                                       const PlannedChange& plan) {
  // A start may only have to clear fail counts.
  const bool is_repeated = change.command != Command::start && plan.is_repeated;
  if (change.command == Command::cancel_migration || is_repeated) return {};
  const Plan effects = s.forecast(plan.goal);
  const bool is_maintenance =
      change.command == Command::begin_maintenance || change.command == Command::end_maintenance;
  const bool overrules = change.command == Command::stop || change.command == Command::restart;
  std::vector<Resource> guests;
  for (Resource r = 0; r < effects.size(); ++r) {
    const bool is_named = !is_maintenance && std::ranges::count(plan.guests, r) != 0;
    const bool goes_down = s.configuration.resources[r].job.shuts_down();
    const bool is_moved = effects[r].exists() && effects[r] != s.plan[r];
    if (s.resources[r].kind == ResourceKind::guest &&
        (is_named || (is_moved && (overrules || !goes_down))))
      guests.push_back(r);
  }
  return guests;
}

bool is_in_transition(const Snapshot& s, const PlannedChange& plan, const Plan& effects,
                      Resource guest) {
  if (effects[guest].stops_on == 0 || plan.is_refused() || plan.submission == Submission::later)
    return false;
  if (!s.resources[guest].takes_jobs) return true;
  const Job& job = plan.next.resources[guest].job;
  if (job.shuts_down() && job.state == JobState::queued)
    return stops_after_other(s, plan.next, guest);
  if (job.exists()) return job.state == JobState::deferred || job.state == JobState::stopping;
  const Node source = s.node_of(guest);
  return !s.rests_on(guest, source) || !plan.next.nodes[source].drain.exists() ||
         (!effects[guest].is_live && moves_with_other(s, effects, guest));
}

}  // namespace xvm::jobs
