#include "agent/command/lifecycle/protect_plan.hpp"

#include "agent/cluster/ocf/cleanup_order.hpp"
#include "agent/cluster/ocf/cluster_plan.hpp"
#include "agent/cluster/ocf/fencing_review.hpp"
#include "agent/cluster/ocf/meta_data.hpp"
#include "agent/cluster/storage/cluster_storage.hpp"
#include "agent/command/operations/rule_operations.hpp"
#include "agent/hypervisor/host_ties.hpp"
#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/first_looks.hpp"
#include "agent/pacemaker/rules.hpp"
#include "agent/system/config/value_checks.hpp"
#include "agent/system/process/command_run.hpp"
#include "model/methods/migration_judgement.hpp"
#include "model/settings/recommended_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>

namespace xvm::agent {
namespace {

using pacemaker::set_attribute;

bool is_switched_off(pugi::xml_node configuration, const char* option) {
  const std::string value = pacemaker::cluster_option(configuration, option);
  return !value.empty() && !pacemaker::is_true(value);
}

// Pacemaker 2.1.5 garbles some values that are not ASCII.
std::string domain_parameter(const DomainKey& key) {
  DomainRef domain;
  const bool is_usable = !key.name.empty() && check_domain(key.name, domain).empty() &&
                         domain.naming == DomainNaming::name &&
                         std::ranges::all_of(key.name, [](char c) { return c > ' ' && c < 0x7f; });
  return is_usable ? key.name : key.uuid;
}

class ProtectPlanner {
 public:
  ProtectPlanner(const ProtectWishes& wishes, const ProtectFacts& facts)
      : wishes_(wishes), facts_(facts) {
    (void)pacemaker::load_cib(cib_, facts.cib);
    configuration_ = pacemaker::configuration_of(cib_);
  }

  ProtectPlan run() {
    check_nodes();
    if (plan_.refusal.empty()) choose();
    if (std::ranges::any_of(plan_.guests, &GuestToProtect::is_added)) check_cluster();
    return std::move(plan_);
  }

 private:
  using Instances = std::map<std::string, const ListedGuest*>;  // by node

  void check_cluster() {
    const bool has_new_name = !pacemaker::cluster_option(configuration_, "fencing-enabled").empty();
    const bool fences =
        pacemaker::can_fence(configuration_) &&
        !is_switched_off(configuration_, has_new_name ? "fencing-enabled" : "stonith-enabled");
    if (!fences && !wishes_.without_fencing) {
      plan_.refusal =
          "the cluster has no fencing, so a network failure could start a guest twice and corrupt "
          "its disks. Configure fencing, or add --without-fencing on a test cluster";
    }
    const auto fabric = pacemaker::review_fabric_fencing(configuration_);
    if (fences && fabric && !wishes_.without_fencing)
      plan_.refusal = fabric->text + ", or add --without-fencing on a test cluster";
    if (is_switched_off(configuration_, "enable-startup-probes")) {
      plan_.refusal =
          "with enable-startup-probes=false Pacemaker would not find the running guests; remove "
          "that cluster option";
    }
    for (const std::string& node : facts_.now.status.offline_hosts()) {
      plan_.notes.push_back(
          node +
          (facts_.now.status.node(node)->pending == true
               ? " is pending: a new guest that is off cannot start until Pacemaker runs there, or "
                 "Corosync is stopped there"
               : " is offline and was not checked; it gets the definitions when it returns"));
    }
  }

  // As the probes of the other guests found: a node that is there for its vote alone.
  bool runs_no_guests(const std::string& node) const {
    std::set<std::string> ours;
    for (const ManagedGuest& guest : facts_.managed) {
      if (guest.other_agent.empty()) ours.insert(guest.resource);
    }
    const pacemaker::Looks looks = pacemaker::first_looks(facts_.cib, ours);
    return !looks.empty() && std::ranges::all_of(looks, [&](const auto& guest) {
      const auto look = guest.second.find(node);
      return look == guest.second.end() || look->second.found == pacemaker::Found::unable ||
             look->second.found == pacemaker::Found::no_agent;
    });
  }

