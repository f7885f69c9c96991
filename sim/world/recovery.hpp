// L1, where a domain ends once the faults are over: it executes on exactly one node, or a reason
// that an administrator would accept is named (docs/developers/rules.md). Nothing is allocated.
//
//   const Recovery r = recovery_of(world, 0);
//   r.executing == 1 || r.why != NoRecovery::none     // else L1 is broken
#pragma once

#include "fakes/pacemaker/step.hpp"
#include "fakes/rgm/step.hpp"
#include "model/invariants/invariants.hpp"
#include "sim/world/cluster.hpp"

namespace xvm::sim {

// What the cluster manager believes of a domain, in words that both of them have.
//
//   if (master_of(world, 0) == NodeId{1}) ...        // group online there, resource started there

inline Believed believed_of(rgm::RgState s) {
  switch (s) {
    case rgm::RgState::online: return Believed::online;
    case rgm::RgState::pending_online: return Believed::starting;
    case rgm::RgState::pending_offline: return Believed::stopping;
    default: return Believed::offline;
  }
}

inline Believed believed_of(const pacemaker::Cell& cell) {
  switch (cell.running) {
    case pacemaker::Op::start:
    case pacemaker::Op::migrate_from: return Believed::starting;
    case pacemaker::Op::stop:
    case pacemaker::Op::migrate_to: return Believed::stopping;
    default: break;
  }
  const bool started = cell.role == pacemaker::Role::started && !cell.absent;
  return started ? Believed::online : Believed::offline;
}

template <RgmWorld W>
Believed believed_at(const W& w, unsigned domain, NodeId n) {
  return believed_of(rgm::rg_state(w.rgm, group_at(domain), n));
}
template <PacemakerWorld W>
Believed believed_at(const W& w, unsigned domain, NodeId n) {
  return believed_of(w.pacemaker.cells[domain][index(n)]);
}

// The one node where it is, whatever its state there.
template <RgmWorld W>
NodeId master_of(const W& w, unsigned domain) {
  return w.rgm.groups[domain].master;
}
template <PacemakerWorld W>
NodeId master_of(const W& w, unsigned domain) {
  const NodeSet there = pacemaker::started_on(w.pacemaker, resource_at(domain));
  return there.size() == 1 ? *there.begin() : NodeId::none;
}

template <class W>
bool is_online_at(const W& w, unsigned domain, NodeId n) {
  return n != NodeId::none && believed_at(w, domain, n) == Believed::online;
}

template <RgmWorld W>
bool is_enabled(const W& w, unsigned domain) {
  return w.rgm.groups[domain].enabled;
}
template <PacemakerWorld W>
bool is_enabled(const W& w, unsigned domain) {
  return w.pacemaker.resources[domain].enabled;
}

// The cluster manager wants nothing of the domain that is still to come.
template <RgmWorld W>
bool is_idle(const W& w, unsigned domain) {
  return w.rgm.groups[domain].phase == rgm::Phase::idle;
}
// A transition is about all resources.
template <PacemakerWorld W>
bool is_idle(const W& w, unsigned) {
  for (const pacemaker::Side& side : w.pacemaker.parts) {
    if (!side.members.empty() && (side.busy || side.joining)) return false;
  }
  return true;
}

// The cluster manager moves and stops it, and so keeps its affinities. What Pacemaker does not
// manage, or cannot stop, stays where it is, whoever comes or leaves.
template <RgmWorld W>
bool is_steered(const W&, unsigned) {
  return true;
}
template <PacemakerWorld W>
bool is_steered(const W& w, unsigned domain) {
  if (!w.pacemaker.resources[domain].managed) return false;
  for (const pacemaker::Cell& cell : w.pacemaker.cells[domain]) {
    const bool waits_for_person =  // at rest, that fencing was given up
        cell.failure == pacemaker::Failure::block || cell.failure == pacemaker::Failure::fence;
    if (waits_for_person) return false;
  }
  return true;
}

// Calls tell(other domain, positive) for each affinity that must hold at rest (S9).
template <RgmWorld W, class Tell>
void tell_affinities(const W& w, unsigned domain, Tell&& tell) {
  const rgm::GroupConfig& c = w.rgm.groups[domain].config;
  for (unsigned i = 0; i < c.affinity_count; ++i) {
    const rgm::Affinity kind = c.affinities[i].kind;
    const bool positive =
        kind == rgm::Affinity::strong_positive || kind == rgm::Affinity::strong_positive_delegating;
    if (positive || kind == rgm::Affinity::strong_negative) {
      tell(rgm::index(c.affinities[i].target), positive);
    }
  }
}
template <PacemakerWorld W, class Tell>
void tell_affinities(const W& w, unsigned domain, Tell&& tell) {
  const pacemaker::ResourceConfig& c = w.pacemaker.resources[domain].config;
  for (unsigned i = 0; i < c.colocation_count; ++i) {
    const pacemaker::Colocation& colocation = c.colocations[i];
    const bool positive = colocation.score >= pacemaker::infinity;
    if (positive || colocation.score <= -pacemaker::infinity) {
      tell(pacemaker::index(colocation.with), positive);
    }
  }
}

// Why a domain legitimately executes nowhere.
enum class NoRecovery : std::uint8_t {
  none,
  disabled,             // clrs disable
  kept_offline,         // clrg offline or quiesce, and nobody asked for it again
  suspended,            // clrg suspend
  unmanaged,            // clrg unmanage
  stop_failed,          // nobody cleared STOP_FAILED
  start_failed,         // Failover_mode NONE keeps the failed START where it is
  starts_failed_about,  // START failed on every node of late: Pingpong_interval is not over
  no_member,            // no node of the node list is up
  affinity_forbids,     // strong affinities leave no node
  not_monitored,        // online, and nobody probes
  restarts_used_up,     // the monitor has given in until the next complete failure
  stays_off,            // ON_POWEROFF=stay: the guest switched itself off
  paused,               // somebody paused it: a paused domain is healthy but degraded
  managed_save,         // a managed save keeps it from booting; people decide (R8)
  name_taken,           // another domain has its name where it should run
  claim_torn,           // nobody can read the newest claim
  claims_lost,          // ADMIN was emptied: the node remembers a newer claim than there is
  definition_lost,      // no export, and no definition where it should run
  log_only,             // Failover_mode LOG_ONLY reports what failed and leaves it as it is
  // Pacemaker alone.
  not_fenced,  // a node where it may run could not be proven dead
  no_quorum,   // of the votes
  banned,      // constraints of an administrator leave no node
  no_room,
};

struct Recovery {
  unsigned executing = 0;  // nodes
  NoRecovery why = NoRecovery::none;
};

template <RgmWorld W>
rgm::View rgm_view(W& w) {
  return rgm::view_of(w.rgm);
}

// Where the domain stands on a node that should run it.
template <class W>
NoRecovery why_not_here(const W& w, unsigned domain, NodeId n) {
  const auto& d = w.domains[domain];
  const auto& place = d.places[index(n)];
  if (place.cell.activity == Activity::paused) return NoRecovery::paused;
  // A migration by hand that came to nothing: nobody's claim says who goes on.
  if (place.cell.activity == Activity::incomplete && !has_journey(d)) return NoRecovery::paused;
  if (fakes::has_save(place.cell)) return NoRecovery::managed_save;
  if (place.cell.name_taken) return NoRecovery::name_taken;
  if (d.torn) return NoRecovery::claim_torn;
  if (!keeps_claims(w) && place.notes.last_seen.epoch > d.newest.epoch)
    return NoRecovery::claims_lost;
  if (!d.exported && !place.cell.defined) return NoRecovery::definition_lost;
  return NoRecovery::none;
}

// --- under the Resource Group Manager ------------------------------------------------------------

// The group is offline everywhere.
template <RgmWorld W>
NoRecovery why_offline(W& w, unsigned domain) {
  const rgm::Group& group = w.rgm.groups[domain];
  if (!group.wanted) return NoRecovery::kept_offline;
  const rgm::View view = rgm_view(w);
  bool member = false;
  bool allowed = false;
  bool eligible = false;
  for (NodeId n : w.domains[domain].node_list) {
    if (!rgm::node_takes_groups(view, n)) continue;
    member = true;
    if (!rgm::affinities_allow(view, group_at(domain), n)) continue;
    allowed = true;
    eligible = eligible || rgm::eligible(view, group_at(domain), n);
  }
  if (!member) return NoRecovery::no_member;
  if (!allowed) return NoRecovery::affinity_forbids;
  return eligible ? NoRecovery::none : NoRecovery::starts_failed_about;
}

// The group has a master, and the domain does not execute.
template <RgmWorld W>
NoRecovery why_at_master(const W& w, unsigned domain) {
  const rgm::Group& group = w.rgm.groups[domain];
  const NodeId n = group.master;
  const rgm::Cell& cell = w.rgm.cells[domain][index(n)];
  if (cell.rg == rgm::RgState::error_stop_failed) return NoRecovery::stop_failed;
  if (cell.resource == rgm::ResourceState::online_not_monitored) return NoRecovery::not_monitored;
  if (const NoRecovery why = why_not_here(w, domain, n); why != NoRecovery::none) return why;
  if (cell.resource == rgm::ResourceState::start_failed) return NoRecovery::start_failed;
  const bool stays = w.domains[domain].policy.on_poweroff == OnPoweroff::stay;
  if (stays && !fakes::active(w.domains[domain].places[index(n)].cell)) {
    return NoRecovery::stays_off;
  }
  if (group.config.failover_mode == rgm::FailoverMode::log_only) return NoRecovery::log_only;
  return group.refused ? NoRecovery::restarts_used_up : NoRecovery::none;
}

template <RgmWorld W>
NoRecovery why_nowhere(W& w, unsigned domain) {
  const rgm::Group& group = w.rgm.groups[domain];
  if (!group.config.managed) return NoRecovery::unmanaged;
  if (!group.enabled) return NoRecovery::disabled;
  if (group.suspended) return NoRecovery::suspended;
  if (group.master != NodeId::none) return why_at_master(w, domain);
  const NoRecovery why = why_offline(w, domain);
  if (why != NoRecovery::none && why != NoRecovery::starts_failed_about) return why;
  for (NodeId n : w.domains[domain].node_list) {
    const NoRecovery here = why_not_here(w, domain, n);
    if (here != NoRecovery::none) return here;
  }
  return why;
}

// --- under Pacemaker -----------------------------------------------------------------------------

// A stop failed on a member, and the attempts to fence it are used up (stonith-max-attempts).
template <PacemakerWorld W>
bool waits_for_fencing(const W& w, unsigned domain) {
  for (const pacemaker::Cell& cell : w.pacemaker.cells[domain]) {
    if (cell.failure == pacemaker::Failure::fence) return true;
  }
  return false;
}

// ... of whatever resource: nothing is started on such a node.
template <PacemakerWorld W>
bool waits_for_fencing_at(const W& w, NodeId n) {
  return std::any_of(w.pacemaker.cells.begin(), w.pacemaker.cells.end(), [&](const auto& cells) {
    return cells[index(n)].failure == pacemaker::Failure::fence;
  });
}

// What Pacemaker leaves as it is, wherever it believes it.
template <PacemakerWorld W>
NoRecovery why_left_alone(const W& w, unsigned domain) {
  if (!w.pacemaker.resources[domain].managed) return NoRecovery::unmanaged;
  if (waits_for_fencing(w, domain)) return NoRecovery::not_fenced;
  return is_steered(w, domain) ? NoRecovery::none : NoRecovery::stop_failed;
}

template <PacemakerWorld W>
NoRecovery why_at_master(const W& w, unsigned domain) {
  if (const NoRecovery why = why_left_alone(w, domain); why != NoRecovery::none) return why;
  const NodeId n = master_of(w, domain);
  if (is_lost_unclean(w, n) || waits_for_fencing_at(w, n)) return NoRecovery::not_fenced;
  if (const NoRecovery why = why_not_here(w, domain, n); why != NoRecovery::none) return why;
  // Pacemaker starts no monitor ahead of a migration, even one that an order keeps it from.
  if (!w.pacemaker.cells[domain][index(n)].monitored &&
      pacemaker::plan_for(w.pacemaker, 0, resource_at(domain)).live)
    return NoRecovery::affinity_forbids;
  const bool stays = w.domains[domain].policy.on_poweroff == OnPoweroff::stay;
  const bool off = !fakes::active(w.domains[domain].places[index(n)].cell);
  return stays && off ? NoRecovery::stays_off : NoRecovery::none;
}

// Mandatory colocations with what runs elsewhere, or nowhere.
template <PacemakerWorld W>
bool colocations_allow(const W& w, unsigned domain, NodeId n) {
  bool allow = true;
  tell_affinities(w, domain, [&](unsigned other, bool positive) {
    // Also where it failed and is left alone.
    const bool there = w.pacemaker.cells[other][index(n)].role == pacemaker::Role::started;
    allow = allow && there == positive;
  });
  return allow;
}

// It is ordered after one that Pacemaker does not have running, which is judged for itself.
template <PacemakerWorld W>
bool waits_for_earlier_guest(const W& w, unsigned domain) {
  const pacemaker::ResourceConfig& c = w.pacemaker.resources[domain].config;
  return std::any_of(c.after.begin(), c.after.begin() + c.order_count, [&](auto first) {
    const pacemaker::Status status = pacemaker::status_of(w.pacemaker, 0, first);
    const auto earlier = static_cast<unsigned>(pacemaker::index(first));
    // A held guest that could not start again would not run without its hold either.
    const bool must_start = status.active.empty() || is_ours(hold_of(w, earlier));
    if (earlier < domain && must_start && waits_for_earlier_guest(w, earlier)) return true;
    const bool is_left_alone = hold_of(w, earlier) == node::Hold::foreign;
    // Even an optional order waits for a guest that was unmanaged by hand as its migration failed.
    if (c.has_optional_orders) return is_left_alone && status.active.size() > 1;
    return is_left_alone || status.active.size() != 1 || !status.failed.empty();
  });
}

template <PacemakerWorld W>
bool is_colocated(const W& w, unsigned domain) {
  for (unsigned d = 0; d < w.domain_count; ++d) {
    bool found = false;
    tell_affinities(w, d,
                    [&](unsigned with, bool) { found = found || d == domain || with == domain; });
    if (found) return true;
  }
  return false;
}

// Of any managed guest on any node.
template <PacemakerWorld W>
bool has_ban_by_failures(const W& w) {
  for (unsigned d = 0; d < w.domain_count; ++d) {
    if (!w.pacemaker.resources[d].managed) continue;
    for (const pacemaker::Cell& cell : w.pacemaker.cells[d]) {
      if (is_banned_by_failures(cell, w.pacemaker.resources[d].config)) return true;
    }
  }
  return false;
}

// It is started nowhere.
template <PacemakerWorld W>
NoRecovery why_offline(const W& w, unsigned domain) {
  const auto& p = w.pacemaker;
  const pacemaker::Resource& resource = p.resources[domain];
  bool member = false;
  bool allowed = false;
  bool eligible = false;
  bool free = false;
  for (const NodeId n : w.domains[domain].node_list) {
    if (is_lost_unclean(w, n) || waits_for_fencing_at(w, n)) return NoRecovery::not_fenced;
    const pacemaker::Node& node = p.nodes[index(n)];
    if (!pacemaker::is_online(p, n) || node.standby || node.shuts_down) continue;
    member = true;
    // Of the agent's bans, only those count that a person has asked for.
    const bool is_requested =
        w.jobs[index(n)].drain.exists() || w.controls[domain].job.goal == jobs::Goal::stop;
    if (resource.bans.contains(n) || (resource.job_bans.contains(n) && is_requested)) continue;
    free = true;
    if (!colocations_allow(w, domain, n)) continue;
    allowed = true;
    eligible = eligible || !is_banned_by_failures(p.cells[domain][index(n)], resource.config);
  }
  if (!p.parts[0].quorate && !p.parts[1].quorate) return NoRecovery::no_quorum;
  if (!member) return NoRecovery::no_member;
  if (!free) return NoRecovery::banned;
  // The storage stays held under a guest that an administrator has unmanaged, and starts nowhere.
  for (unsigned d = 0; resource.config.needs_storage && !p.storage.managed && d < w.domain_count;
       ++d) {
    if (hold_of(w, d) == node::Hold::foreign) return NoRecovery::unmanaged;
  }
  if (!allowed || waits_for_earlier_guest(w, domain)) return NoRecovery::affinity_forbids;
  if (resource.config.memory != 0 && p.plans[0][domain].chosen == NodeId::none) {
    auto roomy = p;
    roomy.resources[domain].config.memory = 0;
    // By the memory that the nodes have, whatever the controller has told Pacemaker.
    auto real = p;
    for (unsigned n = 0; n < w.node_count; ++n) {
      if (!w.jobs[n].lacks_memory)
        real.nodes[n].memory = std::max(p.nodes[n].memory, w.node_memory);
      real.nodes[n].movable_memory = real.nodes[n].memory;
    }
    // An unmanaged guest keeps its memory.
    for (unsigned d = 0; d < w.domain_count; ++d) {
      real.resources[d].config.is_movable = p.resources[d].managed;
      if (p.resources[d].managed) continue;
      for (const NodeId n : pacemaker::status_of(p, 0, resource_at(d)).active) {
        std::uint16_t& left = real.nodes[index(n)].movable_memory;
        left -= std::min(left, p.resources[d].config.memory);
      }
    }
    const auto has_node = [](const auto& cluster, unsigned d) {
      return pacemaker::plan_for(cluster, 0, resource_at(d)).chosen != NodeId::none;
    };
    // To start it in the place of a running guest that does not rank lower would gain nothing.
    bool displaces = false;
    for (unsigned d = 0; d < w.domain_count; ++d) {
      displaces |= p.resources[d].config.priority >= resource.config.priority &&
                   !pacemaker::status_of(p, 0, resource_at(d)).active.empty() && has_node(p, d) &&
                   !has_node(real, d);
    }
    if (has_node(real, domain)) return displaces ? NoRecovery::no_room : NoRecovery::none;
    if (has_node(roomy, domain)) return NoRecovery::no_room;
  }
  // Pacemaker also goes by what failed of those that must be with it, or apart from it.
  const bool is_placed = p.plans[0][domain].chosen != NodeId::none || !is_colocated(w, domain);
  if (eligible && is_placed) return NoRecovery::none;
  return has_ban_by_failures(w) ? NoRecovery::starts_failed_about : NoRecovery::affinity_forbids;
}

template <PacemakerWorld W>
NoRecovery why_nowhere(const W& w, unsigned domain) {
  if (!w.pacemaker.resources[domain].enabled) return NoRecovery::disabled;
  if (const NoRecovery why = why_left_alone(w, domain); why != NoRecovery::none) return why;
  if (master_of(w, domain) != NodeId::none) return why_at_master(w, domain);
  const NoRecovery why = why_offline(w, domain);
  if (why != NoRecovery::none && why != NoRecovery::starts_failed_about) return why;
  for (const NodeId n : w.domains[domain].node_list) {
    const NoRecovery here = why_not_here(w, domain, n);
    if (here != NoRecovery::none) return here;
  }
  return why;
}

// --- under both ----------------------------------------------------------------------------------

template <class W>
Recovery recovery_of(W& w, unsigned domain) {
  Recovery r;
  for (const auto& place : w.domains[domain].places) {
    r.executing += fakes::executing(place.cell) ? 1u : 0u;
  }
  if (r.executing == 0) r.why = why_nowhere(w, domain);
  return r;
}

}  // namespace xvm::sim
