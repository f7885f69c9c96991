// R23: Pacemaker recovers from every failure by a stop: from a killed monitor too, or from a
// migration that it has lost track of. The stop of a healthy guest therefore asks the scheduler
// whether it would still shut the guest down without those failures, and fails if not. Before that
// it holds the guest and sets on-fail=block, or its node would be fenced. The service then erases
// the failures, and takes on-fail back. The bans of a sick node count among those failures: they
// lag behind a change, and nothing is rebooted for them (R27).
//
//   refuses_stop({.without_failures = Fate::stays}) == true
#pragma once

#include "model/node/hold.hpp"

#include <cstdint>

namespace xvm::node {

enum class Fate : std::uint8_t { stays, migrates, shuts_down };

struct StopOrder {
  Fate without_failures = Fate::shuts_down;
  bool is_requested = false;  // the guest is disabled or deleted
  bool is_quorate = true;
  bool node_stops = false;           // Pacemaker or the host: a held guest would be left behind
  bool stays = true;                 // see stays_on_failure()
  bool has_failed_migration = true;  // nothing else permits the reboot of one that does not stay
  bool was_failed_by_hand = false;
  bool needs_restart = false;  // for a changed parameter
  // As pending. Otherwise on-fail could be restored before Pacemaker hears of the failure.
  bool is_recorded = true;
  bool can_block = true;  // an administrator's on-fail may take precedence over ours
  // See follows_held_guest(). That guest's failures, or its refresh, spoil the forecast.
  bool is_held_with_other = false;
  bool has_traces = true;  // of its own failure or migration, in Pacemaker's history
  // With the guest in place, another one is shut down to make way for one that is down.
  bool displaces_other = false;
};

bool refuses_stop(const StopOrder& o);

struct RefusalView {
  bool has_refused = false;  // our on-fail=block is set
  Place place = Place::member;
  bool is_quorate = true;
  bool is_busy = false;
  bool has_refreshed = false;
  bool has_unfinished_stop = false;  // one that runs or has failed, on any node
};

enum class RefusalMove : std::uint8_t { done, wait, refresh, restore_on_fail };

// Pacemaker applies on-fail to old failures too, and a node's controller may remember one that the
// CIB has lost in an election. So the refresh comes first, whatever the CIB shows.
constexpr RefusalMove judge_refusal(const RefusalView& v) {
  if (!v.has_refused || v.place == Place::lost || v.place == Place::left) return RefusalMove::done;
  if (!v.is_quorate) return RefusalMove::wait;
  if (!v.has_refreshed) return v.is_busy ? RefusalMove::wait : RefusalMove::refresh;
  return v.has_unfinished_stop ? RefusalMove::wait : RefusalMove::restore_on_fail;
}

}  // namespace xvm::node