  void check_nodes() {
    for (const auto& [name, node] : facts_.inventory) {
      if (node.trouble.empty() && node.missing_paths.empty()) continue;
      const std::string fault =
          node.trouble.empty()
              ? fmt::format("{} has no {}", name, node.missing_paths.front())
              : fmt::format("cannot reach libvirt on {} at {}: {}", name, node.uri, node.trouble);
      if (facts_.now.status.standby_hosts().contains(name) ||
          facts_.now.status.offline_hosts().contains(name) || runs_no_guests(name)) {
        plan_.notes.push_back(fault + "; it cannot take over guests");
      } else if (plan_.refusal.empty()) {
        const bool lacks_agent =
            std::ranges::count(node.missing_paths, pacemaker::installed_agent) > 0;
        plan_.refusal = fmt::format("{}. {}, or put the node in standby", fault,
                                    !node.trouble.empty() ? "Run xvm certificates, pass --peer-uri"
                                    : lacks_agent         ? "Install the package there"
                                                          : "Mount it there");
      }
    }
  }

  void choose() {
    std::map<std::string, std::string> names;  // by UUID
    for (const auto& [name, node] : facts_.inventory) {
      for (const ListedGuest& guest : node.guests) names.emplace(guest.key.uuid, guest.key.name);
    }
    std::set<std::pair<std::string, std::string>> chosen;  // name and UUID
    for (const auto& [uuid, name] : names) {
      if (wishes_.guests.empty()) chosen.emplace(name, uuid);
    }
    for (const std::string& word : wishes_.guests) {
      bool is_listed = false;
      for (const auto& [uuid, name] : names) {
        if (name != word && uuid != word) continue;
        chosen.emplace(name, uuid);
        is_listed = true;
      }
      if (!is_listed) plan_unlisted(word);
    }
    // A guest whose name is a valid id keeps it.
    for (const auto& [name, uuid] : chosen) {
      if (resource_id_for(name) == name) reserved_ids_.insert(name);
    }
    for (const auto& [name, uuid] : chosen) plan_listed({uuid, name});
    if (!wishes_.guests.empty()) return;
    for (const ManagedGuest& m : facts_.managed) {
      const bool is_planned =
          std::ranges::count(plan_.guests, m.resource, &GuestToProtect::resource) > 0;
      if (m.other_agent.empty() && !is_planned) plan_unlisted(m.resource);
    }
  }

  // libvirt does not know a disabled guest.
  void plan_unlisted(const std::string& word) {
    const std::string resource = resource_called(word, facts_.managed);
    const auto managed = std::ranges::find(facts_.managed, resource, &ManagedGuest::resource);
    GuestToProtect guest{.key = {"", word}};
    if (managed != facts_.managed.end()) {
      take_as_managed(guest, *managed);
      if (guest.obstacle.empty()) examine_disks(guest, {});
    } else if (word == "Domain-0") {
      guest.obstacle = "it is the Xen host itself";
    } else {
      guest.obstacle = "no node has a guest with this name (virsh list --all)";
    }
    plan_.guests.push_back(std::move(guest));
  }

  static void take_as_managed(GuestToProtect& guest, const ManagedGuest& managed) {
    guest.is_new = false;
    guest.resource = managed.resource;
    if (managed.other_agent.empty()) return;
    guest.obstacle = fmt::format("resource {} manages it with the {} agent", managed.resource,
                                 managed.other_agent);
    if (managed.other_agent != "VirtualDomain") return;
    guest.obstacle += "; convert it with: xvm take-over --from VirtualDomain " + managed.resource;
  }

