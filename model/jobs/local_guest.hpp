// What the controller (controller.hpp) knows and remembers of one guest apart from its job, and the
// calls that it asks for. A call may block, so it runs on a worker, and its end is an input of a
// later decision. A guest has one call at a time.
#pragma once

#include "model/jobs/job.hpp"
#include "model/node/backoff.hpp"
#include "model/node/dependency_hold.hpp"
#include "model/node/local_history.hpp"

#include <cstdint>

namespace xvm::jobs {

enum class Call : std::uint8_t {
  none,
  observe,       // the hypervisors where Pacemaker takes the guest for active
  observe_here,  // the one of this node
  check_boot,    // whether a node has the guest's disks and networks, as far as is known
  hold,
  abort_migration,  // one of Pacemaker's
  send_shutdown,    // to a guest on a node that has left; nobody waits for its effect
  refresh,
  probe_here,        // a refresh on this node alone
  forget_node,       // record the guest as stopped on the node that has left
  restore_on_fail,   // without effect while Pacemaker has an unfinished stop of the guest
  clear_fail_count,  // on this node
  adopt,
  reconcile,
  write_utilization,
  forget_utilization,
};

constexpr std::int64_t timeout_s(Call call) {
  return call == Call::adopt || call == Call::reconcile ? 120 : 30;
}

struct CallEnd {
  Call call = Call::none;
  bool ok = true;
  Seen seen = Seen::unknown;
  node::StaleHistory stale = node::StaleHistory::none;
  bool could_boot = false;   // on another node; see GuestStep
  bool has_arrived = false;  // before the abort
  friend constexpr bool operator==(const CallEnd&, const CallEnd&) = default;
};

enum class ReviewStage : std::uint8_t {
  none,
  holding,
  holding_to_probe,
  aborting,
  probing,
  constraint,  // of a cancelled migration
  refusal,     // of a stop
  hold,
  releasing,  // the last decision did
  forcing,    // the same, without any question
};

enum class ReviewEnd : std::uint8_t {
  none,
  done,
  released,
  too_late,  // for a cancellation
  failed,    // a call
  // At its timeout.
  busy,
  no_quorum,
  not_probed,
};

constexpr bool is_trouble(ReviewEnd end) { return end >= ReviewEnd::failed; }

// See hold_review.hpp.
struct Review {
  ReviewStage stage = ReviewStage::none;
  node::HoldPurpose purpose = node::HoldPurpose::check;
  bool has_refreshed = false;
  bool has_revised = false;
  std::int64_t until_s = 0;

  constexpr bool is_open() const { return stage != ReviewStage::none; }
  friend constexpr bool operator==(const Review&, const Review&) = default;
};

enum class RequestStage : std::uint8_t {
  begin,
  stay,      // a cancellation has aborted the copy
  let_move,  // ... too late, or the request ends the hold
  settle,
  done,
};

// See guest_request.hpp.
struct RequestProgress {
  GuestRequest request{};
  RequestStage stage = RequestStage::begin;
  bool is_served = false;     // by this node
  bool is_reviewing = false;  // the open review belongs to this stage
  bool has_failed = false;    // its migration
  std::uint8_t reviews = 0;
  std::uint64_t checked_in = 0;    // the circumstances in which a check has left the hold
  std::int64_t waits_since_s = 0;  // for another node's service
  std::int64_t idle_since_s = 0;   // no action has run, and no job of the guest
  friend constexpr bool operator==(const RequestProgress&, const RequestProgress&) = default;
};

// Where a guest that has failed to migrate could be rebooted (reboot.hpp).
struct BootChecks {
  Nodes answered = 0;
  Nodes possible = 0;
  Node wanted = no_node;  // in this look
  Node asked = no_node;   // by the call that runs
  friend constexpr bool operator==(const BootChecks&, const BootChecks&) = default;
};

// The nodes to which a guest could not be evacuated (evacuation.hpp).
struct EvacuationTries {
  Nodes plain = 0;
  Nodes displacing = 0;  // with the consent to stop another guest
  friend constexpr bool operator==(const EvacuationTries&, const EvacuationTries&) = default;
};

// Losing it costs time, never a guest. A time of 0 means "not set".
struct GuestMemory {
  Review review{};
  RequestProgress progress{};
  BootChecks boot_checks{};
  // An observation counts only in the circumstances in which it was asked for.
  std::uint64_t observed_in = 0;
  bool is_absent = false;  // ... and this one was of the node that leaves

  Nodes nodes = 0;  // at the last look
  node::Place place = node::Place::nowhere;
  Nodes senders = 0;          // of a migration that Pacemaker runs to this node
  Nodes lost_senders = 0;     // as of the last look
  bool has_probed = false;    // since Pacemaker may have forgotten that migration
  std::int64_t left_s = 0;    // since when it is on a node that has left, and unseen
  std::int64_t held_s = 0;    // since when it has our hold
  std::int64_t marked_s = 0;  // ... or our constraint
  std::int64_t rested_s = 0;  // since when Pacemaker has had no wish to move it from this node
  std::int64_t freed_s = 0;   // when its last hold ended

  std::uint64_t checked_in = 0;  // the circumstances in which the hold was last checked to the end
  std::int64_t check_s = 0;      // when that is due in the same ones
  std::int64_t rescue_s = 0;
  std::int64_t refusal_s = 0;  // when a refusal is cleared again, at the earliest
  node::Backoff retry{};
  std::uint8_t attempts = 0;  // to migrate from this node
  bool has_yielded = false;
  std::int64_t yield_s = 0;  // when its migration gives way

  node::Backoff start{};
  std::int64_t allowed_s = 0;  // when a start last was
  std::int64_t adopt_s = 0;    // not before
  std::int64_t adopt_pause_s = 0;
  int sweeps = 0;  // since it came to these nodes
  std::int64_t sweep_s = 0;
  std::int64_t utilization_s = 0;

  EvacuationTries tries{};
  EvacuationTries tries_if_committed{};  // the last decision

  // Each change of the cluster needs a look at once.
  constexpr bool is_alert() const { return review.is_open() || senders != 0; }
  constexpr void forget_attempts() {
    retry = {};
    attempts = 0;
  }
  friend constexpr bool operator==(const GuestMemory&, const GuestMemory&) = default;
};

struct LocalGuest {
  GuestMemory memory{};
  bool is_calling = false;
  CallEnd ended{};  // since the last decision, and before the snapshot was read
  node::LocalHistory history{};
  bool has_failed_here = false;  // it has a fail count
  bool is_banned_here = false;   // ... that has reached the threshold
  bool has_storage_trouble = false;
};

struct GuestStep {
  Call call = Call::none;
  node::HoldCause cause = node::HoldCause::interruption;  // of Call::hold
  // Call::observe also asks whether a node that may take the guest has its disks and networks.
  bool asks_targets = false;
  // Of Call::check_boot. Of a hold or an abort: the migration's source, if a command names it.
  Node on = no_node;
  ReviewEnd end = ReviewEnd::none;
  friend constexpr bool operator==(const GuestStep&, const GuestStep&) = default;
};

}  // namespace xvm::jobs
