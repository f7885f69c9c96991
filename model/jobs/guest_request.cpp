#include "model/jobs/guest_request.hpp"

#include "model/jobs/cleanup.hpp"
#include "model/jobs/hold_review.hpp"
#include "model/jobs/reboot.hpp"
#include "model/jobs/reservation.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace xvm::jobs {
namespace {

using node::Hold;
using node::HoldPurpose;

// A monitor that Pacemaker had already sent can fail after the refresh, so a review that has run
// out of time is begun anew. But an adoption or a sweep must get its turn too.
constexpr std::uint8_t most_reviews = 3;

// As long as a command waits by default.
constexpr std::int64_t longest_idle_s = 1'800;

Node first_to_serve(const GuestLook& g) {
  const auto can_serve = [&](Node n) {
    return (n == g.look.host.self || g.s.has_service(n)) && !g.s.nodes[n].is_stopping;
  };
  const Node source = g.settings.request.source;
  if (g.s.is_member(source) && can_serve(source)) return source;
  for (Node n = 0; n < g.s.node_count(); ++n) {
    if (can_serve(n)) return n;
  }
  return no_node;
}

// That service may have been killed, or be of version 1.2.0, which knows no requests.
bool is_overdue(GuestLook& g) {
  std::int64_t& since_s = g.memory.progress.waits_since_s;
  if (!g.settings.request.is_urgent() && (is_busy(g.s, g.r) || !takes_request(g.s))) {
    since_s = 0;
    return false;
  }
  if (since_s == 0) since_s = g.now_s;
  return g.look.is_due(since_s + waiting_look_s + (is_ours(g.state.hold) ? review_timeout_s : 0));
}

bool serves(GuestLook& g) {
  const Host& host = g.look.host;
  if (host.leave || host.ended.has_request(g.s, g.r)) return false;
  if (host.self == no_node) return needs_stand_in(g.s);
  return g.look.supervises() &&
         (g.memory.progress.is_served || first_to_serve(g) == host.self || is_overdue(g));
}

// The hold may be over before the guest has settled. One that comes before Pacemaker was told, or
// after the guest's arrival, has another cause.
void note_failure(GuestLook& g) {
  const GuestRequest& request = g.settings.request;
  bool& has_failed = g.memory.progress.has_failed;
  has_failed |= g.state.hold == Hold::retry && g.settings.preferred == request.target;
  if (g.state.hold == Hold::stay || g.state.nodes == only(request.target)) has_failed = false;
}

bool is_to_leave(const GuestLook& g) {
  const GuestRequest& request = g.settings.request;
  return request.goal == RequestGoal::evacuate && has(g.state.nodes, request.source) &&
         !g.s.is_open(request.source);
}

// Pacemaker may never begin what it plans, as behind an unmanaged guest. A consent must not take
// effect days later, when nobody expects it. Every node counts, since perhaps none can serve it.
bool has_expired(GuestLook& g) {
  RequestProgress& progress = g.memory.progress;
  if (has_pending_action(g.s) || is_under_way(g.s, g.r)) {
    progress.idle_since_s = 0;
    return false;
  }
  if (progress.idle_since_s == 0) progress.idle_since_s = g.now_s;
  return g.look.is_due(progress.idle_since_s + longest_idle_s);
}

// By what this look has decided so far.
bool is_settled(GuestLook& g) {
  const RequestProgress& progress = g.memory.progress;
  if (!progress.is_served || progress.stage != RequestStage::settle || g.local.is_calling ||
      g.memory.review.is_open())
    return false;
  const Configuration& next = g.look.decision.next;
  const ResourceSettings& decided = next.resources[g.r];
  if (decided != g.settings) {
    return !decided.job.exists() && !needs_settling(g.s, next, g.r) &&
           g.s.rests_on(g.r, g.s.node_of(g.r));
  }
  if (is_busy(g.s, g.r) || needs_cleanup(g)) return false;
  if (g.state.hold == Hold::dependency) return g.look.holds.revision().empty();
  return !is_ours(g.state.hold) ||
         (progress.checked_in == g.circumstances() && !is_retry_requested(g));
}

// A hold would leave out what seems stopped until its probe has ended.
bool awaits_probe(const GuestLook& g) {
  return std::ranges::any_of(g.s.dependencies, [&](const node::Dependency& d) {
    return d.needed == g.r && (g.state.is_unprobed || g.s.resources[d.dependent].is_unprobed);
  });
}

}  // namespace

bool needs_stand_in(const Snapshot& s) {
  for (Node n = 0; n < s.node_count(); ++n) {
    if (s.has_service(n)) return false;
  }
  return true;
}

bool takes_request(const Snapshot& s) {
  // Pacemaker may plan a migration that it never begins.
  return takes_change(s) || std::ranges::none_of(s.resources, &ResourceState::is_under_way);
}

bool is_unfinished(const Snapshot& s, Resource r) {
  return is_busy(s, r) || s.configuration.resources[r].request.exists();
}

bool needs_settling(const Snapshot& s, const Configuration& c, Resource r) {
  const ResourceSettings& guest = c.resources[r];
  return s.resources[r].kind != ResourceKind::foreign_guest &&
         (is_set_by_us(s.resources[r].hold) || is_ours(guest.constraint) ||
          guest.role == TargetRole::restarting);
}