  void plan_listed(const DomainKey& key) {
    GuestToProtect guest{.key = key};
    Instances instances;
    for (const auto& [name, node] : facts_.inventory) {
      for (const ListedGuest& listed : node.guests) {
        if (listed.key.uuid == key.uuid) {
          instances[name] = &listed;
        } else if (listed.key.name == key.name) {
          guest.obstacle = fmt::format(
              "{} has a different guest with this name (UUID {}); rename or undefine one of them",
              name, listed.key.uuid);
        }
      }
    }
    const auto managed = std::ranges::find_if(facts_.managed, [&](const ManagedGuest& m) {
      const bool has_only_name = m.key.uuid.empty() || !m.other_agent.empty();
      return m.key.uuid == key.uuid || (has_only_name && m.key.name == key.name);
    });
    if (managed != facts_.managed.end()) {
      take_as_managed(guest, *managed);
    } else if (guest.obstacle.empty()) {
      guest.obstacle = locate(guest, instances);
    }
    if (guest.is_added()) guest.obstacle = rival_of(guest);
    if (guest.obstacle.empty()) examine_disks(guest, instances);
    if (guest.is_added()) describe(guest, instances);
    const bool is_passed_over =
        wishes_.guests.empty() && managed != facts_.managed.end() && !managed->other_agent.empty();
    if (is_passed_over) {
      plan_.notes.push_back(fmt::format("{} is skipped: {}", key.name, guest.obstacle));
    } else {
      plan_.guests.push_back(std::move(guest));
    }
  }

  // Returns the obstacle.
  std::string locate(GuestToProtect& guest, const Instances& instances) const {
    std::vector<std::string> active;
    for (const auto& [node, listed] : instances) {
      const Seen seen = classify(listed->seen);
      if (seen == Seen::unknown) return fmt::format("cannot read its state on {}", node);
      if (seen == Seen::incomplete) return "it is starting or migrating; try again later";
      if (seen == Seen::dead) return fmt::format("it has crashed on {}; restart it first", node);
      if (listed->has_managed_save) {
        return fmt::format(
            "it has a managed save image on {}; start it there, or run virsh managedsave-remove",
            node);
      }
      if (is_active(seen)) active.push_back(node);
    }
    if (active.size() > 1) {
      return fmt::format("it is running on {} at once; destroy the wrong instance",
                         fmt::join(active, " and "));
    }
    guest.node = active.empty() ? instances.begin()->first : active.front();
    const ListedGuest& own = *instances.at(guest.node);
    guest.seen = classify(own.seen);
    for (const auto& [node, listed] : instances) {
      if (!active.empty() || listed->definition == own.definition) continue;
      return fmt::format("{} and {} have different definitions of it; undefine the outdated one",
                         guest.node, node);
    }
    const std::vector<std::string>& missing = facts_.inventory.at(guest.node).missing_paths;
    return missing.empty() ? "" : fmt::format("its node {} has no {}", guest.node, missing.front());
  }

  // A resource that may have this guest, or has its name.
  std::string rival_of(const GuestToProtect& guest) const {
    for (const ManagedGuest& m : facts_.managed) {
      if (m.key.name == guest.key.name) {
        return fmt::format("resource {} has a different guest with this name", m.resource);
      }
      if (!m.key.name.empty() || !m.key.uuid.empty()) continue;
      const CrmResource* other = facts_.now.status.resource(m.resource);
      const bool is_beside = other != nullptr && other->is_on(guest.node);
      if (!is_beside && std::filesystem::path(m.file).stem() != guest.key.name) continue;
      return fmt::format(
          "resource {} may already manage it, and its file {} cannot be read here; run this "
          "command on {}",
          m.resource, m.file, guest.node);
    }
    return {};
  }

  void examine_disks(GuestToProtect& guest, const Instances& instances) const {
    // A guest of ours may have left an outdated definition on another node.
    const auto own = std::ranges::find_if(instances, [&](const auto& one) {
      return guest.is_new ? one.first == guest.node : is_active(classify(one.second->seen));
    });
    if (own == instances.end()) {
      const auto managed =
          std::ranges::find(facts_.managed, guest.resource, &ManagedGuest::resource);
      if (managed != facts_.managed.end()) guest.paths = facts_.stored_disks_of(*managed).paths;
      return;
    }
    const GuestDisks disks = facts_.disks_of(own->first, *own->second);
    guest.paths = disks.paths;
    if (!guest.is_new) return;
    const std::string risk =
        risk_of_second_writer(own->second->definition, disks, facts_.disk_lock, configuration_);
    if (risk.empty() || wishes_.allows_unlocked_disks) return;
    guest.obstacle = risk + ". To rely on the cluster alone, add --allow-unlocked-disks";
  }

