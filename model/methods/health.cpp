#include "model/methods/health.hpp"

namespace xvm {
namespace {

constexpr ProbeVerdict finish(Result result, Reason reason) {
  return {ProbeMove::finish, result, reason, 0};
}

// R13: the newest claim this node ever read names another node, yet the domain is active here.
bool claimed_elsewhere(const Setting& setting) {
  const Claim& claim = setting.last_seen;
  return claim.state == ClaimState::held && claim.owner != setting.self;
}

bool is_crashed(const Observation& here) {
  return here.activity == Activity::crashed || here.activity == Activity::dying ||
         (here.activity == Activity::paused && here.pause == PauseReason::crashed);
}

// What executes although another node holds the claim is not restarted: two copies may run, and it
// may be the good one. A copy that does not execute serves nobody here.
ProbeVerdict judge_foreign(Seen here) {
  const bool executes = here == Seen::executing;
  return finish(executes ? Result::degraded : Result::unhealthy, Reason::claimed_elsewhere);
}

// Not beside a migration or another copy that a killed method has left: a restart settles those.
bool may_stay_off(const Setting& setting) {
  const Claim& claim = setting.last_seen;
  const bool is_settled = claim.state == ClaimState::none || claim.state == ClaimState::released ||
                          claim.held_by(setting.self);
  return setting.on_poweroff == OnPoweroff::stay && is_settled;
}

ProbeVerdict judge_inactive(const Setting& setting, const Observation& here) {
  // A failed probe counts as active, and Pacemaker would restart the guest that has failed over.
  if (here.off == OffReason::crashed && !setting.is_initial) {
    return finish(Result::unhealthy, Reason::guest_crashed);
  }
  // Destroyed, failed or unknown why: nothing that the guest itself asked for.
  if (here.off == OffReason::shutdown && may_stay_off(setting)) {
    return finish(Result::degraded, Reason::powered_off);
  }
  // A person's doing, which the node controller does not count against the node.
  if (setting.examines && here.off == OffReason::saved) {
    return finish(Result::not_running, Reason::managed_save);
  }
  if (setting.examines && here.off == OffReason::migrated) {
    return finish(Result::not_running, Reason::migrated_away);
  }
  return finish(Result::not_running, here.defined ? Reason::shut_off : Reason::absent_here);
}

// SUNW.gds takes a START for good at the first probe that says 0, whatever its command does. What
// is here may be what a start is about to take down, or could not settle. That is no reason to
// restart anything, either.
ProbeVerdict unless_starting(const Setting& setting, const ProbeVerdict& v) {
  const bool finishes = v.move == ProbeMove::finish;
  const bool is_zero = finishes && (v.result == Result::success || v.result == Result::degraded);
  const bool may_be_zero =
      is_zero || v.move == ProbeMove::run_plugin || v.move == ProbeMove::ask_claim;
  // Pacemaker monitors only what has started, so a start beside its monitor is an adoption.
  const bool is_monitored = setting.engine == Engine::pacemaker && !setting.is_initial;
  if (!setting.starting || !may_be_zero || is_monitored) return v;
  return finish(Result::failed, Reason::method_running);
}

ProbeVerdict judge_seen(const Setting& setting, const Observation& here, ProbeLook look) {
  if (classify(here) == Seen::unknown) return {ProbeMove::ask_witness, {}, {}, 0};
  if (is_crashed(here)) return finish(Result::unhealthy, Reason::guest_crashed);
  if (is_active(classify(here)) && claimed_elsewhere(setting)) {
    // Pacemaker runs no migrate_from for a guest that was held when it arrived.
    if (setting.is_initial) return {ProbeMove::ask_claim, {}, {}, 0};
    return judge_foreign(classify(here));
  }
  if (here.activity == Activity::inactive && setting.reboots_in_gap && look == ProbeLook::first) {
    return {ProbeMove::look_again, {}, {}, 0};
  }
  // What a node remembers may be from before it left the cluster.
  const bool is_owner = setting.last_seen.held_by(setting.self) && !setting.is_initial;
  if (here.activity == Activity::paused && !is_owner) {
    return {ProbeMove::ask_claim, {}, {}, 0};
  }
  switch (here.activity) {
    case Activity::inactive: return judge_inactive(setting, here);
    case Activity::paused:
    case Activity::incomplete: return finish(Result::degraded, Reason::healthy_paused);
    // On its way down, or asleep by its own wish: nobody in there can answer a plugin.
    case Activity::in_shutdown:
    case Activity::pmsuspended: return finish(Result::success, Reason::healthy);
    case Activity::running:
    case Activity::blocked:
    case Activity::idle:
    case Activity::no_state:
    case Activity::crashed:
    case Activity::dying:
    case Activity::unknown: break;
  }
  if (setting.has_plugin) return {ProbeMove::run_plugin, {}, {}, 0};
  return finish(Result::success, Reason::healthy);
}

ProbeVerdict judge_witnessed(const Setting& setting, Witness witness) {
  switch (witness) {
    // Pacemaker's probe expects no guest. A failure would count against the next one here.
    case Witness::gone:
      return finish(setting.is_initial ? Result::not_running : Result::unhealthy,
                    Reason::emulator_gone);
    case Witness::alive: return finish(Result::degraded, Reason::emulator_alive);
    case Witness::unknown: break;
  }
  return setting.unknown_grace_over ? finish(Result::unhealthy, Reason::unknown_too_long)
                                    : finish(Result::degraded, Reason::unknown_within_grace);
}

// Who asks for another node at once has counted by itself.
bool is_tolerated(const Setting& setting, const PluginReturned& plugin) {
  const bool is_urgent = plugin.status == wants_another_node && setting.allow_201;
  return setting.plugin_failures < setting.plugin_retries && !is_urgent;
}

ProbeVerdict judge_returned(const Setting& setting, const PluginReturned& plugin) {
  constexpr std::uint8_t complete_failure = 100;
  constexpr std::uint8_t half_failure = 50;
  if (plugin.end == PluginEnd::not_started) return finish(Result::degraded, Reason::plugin_broken);
  if (plugin.end == PluginEnd::exited && plugin.status == 0) {
    return finish(Result::success, Reason::plugin_said);
  }
  // A plugin that logs in to the guest fails while the guest boots; GDS probes inside START.
  if (setting.booting) return finish(Result::success, Reason::still_booting);
  const Result result = is_tolerated(setting, plugin) ? Result::degraded : Result::plugin;
  if (plugin.end == PluginEnd::timed_out) {
    return {ProbeMove::finish, result, Reason::plugin_timed_out, half_failure};
  }
  std::uint8_t status = plugin.status;
  const bool failover = status == wants_another_node && setting.allow_201;
  if (status > complete_failure && !failover) status = complete_failure;
  return {ProbeMove::finish, result, Reason::plugin_said, status};
}

}  // namespace

ProbeVerdict judge_health(const Setting& setting, const Observation& here, ProbeLook look) {
  return unless_starting(setting, judge_seen(setting, here, look));
}

ProbeVerdict judge_claimed(const Setting& setting, Seen here, const ClaimRead& read) {
  const Claim& claim = read.newest;
  const bool is_known = read.outcome == StoreOutcome::ok;
  const bool is_ours_now = is_known && claim.epoch > setting.last_seen.epoch &&
                           claim.held_by(setting.self) && !claim.unsettled();
  if (claimed_elsewhere(setting) && !is_ours_now) return judge_foreign(here);
  if (here == Seen::executing) return finish(Result::success, Reason::healthy);
  const bool is_open = claim.unsettled() || claim.state == ClaimState::condemned;
  if (is_known && is_open && claim.involves(setting.self)) {
    return finish(Result::unhealthy, Reason::unsettled);
  }
  const bool is_anothers = claim.state == ClaimState::held && claim.owner != setting.self;
  if (is_known && is_anothers) return finish(Result::unhealthy, Reason::claimed_elsewhere);
  return finish(Result::degraded, Reason::healthy_paused);
}

ProbeVerdict judge_witness(const Setting& setting, Witness witness) {
  return unless_starting(setting, judge_witnessed(setting, witness));
}

ProbeVerdict judge_plugin(const Setting& setting, const PluginReturned& plugin) {
  return unless_starting(setting, judge_returned(setting, plugin));
}

PluginNote note_plugin(const Setting& setting, const PluginReturned& plugin) {
  if (plugin.end == PluginEnd::exited && plugin.status == 0) return {0, true};
  const bool counts = plugin.end != PluginEnd::not_started && !setting.booting;
  if (!counts || !is_tolerated(setting, plugin)) return {setting.plugin_failures, false};
  return {static_cast<std::uint8_t>(setting.plugin_failures + 1), std::nullopt};
}

}  // namespace xvm
