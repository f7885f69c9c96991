// A host that shuts down, from the end of its drain to the loss of its power: the counterpart of
// agent/command/lifecycle/host_guests.cpp and agent/command/host/node_shutdown.cpp. It also judges
// S16. All of it happens at looks that are `host_look_s` apart.
//
//   begin_shutdown(world, NodeId{0});
//   if (!HostLook<W>{world, NodeId{0}, scratch}.keeps_power()) ...
#pragma once

#include "model/node/host_shutdown.hpp"
#include "model/node/permission.hpp"
#include "model/node/quorum.hpp"
#include "sim/world/cluster_pacemaker.hpp"
#include "sim/world/landing.hpp"

#include <utility>
#include <vector>

namespace xvm::sim {

inline constexpr std::uint32_t host_look_s = 10;  // as often as a request is repeated

constexpr std::uint64_t guest_bit(unsigned domain) { return std::uint64_t{1} << domain; }

template <PacemakerWorld W>
node::HostShutdown shutdown_at(const W& w, NodeId n, std::int64_t now_s) {
  const std::int64_t elapsed_s = now_s - w.jobs[index(n)].host.began_s;
  return {.elapsed_s = elapsed_s,
          .left_s = node::HostShutdown{}.left_s - elapsed_s,
          .host_goes_down = true};
}

template <PacemakerWorld W>
node::HostShutdown shutdown_of(const W& w, NodeId n) {
  return shutdown_at(w, n, w.now_s);
}

template <PacemakerWorld W>
void enter_stage(W& w, NodeId n, HostStage stage) {
  w.jobs[index(n)].host.stage = stage;
  w.jobs[index(n)].host.stage_began_s = w.now_s;
}

template <PacemakerWorld W>
void begin_shutdown(W& w, NodeId n) {
  if (goes_down(w, n)) return;
  w.jobs[index(n)].host.began_s = w.now_s;
  enter_stage(w, n, HostStage::draining);
}

template <PacemakerWorld W>
bool takes_quorum_along(const W& w, NodeId self) {
  const auto& p = w.pacemaker;
  const long expected = NodeSet::first(w.node_count).without(p.cluster.remote).size();
  const bool is_pair = p.cluster.two_node && expected == 2;
  node::Votes votes{.expected = expected, .quorum = is_pair ? 1 : expected / 2 + 1};
  std::vector<node::Voter> voters;
  for (const NodeId n : pacemaker::members(p, p.nodes[index(self)].side)) {
    voters.push_back(
        {.is_self = n == self,
         .is_remote = p.cluster.remote.contains(n),
         .stops_pacemaker = p.nodes[index(n)].shuts_down || w.jobs[index(n)].drain.node_stops()});
    if (voters.back().is_remote) continue;
    votes.members.push_back(1);
    ++votes.total;
  }
  return node::takes_quorum_along(votes, voters);
}

// The simulator has no unprotected guests. Pacemaker does not wait for an unmanaged one either.
template <PacemakerWorld W>
bool would_lose_storage(const W& w, unsigned domain, NodeId n) {
  const auto& p = w.pacemaker;
  return p.resources[domain].config.needs_storage && p.storage.managed &&
         p.storage.started.contains(n) && hold_of(w, domain) == node::Hold::foreign &&
         fakes::active(w.domains[domain].places[index(n)].cell);
}

// Before Pacemaker is told to stop. False: no guest is in the way.
template <PacemakerWorld W>
bool begin_clearing(W& w, NodeId self) {
  auto& host = w.jobs[index(self)].host;
  enter_stage(w, self, HostStage::leaving);
  if (!in_touch(w, self)) return false;
  const node::HostShutdown shutdown = shutdown_of(w, self);
  const bool is_everywhere = node::stops_storage_everywhere(
      shutdown, takes_quorum_along(w, self), to_text(w.pacemaker.cluster.no_quorum_policy));
  for (const NodeId n : is_everywhere ? NodeSet::first(w.node_count) : NodeSet::of(self)) {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if (!would_lose_storage(w, d, n) || !reaches_libvirt(w, d, self, n)) continue;
      if (n == self) host.on_storage |= guest_bit(d);
      if (!node::stops_before_storage({.is_here = n == self, .has_resource = true}, shutdown))
        continue;
      host.to_clear[index(n)] |= guest_bit(d);
      host.stage = HostStage::clearing;
    }
  }
  return host.stage == HostStage::clearing;
}

