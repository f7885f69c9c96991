// When a hold begins and ends. Pacemaker restarts a resource whose migration failed, unless it is
// unmanaged; so the agent holds the guest (is-managed) until Pacemaker has forgotten the failure
// and would leave it alone, or until the next try. Each verdict follows from one look at the
// cluster and from no memory: any process on any node can continue what another one began.
//
//   judge_hold({.hold = Hold::retry, .place = Place::lost}) == HoldMove::release
#pragma once

#include "model/vocabulary/method.hpp"
#include "model/vocabulary/observation.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>

namespace xvm::node {

enum class Hold : std::uint8_t {
  none,
  retry,       // ours: Pacemaker may try again to move the guest
  stay,        // ours: an administrator was told that the guest stays
  foreign,     // an administrator's is-managed=false
  dependency,  // part of another guest's hold (model/node/dependency_hold.hpp)
};

// For the guest's own sake.
constexpr bool is_ours(Hold hold) { return hold == Hold::retry || hold == Hold::stay; }
constexpr bool is_set_by_us(Hold hold) { return is_ours(hold) || hold == Hold::dependency; }

// The end of a migrate_to or migrate_from, and its circumstances.
struct MigrationEnd {
  Result result = Result::success;
  Reason reason = Reason::none;
  bool stays = true;               // see stays_on_failure()
  bool blocks_on_failure = false;  // on-fail=block
  bool node_stops = false;         // Pacemaker or the host: a held guest would be left behind
};

// failover=normal moves a guest by failing its migration.
constexpr bool stays_on_failure(FailoverType failover, OnMigrateFail on_migrate_fail) {
  return failover != FailoverType::normal && on_migrate_fail == OnMigrateFail::stay;
}

// Of a failed migration: no other node could boot the guest now.
constexpr bool is_stranded(Reason reason) {
  return reason == Reason::nowhere_else || reason == Reason::admin_unreadable;
}

// R16. A guest that may be rebooted is held only if no other node could boot it now.
constexpr bool takes_hold(const MigrationEnd& e) {
  if (e.result != Result::failed || e.node_stops) return false;
  if (e.stays) return e.reason != Reason::nowhere && e.reason != Reason::nothing_arrived;
  return is_stranded(e.reason) && !e.blocks_on_failure;
}

// What a migrate_to has seen of the cluster at its beginning and at its end.
struct TransitionView {
  bool has_changed = false;     // or nobody can tell
  bool has_held_guest = false;  // Hold::retry
};

// A change just before the first look or after the second is not seen, so one that is likely counts
// too: the service is at work on another guest's hold.
constexpr bool may_plan_anew(const TransitionView& v) { return v.has_changed || v.has_held_guest; }

// The end of a migrate_to that went well, after the cluster has changed under it. Pacemaker then
// plans anew before migrate_from, without stickiness, and reboots the guest unless it chooses the
// same target again.
struct Arrival {
  bool keeps_target = true;  // as forecast with a pin; not if it was banned meanwhile, for example
  bool is_disabled = false;
  bool stays = true;  // see stays_on_failure()
  // The target, or the source: only its history tells Pacemaker where the guest has gone.
  bool node_stops = false;
};

enum class ArrivalMove : std::uint8_t { none, pin, hold };

constexpr ArrivalMove judge_arrival(const Arrival& a) {
  if (a.keeps_target) return ArrivalMove::pin;
  return a.stays && !a.is_disabled && !a.node_stops ? ArrivalMove::hold : ArrivalMove::none;
}

// Where Pacemaker takes the guest for active. Of several nodes the first that applies counts.
enum class Place : std::uint8_t {
  member,
  lost,  // a node that is still to be fenced
  left,  // a node where Pacemaker was stopped
  nowhere,
};

enum class HoldPurpose : std::uint8_t {
  check,     // it ends if the guest would stay
  retry,     // ... or would migrate, unless an administrator was told that it stays
  recover,   // the guest's monitor has failed
  cancel,    // the guest is to stay where it is
  let_move,  // its node stops, or the cancellation came too late
  rescue,    // it seemed to be on no member, as it also does during another process's refresh
};

// What Pacemaker would do with the guest without the hold.
enum class Outlook : std::uint8_t {
  stays,
  moves,     // also if nobody can tell
  stops,     // its node is drained, and no other one can take it
  disturbs,  // each attempt to move it reboots another guest, and several have failed
};

// Where Pacemaker wrongly has a guest that it also has on another member.
enum class StaleHistory : std::uint8_t {
  none,
  on_left_node,
  on_member,
  on_all_members,  // it is down there, and a node that has left does not answer
};

struct HoldView {
  Hold hold = Hold::none;
  HoldPurpose purpose = HoldPurpose::check;
  Place place = Place::member;
  bool is_quorate = true;
  bool is_busy = false;     // an action for it runs, or a probe is due
  bool has_traces = false;  // of a failure or a migration, in Pacemaker's history
  bool is_disabled = false;
  Outlook outlook = Outlook::stays;
  Seen there = Seen::unknown;  // on its node; asked if that has left, or the probe keeps failing
  bool is_overdue = false;     // that node has been silent for longer than a host's shutdown takes
  bool has_lasted = false;     // long enough for a reconcile to settle a migration
  bool is_multiple_active = false;
  bool has_refreshed = false;  // this review
  StaleHistory stale = StaleHistory::none;
  bool must_shut_down = false;  // see left_behind.hpp
  bool lacks_ticket = false;    // another site may start it
};

enum class HoldMove : std::uint8_t {
  done,         // nothing more is to be done now
  wait,         // look again soon
  refresh,      // Pacemaker is to probe the guest anew
  forget_node,  // record the guest as stopped on the node that left
  make_stay,    // Hold::retry becomes Hold::stay
  release,
  shut_down,  // on the node that left
};

// Of a guest that is active on two nodes. A paused copy is what a migration left, if the other one
// has crashed or is that migration's source.
constexpr Seen seen_of_both(Seen a, Seen b) {
  if (a == b || (proves_inactive(a) && proves_inactive(b))) return a;
  const Seen lesser = std::min(a, b);
  const Seen greater = std::max(a, b);
  const bool is_idle = lesser == Seen::paused || proves_inactive(lesser);
  return is_idle && greater > Seen::paused ? greater : Seen::unknown;
}

// A crashed copy that libvirt preserves never runs again, and the next start removes it.
constexpr bool has_ended(Seen seen) { return proves_inactive(seen) || seen == Seen::dead; }

// What libvirt shows on the nodes where Pacemaker takes the guest for active.
class Copies {
 public:
  constexpr void add(Place place, Seen seen) {
    all_ = seen_of_both(all_.value_or(seen), seen);
    if (place == Place::left) {
      left_ = std::max(left_, has_ended(seen)   ? Left::inactive
                              : is_active(seen) ? Left::active
                                                : Left::silent);
    }
    if (place != Place::member) return;
    members_ = seen_of_both(members_.value_or(seen), seen);
    executes_on_member_ |= seen == Seen::executing;
    is_inactive_on_member_ |= proves_inactive(seen);
  }
  constexpr Seen seen() const { return all_.value_or(Seen::unknown); }
  constexpr StaleHistory stale() const {
    if (!members_ || left_ == Left::active) return StaleHistory::none;
    if (executes_on_member_ && is_inactive_on_member_) return StaleHistory::on_member;
    if (left_ == Left::none) return StaleHistory::none;
    // The host of a node that has left in order is often down.
    if (left_ == Left::inactive || executes_on_member_) return StaleHistory::on_left_node;
    const bool may_live = members_ == Seen::unknown || members_ == Seen::paused;
    return may_live ? StaleHistory::none : StaleHistory::on_all_members;
  }