  void describe(GuestToProtect& guest, const Instances& instances) {
    const ListedGuest& own = *instances.at(guest.node);
    guest.resource = free_id(guest.key);
    if (guest.seen == Seen::defined) {
      guest.notes.push_back(
          fmt::format("it stays off; start it with: xvm start {}", guest.resource));
    }
    if (guest.seen == Seen::paused) {
      guest.notes.emplace_back("it stays paused, but is booted on another node if its node fails");
    }
    if (!own.seen.defined) guest.notes.emplace_back("it is transient, and becomes persistent");
    for (const auto& [node, listed] : instances) {
      if (listed->autostarts) guest.autostarts_on.push_back(node);
      if (node == guest.node || guest.seen == Seen::defined) continue;
      guest.notes.push_back(
          fmt::format("its unused definition on {} is set aside and then undefined", node));
    }
    if (!guest.autostarts_on.empty()) {
      guest.notes.push_back(fmt::format("autostart is turned off on {}: the cluster starts it",
                                        fmt::join(guest.autostarts_on, ", ")));
    }
    if (const auto read = read_any_definition(own.definition))
      guest.memory_mib = read->memory_kib / 1024;
    const MigrationFacts ties{
        .seen = {.activity = Activity::running},
        .ties = read_host_ties(own.definition, [](const ImageSource&) { return false; })};
    const MigrationVerdict verdict = judge_migration(ties, FailoverType::migrate_live);
    guest.migrates = verdict.passage != Passage::impossible;
    if (guest.migrates) return;
    guest.notes.push_back(
        fmt::format("it cannot migrate live, so it is restarted to move (allow-migrate=false): {}",
                    verdict.why));
  }

  // Ids are unique in the whole CIB, and a resource brings some of its own.
  std::string free_id(const DomainKey& key) {
    const std::string base = resource_id_for(key.name);
    const auto is_taken = [&](const std::string& id) {
      const auto has_it = [&](pugi::xml_node node) {
        const std::string_view other = pacemaker::attribute_of(node, "id");
        const bool is_history = std::string_view(node.name()) == "lrm_resource";
        return (other == id && !is_history) || other == id + "-instance_attributes" ||
               other == id + "-meta_attributes";
      };
      const auto awaits_cleanup = [&](const pacemaker::CleanupOrder& order) {
        return order.resource == id && order.uuid != key.uuid && !order.uuid.empty();
      };
      return cib_.find_node(has_it) || (id != key.name && reserved_ids_.contains(id)) ||
             std::ranges::any_of(pacemaker::cleanup_orders(configuration_), awaits_cleanup);
    };
    std::string id = base;
    for (int i = 1; is_taken(id); ++i) id = base + (i == 1 ? "-vm" : fmt::format("-vm{}", i));
    reserved_ids_.insert(id);
    return id;
  }

  const ProtectWishes& wishes_;
  const ProtectFacts& facts_;
  pugi::xml_document cib_;
  pugi::xml_node configuration_;
  std::set<std::string> reserved_ids_;
  ProtectPlan plan_;
};

class ProtectWriter {
 public:
  ProtectWriter(const std::string& cib, const CrmStatus& status, const ProtectWishes& wishes,
                ProtectPlan& plan)
      : present_(cib), status_(status), wishes_(wishes), plan_(plan) {
    (void)pacemaker::load_cib(cib_, cib);
    configuration_ = pacemaker::configuration_of(cib_);
  }