void request_settling(const Snapshot& s, Configuration& next, Resource r) {
  ResourceSettings& guest = next.resources[r];
  if (guest.request.is_urgent()) return;
  const Nodes active = s.resources[r].nodes;
  guest.request = {RequestGoal::settle,
                   active == 0 ? guest.preferred : static_cast<Node>(std::countr_zero(active))};
}

void note_request(GuestLook& g) {
  const GuestRequest& request = g.settings.request;
  RequestProgress& progress = g.memory.progress;
  if (progress.request != request) progress = {request};
  if (!request.exists()) return;
  progress.is_reviewing &= g.memory.review.is_open();
  if (request.goal == RequestGoal::migrate) note_failure(g);
  const bool was_served = std::exchange(progress.is_served, serves(g));
  g.look.decision.look_within(progress.is_served ? alert_look_s : waiting_look_s);
  if (was_served || !progress.is_served) return;
  // The command's change may have freed the guest in a way that its circumstances do not show.
  g.memory.check_s = 0;
  g.memory.boot_checks = {};
  if (request.goal == RequestGoal::evacuate) g.memory.forget_attempts();
  // A review that only waits for Pacemaker would wait for the very migration that is to end.
  if (request.goal == RequestGoal::cancel && g.memory.review.stage == ReviewStage::hold)
    g.memory.review = {};
}

bool begin_requested_review(GuestLook& g) {
  const GuestRequest& request = g.settings.request;
  RequestProgress& progress = g.memory.progress;
  if (!progress.is_served) return false;
  if (progress.stage == RequestStage::begin && !request.is_urgent())
    progress.stage = request.ends_hold ? RequestStage::let_move : RequestStage::settle;
  // The drain was ended meanwhile.
  if (progress.stage == RequestStage::let_move && request.ends_hold && !is_to_leave(g))
    progress.stage = RequestStage::settle;
  switch (progress.stage) {
    case RequestStage::begin:
      if (request.goal == RequestGoal::cancel) {
        begin_review(g, ReviewStage::holding, HoldPurpose::cancel);
        break;
      }
      if (g.look.calls >= most_calls || awaits_probe(g)) return true;
      begin_review(g, g.s.has_followers(g.r) ? ReviewStage::holding_to_probe : ReviewStage::probing,
                   HoldPurpose::check);
      break;
    case RequestStage::stay: begin_review(g, ReviewStage::constraint, HoldPurpose::cancel); break;
    case RequestStage::let_move: begin_review(g, ReviewStage::hold, HoldPurpose::let_move); break;
    case RequestStage::settle:
    case RequestStage::done: return false;
  }
  g.local.ended = {};
  progress.is_reviewing = true;
  return true;
}

void note_review_end(GuestLook& g, ReviewStage stage, HoldPurpose purpose) {
  RequestProgress& progress = g.memory.progress;
  if (!progress.is_served) return;
  const bool has_checked = purpose == HoldPurpose::check ||
                           (purpose == HoldPurpose::rescue && g.state.place != node::Place::member);
  if (has_checked && stage >= ReviewStage::hold && g.step.end == ReviewEnd::done)
    progress.checked_in = g.circumstances();
  // Its next migration may fail before any look has seen the guest managed.
  if (g.step.end == ReviewEnd::released) progress.checked_in = g.memory.check_s = 0;
  if (!std::exchange(progress.is_reviewing, false)) return;
  // An abort is repeated for as long as the migration lasts.
  const bool may_repeat = stage == ReviewStage::aborting ? g.state.is_busy
                                                         : stage >= ReviewStage::constraint &&
                                                               ++progress.reviews < most_reviews;
  if (is_trouble(g.step.end) && may_repeat) return;
  progress.stage = g.settings.request.is_urgent() ? RequestStage::done : RequestStage::settle;
}

bool is_retry_requested(const GuestLook& g) {
  return g.memory.progress.is_served && is_to_leave(g) && g.state.hold == Hold::retry &&
         g.has_untried_node();
}

void end_requests(Look& look) {
  const Snapshot& s = look.s;
  if (!s.is_quorate || look.host.leave) return;
  std::vector<Resource> settled;
  std::vector<Resource> over;
  Nodes busy_sources = 0;
  for (Resource r = 0; r < s.resources.size(); ++r) {
    const GuestRequest& request = s.configuration.resources[r].request;
    if (!request.exists()) continue;
    GuestLook g(look, r);
    if (g.memory.progress.stage == RequestStage::done || look.host.ended.has_request(s, r) ||
        g.state.kind == ResourceKind::foreign_guest || has_expired(g)) {
      over.push_back(r);
    } else if (takes_request(s) && is_settled(g)) {
      settled.push_back(r);
    } else {
      busy_sources |= only(request.source);
    }
  }
  sort_for_reboots(s, settled);
  for (const Resource r : settled) {
    GuestLook g(look, r);
    if (reboots_by_request(g, has(busy_sources, g.settings.request.source))) {
      busy_sources |= only(g.settings.request.source);
    } else {
      over.push_back(r);
    }
  }
  for (const Resource r : over) {
    GuestRequest& decided = look.decision.next.resources[r].request;
    if (decided == s.configuration.resources[r].request) decided = {};
  }
}

}  // namespace xvm::jobs