 private:
  enum class Left : std::uint8_t { none, inactive, silent, active };

  std::optional<Seen> all_;
  std::optional<Seen> members_;
  Left left_ = Left::none;
  bool executes_on_member_ = false;
  bool is_inactive_on_member_ = false;
};

// A copy that fails its probe and does not execute: the claim of its migration was lost. Of two
// paused ones, a person may have paused the guest.
constexpr bool is_stranded(const HoldView& v) {
  const bool is_alone = v.there == Seen::paused && !v.is_multiple_active;
  return v.has_lasted && (is_alone || v.there == Seen::incomplete);
}

// Pacemaker fences an offline node that it believes to have a managed resource.
constexpr HoldMove judge_left(const HoldView& v) {
  if (has_ended(v.there)) return HoldMove::forget_node;
  // It is never destroyed: to kill it would be worse than what it keeps down.
  if ((v.must_shut_down || v.lacks_ticket) && v.there == Seen::executing)
    return HoldMove::shut_down;
  return v.there == Seen::unknown && v.is_overdue ? HoldMove::release : HoldMove::done;
}

constexpr HoldMove judge_hold(const HoldView& v) {
  const bool cancels = v.purpose == HoldPurpose::cancel;
  if (!is_ours(v.hold) && !(v.hold == Hold::foreign && cancels)) return HoldMove::done;
  if (v.purpose == HoldPurpose::rescue && v.place == Place::member) return HoldMove::done;
  // Pacemaker stops no unmanaged guest. To run at two sites is worse than any reboot, and than a
  // change without quorum.
  if (v.lacks_ticket && v.place == Place::member && is_ours(v.hold)) return HoldMove::release;
  // A change in a minority could later replace the majority's configuration.
  if (!v.is_quorate) return HoldMove::wait;
  // Pacemaker itself waits for those probes before it starts anything.
  if (v.purpose == HoldPurpose::rescue && v.place == Place::nowhere && v.has_refreshed)
    return HoldMove::release;
  if (v.is_busy && v.place != Place::lost) return HoldMove::wait;
  // No refresh reaches the source of a migration once that has left.
  if (v.stale == StaleHistory::on_left_node) return HoldMove::forget_node;
  // Pacemaker restarts nothing that is held, and no refresh mends a guest that has crashed.
  const bool is_down = v.purpose == HoldPurpose::recover || has_ended(v.there) || is_stranded(v) ||
                       (v.stale == StaleHistory::on_all_members && v.is_overdue);
  // Until the refresh, monitors keep failing on the target of a failed migration. Their fail count
  // would ban a guest that is being restarted from that node.
  const bool may_stop =
      v.is_disabled && (v.has_refreshed || !v.is_multiple_active || !v.has_traces);
  if (v.place == Place::member && (is_down || may_stop) && is_ours(v.hold)) {
    return HoldMove::release;
  }
  if (v.place == Place::member && v.has_traces) return HoldMove::refresh;
  if (v.hold == Hold::foreign) return HoldMove::done;
  if (v.place == Place::left) return judge_left(v);
  // It may run on the target of a migration, of which only the source's history has told.
  if (v.place == Place::nowhere && !v.has_refreshed) return HoldMove::refresh;
  if (v.place != Place::member || v.outlook == Outlook::stays) return HoldMove::release;
  if (v.purpose == HoldPurpose::let_move) return HoldMove::release;
  if (v.hold == Hold::stay) return HoldMove::done;
  if (cancels) return HoldMove::make_stay;
  const bool tries_again = v.purpose == HoldPurpose::retry && v.outlook == Outlook::moves;
  return tries_again ? HoldMove::release : HoldMove::done;
}

}  // namespace xvm::node