  NextCib run() {
    const std::string before = pacemaker::to_raw_xml(configuration_);
    for (GuestToProtect& guest : plan_.guests) {
      if (guest.is_added()) add_guest(guest);
    }
    tie_to_storage();
    for (const GuestToProtect& guest : plan_.guests) {
      if (!guest.obstacle.empty()) continue;
      if (wishes_.priority) set_priority(guest.resource, std::to_string(*wishes_.priority));
      for (const std::string& other : wishes_.after) {
        if (std::string why = add_order(other, guest.resource); !why.empty()) return {"", why};
      }
    }
    if (pacemaker::to_raw_xml(configuration_) == before) return {};
    return {.configuration = pacemaker::next_epoch(cib_)};
  }

  pacemaker::Places added;

 private:
  pugi::xml_node resource(const std::string& id) const {
    const pugi::xml_node found = pacemaker::with_id(configuration_.child("resources"), id);
    constexpr std::array<std::string_view, 5> kinds{"primitive", "group", "clone", "master",
                                                    "bundle"};
    return std::ranges::count(kinds, found.name()) > 0 ? found : pugi::xml_node();
  }

  std::string unused_id(std::string id) const {
    while (pacemaker::with_id(configuration_, id)) id += "-1";
    return id;
  }

  pugi::xml_node add_constraint(const char* kind, const std::string& id) {
    const std::string unused = unused_id(id);
    const pugi::xml_node constraint = configuration_.child("constraints").append_child(kind);
    set_attribute(constraint, "id", unused);
    return constraint;
  }

  void add_guest(GuestToProtect& guest) {
    const std::string domain = domain_parameter(guest.key);
    if (const pugi::xml_node there = pacemaker::with_id(configuration_, guest.resource)) {
      if (pacemaker::CibValues(configuration_, there).parameter("domain") == domain) return;
      guest.obstacle = fmt::format("the id {} has just been taken; try again", guest.resource);
      return;
    }
    pacemaker::ClusterPlan recommended = pacemaker::make_plan({.resource = guest.resource,
                                                               .domain = domain,
                                                               .admin = wishes_.admin,
                                                               .peer_uri = wishes_.peer_uri},
                                                              configuration_);
    for (pacemaker::PlannedOperation& operation : recommended.guest.operations) {
      if (operation.name == "migrate_to")
        operation.timeout_s = settings::migrate_to_timeout_s(guest.memory_mib);
    }
    for (pacemaker::NameValue& meta : recommended.guest.meta) {
      if (meta.name == "allow-migrate" && !guest.migrates) meta.value = "false";
      if (meta.name == "resource-stickiness" && !guest.stickiness.empty()) {
        meta.value = guest.stickiness;
      }
    }
    if (guest.seen == Seen::defined) recommended.guest.meta.push_back({"target-role", "Stopped"});
    pacemaker::add_resource(configuration_.child("resources"), recommended.guest);
    if (added.empty()) add_options(recommended.options);
    added[guest.resource] =
        guest.seen == Seen::defined ? std::set<std::string>() : std::set<std::string>{guest.node};
    if (is_switched_off(configuration_, "symmetric-cluster")) allow_everywhere(guest.resource);
    withdraw_cleanup(guest);
  }

  // Or Pacemaker would stop that storage under them.
  void tie_to_storage() {
    PathsByGuest paths;
    for (GuestToProtect& guest : plan_.guests) {
      guest.storage_notes.clear();
      if (guest.obstacle.empty()) paths[guest.resource] = guest.paths;
    }
    for (UntiedStorage& storage : find_untied_storage(configuration_, paths)) {
      GuestToProtect& guest =
          *std::ranges::find(plan_.guests, storage.guest, &GuestToProtect::resource);
      if (const std::string why = objection_to_rules(guest, storage); !why.empty()) {
        guest.storage_notes.push_back(
            fmt::format("it gets no rules for {}, {}", storage.name, why));
        continue;
      }
      for (placement::Rule& rule : storage.missing_rules) {
        // It replaces a weaker one, as with xvm rule add.
        rule.id = id_for(rule);
        pugi::xml_node constraints = configuration_.child("constraints");
        constraints.remove_child(constraints.find_child_by_attribute("id", rule.id.c_str()));
        pacemaker::write_rule(constraints, rule, false);
        guest.storage_notes.push_back("new rule: " + pacemaker::describe(rule));
      }
    }
  }

