// What is true of the real cluster now, in the values of the simulator.
#include "ci/tests/replay/lab_cluster.hpp"

#include "agent/guest/store/admin_folder.hpp"
#include "model/invariants/invariants.hpp"

#include <fmt/format.h>

#include <filesystem>

namespace xvm::lab {
namespace {

Activity activity_of(const Emulator& e) {
  if (e.state == "paused") {
    return e.reason == "migration" ? Activity::incomplete : Activity::paused;
  }
  if (e.state == "crashed") return Activity::crashed;
  if (e.state == "shutdown") return Activity::in_shutdown;
  if (e.state == "pmsuspended") return Activity::pmsuspended;
  return Activity::running;
}

PauseReason pause_of(const Emulator& e) {
  if (e.state != "paused") return PauseReason::none;
  if (e.reason == "migration") return PauseReason::migration;
  if (e.reason == "ioerror") return PauseReason::io_error;
  if (e.reason == "save" || e.reason == "dump") return PauseReason::saving;
  return PauseReason::user;
}

// Its memory came from another node.
bool arrived(const Emulator& e) { return e.reason == "migration" || e.reason == "migrated"; }

}  // namespace

void LabCluster::look() {
  manager_.look();
  for (unsigned n = 0; n < node_count(); ++n) {
    nodes_[n]->look();
    hosts_[n] = {nodes_[n]->has_power(), nodes_[n]->daemon()};
  }
  for (unsigned d = 0; d < domain_count(); ++d) {
    for (unsigned n = 0; n < node_count(); ++n) look_at(d, n);
    look_for_journey(d);
    look_at_claim(d);
  }
  std::erase_if(commands_, [this](auto& c) {
    if (c.second.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return false;
    note_change();
    return true;
  });
  read_journal();  // last: whatever changed the cluster has said so before
}

void LabCluster::look_at(unsigned domain, unsigned n) {
  const std::string& name = s_.domains[domain].name;
  Place& place = domains_[domain].places[n];
  fakes::DomainCell& cell = place.cell;
  const bool is_another = name_taken_.contains({domain, sim::node_at(n)});
  cell.defined = nodes_[n]->defines(name) && !is_another;
  const auto emulator = nodes_[n]->emulator(name);
  // Nobody can tell yet whether it will boot or receive a copy.
  const bool is_there = emulator && emulator->reason != "starting up";
  if (!is_there) {
    place.emulator = 0;
    cell.activity = Activity::inactive;
    cell.pause = PauseReason::none;
    cell.guest.boot = fakes::Boot::none;
    return;
  }
  look_at_memory(domain, n, *emulator);
  cell.activity = activity_of(*emulator);
  cell.pause = pause_of(*emulator);
}

// Which boot this copy executes. The guest says it on its console as soon as it has booted.
void LabCluster::look_at_memory(unsigned domain, unsigned n, const Emulator& emulator) {
  Domain& d = domains_[domain];
  Place& place = d.places[n];
  fakes::Guest& guest = place.cell.guest;
  const std::string printed = nodes_[n]->last_boot(s_.domains[domain].name);
  if (place.emulator != emulator.pid) {
    place.emulator = emulator.pid;
    place.boot_before = printed;
    place.boot.clear();
    const bool came = arrived(emulator);
    if (!came) ++d.boots;
    guest.memory.incarnation = static_cast<std::uint16_t>(d.boots);
    guest.boot = came ? fakes::Boot::ready : fakes::Boot::booting;
  }
  if (printed.empty() || printed == place.boot) return;
  const auto known = d.boot_numbers.find(printed);
  // The console still ends with what an earlier emulator wrote.
  const bool is_old = place.boot.empty() && printed == place.boot_before;
  if (is_old && (guest.boot == fakes::Boot::booting || known->second != d.boots)) return;
  if (known == d.boot_numbers.end()) {
    // Rebooted from inside; or it did not bring its memory along after all.
    if (!place.boot.empty() || guest.boot == fakes::Boot::ready) ++d.boots;
    d.boot_numbers[printed] = d.boots;
  }
  place.boot = printed;
  guest.memory.incarnation = static_cast<std::uint16_t>(d.boot_numbers[printed]);
  guest.boot = fakes::Boot::ready;
}

// The memory flows while the target holds an incomplete copy.
void LabCluster::look_for_journey(unsigned domain) {
  sim::Journey& j = domains_[domain].journey;
  j = {};
  NodeId target = NodeId::none;
  NodeId source = NodeId::none;
  for (unsigned n = 0; n < node_count(); ++n) {
    const fakes::DomainCell& cell = domains_[domain].places[n].cell;
    if (!fakes::active(cell)) continue;
    const bool incomplete = cell.activity == Activity::incomplete;
    (incomplete && target == NodeId::none && !cell.defined ? target : source) = sim::node_at(n);
  }
  if (target == NodeId::none || source == NodeId::none) return;
  j.source = source;
  j.target = target;
  j.migration.phase = fakes::Phase::perform;
  j.data = !stream_cut_.contains(domain);
}

void LabCluster::look_at_claim(unsigned domain) {
  if (admin_ == sim::Admin::gone) return;
  const std::string resource = manager_.resource(s_.domains[domain].name);
  const auto names = records::NodeNames::of(s_.nodes);
  const agent::ClaimStore store(agent::AdminFolder(place_.admin(), resource), *names,
                                {.resource = resource, .uuid = "", .self = s_.nodes[0]});
  const ClaimRead read = store.read().read;
  if (read.outcome == StoreOutcome::ok) domains_[domain].claim = read.newest;
}

std::string LabCluster::picture() const {
  std::string all;
  for (unsigned n = 0; n < node_count(); ++n) {
    all += fmt::format("{}{}{}{} ", hosts_[n].up, static_cast<int>(hosts_[n].daemon),
                       nodes_[n]->stands_still(), manager_.is_member(n));
  }
  for (unsigned d = 0; d < domain_count(); ++d) {
    const Domain& domain = domains_[d];
    all += fmt::format("/{} {} {}", domain.boots, domain.claim.epoch,
                       static_cast<int>(domain.journey.source));
    for (unsigned n = 0; n < node_count(); ++n) {
      const fakes::DomainCell& cell = domain.places[n].cell;
      all += fmt::format(" {}{}{}{}", static_cast<int>(cell.activity), cell.defined,
                         static_cast<int>(cell.guest.boot), static_cast<int>(manager_.group(d, n)));
    }
  }
  return all;
}

// Pacemaker has no method for a node that comes back: an administrator sweeps up what it remembers,
// as the manual says.
void LabCluster::sweep() {
  if (engine() != Engine::pacemaker) return;
  for (unsigned d = 0; d < domain_count(); ++d) {
    for (unsigned n = 0; n < node_count(); ++n) {
      const bool is_leftover = domains_[d].places[n].cell.defined && hosts_[n].up &&
                               manager_.group(d, n) == sim::GroupWord::offline;
      if (!is_leftover) continue;
      place_.node(fmt::format("exec {} {}/xvm reconcile {}", s_.nodes[n], place_.programs,
                              s_.domains[d].name));
    }
  }
  look();
}

// S1 to S3 and S8, as the simulator judges them at rest.
sim::Verdict LabCluster::verdict_at_rest() {
  sweep();
  for (unsigned d = 0; d < domain_count(); ++d) {
    ClusterView view{.node_count = static_cast<std::uint8_t>(node_count())};
    for (unsigned n = 0; n < node_count(); ++n) {
      const fakes::DomainCell& cell = domains_[d].places[n].cell;
      NodeView& node = view.nodes[n];
      node.up = hosts_[n].up;
      node.member = manager_.is_member(n);
      node.defined = cell.defined;
      node.guest.kind = sim::copy_of(cell);
      node.guest.memory = {cell.guest.memory.incarnation, 0};
      const bool online = manager_.group(d, n) == sim::GroupWord::online;
      view.believed[n] = online ? Believed::online : Believed::offline;
    }
    view.claim = domains_[d].claim;
    view.furthest = {domains_[d].boots, 0};
    view.admin_readable = admin_ == sim::Admin::served;
    view.intact_export = std::filesystem::exists(
        place_.admin() + "/" + manager_.resource(s_.domains[d].name) + "/definition.xml");
    view.quiescent = true;
    if (const Broken broken = find_violation(view)) {
      return {broken, static_cast<std::uint8_t>(d), false};
    }
  }
  return {};
}

}  // namespace xvm::lab
