#include "agent/command/lifecycle/protect_command.hpp"

#include "agent/cluster/ocf/cleanup_order.hpp"
#include "agent/cluster/ocf/guest_nodes.hpp"
#include "agent/cluster/ocf/meta_data.hpp"
#include "agent/cluster/ocf/own_name.hpp"
#include "agent/cluster/ocf/parameters.hpp"
#include "agent/command/lifecycle/capacity_command.hpp"
#include "agent/command/lifecycle/foreground_program.hpp"
#include "agent/command/operations/guest_settings.hpp"
#include "agent/guest/control/shared_definition.hpp"
#include "agent/guest/control/stored_guests.hpp"
#include "agent/guest/definitions/disk_images.hpp"
#include "agent/guest/definitions/keeper.hpp"
#include "agent/guest/history/request.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/terminal/terminal.hpp"
#include "model/placement/capacity.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

namespace xvm::agent {
namespace {

class ProtectCommand {
 public:
  ProtectCommand(ProtectWishes wishes, ProtectMode mode)
      : wishes_(std::move(wishes)),
        is_dry_run_(mode.is_dry_run),
        does_not_wait_(mode.does_not_wait) {}

  int run() {
    std::string why = look();
    if (why.empty()) why = plan();
    if (why.empty()) why = write_resources(false);
    if (why.empty()) why = check_stored_definitions();
    if (!why.empty()) return complain(why + "; nothing was changed");
    if (!is_dry_run_) why = carry_out();
    if (!why.empty()) return complain(why);
    const bool has_refused = report();
    if (is_dry_run_) print("Dry run: nothing was changed.\n");
    const int checked = is_dry_run_ ? all_is_well : conclude();
    return has_refused ? refused_or_failed : checked;
  }

 private:
  // Returns why nothing can be done, like the next ones.
  std::string look() {
    const Schedule now = read_cluster(cluster_);
    if (!now.trouble.empty()) return now.trouble;
    facts_ = {.cib = now.cib, .now = now};
    facts_.managed = identified_guests(facts_.cib);
    if (wishes_.peer_uri.empty()) wishes_.peer_uri = usual_peer_uri(facts_.managed);
    const pacemaker::Taken taken = pacemaker::take_parameters(
        {{"domain", "guest"}, {"admin", wishes_.admin}, {"peer_uri", wishes_.peer_uri}});
    if (!taken.errors.empty()) return to_line(taken.errors.front());
    if (wishes_.peer_uri == no_peer_uri) {
      return "--peer-uri none: the nodes must reach each other; otherwise use xvm template";
    }
    if (!has_hypervisor()) return "this node has no hypervisor; run the command on one that has";
    config_ = taken.settings.config;
    config_.uri = default_uri();
    if (config_.peer_uri.empty()) config_.peer_uri = pacemaker::peer_address(config_.uri);
    if (is_toolstack(config_.uri) && wishes_.guests.empty()) {
      return "--all needs libvirt; name the guests instead";
    }
    self_ = pacemaker::own_name({}, 5'000);
    if (!facts_.now.status.online_hosts().contains(self_))
      return "this node is not online in the cluster";
    InventoryOrder order{
        .self = self_, .paths = {pacemaker::installed_agent}, .names = wishes_.guests};
    if (!wishes_.admin.empty()) order.paths.push_back(config_.admin);
    // Also pending nodes: a guest may run there.
    for (const CrmNode& n : facts_.now.status.nodes) {
      if (n.online != true || !n.can_be_hypervisor) continue;
      order.uris[n.name] = n.name == self_ ? config_.uri : uri_for_node(config_.peer_uri, n.name);
    }
    facts_.inventory = take_inventory(order);
    facts_.disk_lock = disk_lock(config_.uri, "");
    facts_.disks_of = [this](const std::string& node, const ListedGuest& guest) {
      // Storage that hangs for one guest would do so for the others.
      const auto found = storage_hangs_ ? std::nullopt
                                        : find_disks(guest.definition,
                                                     facts_.inventory.at(node).uri, node != self_);
      storage_hangs_ = !found;
      return found ? *found : disks_in(guest.definition);
    };
    facts_.stored_disks_of = [this](const ManagedGuest& guest) {
      const auto stored = bounded(5'000, [guest, uri = config_.uri] {
        return is_in_cluster(guest.admin)
                   ? sent_to_node(*make_hypervisor(uri, false), guest.resource)
                   : exported_in(AdminFolder(guest.admin, guest.resource).path());
      });
      if (!stored || stored->empty()) return GuestDisks{};
      return facts_.disks_of(self_, {.definition = stored->front().definition});
    };
    const std::string& own_trouble = facts_.inventory.at(self_).trouble;
    if (!own_trouble.empty()) return "cannot reach libvirt on this node: " + own_trouble;
    return cluster_.fault_of_this_node(wishes_.admin);
  }

