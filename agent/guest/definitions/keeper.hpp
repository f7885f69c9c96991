// Carries out the rulings of model/definitions (R18) on real hypervisors and stores, as
// sim/definitions/stores.cpp does in a simulated world. Any thread. Only the hypervisor calls that
// change a domain are not bounded here.
#pragma once

#include "agent/guest/definitions/census.hpp"
#include "agent/guest/definitions/delivery.hpp"

#include <string>

namespace xvm::agent {

struct Saved {
  ExportOutcome outcome = ExportOutcome::failed;
  bool is_safe = false;        // as in Delivered
  bool follows_guest = false;  // the domain is the running guest
  bool not_for_boot = false;
  bool is_change = false;
  bool is_current = false;  // the domain's definition is the guest's
  bool drops_edit = false;  // as in Ruling
  bool stays_defined = false;
  Seen seen = Seen::unknown;
  std::string trouble{};
  std::string warning{};
};

// The requests of the tables.
Saved export_definition(const DefinitionPlaces& places, Method method, NodeId node);
Saved quarantine_definition(const DefinitionPlaces& places, Method method, NodeId node);

struct DefineEnd {
  Called called{};
  Reason veto = Reason::none;
  std::string warning{};
};
DefineEnd define_current(const DefinitionPlaces& places, Method method, NodeId node);

// Saves what an undefine, or a migration to that node, would lose, and removes the snapshot
// metadata, which would make libvirt refuse. Not ok: the definition must stay.
Called clear_for_removal(const DefinitionPlaces& places, NodeId node);

// The same for the running guest, which libvirt does not migrate with snapshot metadata. A save
// where it then runs puts that back.
Called clear_for_migration(const DefinitionPlaces& places, NodeId source);

// `occasion`: save or watch.
Saved save_definition(const DefinitionPlaces& places, definitions::Occasion occasion, NodeId node);

// While the guest stands still for a migration, no version is saved and libvirt is about to remove
// its definition here. So an edit is kept as an unapplied one.
void keep_edit_of_leaving_guest(const DefinitionPlaces& places);

// Whether a save of the guest that runs here would do anything. Asks no other node, nor ADMIN.
bool is_save_due(const DefinitionPlaces& places, definitions::Occasion occasion);

// An administrator's choice for a guest that is off. `applied_file`: empty, or the new hash.
Delivered store_choice(const DefinitionPlaces& places, const std::string& definition,
                       const std::string& applied_file);

// To where the resource is going to keep its records. Says what failed.
std::string move_version(const DefinitionPlaces& from, const DefinitionPlaces& to);

// The running guest on `node` has been defined from DOMAIN's file with this hash.
Saved save_as_applied(const DefinitionPlaces& places, NodeId node, const std::string& applied_file);

}  // namespace xvm::agent
