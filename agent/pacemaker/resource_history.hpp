// What the status section of a CIB records of a resource's actions, and where that puts it.
//
//   if (!is_busy(cib, schedule, "web") && has_traces(cib, schedule.status, "web")) refresh();
#pragma once

#include "agent/pacemaker/schedule.hpp"
#include "model/node/guest_facts.hpp"

#include <pugixml.hpp>

#include <set>
#include <string>
#include <vector>

namespace xvm::agent::pacemaker {

// Of its <lrm_resource> on each node, from <cib>.
std::string path_of_histories(const std::string& resource);
// It matches nothing once that node has joined again, with a new history.
std::string path_of_history_on_left_node(const std::string& resource, const std::string& node);
std::string node_of_history(pugi::xml_node history);

// Without a `cib`, no node is banned.
node::GuestFacts facts_of(const CrmResource& guest, const CrmStatus& status,
                          pugi::xml_node cib = {});

// An action for it runs, or a probe is due.
bool is_busy(pugi::xml_node cib, const Schedule& schedule, const std::string& resource);

// Or one that has never ended.
bool has_failed_migration(pugi::xml_node cib, const std::string& resource);
bool has_traces(pugi::xml_node cib, const CrmStatus& status, const CrmResource& guest);

struct PendingAction {
  std::string resource{};
  std::string operation{};
  std::string migrate_target{};
};
// On members, without recurring monitors.
std::vector<PendingAction> pending_actions(pugi::xml_node cib, const CrmStatus& status);
// An XPath that finds the migrate_to actions which send a resource to that node now.
std::string path_of_migrations_to(const std::string& node);

// Without recurring monitors; empty: there is none.
std::string last_operation(pugi::xml_node cib, const std::string& resource,
                           const std::string& node);

// Those that have a history under our agent on any of these nodes.
std::set<std::string> recorded_guests(pugi::xml_node cib, const std::set<std::string>& nodes);

// Those whose migrate_to on a member has not been followed by a stop.
std::set<std::string> migrating_resources(pugi::xml_node cib, const CrmStatus& status);

// By that node's own history, whatever those of other nodes say. False while a probe is due.
bool is_off_on(pugi::xml_node cib, const std::string& resource, const std::string& node);

struct RecordedMigration {
  std::string resource{};
  std::string source{};
  std::string target{};
  friend bool operator==(const RecordedMigration&, const RecordedMigration&) = default;
};

// Each migrate_to, also a failed or an old one, whose target's own history has the resource off.
std::vector<RecordedMigration> unconfirmed_migrations(pugi::xml_node cib);

// Where it is active and Pacemaker has exited. To erase that history would not do: while Corosync
// runs there, every start of the resource would wait for a probe on that node.
void record_stops_on_left_nodes(pugi::xml_node cib, const CrmStatus& status,
                                const std::string& resource);

// For a forecast: afterwards Pacemaker only knows that the guest runs at `home`. A `silent` node's
// copy stays if a probe has found it: after a failure or a migration, Pacemaker merely expects the
// worst. Migrations of other guests that lack only their stop count as finished.
void erase_failures(pugi::xml_node cib, const std::string& resource, const std::string& home,
                    const std::vector<std::string>& silent = {});

// In a copy, as crm_resource --cleanup does on one node. For a clone, `resource` is its primitive.
void erase_history(pugi::xml_node cib, const std::string& resource, const std::string& node);

}  // namespace xvm::agent::pacemaker
