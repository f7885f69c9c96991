#include "agent/command/lifecycle/release_plan.hpp"

#include "agent/cluster/ocf/barred_nodes.hpp"
#include "agent/cluster/ocf/guest_nodes.hpp"
#include "agent/cluster/ocf/parameters.hpp"
#include "agent/command/lifecycle/constraint_removal.hpp"
#include "agent/hypervisor/migration_stream.hpp"
#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/dependencies.hpp"
#include "agent/pacemaker/first_looks.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "agent/pacemaker/release_mark.hpp"
#include "agent/pacemaker/resource_history.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>

namespace xvm::agent {
namespace {

using pacemaker::attribute_of;
using pacemaker::set_attribute;

// A set of its own outranks what the administrator has set, and leaves that as it is.
void unmanage(pugi::xml_node primitive, std::string_view mark) {
  if (mark_in(primitive, mark)) return;
  const pugi::xml_node pairs = primitive.prepend_child("meta_attributes");
  set_attribute(pairs, "id", marked_id(mark, attribute_of(primitive, "id")));
  set_attribute(pairs, "score", "INFINITY");
  pacemaker::add_pair(pairs, "is-managed", "false");
  if (mark == release_mark) pacemaker::add_pair(pairs, "maintenance", "true");
}

std::vector<pugi::xml_node> marked_primitives(pugi::xml_node configuration, std::string_view mark) {
  std::vector<pugi::xml_node> marked;
  for (const pugi::xpath_node& found : configuration.select_nodes("resources//primitive")) {
    if (mark_in(found.node(), mark)) marked.push_back(found.node());
  }
  return marked;
}

void forbid_probes(pugi::xml_node configuration, const std::string& resource) {
  const std::string id = marked_id(probe_ban, resource);
  pugi::xml_node location = configuration.child("constraints").append_child("rsc_location");
  set_attribute(location, "id", id);
  set_attribute(location, "rsc", resource);
  set_attribute(location, "resource-discovery", "never");
  pugi::xml_node rule = location.append_child("rule");
  set_attribute(rule, "id", id + "-rule");
  set_attribute(rule, "score", "0");
  const pugi::xml_node expression = rule.append_child("expression");
  set_attribute(expression, "id", id + "-expression");
  set_attribute(expression, "attribute", "#uname");
  set_attribute(expression, "operation", "defined");
}

bool matches_rsc_pattern(std::string pattern, const std::string& resource) {
  const bool is_negated = pattern.starts_with('!');
  if (is_negated) pattern.erase(0, 1);
  return pacemaker::matches_pattern(pattern, resource) != is_negated;
}

pacemaker::Parameters virtual_domain_parameters(pacemaker::Parameters ours, GuestToRelease& guest) {
  // VirtualDomain cannot choose at each migration, so this node's certificates decide now.
  const auto lacks = [](const std::string& path) { return ::access(path.c_str(), F_OK) != 0; };
  const bool encrypts = pacemaker::take_parameters(ours).settings.config.migration.tls.value_or(
      missing_migration_certificate(lacks).empty());
  const auto take = [&ours](const char* name) {
    const auto entry = ours.extract(name);
    return entry ? entry.mapped() : std::string();
  };
  const std::string peer_uri = take("peer_uri");
  const char* const utilization = pacemaker::is_true(take("utilization")) ? "true" : "false";
  ours.erase("migrate_tls");
  std::string options = encrypts ? "--tls" : "";
  std::string connections = take("migrate_parallel");
  // On a single encrypted connection, QEMU can crash.
  if (encrypts && connections <= "1") connections = "2";
  if (connections > "0") {
    options += (options.empty() ? "" : " ") + ("--parallel --parallel-connections " + connections);
  }
  pacemaker::Parameters theirs{
      {"config", guest.config},
      {"hypervisor", guest.order.uri},
      {"remoteuri", peer_uri.empty() ? pacemaker::peer_address(guest.order.uri) : peer_uri},
      {"migrateuri", take("migrate_uri")},
      {"migration_speed", take("migrate_bandwidth")},
      {"migration_downtime", take("migrate_downtime")},
      {"force_stop", take("force_stop")},
      {"migrate_options", options},
      {"autoset_utilization_cpu", utilization},
      {"autoset_utilization_hv_memory", utilization},
      {"autoset_utilization_host_memory", "false"}};
  if (peer_uri == no_peer_uri) theirs.erase("remoteuri");
  std::erase_if(theirs, [](const auto& parameter) { return parameter.second.empty(); });
  for (const char* internal : {"domain", "admin", "uri", "state_folder"}) take(internal);
  for (const auto& [name, text] : ours) {
    guest.notes.push_back(fmt::format("dropped parameter {}={}", name, text));
  }
  return theirs;
}

// Operations of the primitive itself replace those of its template.
void dissolve_template(pugi::xml_node primitive, pugi::xml_node outline) {
  const auto copy = [&](pugi::xml_node parent, pugi::xml_node part) {
    for (const pugi::xpath_node& id : parent.append_copy(part).select_nodes(".//@id")) {
      id.attribute().set_value(
          fmt::format("{}-{}", attribute_of(primitive, "id"), id.attribute().value()).c_str());
    }
  };
  for (const pugi::xpath_node& part : outline.select_nodes("meta_attributes | utilization")) {
    copy(primitive, part.node());
  }
  for (const pugi::xml_node op : outline.child("operations").children("op")) {
    pugi::xml_node own = primitive.child("operations");
    if (!own) own = primitive.append_child("operations");
    if (!own.find_child_by_attribute("name", op.attribute("name").value())) copy(own, op);
  }
  primitive.remove_attribute("template");
}

void give_to_virtual_domain(pugi::xml_node configuration, pugi::xml_node primitive,
                            GuestToRelease& guest) {
  const pugi::xml_node outline = pacemaker::agent_of(configuration, primitive);
  auto sets = pacemaker::sets_of(configuration, outline == primitive ? pugi::xml_node() : outline);
  for (const auto& own : pacemaker::sets_of(configuration, primitive)) sets.push_back(own);
  const pacemaker::Parameters theirs =
      virtual_domain_parameters(pacemaker::values_of(configuration, std::move(sets)), guest);
  if (outline != primitive) dissolve_template(primitive, outline);
  set_attribute(primitive, "class", "ocf");
  set_attribute(primitive, "provider", "heartbeat");
  set_attribute(primitive, "type", "VirtualDomain");
  while (primitive.remove_child("instance_attributes")) continue;
  std::string id = guest.order.resource + "-instance_attributes";
  while (pacemaker::with_id(configuration, id)) id += "-1";
  const pugi::xml_node parameters = primitive.prepend_child("instance_attributes");
  set_attribute(parameters, "id", id);
  for (const auto& [name, text] : theirs) pacemaker::add_pair(parameters, name, text);
  // Our monitor waits for events; VirtualDomain's would start virsh every second.
  for (const pugi::xpath_node& op : primitive.select_nodes("operations/op[@name='monitor']")) {
    if (pacemaker::seconds_of(attribute_of(op.node(), "interval")) != 1U) continue;
    set_attribute(op.node(), "interval", "10s");
  }
}

// Not those that lack the package, or are never probed and so may lack it: nobody there would
// clean up.
std::set<std::string> nodes_to_clean(const std::string& cib, pugi::xml_node configuration,
                                     pugi::xml_node primitive, const Schedule& now) {
  const std::string resource(attribute_of(primitive, "id"));
  std::set<std::string> nodes = now.status.offline_hosts();
  nodes.merge(now.status.online_hosts());
  std::vector<std::string> owners{resource};
  if (const pugi::xml_attribute group = primitive.parent().attribute("id")) {
    owners.emplace_back(group.value());
  }
  const std::string constraints = pacemaker::to_raw_xml(configuration.child("constraints"));
  for (const std::string& node :
       pacemaker::barred_nodes(constraints, owners, {nodes.begin(), nodes.end()})) {
    nodes.erase(node);
  }
  pacemaker::Looks looks = pacemaker::first_looks(cib, {resource});
  for (const auto& [node, look] : looks[resource]) {
    if (look.found == pacemaker::Found::no_agent) nodes.erase(node);
  }
  return nodes;
}

void conclude_release(pugi::xml_node configuration, pugi::xml_node primitive,
                      const std::string& uuid) {
  const std::string resource(attribute_of(primitive, "id"));
  pugi::xml_node properties = configuration.child("crm_config");
  for (const std::string& id :
       {"ha-xvm-claim." + resource, "ha-xvm-guest." + uuid, "ha-xvm-definition-" + uuid}) {
    properties.remove_child(properties.find_child_by_attribute("id", id.c_str()));
  }
  if (pacemaker::is_our_guest(configuration, primitive)) {
    remove_references(configuration, resource);
    primitive.parent().remove_child(primitive);
  } else {
    primitive.remove_child(mark_in(primitive, release_mark));
  }
  if (!marked_primitives(configuration, release_mark).empty()) return;
  for (pugi::xml_node dependent : marked_primitives(configuration, dependent_mark)) {
    dependent.remove_child(mark_in(dependent, dependent_mark));
  }
}

// Between the refresh and its probe a guest counts as stopped, and what depends on it would be
// stopped too. False: there is an action that unmanaging does not prevent.
bool unmanage_dependents(pugi::xml_node configuration, const Schedule& then) {
  bool has_helped = false;
  for (const auto& [subject, action] : then.runnable()) {
    const pugi::xml_node primitive =
        pacemaker::with_id(configuration.child("resources"), subject.substr(0, subject.find(':')));
    if (std::string_view(primitive.name()) != "primitive") continue;
    if (mark_in(primitive, dependent_mark)) continue;
    unmanage(primitive, dependent_mark);
    has_helped = true;
  }
  return has_helped;
}

std::string as_concluded(const std::string& begun, const std::vector<GuestToRelease>& guests,
                         const std::set<std::string>& online) {
  pugi::xml_document document;
  (void)pacemaker::load_cib(document, begun);
  const pugi::xml_node configuration = pacemaker::configuration_of(document);
  pacemaker::Places deleted;
  pacemaker::Places converted;
  for (const GuestToRelease& guest : guests) {
    const std::string& resource = guest.order.resource;
    const pugi::xml_node primitive = pacemaker::with_id(configuration.child("resources"), resource);
    if (!primitive) continue;
    conclude_release(configuration, primitive, guest.order.uuid);
    auto& nodes = (guest.config.empty() ? deleted : converted)[resource];
    if (guest.is_active) nodes.insert(guest.order.home);
  }
  return pacemaker::as_probed(pacemaker::without_history(pacemaker::to_raw_xml(document), deleted),
                              converted, online);
}

}  // namespace

std::string obstacle_to_release(std::string_view cib, const std::string& resource,
                                bool to_virtual_domain) {
  pugi::xml_document document;
  if (!pacemaker::load_cib(document, cib)) return "cannot read the cluster's configuration";
  const pugi::xml_node configuration = pacemaker::configuration_of(document);
  const pugi::xml_node primitive = pacemaker::with_id(configuration.child("resources"), resource);
  if (!pacemaker::is_our_guest(configuration, primitive)) return "it is not an ha-xvm resource";
  if (primitive.select_node("ancestor::clone | ancestor::master | ancestor::bundle")) {
    return "it is part of a clone or bundle; take it out first";
  }
  if (!pacemaker::CibValues(configuration, primitive).meta("remote-node").empty()) {
    return "it is a guest node of this cluster; remove its remote-node attribute first";
  }
  for (const pugi::xpath_node& found : configuration.select_nodes(".//*[@id-ref]")) {
    const std::string_view id = attribute_of(found.node(), "id-ref");
    if (!pacemaker::with_id(primitive, id)) continue;
    return fmt::format("another part of the configuration refers to its {} (id-ref)", id);
  }
  const std::string_view outline = attribute_of(primitive, "template");
  for (const pugi::xml_node constraint : configuration.child("constraints").children()) {
    const std::string_view id = attribute_of(constraint, "id");
    if (to_virtual_domain && !outline.empty() && refers_to(constraint, outline)) {
      return fmt::format("constraint {} applies to it through its template; name it there", id);
    }
    if (!to_virtual_domain && constraint.attribute("rsc-pattern") &&
        attribute_of(constraint, "resource-discovery") == "exclusive" &&
        matches_rsc_pattern(constraint.attribute("rsc-pattern").value(), resource)) {
      return fmt::format("constraint {} makes Pacemaker probe it; exclude it from the pattern", id);
    }
  }
  // With the hold, a guest on a node in standby would lose its storage.
  if (is_set_by_us(pacemaker::hold_of(primitive)) &&
      (to_virtual_domain || read_dependencies(configuration).involve(resource))) {
    return "it is held after a failed migration; see xvm status";
  }
  return {};
}

NextCib with_release_begun(const std::string& cib, const Schedule& now,
                           std::vector<GuestToRelease>& guests, const Forecaster& forecast) {
  pugi::xml_document document;
  if (!pacemaker::load_cib(document, cib)) return {.refusal = "cannot read the configuration"};
  const pugi::xml_node configuration = pacemaker::configuration_of(document);
  pacemaker::Places begun;
  for (GuestToRelease& guest : guests) {
    const std::string& resource = guest.order.resource;
    pugi::xml_node primitive = pacemaker::with_id(configuration.child("resources"), resource);
    if (!pacemaker::is_our_guest(configuration, primitive) || mark_in(primitive, release_mark)) {
      continue;
    }
    // The standby at the end of a drain may unmount the storage under a released guest.
    if (guest.is_active && pacemaker::drains_in(configuration).contains(guest.order.home)) {
      return {.refusal = fmt::format("{0} runs on {1}, which is being drained; xvm undrain {1} "
                                     "ends that",
                                     resource, guest.order.home)};
    }
    if (pacemaker::job_of(primitive).job.exists()) {
      return {.refusal = fmt::format(
                  "a migration, drain or shutdown of {} has not ended; see xvm status", resource)};
    }
    const pacemaker::Places places = now.status.places();
    const auto place = places.find(resource);
    if (place != places.end() &&
        (!guest.is_active || place->second != std::set{guest.order.home})) {
      return {.refusal = fmt::format("Pacemaker now has {} on {}; try again", resource,
                                     fmt::join(place->second, " and "))};
    }
    pacemaker::CleanupOrder order = guest.order;
    order.nodes = nodes_to_clean(cib, configuration, primitive, now);
    guest.notes.clear();
    if (guest.config.empty()) {
      guest.notes = detach_resource(configuration, primitive);
      forbid_probes(configuration, resource);
    } else {
      give_to_virtual_domain(configuration, primitive, guest);
    }
    unmanage(primitive, release_mark);
    pacemaker::put_cleanup_order(configuration, order);
    begun[resource];
  }
  if (begun.empty()) return {};
  const auto refusal_of = [](const Schedule& then) {
    if (!then.trouble.empty()) return then.trouble;
    return "Pacemaker would then " + then.describe_actions() +
           "; first remove the constraints that cause this (xvm rule lists them)";
  };
  for (const bool is_refreshed : {false, true}) {
    for (;;) {
      const std::string state = pacemaker::to_raw_xml(document);
      const Schedule then =
          forecast(is_refreshed ? pacemaker::without_history(state, begun) : state);
      if (then.trouble.empty() && then.runnable().empty()) break;
      if (!unmanage_dependents(configuration, then)) return {.refusal = refusal_of(then)};
    }
  }
  std::string next = pacemaker::next_epoch(document);
  const Schedule end = forecast(as_concluded(next, guests, now.status.online_hosts()));
  if (!end.trouble.empty() || !end.runnable().empty()) return {.refusal = refusal_of(end)};
  return {.configuration = std::move(next)};
}

std::set<std::string> releases_in_progress(std::string_view cib) {
  pugi::xml_document document;
  std::set<std::string> resources;
  if (!pacemaker::load_cib(document, cib)) return resources;
  for (const pugi::xml_node primitive :
       marked_primitives(pacemaker::configuration_of(document), release_mark)) {
    resources.emplace(attribute_of(primitive, "id"));
  }
  return resources;
}

ReleaseStep next_release_step(const std::string& cib, const std::set<std::string>& online) {
  pugi::xml_document document;
  if (!pacemaker::load_cib(document, cib)) return {.waits_for = "cannot read the configuration"};
  const pugi::xml_node configuration = pacemaker::configuration_of(document);
  const std::set<std::string> remembered =
      pacemaker::recorded_guests(document.child("cib"), online);
  const std::vector<pacemaker::CleanupOrder> orders = pacemaker::cleanup_orders(configuration);
  pacemaker::Looks looks = pacemaker::first_looks(cib, releases_in_progress(cib));
  ReleaseStep step;
  bool is_any_ready = false;
  for (const pugi::xml_node primitive : marked_primitives(configuration, release_mark)) {
    const std::string resource(attribute_of(primitive, "id"));
    const auto found = std::ranges::find(orders, resource, &pacemaker::CleanupOrder::resource);
    const pacemaker::CleanupOrder order =
        found == orders.end() ? pacemaker::CleanupOrder() : *found;
    if (remembered.contains(resource)) {
      step.to_refresh.push_back(resource);
      step.waits_for = "Pacemaker has not cleared the history of " + resource;
      continue;
    }
    if (!pacemaker::is_our_guest(configuration, primitive) && online.contains(order.home)) {
      const pacemaker::Look look = looks[resource][order.home];
      if (look.found != pacemaker::Found::running && look.found != pacemaker::Found::off) {
        step.waits_for = fmt::format("VirtualDomain has not found {} on {}{}{}", resource,
                                     order.home, look.reason.empty() ? "" : ": ", look.reason);
        continue;
      }
    }
    conclude_release(configuration, primitive, order.uuid);
    is_any_ready = true;
  }
  if (is_any_ready) step.configuration = pacemaker::next_epoch(document);
  return step;
}

}  // namespace xvm::agent
