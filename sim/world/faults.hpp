// Where a kind of fault can strike now. A kind of which none is left is not listed. Nothing is
// allocated.
//
//   FaultChoices<3, 3> list;
//   list_faults(world, Fault::cut_one_way, list);
#pragma once

#include "model/storage/hindrance.hpp"
#include "sim/world/choices.hpp"
#include "sim/world/world.hpp"

#include <initializer_list>

namespace xvm::sim {

// How often each kind of fault belongs to a random subset of them (a swarm), and which kinds do not
// belong to any, with the reason.
//
//   if (dice.percent(swarm_percent(Fault::host_crash))) ...

// In percent of the runs.
constexpr unsigned swarm_percent(Fault fault) {
  constexpr unsigned of_the_cluster = 30;
  constexpr unsigned by_hand_and_rare = 12;
  constexpr unsigned everyday_work = 50;
  if (fault == Fault::edit || fault == Fault::disk_change) return everyday_work;
  return fault <= Fault::command || fault > Fault::disk_change ? of_the_cluster : by_hand_and_rare;
}

template <unsigned Nodes, unsigned Domains>
using FaultChoices =
    ChoiceListOf<std::size_t{Domains} * (std::size_t{Nodes} * 2 * (Nodes + 5) + 24) +
                 std::size_t{Nodes} * Nodes + 8>;

// What administrators may order. Calls push(verb, node).
template <RgmWorld W, class Push>
void list_commands(const W& w, unsigned domain, Push&& push) {
  using rgm::Verb;
  for (unsigned n = 0; n < w.node_count; ++n) push(Verb::switch_to, node_at(n));
  for (const Verb verb : {Verb::online, Verb::offline, Verb::remaster, Verb::restart, Verb::quiesce,
                          Verb::quiesce_kill, Verb::enable, Verb::disable}) {
    push(verb, NodeId::none);
  }
  const NodeId master = w.rgm.groups[domain].master;
  if (master == NodeId::none) return;
  push(Verb::clear_stop_failed, master);
  push(Verb::evacuate, master);
}
// A confirmation is a fault of its own (Fault::false_fencing).
template <PacemakerWorld W, class Push>
void list_commands(const W& w, unsigned, Push&& push) {
  using pacemaker::Verb;
  for (unsigned n = 0; n < w.node_count; ++n) {
    for (const Verb verb : {Verb::move, Verb::move, Verb::ban, Verb::standby, Verb::unstandby}) {
      push(verb, node_at(n));
    }
  }
  for (const Verb verb : {Verb::clear, Verb::enable, Verb::disable, Verb::unmanage, Verb::manage,
                          Verb::cleanup, Verb::restart}) {
    push(verb, NodeId::none);
  }
}

template <class W>
struct FaultLister {
  using List = FaultChoices<W::node_capacity, W::domain_capacity>;
  const W& w;
  List& list;