  std::string plan() {
    plan_ = plan_protection(wishes_, facts_);
    return plan_.refusal.empty() ? await_cleanup() : plan_.refusal;
  }

  // A node that still cleans up after `xvm release` would delete what is stored now.
  std::string await_cleanup() {
    constexpr int most_looks = 60;
    std::string cib = facts_.cib;
    for (int looks = 0;; ++looks, cib = cluster_.configuration()) {
      pugi::xml_document document;
      std::string why = pacemaker::load_cib(document, cib) ? "" : "cannot reach Pacemaker";
      for (const auto& order : pacemaker::cleanup_orders(pacemaker::configuration_of(document))) {
        const bool matters = std::ranges::any_of(plan_.guests, [&](const GuestToProtect& guest) {
          return guest.key.uuid == order.uuid || guest.resource == order.resource;
        });
        for (const std::string& node : order.nodes) {
          if (!matters || !facts_.now.status.online_hosts().contains(node)) continue;
          why = fmt::format("{} has not finished releasing {}; check systemctl status ha-xvm there",
                            node, order.resource);
        }
      }
      if (why.empty()) return looks == 0 ? "" : look_and_plan_again();
      if (looks == most_looks || cluster_.is_told_to_end()) return why;
      std::this_thread::sleep_for(std::chrono::seconds(1));
    }
  }

  std::string look_and_plan_again() {
    if (std::string why = look(); !why.empty()) return why;
    plan_ = plan_protection(wishes_, facts_);
    return plan_.refusal;
  }

  std::string write_resources(bool commits) {
    const Forecaster forecast = [this](const std::string& cib) { return cluster_.forecast(cib); };
    return change_when_idle(cluster_, [&](const std::string& cib, const Schedule& now) {
      NextCib next = with_protection(cib, now, wishes_, plan_, forecast);
      is_changed_ = is_changed_ || !next.configuration.empty();
      if (!commits) next.configuration.clear();
      return next;
    });
  }

  // As the resource's methods will see them. Nodes that cannot be asked count as having missed the
  // definition.
  Checked<DefinitionPlaces, std::string> places_for(const GuestToProtect& guest) const {
    Options o;
    o.resource = o.group = guest.resource;
    o.node = self_;
    o.settings = config_;
    o.settings->domain = {DomainNaming::uuid, guest.key.uuid};
    std::vector<std::string>& nodes = o.settings->nodelist;
    const auto add = [&nodes](const std::string& node) {
      if (nodes.size() < max_nodes && std::ranges::count(nodes, node) == 0) nodes.push_back(node);
    };
    add(self_);
    add(guest.node);
    for (const std::string& node : facts_.now.status.online_hosts()) {
      if (is_reachable(node)) add(node);
    }
    for (const std::string& node : facts_.now.status.offline_hosts()) add(node);
    const Prepared p = prepare_resource(o);
    if (!p.errors.empty()) return p.errors.front();
    p.resource->key = guest.key;
    DefinitionPlaces places = places_of(p, make_hypervisor);
    places.claim = {};
    places.patience = {std::chrono::seconds(20), std::chrono::seconds(20),
                       std::chrono::seconds(20)};
    for (const NodeId n : places.nodes) {
      if (!is_reachable(places.name_of(n))) places.hypervisors[index(n)] = nullptr;
    }
    return places;
  }

  bool is_reachable(const std::string& node) const {
    const auto found = facts_.inventory.find(node);
    return found != facts_.inventory.end() && found->second.trouble.empty();
  }

  // A deleted resource may have left a later definition than the one that libvirt has.
  std::string check_stored_definitions() {
    for (GuestToProtect& guest : plan_.guests) {
      if (!guest.is_added()) continue;
      if (cluster_.is_told_to_end()) return "interrupted";
      const auto places = places_for(guest);
      if (!places) return places.error();
      const NodeId home = places->names.id_of(guest.node).value_or(places->self);
      const TakenCensus t =
          take_census(*places, definitions::Occasion::save, home, Scope::every_node);
      const definitions::Mark found = t.census.found[index(home)].mark;
      if (t.newest.version.mark.disks == found.disks || !t.newest.version.supersedes_disks(found)) {
        continue;
      }
      guest.obstacle = fmt::format(
          "a deleted resource last ran it with other disks ({}). Define it with those, or discard "
          "that record with xvm forget",
          list_of_disks(disks_written_by(t.newest.content.definition)));
    }
    return {};
  }