  // They would stop or move the guest, or keep it from ever starting.
  std::string objection_to_rules(const GuestToProtect& guest, const UntiedStorage& storage) const {
    if (storage.is_ordered_after_guest) return "which is ordered after it";
    pacemaker::Places places = added.contains(guest.resource) ? added : status_.places();
    for (const std::string& node : places[guest.resource]) {
      const bool is_there = std::ranges::any_of(status_.resources, [&](const CrmResource& r) {
        return r.id.substr(0, r.id.find(':')) == storage.primitive && r.is_on(node);
      });
      if (!is_there) return "which is not active on " + node;
    }
    return {};
  }

  void add_options(const std::vector<pacemaker::NameValue>& options) {
    plan_.options.clear();
    for (const pacemaker::NameValue& option : options) {
      pacemaker::add_pair(pacemaker::bootstrap_options(configuration_), option.name, option.value);
      plan_.options.push_back(option.name + "=" + option.value);
    }
  }

  void allow_everywhere(const std::string& id) {
    pugi::xml_node location = add_constraint("rsc_location", id + "-on-any-node");
    set_attribute(location, "rsc", id);
    const std::string prefix = location.attribute("id").value();
    pugi::xml_node rule = location.append_child("rule");
    set_attribute(rule, "id", prefix + "-rule");
    set_attribute(rule, "score", "0");
    const pugi::xml_node expression = rule.append_child("expression");
    set_attribute(expression, "id", prefix + "-expression");
    set_attribute(expression, "attribute", "#kind");
    set_attribute(expression, "operation", "ne");
    set_attribute(expression, "value", "container");
  }

  // A node that has been down since the guest was released must not delete its new records.
  void withdraw_cleanup(const GuestToProtect& guest) {
    for (pacemaker::CleanupOrder order : pacemaker::cleanup_orders(configuration_)) {
      if (order.resource != guest.resource && order.uuid != guest.key.uuid) continue;
      if (order.resource == guest.resource) order.nodes.clear();
      order.uuid.clear();
      pacemaker::put_cleanup_order(configuration_, order);
    }
  }

  void set_priority(const std::string& id, const std::string& priority) {
    pugi::xml_node primitive = resource(id);
    if (const auto pair = primitive.select_node("meta_attributes/nvpair[@name='priority']")) {
      return set_attribute(pair.node(), "value", priority);
    }
    pugi::xml_node pairs = primitive.select_node("meta_attributes[@id and not(rule)]").node();
    if (!pairs) {
      const std::string unused = unused_id(id + "-meta_attributes");
      pairs = primitive.append_child("meta_attributes");
      set_attribute(pairs, "id", unused);
    }
    pacemaker::add_pair(pairs, "priority", priority);
  }

  bool is_ordered(const std::string& first, const std::string& then,
                  std::set<std::string> passed = {}) const {
    std::vector<std::string> open{first};
    while (!open.empty()) {
      const std::string one = std::move(open.back());
      open.pop_back();
      for (const pugi::xml_node order : configuration_.child("constraints").children("rsc_order")) {
        if (pacemaker::attribute_of(order, "first") != one) continue;
        const std::string next = order.attribute("then").value();
        if (passed.insert(next).second) open.push_back(next);
      }
    }
    return passed.contains(then);
  }

  // An optional order only counts when both start together. A mandatory one would restart the
  // guest with the other resource, also instead of migrating it.
  std::string add_order(const std::string& word, const std::string& then) {
    std::string first = word;
    if (!resource(first)) first = resource_called(word, guests_in_cib(present_));
    for (const GuestToProtect& guest : plan_.guests) {
      if (guest.key.name == word && guest.obstacle.empty()) first = guest.resource;
    }
    if (!resource(first)) {
      return fmt::format("--after: the cluster has no resource or protected guest '{}'", word);
    }
    if (first == then && plan_.guests.size() == 1) return "--after: a guest cannot wait for itself";
    if (first == then || is_ordered(first, then)) return {};
    if (is_ordered(then, first)) {
      return fmt::format("--after: {} already starts after {}", first, then);
    }
    const pugi::xml_node order = add_constraint("rsc_order", then + "-after-" + first);
    set_attribute(order, "first", first);
    set_attribute(order, "then", then);
    set_attribute(order, "kind", "Optional");
    return {};
  }

