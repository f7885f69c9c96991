#include "agent/pacemaker/resource_history.hpp"

#include "agent/pacemaker/cib_edit.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>

namespace xvm::agent::pacemaker {
namespace {

// On a member: nobody can erase that of another node.
bool has_history(pugi::xml_node cib, const CrmStatus& status, const std::string& resource,
                 const char* condition) {
  const std::string path = fmt::format("lrm/*/lrm_resource[lrm_rsc_op[{}]]", condition);
  for (const pugi::xml_node state : cib.child("status").children("node_state")) {
    if (!status.is_member(state.attribute("uname").value())) continue;
    for (const pugi::xpath_node& found : state.select_nodes(path.c_str())) {
      if (resource == found.node().attribute("id").value()) return true;
    }
  }
  return false;
}

// The stop that ends a migration waits for the guests that are ordered after it. If Pacemaker plans
// anew meanwhile, it reboots those. Their hold has the earlier guest refreshed, which ends that.
void finish_migrations(pugi::xml_node cib) {
  for (const pugi::xpath_node& found :
       cib.select_nodes("status/node_state/lrm/*/lrm_resource[@provider='ha-xvm']/"
                        "lrm_rsc_op[@operation='migrate_to'][@op-status='0'][@rc-code='0']")) {
    const std::string resource = found.node().parent().attribute("id").value();
    const std::string arrived =
        path_of_histories(resource) +
        "/lrm_rsc_op[@operation='migrate_from'][@op-status='0'][@rc-code='0']";
    if (!cib.select_node(arrived.c_str())) continue;
    with_attributes(found.node(), {{"operation", "stop"}, {"operation_key", resource + "_stop_0"}});
  }
}

bool is_off_by(pugi::xml_node history) {
  pugi::xml_node last;
  for (const pugi::xml_node action : history.children("lrm_rsc_op")) {
    if (action.attribute("interval").as_int() != 0) continue;
    const bool is_pending = action.attribute("op-status").as_int() == -1;
    if (is_pending) return false;
    if (action.attribute("call-id").as_int() > last.attribute("call-id").as_int()) last = action;
  }
  const std::string_view operation = last.attribute("operation").value();
  const int code = last.attribute("rc-code").as_int();
  constexpr int not_running = 7;
  return !last || (operation == "stop" && code == 0) ||
         (operation == "monitor" && code == not_running);
}

pugi::xml_node history_on(pugi::xml_node cib, const char* resource, const char* node) {
  return cib.child("status")
      .find_child_by_attribute("node_state", "uname", node)
      .first_element_by_path("lrm/lrm_resources")
      .find_child_by_attribute("id", resource);
}

void replace_history(pugi::xml_node history, bool runs) {
  const std::string resource = history.attribute("id").value();
  // Without a digest of its parameters, a start would be repeated; a monitor is only scheduled
  // anew.
  const std::string operation = runs ? "monitor" : "stop";
  const std::string interval = runs ? "1000" : "0";
  history.remove_children();
  with_attributes(history.append_child("lrm_rsc_op"),
                  {{"id", resource + "_last_0"},
                   {"operation_key", fmt::format("{}_{}_{}", resource, operation, interval)},
                   {"operation", operation},
                   {"call-id", "1"},
                   {"rc-code", "0"},
                   {"op-status", "0"},
                   {"interval", interval},
                   {"transition-key", "1:1:0:00000000-0000-0000-0000-000000000000"}});
}

}  // namespace

// A resource's id has no quotes.
std::string path_of_histories(const std::string& resource) {
  return fmt::format("status/node_state/lrm/*/lrm_resource[@id='{}']", resource);
}

std::string path_of_history_on_left_node(const std::string& resource, const std::string& node) {
  return fmt::format(
      "/cib/status/node_state[@uname='{}'][not(@join='member')]//lrm_resource[@id='{}']", node,
      resource);
}

std::string node_of_history(pugi::xml_node history) {
  return history.parent().parent().parent().attribute("uname").value();
}

node::GuestFacts facts_of(const CrmResource& guest, const CrmStatus& status, pugi::xml_node cib) {
  const pugi::xml_node constraints = cib.child("configuration").child("constraints");
  node::GuestFacts g;
  jobs::Node count = 0;
  for (const CrmNode& n : status.nodes) {
    if (!guest.is_on(n.name)) continue;
    const jobs::Nodes bit = jobs::only(count++);
    const std::string ban = fmt::format("cli-ban-{}-on-{}", guest.id, n.name);
    g.active |= bit;
    if (n.is_member()) g.members |= bit;
    if (n.unclean == true) g.unclean |= bit;
    if (n.standby) g.in_standby |= bit;
    if (constraints.find_child_by_attribute("id", ban.c_str())) g.banned |= bit;
  }
  return g;
}

bool is_busy(pugi::xml_node cib, const Schedule& schedule, const std::string& resource) {
  return schedule.probed.contains(resource) ||
         has_history(cib, schedule.status, resource, "@op-status='-1' and @interval='0'");
}

bool has_traces(pugi::xml_node cib, const CrmStatus& status, const CrmResource& guest) {
  // Pacemaker monitors the target of a failed migration, and the last result can land after the
  // refresh. Its "not running" shows as a failure only once the guest is managed again.
  return guest.failed || guest.nodes.size() > 1 ||
         has_history(cib, status, guest.id,
                     "starts-with(@operation, 'migrate_') or (contains(@id, '_last_failure_') and "
                     "@interval!='0' and @rc-code='7')");
}

bool has_failed_migration(pugi::xml_node cib, const std::string& resource) {
  const std::string path = path_of_histories(resource) +
                           "/lrm_rsc_op[starts-with(@operation, 'migrate_')][@rc-code!='0']";
  return !cib.select_node(path.c_str()).node().empty();
}

std::vector<PendingAction> pending_actions(pugi::xml_node cib, const CrmStatus& status) {
  std::vector<PendingAction> all;
  for (const pugi::xpath_node& found :
       cib.select_nodes("status/node_state/lrm/*/*/lrm_rsc_op[@op-status='-1'][@interval='0']")) {
    const pugi::xml_node action = found.node();
    if (!status.is_member(node_of_history(action.parent()))) continue;
    all.push_back({action.parent().attribute("id").value(), action.attribute("operation").value(),
                   action.attribute("migrate_target").value()});
  }
  return all;
}

std::string path_of_migrations_to(const std::string& node) {
  return fmt::format(
      "/cib/status/node_state/lrm/*/*/lrm_rsc_op[@op-status='-1'][@operation='migrate_to']"
      "[@migrate_target='{}']",
      node);
}

std::string last_operation(pugi::xml_node cib, const std::string& resource,
                           const std::string& node) {
  const std::string path =
      fmt::format("{}/*[@id='{}_last_0']", path_of_histories(resource), resource);
  for (const pugi::xpath_node& found : cib.select_nodes(path.c_str())) {
    if (node_of_history(found.node().parent()) == node)
      return found.node().attribute("operation").value();
  }
  return {};
}

std::set<std::string> recorded_guests(pugi::xml_node cib, const std::set<std::string>& nodes) {
  std::set<std::string> resources;
  for (const pugi::xpath_node& found :
       cib.select_nodes("status/node_state/lrm/*/lrm_resource[@provider='ha-xvm']")) {
    if (nodes.contains(node_of_history(found.node())))
      resources.emplace(attribute_of(found.node(), "id"));
  }
  return resources;
}

std::set<std::string> migrating_resources(pugi::xml_node cib, const CrmStatus& status) {
  std::set<std::string> resources;
  for (const pugi::xpath_node& found :
       cib.select_nodes("status/node_state/lrm/*/lrm_resource[lrm_rsc_op[@operation='migrate_to']"
                        "[@op-status='-1' or not(@call-id < ../*[@interval='0']/@call-id)]]")) {
    if (status.is_member(node_of_history(found.node())))
      resources.emplace(found.node().attribute("id").value());
  }
  return resources;
}

bool is_off_on(pugi::xml_node cib, const std::string& resource, const std::string& node) {
  const pugi::xml_node history = history_on(cib, resource.c_str(), node.c_str());
  return !history.child("lrm_rsc_op").empty() && is_off_by(history);
}

std::vector<RecordedMigration> unconfirmed_migrations(pugi::xml_node cib) {
  std::vector<RecordedMigration> all;
  for (const pugi::xpath_node& found :
       cib.select_nodes("status/node_state/lrm/*/*/lrm_rsc_op[@operation='migrate_to']")) {
    const pugi::xml_node history = found.node().parent();
    const char* resource = history.attribute("id").value();
    const char* target = found.node().attribute("migrate_target").value();
    if (is_off_by(history_on(cib, resource, target)))
      all.push_back({resource, node_of_history(history), target});
  }
  return all;
}

void record_stops_on_left_nodes(pugi::xml_node cib, const CrmStatus& status,
                                const std::string& resource) {
  for (const pugi::xpath_node& found : cib.select_nodes(path_of_histories(resource).c_str())) {
    const pugi::xml_node history = found.node();
    const CrmNode* node = status.node(node_of_history(history));
    if (node == nullptr || node->unclean != false) continue;
    // Not a pending node whose controller is joining.
    const bool has_left =
        node->online == false ||
        !history.select_nodes("ancestor::node_state[@crmd='offline' or @crmd='0']").empty();
    const auto is_active_there = [&](const CrmResource& r) {
      return r.id.substr(0, r.id.find(':')) == resource && r.is_on(node->name);
    };
    if (!has_left || std::ranges::none_of(status.resources, is_active_there)) continue;
    replace_history(history, false);
    // An old patch format cannot remove attributes from the record that was there.
    set_attribute(history.first_child(), "id", resource + "_stop_0");
    // Pacemaker compares it with the records of a migration on other nodes.
    history.first_child().append_attribute("last-rc-change") = std::time(nullptr);
  }
}

void erase_history(pugi::xml_node cib, const std::string& resource, const std::string& node) {
  const std::string path = fmt::format(
      "lrm/lrm_resources/lrm_resource[@id='{0}'] | "
      "transient_attributes//nvpair[starts-with(@name, 'fail-count-{0}#')]",
      resource);
  const pugi::xml_node state = cib.child("status").find_child_by_attribute("uname", node.c_str());
  for (const pugi::xpath_node& found : state.select_nodes(path.c_str()))
    found.parent().remove_child(found.node());
}

void erase_failures(pugi::xml_node cib, const std::string& resource, const std::string& home,
                    const std::vector<std::string>& silent) {
  const std::string histories = path_of_histories(resource);
  const std::string doubts = histories +
                             "/lrm_rsc_op[starts-with(@operation, 'migrate_') or "
                             "(contains(@id, '_last_failure_') and @rc-code!='0')]";
  const bool trusts_probes = cib.select_node(doubts.c_str()).node().empty();
  for (const pugi::xpath_node& found : cib.select_nodes(histories.c_str())) {
    const pugi::xml_node history = found.node();
    const std::string node = node_of_history(history);
    const bool runs = node == home || (trusts_probes && std::ranges::count(silent, node) > 0);
    replace_history(history, runs);
  }
  finish_migrations(cib);
  const std::string counts = fmt::format(
      "status/node_state/transient_attributes//nvpair[starts-with(@name, 'fail-count-{}#')]",
      resource);
  for (const pugi::xpath_node& count : cib.select_nodes(counts.c_str())) {
    count.node().parent().remove_child(count.node());
  }
}

}  // namespace xvm::agent::pacemaker