  std::string store_definition(const GuestToProtect& guest) {
    const auto places = places_for(guest);
    if (!places) return places.error();
    const DefinitionPlaces& p = *places;
    const NodeId home = p.names.id_of(guest.node).value_or(p.self);
    if (const FileStatus made = LocalFolder(p.state_base, p.resource).create(); !made) {
      return made.text;
    }
    if (p.has_directory()) {
      std::string why = cluster_.prepare({.resource = p.resource, .after = {{"admin", p.admin}}});
      if (!why.empty()) return why;
    }
    const auto census = [&] {
      return take_census(p, definitions::Occasion::save, home, Scope::every_node);
    };
    std::string trouble = save_definition(p, definitions::Occasion::save, home).trouble;
    TakenCensus t = census();
    if (t.subject().seen != guest.seen) return "its state has just changed; try again";
    // It has not run under the cluster, so only a choice outranks what an offline node may have.
    if (guest.seen == Seen::defined) {
      trouble = store_choice(p, t.subject().definition, "").trouble;
      t = census();
    }
    const auto has_it = [&](const definitions::Kept& kept) {
      return kept.version.exists() && kept.version.mark == t.census.found[index(home)].mark;
    };
    bool is_stored = !p.has_directory() || has_it(t.census.directory);
    for (const NodeId n : p.has_directory() ? NodeSet() : p.nodes) {
      is_stored = is_stored && (!p.at(n) || has_it(t.census.kept[index(n)]));
    }
    if (is_stored) return {};
    return "cannot store its definition for the other nodes" +
           (trouble.empty() ? "" : ": " + trouble);
  }

  std::string disable_autostart(const GuestToProtect& guest) const {
    for (const std::string& node : guest.autostarts_on) {
      const std::string why = set_autostart(facts_.inventory.at(node).uri, guest.key, false);
      if (!why.empty()) return fmt::format("cannot turn off autostart on {}: {}", node, why);
    }
    return {};
  }

  // Only where it is certain that the cluster does not have the guest.
  void restore_autostart(const std::vector<GuestToProtect>& guests) {
    const std::string cib = cluster_.configuration();
    const std::vector<ManagedGuest> managed = guests_in_cib(cib);
    for (const GuestToProtect& guest : guests) {
      if (cib.empty() || std::ranges::count(managed, guest.resource, &ManagedGuest::resource) > 0) {
        continue;
      }
      for (const std::string& node : guest.autostarts_on) {
        const std::string why = set_autostart(facts_.inventory.at(node).uri, guest.key, true);
        if (why.empty()) continue;
        complain(
            fmt::format("cannot restore autostart of {} on {}: {}", guest.key.name, node, why));
      }
    }
  }

  // Autostart goes first: beside a resource it could start the guest a second time.
  std::string carry_out() {
    for (GuestToProtect& guest : plan_.guests) {
      if (cluster_.is_told_to_end()) return "interrupted; no resource was added";
      if (guest.is_added()) guest.obstacle = store_definition(guest);
    }
    std::vector<GuestToProtect> without_autostart;
    for (GuestToProtect& guest : plan_.guests) {
      if (!guest.is_added() || guest.autostarts_on.empty()) continue;
      guest.obstacle = disable_autostart(guest);
      without_autostart.push_back(guest);
    }
    note_requested(added_resources());
    std::string why = write_resources(true);
    if (!without_autostart.empty()) restore_autostart(without_autostart);
    return why;
  }

  // Returns whether a guest was refused.
  bool report() const {
    bool has_refused = false;
    for (const GuestToProtect& guest : plan_.guests) {
      const std::string name = text::one_line(guest.key.name);
      if (!guest.obstacle.empty()) {
        std::fflush(stdout);
        complain(fmt::format("cannot protect {}: {}", name, guest.obstacle));
        has_refused = true;
        continue;
      }
      const std::string as = guest.resource == name ? "" : " as resource " + guest.resource;
      if (!guest.is_new) {
        print(fmt::format("{}: already protected{}\n", name, as));
        for (const std::string& note : guest.storage_notes) print("  " + note + "\n");
        continue;
      }
      const char* state = guest.seen == Seen::defined  ? "shut off"
                          : guest.seen == Seen::paused ? "paused"
                                                       : "running";
      print(fmt::format("{}: {}protected{} ({} on {})\n", name, is_dry_run_ ? "would be " : "", as,
                        state, guest.node));
      for (const std::string& note : guest.notes) print("  " + note + "\n");
      for (const std::string& note : guest.storage_notes) print("  " + note + "\n");
      if (is_dry_run_) tell_lacks(guest);
      if (guest.stickiness.empty()) continue;
      print(fmt::format("  resource-stickiness={} keeps it there despite a location preference\n",
                        guest.stickiness));
    }
    if (plan_.guests.empty()) print("There is no guest to protect.\n");
    if (is_changed_ && wishes_.priority) print(fmt::format("Priority: {}\n", *wishes_.priority));
    if (is_changed_ && !wishes_.after.empty()) {
      print(fmt::format("Start order: after {}\n", fmt::join(wishes_.after, ", ")));
    }
    if (!plan_.options.empty()) {
      print(fmt::format("New cluster options: {}\n", fmt::join(plan_.options, " ")));
    }
    for (const std::string& note : plan_.notes) print(note + "\n");
    return has_refused;
  }