// S16 excuses a guest whose request a fault has kept from it, or that a person has just started.
template <PacemakerWorld W>
void note_disturbance(W& w, const Choice& c) {
  if (index(c.node) >= w.node_count || !goes_down(w, c.node)) return;
  for (const Kind kind : {Kind::agent_killed, Kind::lose, Kind::kill_daemon, Kind::freeze_daemon,
                          Kind::start_daemon, Kind::thaw_daemon, Kind::thaw_host, Kind::by_hand}) {
    if (c.kind == kind) w.jobs[index(c.node)].host.disturbed_s = w.now_s;
  }
}

template <PacemakerWorld W>
struct HostLook {
  W& w;
  NodeId self;
  Scratch& s;

  bool keeps_power() const {
    if (!w.hosts[index(self)].answers()) host().disturbed_s = w.now_s;
    if (shutdown_of(w, self).left_s <= 0) return lose_power(w.now_s - 4 * host_look_s);
    if (host().stage == HostStage::last_guests) {
      if (!runs_a_stop()) return lose_power(host().stage_began_s);
    } else if (w.no_corosync.contains(self) && !is_member(w, self)) {
      stop_last_guests();
    } else {
      if (host().stage == HostStage::clearing) clear_storage();
      leave();
    }
    note_unasked();
    return true;
  }

 private:
  auto& host() const { return w.jobs[index(self)].host; }
  At<W> at(unsigned domain) const { return {w, static_cast<std::uint8_t>(domain), self, 0}; }

  // --- `xvm leave --holds` ---

  void clear_storage() const {
    const std::int64_t spent_s = w.now_s - host().stage_began_s;
    const std::int64_t grace_s =
        shutdown_at(w, self, host().stage_began_s).grace_s(node::default_grace_s);
    bool is_clear = true;
    for (const NodeId n : NodeSet::first(w.node_count)) {
      for (unsigned d = 0; d < w.domain_count; ++d) {
        std::uint64_t& guests = host().to_clear[index(n)];
        if ((guests & guest_bit(d)) == 0) continue;
        if (!stops_guest(d, n, spent_s < grace_s, spent_s)) guests &= ~guest_bit(d);
        is_clear = is_clear && guests == 0;
      }
    }
    if (is_clear) enter_stage(w, self, HostStage::leaving);
  }

  // Whether it goes on. A hypervisor that is silent counts as silent from the beginning.
  bool stops_guest(unsigned domain, NodeId n, bool has_time, std::int64_t spent_s) const {
    auto& d = w.domains[domain];
    const bool answers = reaches_libvirt(w, domain, self, n);
    const Observation found = answers ? fakes::observe(d.places[index(n)].cell) : Observation{};
    const node::PowerMove move = node::judge_before_storage(
        {.is_here = n == self, .has_resource = true}, found, has_time, answers ? 0 : spent_s);
    if (answers && move == node::PowerMove::ask) ask_node(w, d, n, fakes::Ask::send_shutdown);
    if (answers && move == node::PowerMove::resume) ask_node(w, d, n, fakes::Ask::resume);
    if (answers && move == node::PowerMove::cut) ask_node(w, d, n, fakes::Ask::destroy);
    const bool goes_on = move == node::PowerMove::ask || move == node::PowerMove::resume;
    const bool is_spared = !answers || !fakes::active(d.places[index(n)].cell);
    if (!goes_on && is_spared && n == self) host().on_storage &= ~guest_bit(domain);
    return goes_on;
  }

