#include "model/methods/settling.hpp"

namespace xvm {

// --- target check --------------------------------------------------------------------------------

std::optional<TargetFault> first_fault(TargetReport report) {
  for (std::size_t i = 0; i < enum_count<TargetFault>; ++i) {
    const auto fault = static_cast<TargetFault>(i);
    if (report.has(fault)) return fault;
  }
  return std::nullopt;
}

// --- settling ------------------------------------------------------------------------------------

namespace {

// A side that is no member counts as fenced once nothing active answers from it; an active answer
// from there means that the fencing has yet to happen: wait for it.
enum class Side {
  waiting_for_fencing,
  fenced,
  unknown,
  absent,
  defined,
  executing,
  paused,
  incomplete,
  dead
};

Side side(Seen seen, bool is_member) {
  if (!is_member) return is_active(seen) ? Side::waiting_for_fencing : Side::fenced;
  switch (seen) {
    case Seen::unknown: return Side::unknown;
    case Seen::absent: return Side::absent;
    case Seen::defined: return Side::defined;
    case Seen::executing: return Side::executing;
    case Seen::paused: return Side::paused;
    case Seen::incomplete: return Side::incomplete;
    case Seen::dead: return Side::dead;
  }
  return Side::unknown;
}

// The source is proven inactive, but only an absent *and undefined* source on a member proves that
// the copy is complete and that nothing ran past it: UNDEFINE_SOURCE is the protocol's last act.
Settlement with_source_gone(Side target, bool evidence, bool out_of_time) {
  switch (target) {
    case Side::absent:
    case Side::defined:
    case Side::fenced: return Settlement::nowhere;
    case Side::executing: return Settlement::target_owns;
    case Side::dead: return Settlement::condemn;
    case Side::paused: return evidence ? Settlement::target_owns : Settlement::condemn;
    case Side::incomplete:
      if (!evidence) return Settlement::condemn;
      return out_of_time ? Settlement::keep_moving : Settlement::wait;
    case Side::unknown:
      if (!out_of_time) return Settlement::wait;
      return evidence ? Settlement::keep_moving : Settlement::condemn;
    case Side::waiting_for_fencing: break;
  }
  return out_of_time ? Settlement::keep_moving : Settlement::wait;
}

}  // namespace

Settlement settle(const SettlingView& view) {
  const Side source = side(view.source, view.source_is_member);
  const Side target = side(view.target, view.target_is_member);
  const Settlement later = view.out_of_time ? Settlement::keep_moving : Settlement::wait;
  // S11: the guest may execute on a silent target, and a destroy can arrive long after it was sent.
  const bool is_source_off =
      source == Side::absent || source == Side::defined || source == Side::fenced;
  if (view.is_repeated && is_source_off && target == Side::unknown) return later;
  switch (source) {
    // A copy is not the guest's when the guest died while it was copied.
    case Side::absent: return with_source_gone(target, !view.copy_is_stale, view.out_of_time);
    case Side::defined:
    case Side::fenced: return with_source_gone(target, false, view.out_of_time);
    case Side::executing:
    case Side::paused:
    case Side::incomplete:
    case Side::dead:
      if (target == Side::waiting_for_fencing) return later;
      // R17: no way back. Such a source goes, whatever has become of the guest at the target.
      if (view.post_copy && source == Side::incomplete) return Settlement::target_owns;
      return target == Side::executing ? Settlement::target_owns : Settlement::source_owns;
    // A silent source on a member may execute: it is never condemned past (its claim must keep
    // naming it), whatever the target shows, unless the target already executes.
    case Side::unknown: return target == Side::executing ? Settlement::target_owns : later;
    case Side::waiting_for_fencing: break;
  }
  return later;
}

// --- enforcement ---------------------------------------------------------------------------------

namespace {

Enforcement later(const EnforcementView& v) {
  return v.out_of_time ? Enforcement::give_up : Enforcement::wait;
}

// An act is tried once between two pauses: answers may lie, and time must pass.
Enforcement once(const EnforcementView& v, Enforcement act) {
  if (v.out_of_time) return Enforcement::give_up;
  return v.tried ? Enforcement::wait : act;
}

}  // namespace

Enforcement enforce(const EnforcementView& v) {
  const bool other_gone = v.other_fenced || proves_inactive(v.other);
  // Never destroy the only copy that executes, not even for an owner that crashed (R4).
  if (v.other == Seen::executing && v.owner != Seen::executing) {
    return v.out_of_time ? Enforcement::give_up : Enforcement::swap_owner;
  }
  if (v.owner == Seen::executing || v.owner == Seen::dead) {
    if (other_gone) return Enforcement::pay;
    // It executes, nothing is owed to it: the other copy must not hold the method up.
    const bool can_clear = is_active(v.other) && !v.tried && !v.out_of_time;
    return can_clear ? Enforcement::clear_other : Enforcement::pay_with_debt;
  }
  if (is_active(v.other)) return once(v, Enforcement::clear_other);
  if (!other_gone) return later(v);
  if (v.owner_fenced || proves_inactive(v.owner)) return Enforcement::let_go;
  if (v.owner == Seen::paused && v.stays_paused) return Enforcement::pay;
  if (is_paused_copy(v.owner)) return once(v, Enforcement::resume_owner);
  return later(v);
}

}  // namespace xvm