  const std::string& present_;
  const CrmStatus& status_;
  const ProtectWishes& wishes_;
  ProtectPlan& plan_;
  pugi::xml_document cib_;
  pugi::xml_node configuration_;
};

// Maintenance only postpones what Pacemaker would do to the added guests.
Schedule forecast_beyond_maintenance(const std::string& cib, const pacemaker::Places& added,
                                     const Forecaster& forecast) {
  Schedule then = forecast(cib);
  pugi::xml_document document;
  (void)pacemaker::load_cib(document, cib);
  const pugi::xpath_node_set switches = pacemaker::configuration_of(document).select_nodes(
      "crm_config//nvpair[@name='maintenance-mode'] | nodes//nvpair[@name='maintenance'] | "
      "rsc_defaults//nvpair[@name='is-managed' or @name='maintenance']");
  if (switches.empty() || !then.trouble.empty()) return then;
  for (const pugi::xpath_node& pair : switches) set_attribute(pair.node(), "name", "ignored");
  const Schedule later = forecast(pacemaker::to_raw_xml(document));
  then.trouble = later.trouble;
  for (const ScheduledAction& a : later.actions) {
    if (added.contains(a.subject)) then.actions.push_back(a);
  }
  return then;
}

// False: it cannot be raised any more.
bool raise_stickiness(GuestToProtect& guest) {
  constexpr std::array<std::string_view, 5> steps{"", "1000", "10000", "100000", "INFINITY"};
  const auto* const step = std::ranges::find(steps, guest.stickiness) + 1;
  if (step >= steps.end()) return false;
  guest.stickiness = *step;
  return true;
}

}  // namespace

ProtectPlan plan_protection(const ProtectWishes& wishes, const ProtectFacts& facts) {
  return ProtectPlanner(wishes, facts).run();
}

NextCib with_protection(const std::string& cib, const Schedule& now, const ProtectWishes& wishes,
                        ProtectPlan& plan, const Forecaster& forecast) {
  for (;;) {
    ProtectWriter writer(cib, now.status, wishes, plan);
    NextCib next = writer.run();
    if (next.configuration.empty()) return next;
    const Schedule then = forecast_beyond_maintenance(
        pacemaker::as_probed(next.configuration, writer.added, now.status.online_hosts()),
        writer.added, forecast);
    if (!then.trouble.empty()) return {.refusal = then.trouble};
    const std::map<std::string, std::string> actions = then.runnable();
    if (actions.empty()) return next;
    bool is_replanned = false;
    for (GuestToProtect& guest : plan.guests) {
      const auto deed = actions.find(guest.resource);
      if (deed == actions.end() || !writer.added.contains(guest.resource)) continue;
      is_replanned = true;
      if (!now.status.standby_hosts().contains(guest.node) && raise_stickiness(guest)) continue;
      guest.obstacle =
          fmt::format("Pacemaker would {} it, because {} {}", deed->second, guest.node,
                      now.status.standby_hosts().contains(guest.node) ? "is in standby"
                                                                      : "is not allowed to run it");
    }
    if (!is_replanned) return {.refusal = "Pacemaker would then " + then.describe_actions()};
  }
}

std::string usual_peer_uri(const std::vector<ManagedGuest>& managed) {
  std::set<std::string> uris;
  for (const ManagedGuest& guest : managed) {
    if (guest.other_agent.empty() && guest.peer_uri != no_peer_uri) uris.insert(guest.peer_uri);
  }
  return uris.size() == 1 ? *uris.begin() : "";
}

}  // namespace xvm::agent
