// One guest's definitions as one node finds them, whatever the capacity of the world, and all that
// the world does with them (sim/world/definitions.hpp makes the scene).
#pragma once

#include "fakes/node/migration.hpp"
#include "model/ports/cluster.hpp"
#include "sim/definitions/state.hpp"
#include "sim/world/kind.hpp"

#include <span>

namespace xvm::sim {

struct Scene {
  History& history;
  VersionStore& shared;
  std::span<NodeDefinitions> nodes;
  std::uint8_t domain = 0;
  NodeSet node_list{};
  bool has_directory = true;
  bool is_unconnected = false;
  bool is_migrating = false;
  bool is_excused = false;  // people have a hand in where it runs (sim/world/by_hand.hpp)
  NodeSet up{};
  NodeSet started_manually{};
  NodeSet ahead{};  // a job has brought the guest there, and Pacemaker does not know yet
  std::array<const fakes::DomainCell*, max_nodes> cells{};
  // Of the node that acts, if one does.
  NodeId self = NodeId::none;
  Claim claim{};
  NodeSet answering{};  // hypervisors
  bool reads_shared = false;
  bool writes_shared = false;

  NodeDefinitions& on(NodeId n) const { return nodes[index(n)]; }
  const fakes::DomainCell& cell(NodeId n) const { return *cells[index(n)]; }
  // virsh dumpxml --inactive
  Xml dump(NodeId n) const { return on(n).defined != Xml{} ? on(n).defined : on(n).live; }
};

// --- the agent (stores.cpp) ----------------------------------------------------------------------

void store_first_version(const Scene& s);
Exported export_version(const Scene& s, Method method, NodeId n);
ExportOutcome quarantine_version(const Scene& s, Method method, NodeId n);
// `will_end`: as the hypervisor is going to answer. Refused: it is not asked.
Defined define_version(const Scene& s, Method method, NodeId n, CallOutcome will_end,
                       BootDeeds& deeds);
// False: no version is stored, and the definition must stay.
bool save_before_undefine(const Scene& s, NodeId n);
void save_before_migration(const Scene& s, NodeId source, NodeId target);
void watch_definition(const Scene& s);
// libvirt has rewritten a file of the guest.
void wake_watcher(const Scene& s);

// --- people and faults (changes.cpp) -------------------------------------------------------------

// Of the kinds from Kind::change on, at `s.self`.
bool can_befall(const Scene& s, Kind kind, std::uint8_t detail);
void befall(const Scene& s, Kind kind, std::uint8_t detail);
void register_version(const Scene& s);

// --- what really happened (history.cpp) ----------------------------------------------------------

// After every choice: who has which definition now, and what has booted.
void follow_migration(const Scene& s, NodeId source, NodeId target, const fakes::Migration& m);
void follow_cells(const Scene& s, BootDeeds& deeds);
// Only an administrator can tell which definition is to boot.
bool is_in_doubt(const Scene& s);
// For the search: times keep their order, not their numbers.
void rank_times(const Scene& s);

}  // namespace xvm::sim