  void push(Kind kind, unsigned domain, NodeId n, unsigned probe = 0, unsigned slot = 0,
            unsigned detail = 0) const {
    list.push({kind, static_cast<std::uint8_t>(domain), n, static_cast<std::uint8_t>(probe),
               static_cast<std::uint8_t>(slot), static_cast<std::uint8_t>(detail), 0, 0});
  }
  void on_hosts(Kind kind, bool daemon_must_live) const {
    for (unsigned n = 0; n < w.node_count; ++n) {
      const bool daemon = w.hosts[n].daemon == fakes::Daemon::up || !daemon_must_live;
      if (awake(w, node_at(n)) && daemon) push(kind, Choice::no_domain, node_at(n));
    }
  }
  void on_links() const {
    for (unsigned a = 0; a < w.node_count; ++a) {
      for (unsigned b = 0; b < w.node_count; ++b) {
        const bool whole = a != b && !w.cut[a].contains(node_at(b));
        if (whole) push(Kind::cut, Choice::no_domain, node_at(a), 0, b);
      }
    }
  }
  void on_admin(Admin how) const {
    if (w.admin == Admin::served) {
      push(Kind::admin, Choice::no_domain, NodeId::none, 0, 0, static_cast<unsigned>(how));
    }
  }
  void on_runs(Fault fault) const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      for (unsigned n = 0; n < w.node_count; ++n) {
        for (unsigned p = 0; p < 2; ++p) on_run(fault, d, n, p);
      }
    }
  }
  void on_run(Fault fault, unsigned d, unsigned n, unsigned p) const {
    const auto& run = w.domains[d].places[n].runs[p];
    if (run.life != Life::running || !awake(w, node_at(n))) return;
    if (fault == Fault::agent_kill) return push(Kind::agent_killed, d, node_at(n), p);
    for (unsigned i = 0; i < run.calls.size(); ++i) {
      const Call& call = run.calls[i];
      const bool travels = call.stage == Stage::asked || call.stage == Stage::landed;
      if (is_open(call) && travels) push(Kind::lose, d, node_at(n), p, i);
    }
  }
  void on_guests(fakes::Ask ask) const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      for (unsigned n = 0; n < w.node_count; ++n) {
        const fakes::DomainCell& cell = w.domains[d].places[n].cell;
        if (!awake(w, node_at(n)) || !fakes::active(cell) || !fakes::happen(cell, ask)) continue;
        push(Kind::life, d, node_at(n), 0, 0, static_cast<unsigned>(ask));
      }
    }
  }
  void on_journeys() const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if (has_journey(w.domains[d]) && w.domains[d].journey.data) {
        push(Kind::data_cut, d, w.domains[d].journey.source);
      }
    }
  }
  // A node that is on no guest's list has no hypervisor: it votes.
  void by_hand(std::initializer_list<fakes::Ask> asks) const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      for (unsigned n = 0; n < w.node_count; ++n) {
        const auto& domain = w.domains[d];
        if (!can_type(w, node_at(n)) || !domain.node_list.contains(node_at(n))) continue;
        const bool taken = image_taken(domain, node_at(n));
        for (const fakes::Ask ask : asks) {
          const auto reply = fakes::apply(node_state(w, domain, node_at(n)), {ask, taken, 0});
          const bool same = reply.after.domain == domain.places[n].cell;
          if (reply.outcome != CallOutcome::ok || same) continue;
          push(Kind::by_hand, d, node_at(n), 0, 0, static_cast<unsigned>(ask));
        }
      }
    }
  }
  void migrations_by_hand() const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      for (unsigned from = 0; from < w.node_count; ++from) {
        for (unsigned to = 0; to < w.node_count; ++to) {
          const auto domain = static_cast<std::uint8_t>(d);
          if (!w.domains[d].node_list.contains(node_at(to))) continue;
          if (!can_migrate_by_hand(w, domain, node_at(from), node_at(to))) continue;
          push(Kind::hand_migrate, d, node_at(from), 0, to);
        }
      }
    }
  }
  void on_members(Kind kind) const {
    for (unsigned n = 0; n < w.node_count; ++n) {
      if (can_presume_dead(w, node_at(n))) push(kind, Choice::no_domain, node_at(n));
    }
  }
  void on_behaviours() const {
    using fakes::Behaviour;
    for (unsigned d = 0; d < w.domain_count; ++d) {
      for (unsigned n = 0; n < w.node_count; ++n) {
        const fakes::DomainCell& cell = w.domains[d].places[n].cell;
        if (!awake(w, node_at(n)) || !fakes::active(cell)) continue;
        for (const Behaviour behaviour : {Behaviour::graceful, Behaviour::slow, Behaviour::hung}) {
          if (behaviour == cell.guest.behaviour) continue;
          push(Kind::behaviour, d, node_at(n), 0, 0, static_cast<unsigned>(behaviour));
        }
      }
    }
  }
  void on_plugins() const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if (!w.domains[d].policy.has_plugin) continue;
      for (unsigned state = 1; state < enum_count<Plugin>; ++state) {
        push(Kind::plugin, d, NodeId::none, 0, 0, state);
      }
    }
  }
  void on_names() const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      for (unsigned n = 0; n < w.node_count; ++n) {
        const bool free = can_take_name(w, static_cast<std::uint8_t>(d), node_at(n));
        if (free) push(Kind::name_taken, d, node_at(n));
      }
    }
  }
  void on_migrations() const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if (w.domains[d].obstacle != fakes::Obstacle::none) continue;
      // The last is to the cluster what a port that is not free is.
      for (unsigned obstacle = 1; obstacle + 1 < enum_count<fakes::Obstacle>; ++obstacle) {
        push(Kind::obstacle, d, NodeId::none, 0, 0, obstacle);
      }
    }
  }
  void on_paces() const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if (!w.domains[d].outpaces) push(Kind::outpaces, d, NodeId::none);
    }
  }
  void on_backups() const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if (!w.domains[d].has_backup && !has_journey(w.domains[d]))
        push(Kind::backup_begins, d, NodeId::none);
    }
  }
  void on_storage() const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      for (const NodeId n : w.domains[d].node_list) {
        if (w.domains[d].places[index(n)].hindrance != Reason::none) continue;
        for (const Reason why : storage::hindrances) push(Kind::hindrance, d, n, 0, 0, told(why));
      }
    }
  }
  void on_vitality() const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      for (const NodeId n : w.domains[d].node_list) {
        const fakes::DomainCell& cell = w.domains[d].places[index(n)].cell;
        if (w.domains[d].policy.heartbeat_s == 0 || !awake(w, n) || !fakes::is_steady(cell))
          continue;
        push(Kind::vitality, d, n, 0, 0, told(fakes::Boot::busy));
        push(Kind::vitality, d, n, 0, 0, told(fakes::Boot::locked_up));
      }
    }
  }
  void on_resumes() const {
    for (unsigned d = 0; d < w.domain_count && has_timed_service(w); ++d) {
      for (const NodeId n : w.domains[d].node_list) {
        if (!w.domains[d].places[index(n)].resumes_fail) push(Kind::resumes_fail, d, n, 0, 0, 1);
      }
    }
  }
  void on_shared_storage() const {
    for (unsigned d = 0; d < w.domain_count && has_timed_service(w); ++d)
      push(Kind::storage_outage, d, NodeId::none);
  }
  void on_resources() const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      for (const NodeId n : w.domains[d].node_list) {
        if (!can_demand_restart(w, d, n)) continue;
        push(Kind::restart_demanded, d, n, 0, 0, told(Demand::failed_by_hand));
        push(Kind::restart_demanded, d, n, 0, 0, told(Demand::changed_parameter));
      }
    }
  }
  void on_claims() const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if (w.domains[d].newest.epoch > 0) push(Kind::claim_torn, d, NodeId::none);
    }
  }
  void on_records() const {
    for (unsigned d = 0; d < w.domain_count && keeps_claims(w); ++d) {
      if (can_remove_newest(w.domains[d])) push(Kind::claim_rolled_back, d, NodeId::none);
    }
  }
  void on_definitions(Kind kind, std::initializer_list<Alteration> ways = {Alteration{}}) const {
    for (unsigned d = 0; d < w.domain_count && w.has_versions; ++d) {
      for (const NodeId n : w.domains[d].node_list) {
        const Scene s = view_at(w, d, n);
        for (const Alteration way : ways) {
          if (can_befall(s, kind, told(way))) push(kind, d, n, 0, 0, told(way));
        }
      }
    }
  }
  void on_disks(Kind kind) const {
    on_definitions(kind, {Alteration::snapshot, Alteration::commit, Alteration::pivot});
  }
  void on_groups() const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      list_commands(w, d, [&](auto verb, NodeId n) {
        push(Kind::command, d, n, 0, 0, static_cast<unsigned>(verb));
      });
    }
  }
  void on_controller(Kind kind, unsigned domain, NodeId n) const {
    const Choice c{.kind = kind, .domain = static_cast<std::uint8_t>(domain), .node = n};
    if (controller_allows(w, c)) list.push(c);
  }
  void on_services(Kind kind) const {
    for (const NodeId n : NodeSet::first(w.node_count)) on_controller(kind, Choice::no_domain, n);
  }
  void on_commands(Kind kind) const {
    for (unsigned d = 0; d < w.domain_count; ++d) {
      if (kind != Kind::xvm_migrate && kind != Kind::autostart)
        on_controller(kind, d, NodeId::none);
      const bool names_node = kind != Kind::xvm_cancel && kind != Kind::kill_command;
      for (const NodeId n : names_node ? w.domains[d].node_list : NodeSet{}) {
        on_controller(kind, d, n);
      }
    }
  }
  void on_jobs(std::initializer_list<JobCommand> commands) const {
    for (std::uint8_t d = 0; d < w.domain_count; ++d) {
      for (const JobCommand command : commands) {
        Choice c{.kind = Kind::job_command, .domain = d, .detail = told(command)};
        const bool is_of_node = command >= JobCommand::drain;
        if (!is_of_node && command > JobCommand::migrate_with_consent) {
          if (controller_allows(w, c)) list.push(c);
        } else if (!is_of_node || d == 0 || command == JobCommand::undrain) {
          for (const NodeId n : w.domains[d].node_list) {
            c.node = n;
            if (is_of_node && command != JobCommand::undrain) c.domain = Choice::no_domain;
            if (controller_allows(w, c)) list.push(c);
          }
        }
      }
    }
  }
  void on_configuration() const {
    for (std::uint8_t d = 0; d < w.domain_count; ++d) {
      for (std::uint8_t edit = 0; edit <= told(Reconfiguration::capacity_off); ++edit) {
        const Choice c{.kind = Kind::reconfigure, .domain = d, .detail = edit};
        if (controller_allows(w, c)) list.push(c);
      }
    }
  }
  void all(Fault fault) const {
    switch (fault) {
      case Fault::host_crash: return on_hosts(Kind::crash_host, false);
      case Fault::host_freeze: return on_hosts(Kind::freeze_host, false);
      case Fault::daemon_kill: return on_hosts(Kind::kill_daemon, true);
      case Fault::daemon_freeze: return on_hosts(Kind::freeze_daemon, true);
      case Fault::cut_one_way: return on_links();
      case Fault::isolate: return on_hosts(Kind::isolate, false);
      case Fault::admin_silent: return on_admin(Admin::silent);
      case Fault::admin_read_only: return on_admin(Admin::read_only);
      case Fault::admin_full: return on_admin(Admin::full);
      case Fault::admin_gone: return on_admin(Admin::gone);
      case Fault::admin_lost_here: return on_hosts(Kind::admin_lost_here, false);
      case Fault::agent_kill:
      case Fault::lost_call: return on_runs(fault);
      case Fault::guest_crash: return on_guests(fakes::Ask::guest_crashes);
      case Fault::guest_power_off: return on_guests(fakes::Ask::guest_powers_off);
      case Fault::guest_reboot: return on_guests(fakes::Ask::guest_reboots);
      case Fault::emulator_kill: return on_guests(fakes::Ask::kill_emulator);
      case Fault::data_cut: return on_journeys();
      case Fault::command: return on_groups();
      case Fault::hand_start: return by_hand({fakes::Ask::start, fakes::Ask::create_transient});
      case Fault::hand_stop: return by_hand({fakes::Ask::destroy, fakes::Ask::send_shutdown});
      case Fault::hand_suspend: return by_hand({fakes::Ask::suspend});
      case Fault::hand_resume: return by_hand({fakes::Ask::resume});
      case Fault::hand_define: return by_hand({fakes::Ask::define});
      case Fault::hand_undefine: return by_hand({fakes::Ask::undefine});
      case Fault::hand_migrate: return migrations_by_hand();
      case Fault::hand_save: return by_hand({fakes::Ask::managed_save});
      case Fault::false_fencing: return on_members(Kind::declare_dead);
      case Fault::fencing_fails: return on_hosts(Kind::fencing_fails, false);
      case Fault::admin_stale: return on_hosts(Kind::admin_stale, false);
      case Fault::admin_torn: return on_claims();
      case Fault::admin_emptied: return push(Kind::admin_emptied, Choice::no_domain, NodeId::none);
      case Fault::guest_temper: return on_behaviours();
      case Fault::guest_io_error: return on_guests(fakes::Ask::guest_io_error);
      case Fault::plugin: return on_plugins();
      case Fault::hand_abort: return by_hand({fakes::Ask::abort_job});
      case Fault::name_taken: return on_names();
      case Fault::obstacle: return on_migrations();
      case Fault::guest_outpaces: return on_paces();
      case Fault::backup: return on_backups();
      case Fault::guest_locks_up: return on_vitality();
      case Fault::resumes_fail: return on_resumes();
      case Fault::storage_outage: return on_shared_storage();
      case Fault::host_shutdown:
        if (has_timed_service(w)) on_jobs({JobCommand::power_off});
        return;
      case Fault::restart_demanded: return on_resources();
      case Fault::reconfigure: return on_configuration();
      case Fault::rebalance:
        if (has_timed_service(w)) on_jobs({JobCommand::rebalance});
        return;
      case Fault::claim_rolled_back: return on_records();
      case Fault::edit:
        return on_definitions(Kind::change, {Alteration::edit, Alteration::restore});
      case Fault::disk_change: return on_disks(Kind::change);
      case Fault::announced_change: return on_disks(Kind::announced_change);
      case Fault::watcher_kill: return on_definitions(Kind::kill_watcher);
      case Fault::state_lost: return on_definitions(Kind::state_lost);
      case Fault::storage_hindered: return on_storage();
      case Fault::service_kill:
        on_services(Kind::kill_service);
        return on_commands(Kind::kill_command);
      case Fault::pacemaker_stop: return on_services(Kind::stop_pacemaker);
      case Fault::xvm_migrate: return on_commands(Kind::xvm_migrate);
      case Fault::xvm_cancel: return on_commands(Kind::xvm_cancel);
      case Fault::xvm_restart: return on_commands(Kind::xvm_restart);
      case Fault::hand_autostart: return on_commands(Kind::autostart);
      case Fault::uplink_down: return on_services(Kind::uplink_down);
      case Fault::memory_taken: return on_services(Kind::memory_taken);
      case Fault::forecast_fails: return on_services(Kind::forecast_fails);
      case Fault::job_migrate:
        // The search of a job leaves its restart out.
        if (has_timed_service(w)) on_jobs({JobCommand::migrate_with_consent});
        return on_jobs({JobCommand::migrate, JobCommand::cancel});
      case Fault::job_stop:
        return on_jobs({JobCommand::stop, JobCommand::force_stop, JobCommand::start,
                        JobCommand::restart, JobCommand::restore});
      case Fault::job_drain:
        return on_jobs({JobCommand::drain, JobCommand::drain_with_consent, JobCommand::undrain,
                        JobCommand::leave});
    }
  }
};

template <class W>
void list_faults(const W& w, Fault fault,
                 FaultChoices<W::node_capacity, W::domain_capacity>& list) {
  list.clear();
  if (w.faults_left[static_cast<std::size_t>(fault)] == 0) return;
  FaultLister<W>{w, list}.all(fault);
}

}  // namespace xvm::sim