  ResourceNames added_resources() const {
    ResourceNames added;
    for (const GuestToProtect& guest : plan_.guests) {
      if (guest.is_added()) added.push_back(guest.resource);
    }
    return added;
  }

  void tell_capacity() {
    const ResourceNames added = added_resources();
    const Outcome outcome = update_needs(added, {.timeout_s = 60});
    print(to_text(outcome));
    if (!outcome.error.empty()) print("warning: the capacity is not set: " + outcome.error + "\n");
    if (wishes_.priority && !has_mark(placement::overcommit_option))
      print(fmt::format("warning: {}\n", priority_without_capacity));
    std::fflush(stdout);
  }

  bool has_mark(const char* mark) const { return facts_.cib.find(mark) != std::string::npos; }

  // As xvm set does: rules are turned around, and groups and needed guests get it too.
  void spread_priority() const {
    if (!wishes_.priority ||
        !(has_mark(placement::own_rule_prefix) || has_mark(placement::overcommit_option)))
      return;
    const std::string setting = fmt::format("priority={}", *wishes_.priority);
    for (const GuestToProtect& guest : plan_.guests) {
      if (guest.is_new || !guest.obstacle.empty()) continue;
      if (!change_settings(guest.resource, {setting},
                           {.timeout_s = 60, .does_not_wait = does_not_wait_})
               .error.empty())
        complain(fmt::format("its rules do not follow the new priority yet: xvm set {} {}",
                             guest.resource, setting));
    }
  }

  // A real run ends with xvm check, which finds this too.
  void tell_lacks(const GuestToProtect& guest) const {
    const NodeInventory& home = facts_.inventory.at(guest.node);
    for (const ListedGuest& one : home.guests) {
      if (one.key.uuid != guest.key.uuid || is_toolstack(home.uri)) continue;
      for (const auto& [node, there] : facts_.inventory) {
        if (!there.trouble.empty()) continue;
        const auto lacks = bounded(10'000, [uri = there.uri, xml = one.definition] {
          return lacks_here(uri, {xml}).value_or(std::vector<std::string>());
        });
        for (const std::string& lack : lacks.value_or(std::vector<std::string>()))
          print(fmt::format("  warning: on {}: {}\n", node, text::one_line(lack)));
      }
    }
  }

  int conclude() {
    std::fflush(stdout);
    std::vector<std::string> check{"/proc/self/exe", "check"};
    pacemaker::Places running;
    for (const GuestToProtect& guest : plan_.guests) {
      if (!guest.obstacle.empty()) continue;
      check.push_back(guest.resource);
      if (guest.is_new && guest.seen == Seen::executing) running[guest.resource] = {guest.node};
    }
    if (check.size() == 2) return all_is_well;
    if (does_not_wait_) {
      spread_priority();
      print("Not checked yet: once Pacemaker has probed the new resources, run xvm check.\n");
      return all_is_well;
    }
    for (int i = 0; i < 12 && !cluster_.is_told_to_end() && !cluster_.rest();) ++i;
    const pacemaker::Places unclaimed = cluster_.await_claims(running);
    if (cluster_.is_told_to_end()) return complain("interrupted; run xvm check");
    if (!running.empty()) cluster_.allow_reloads();
    for (const auto& [resource, nodes] : unclaimed) {
      complain(fmt::format("{} has not claimed {} yet; check systemctl status ha-xvm there",
                           *nodes.begin(), resource));
    }
    tell_capacity();
    spread_priority();
    const int code = run_in_foreground(check);
    if (code == all_is_well) return unclaimed.empty() ? all_is_well : somebody_should_look;
    return code == somebody_should_look ? code : refused_or_failed;
  }

  ProtectWishes wishes_;
  bool is_dry_run_;
  bool does_not_wait_;
  LivePacemaker cluster_{LivePacemaker::Places{}};
  std::string self_;
  Config config_;
  ProtectFacts facts_;
  ProtectPlan plan_;
  bool is_changed_ = false;
  bool storage_hangs_ = false;
};

}  // namespace

int protect_guests(ProtectWishes wishes, ProtectMode mode) {
  return ProtectCommand(std::move(wishes), mode).run();
}

}  // namespace xvm::agent