  // --- `xvm leave` ---

  // It waits for each `xvm shutdown`.
  void leave() const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if (host().unblocking != guest_bit(d)) continue;
      if (is_of_job(at(d).run().method)) return;
      host().unblocking = 0;
      if (proves_inactive(seen_from(w, d, self, self))) forget_failures(d);
    }
    for (unsigned d = 0; d < w.domain_count && shutdown_of(w, self).is_last_call(); ++d) {
      if (w.hosts[index(self)].answers() && fakes::active(at(d).place().cell))
        ask_node(w, at(d).d(), self, fakes::Ask::send_shutdown);
    }
    for (unsigned d = 0; d < w.domain_count && host().unblocking == 0 && in_touch(w, self); ++d)
      unblock(d);
  }

  void unblock(unsigned d) const {
    const auto& p = w.pacemaker;
    const unsigned side = p.nodes[index(self)].side;
    const pacemaker::Status status = pacemaker::status_of(p, side, resource_at(d));
    const node::BlockedMove move =
        node::judge_blocked({.node_leaves = p.nodes[index(self)].shuts_down,
                             .is_blocked_here = status.blocked && status.active.contains(self),
                             .is_pending = is_pending(w, side, d),
                             .was_retried = (host().retried & guest_bit(d)) != 0});
    if (move == node::BlockedMove::none) return;
    host().retried |= guest_bit(d);
    if (move == node::BlockedMove::retry) return forget_failures(d);
    if (shut_down(d, node::Care::unmanaged)) host().unblocking = guest_bit(d);
  }

  void forget_failures(unsigned d) const {
    if (in_touch(w, self)) send_command(w, at(d).domain, pacemaker::Verb::cleanup, NodeId::none, s);
  }

  // --- `xvm shutdown` ---

  // Like the stop of a job, it is none of Pacemaker's actions. It has no lease.
  bool shut_down(unsigned d, node::Care care) const {
    if (!node::may_shut_down(care, true)) return false;
    end_unordered_method(at(d));
    if (at(d).run().life != Life::none) return false;  // the lock
    launch(at(d), pacemaker::Op::job_stop);
    return true;
  }

  void stop_last_guests() const {
    enter_stage(w, self, HostStage::last_guests);
    // Without Pacemaker, the node has only its own copies of the claims.
    if (keeps_claims(w) && !w.split_off.contains(self)) {
      for (auto& d : w.domains_in_use()) refresh_cache(d, self);
      w.split_off = w.split_off.with(self);
    }
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if (fakes::active(at(d).place().cell)) shut_down(d, node::Care::no_cluster);
    }
  }

  bool runs_a_stop() const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if (is_of_job(at(d).run().method)) return true;
    }
    return false;
  }

  // --- S16 ---

  bool hears(unsigned d) const { return fakes::hears_shutdown(at(d).place().cell.guest); }
  bool is_unasked(unsigned d) const {
    return is_healthy_on(at(d).d(), self) && at(d).place().cell.guest.asked == fakes::Asked::no;
  }

  void note_unasked() const {
    std::uint64_t unasked = 0;
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if (is_unasked(d) && hears(d)) unasked |= guest_bit(d);
    }
    host().long_unasked = std::exchange(host().unasked, unasked) & unasked;
  }

  // `calm_s`: from then on, there was time to ask every guest.
  bool lose_power(std::uint32_t calm_s) const {
    note_unasked();
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if (!is_unasked(d)) continue;
      const bool has_waited = (host().long_unasked & guest_bit(d)) != 0;
      if (has_waited && host().disturbed_s < calm_s) {
        note_harm(s.deeds, d, {Violation::killed_with_host, self});
      } else {
        using enum ShutdownExcuse;
        const bool is_hindered = hears(d) && host().disturbed_s >= calm_s;
        ++s.deeds.harm.unasked[told(is_hindered ? request_hindered : guest_deaf)];
      }
    }
    return false;
  }
};

}  // namespace xvm::sim
