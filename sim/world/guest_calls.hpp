// Carries out the calls of model/jobs/local_guest.hpp in the simulated cluster: the counterpart of
// agent/cluster/controller/guest_calls.cpp. Each call is one event; whatever else happens comes
// between.
#pragma once

#include "sim/world/by_hand.hpp"
#include "sim/world/stop_refusal.hpp"

#include <optional>

namespace xvm::sim {

template <PacemakerWorld W>
struct GuestCall {
  using End = std::optional<jobs::CallEnd>;  // nothing: it is still waited for
  static constexpr jobs::CallEnd done{};
  static constexpr jobs::CallEnd failed{.ok = false};

  W& w;
  std::uint8_t domain;
  NodeId host;
  GuestInProcess& guest;
  Scratch& s;

  End carry_out() const {
    if (guest.has_launched) return jobs::CallEnd{.ok = guest.has_succeeded};
    if (!in_touch(w, host)) return failed;
    switch (guest.asked.call) {
      case jobs::Call::observe: return observe();
      case jobs::Call::observe_here: return jobs::CallEnd{.seen = seen_on(host)};
      case jobs::Call::check_boot:
        return jobs::CallEnd{.could_boot = has_what_it_needs(w, domain, NodeId{guest.asked.on})};
      case jobs::Call::hold:
        return jobs::CallEnd{.ok = take_hold(w, {domain, guest.asked.cause, host, source()}, s)};
      case jobs::Call::abort_migration: return abort_migration();
      case jobs::Call::send_shutdown: return send_shutdown();
      case jobs::Call::refresh: return erase(pacemaker::Erasure::refresh);
      case jobs::Call::probe_here: return erase(pacemaker::Erasure::node_refresh);
      case jobs::Call::forget_node: return erase(pacemaker::Erasure::offline_history);
      case jobs::Call::restore_on_fail: restore_on_fail(w, domain, s); break;
      case jobs::Call::clear_fail_count: return erase(pacemaker::Erasure::fail_count);
      case jobs::Call::adopt: return may_adopt() ? begin(pacemaker::Op::adopt) : failed;
      case jobs::Call::reconcile: return begin(pacemaker::Op::reconcile);
      case jobs::Call::write_utilization:
      case jobs::Call::forget_utilization:
      case jobs::Call::none: break;
    }
    return done;
  }

 private:
  auto& d() const { return w.domains[domain]; }
  unsigned side() const { return w.pacemaker.nodes[index(host)].side; }
  NodeId source() const { return guest.asked.on == jobs::no_node ? host : NodeId{guest.asked.on}; }
  NodeSet active() const {
    return pacemaker::status_of(w.pacemaker, side(), resource_at(domain)).active;
  }
  bool reaches(NodeId n) const { return reaches_libvirt(w, domain, host, n); }
  Seen seen_on(NodeId n) const { return seen_from(w, domain, host, n); }

  End erase(pacemaker::Erasure what) const {
    tell(w, pacemaker::Erase{what, resource_at(domain), host}, s);
    return done;
  }

  End observe() const {
    node::Copies copies;
    for (const NodeId n : active()) copies.add(place_of(w, side(), NodeSet::of(n)), seen_on(n));
    guest.met_silence = copies.seen() == Seen::unknown;
    return jobs::CallEnd{.seen = copies.seen(),
                         .stale = copies.stale(),
                         .could_boot = guest.asked.asks_targets && has_target()};
  }
  bool has_target() const {
    for (const NodeId n : d().node_list) {
      if (is_member(w, n) && !w.pacemaker.nodes[index(n)].standby &&
          has_what_it_needs(w, domain, n))
        return true;
    }
    return false;
  }

  // Again and again, until the migration's method has settled.
  End abort_migration() const {
    if (!d().newest.unsettled()) return jobs::CallEnd{.has_arrived = !d().newest.held_by(source())};
    if (d().newest.moving_from(source()) && reaches(source()))
      ask_node(w, d(), source(), fakes::Ask::abort_job);
    return {};
  }

  End send_shutdown() const {
    for (const NodeId n : active()) {
      if (place_of(w, side(), NodeSet::of(n)) != node::Place::left) continue;
      if (!reaches(n)) return failed;
      note_dependents_of_stop(w, domain, NodeSet::first(w.node_count), s.deeds);
      ask_node(w, d(), n, fakes::Ask::send_shutdown);
    }
    return done;
  }

  bool may_adopt() const {
    for (const NodeId n : d().node_list.without(host)) {
      if (node::bars_adoption(seen_on(host), seen_on(n))) return false;
    }
    return node::may_adopt(seen_on(host), d().newest.state != ClaimState::none);
  }
  End begin(pacemaker::Op op) const {
    const At<W> at{w, domain, host, 0};
    if (at.run().life != Life::none) return failed;  // the lock
    launch(at, op);
    guest.has_launched = true;
    return {};
  }
};

}  // namespace xvm::sim
