#include "model/methods/stop_judgement.hpp"
#include "model/methods/start_judgement.hpp"

namespace xvm {

// --- stop intent ---------------------------------------------------------------------------------

StopIntent stop_intent(Engine engine, const Facts& facts, NodeId self) {
  if (engine == Engine::pacemaker || !facts.readable) return StopIntent::evacuate;
  switch (facts.on_off) {
    case OnOffSwitch::unreadable: return StopIntent::evacuate;
    case OnOffSwitch::disabled: return StopIntent::disable;
    case OnOffSwitch::enabled: break;
  }
  switch (facts.rg_state) {
    case RgState::online: return StopIntent::restart;
    case RgState::unreadable:
    case RgState::other: return StopIntent::evacuate;
    case RgState::pending_offline: break;
  }
  const bool one_other =
      facts.targets == TargetNodes::one && facts.target != self && facts.target != NodeId::none;
  if (!one_other) return StopIntent::evacuate;
  return facts.giveover ? StopIntent::giveover : StopIntent::switch_over;
}

bool may_migrate(const Setting& setting, const Facts& facts, StopIntent intent, Seen here) {
  return intent == StopIntent::switch_over && setting.failover != FailoverType::normal &&
         setting.nodes.contains(facts.target) && here == Seen::executing && facts.status_ok &&
         facts.last_plugin_ok;
}

// --- stop judgement ------------------------------------------------------------------------------

namespace {

// A settle needs claims to be linked; without ADMIN the stop brings its own copy down instead and
// leaves the moving claim to whoever can write the next one.
bool must_settle(const StopView& v) {
  return v.claim.unsettled() && v.claim.involves(v.setting.self) && v.admin_readable &&
         !v.settle_spent;
}

// R10. Nothing is wrong with its memory. The probe calls it degraded, so the status says nothing.
bool is_sound_but_for_disk(const StopView& v) {
  return v.waits_for_disk && v.claim.held_by(v.setting.self) && v.facts.last_plugin_ok;
}

bool is_switched_alive(const StopView& v, StopIntent intent) {
  if (!is_sound_but_for_disk(v)) return may_migrate(v.setting, v.facts, intent, v.here);
  Facts sound = v.facts;
  sound.status_ok = true;
  return may_migrate(v.setting, sound, intent, Seen::executing);
}

// The claims say that the guest has ended, so a paused copy may be stale. It can neither migrate
// nor be adopted: whoever resumed it later could write old data to the disks. One that has run
// here is none that a migration has left, and is held until a person resumes or ends it. This
// node's own memory of a newer claim shows that too.
bool is_disowned(const StopView& v) {
  const bool has_ended =
      v.claim.state == ClaimState::released || v.claim.state == ClaimState::condemned;
  const bool was_ours =
      is_behind(v.claim, v.setting) && v.setting.last_seen.held_by(v.setting.self);
  const bool may_be_left = v.here == Seen::paused && !v.has_run_here && !was_ours;
  return may_be_left && v.admin_readable && has_ended && !v.migration_spent;
}

StopVerdict judge_hand_over(const StopView& v) {
  const NodeId target = v.setting.hand_over_to;
  const bool moved = v.claim.migrated_away_from(v.setting.self) && !v.claim.unsettled();
  if (moved && proves_inactive(v.here)) {
    return {StopMove::finish, Reason::migrated_away, v.claim.owner};
  }
  const bool wanted = v.setting.failover != FailoverType::normal &&
                      v.setting.nodes.contains(target) && target != v.setting.self;
  // R10. Only the claim tells a guest that somebody paused from a copy that was left behind.
  const bool waits = (v.suspended || v.waits_for_disk) && v.claim.held_by(v.setting.self);
  const bool sound =
      (v.here == Seen::executing || waits) && v.facts.status_ok && v.facts.last_plugin_ok;
  if (wanted && sound && v.admin_readable && !v.migration_spent && !v.claim.unsettled()) {
    return {StopMove::migrate, Reason::none, target};
  }
  // It may well run at the target of a migration that could not be settled.
  const Reason gone = v.claim.unsettled() ? Reason::unsettled : Reason::nowhere;
  // R24: neither is worth a hold.
  if (proves_inactive(v.here) || is_disowned(v)) return {StopMove::fail, gone, target};
  // Its shutdown, which Pacemaker orders next, may serve nobody.
  if (wanted && sound && !v.admin_readable) return {StopMove::ask_elsewhere, Reason::none, target};
  return {StopMove::fail, Reason::migration_failed, target};
}

// R15: under GDS only the node that RGM believes in is stopped, so disabled must mean off
// everywhere: the copy that our last stop migrated away is taken down at its target.
bool takes_target_down(const StopView& v, StopIntent intent) {
  return v.setting.engine == Engine::gds && intent != StopIntent::switch_over && v.admin_readable &&
         v.claim.migrated_away_from(v.setting.self) && !v.migration_spent &&
         members_of(v.setting, v.facts).contains(v.claim.owner);
}

StopVerdict judge_inactive(const StopView& v, StopIntent intent) {
  const NodeId self = v.setting.self;
  if (takes_target_down(v, intent)) return {StopMove::bring_down, Reason::none, v.claim.owner};
  const bool moving_away = v.claim.unsettled() && v.claim.involves(self);
  if (moving_away) return {StopMove::finish, Reason::unsettled, self};
  if (v.here == Seen::defined) return {StopMove::clean, Reason::none, self};
  if (v.claim.held_by(self)) {
    // R19: the claim that this node remembers may be of a series that was lost since.
    const bool may_be_lost = v.setting.engine == Engine::pacemaker && !v.admin_readable;
    const bool keeps_claim = may_be_lost || claim_marks_stale_copy(v);
    return {keeps_claim ? StopMove::finish : StopMove::release, Reason::stopped, self};
  }
  if (v.claim.migrated_away_from(self)) {
    return {StopMove::finish, Reason::migrated_away, v.claim.owner};
  }
  return {StopMove::finish, Reason::not_here, self};
}

// R16. Planned work that a shutdown may serve nobody with: the guest is sound and the newest claim
// says that it is at home here. Of an evacuation RGM tells the same as of `clrg offline`. So that
// counts only while ADMIN is away: then not even the administrator could bring the guest back.
bool may_stay(const StopView& v, StopIntent intent) {
  const Facts& f = v.facts;
  const bool is_sound =
      (v.here == Seen::executing && f.status_ok && f.last_plugin_ok) || is_sound_but_for_disk(v);
  if (!is_sound || v.shutdown_begun || v.claim.unsettled() || !v.claim.held_by(v.setting.self)) {
    return false;
  }
  const bool leaves = f.readable && f.on_off == OnOffSwitch::enabled &&
                      f.rg_state == RgState::pending_offline && f.targets != TargetNodes::one;
  return intent == StopIntent::switch_over || (leaves && !v.admin_readable);
}

// R23. Only the claim tells a guest that is paused from a copy that was left behind.
bool tries_refusal(const StopView& v) {
  // Under a claim that was rolled back, the monitor would fail again after each refusal.
  const Claim& known = v.setting.last_seen;
  const bool is_outdated = known.epoch >= v.claim.epoch && known.state == ClaimState::held &&
                           known.owner != v.setting.self;
  const bool waits =
      (v.suspended || v.waits_for_disk) && v.claim.held_by(v.setting.self) && !is_outdated;
  const bool is_stale = v.claim.state == ClaimState::condemned && v.claim.involves(v.setting.self);
  // It may be the guest, and nothing could boot without a claim.
  const bool awaits_claim = is_paused_copy(v.here) && !v.admin_readable && v.claim.unsettled();
  // libvirt resumes it once an abort has taken effect.
  const bool is_being_sent = (v.here == Seen::incomplete || v.waits_for_disk) &&
                             v.claim.state == ClaimState::moving && v.claim.owner == v.setting.self;
  const bool may_be_well = v.here == Seen::executing || v.here == Seen::unknown || is_being_sent;
  return (may_be_well || waits || awaits_claim) && v.may_refuse && v.facts.last_plugin_ok &&
         !is_stale && !v.shutdown_begun;
}

}  // namespace

bool claim_marks_stale_copy(const StopView& v) {
  // Only where libvirt answers: the next start will ask it for proof. The other node need not be a
  // member: one that has left in order keeps its copy.
  return v.setting.engine == Engine::pacemaker && v.setting.destroy_owed &&
         proves_inactive(v.here) && v.claim.other != NodeId::none;
}

bool refuses_unseen(const StopView& v, Witness witness) {
  const bool may_be_here =
      v.claim.state == ClaimState::none || v.claim.named().contains(v.setting.self);
  const bool is_tolerated =
      witness == Witness::unknown && !v.setting.unknown_grace_over && may_be_here;
  return (witness == Witness::alive || is_tolerated) && tries_refusal(v);
}

StopVerdict judge_stop(const StopView& v) {
  const NodeId self = v.setting.self;
  if (v.here == Seen::unknown) {
    const bool stops = v.setting.method == Method::stop;
    return {stops ? StopMove::ask_witness : StopMove::fail, Reason::self_unknown, self};
  }
  if (must_settle(v)) return {StopMove::settle, Reason::none, NodeId::none};
  if (v.setting.method == Method::hand_over) return judge_hand_over(v);
  const StopIntent intent = stop_intent(v.setting.engine, v.facts, self);
  if (proves_inactive(v.here)) return judge_inactive(v, intent);
  // No migration while another is unsettled or without a claim to write, nor of a guest that was
  // asked to shut down.
  if (is_switched_alive(v, intent) && !v.migration_spent && !v.shutdown_begun &&
      !v.claim.unsettled()) {
    if (v.admin_readable) return {StopMove::migrate, Reason::none, v.facts.target};
    // Off, it could start nowhere either (R3).
    if (v.setting.on_migrate_fail == OnMigrateFail::stay) {
      return {StopMove::fail, Reason::admin_unreadable, self};
    }
  }
  if (v.setting.engine == Engine::gds && may_stay(v, intent)) {
    if (v.elsewhere == Elsewhere::not_asked) return {StopMove::ask_elsewhere, Reason::none, self};
    const Reason why = v.admin_readable ? Reason::nowhere_else : Reason::admin_unreadable;
    if (v.elsewhere == Elsewhere::called_off) return {StopMove::fail, Reason::called_off, self};
    if (v.elsewhere == Elsewhere::nobody) return {StopMove::fail, why, self};
  }
  if (!tries_refusal(v)) return {StopMove::bring_down, Reason::none, self};
  // libvirt calls a guest that has arrived paused "paused by the user".
  const bool is_unresumed = v.suspended && v.claim.resume_owed && v.admin_readable;
  return {StopMove::refuse, is_unresumed ? Reason::unsettled : Reason::none, self};
}

bool may_act_blind(Method method, bool on_self, Verb verb, const Claim& last_seen, NodeId self) {
  if (method != Method::stop || !on_self) return false;
  if (verb == Verb::destroy) return true;
  return verb == Verb::undefine && !(last_seen.unsettled() && last_seen.involves(self));
}

}  // namespace xvm
