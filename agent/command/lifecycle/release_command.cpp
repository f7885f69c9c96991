#include "agent/command/lifecycle/release_command.hpp"

#include "agent/cluster/node/joined_nodes.hpp"
#include "agent/cluster/ocf/guest_nodes.hpp"
#include "agent/cluster/ocf/own_name.hpp"
#include "agent/cluster/survey/cluster_sight.hpp"
#include "agent/command/lifecycle/guest_inventory.hpp"
#include "agent/command/lifecycle/node_cleanup.hpp"
#include "agent/command/lifecycle/protect_plan.hpp"
#include "agent/command/lifecycle/release_completion.hpp"
#include "agent/command/lifecycle/release_plan.hpp"
#include "agent/command/lifecycle/virtual_domain_file.hpp"
#include "agent/command/status/guest_places.hpp"
#include "agent/guest/definitions/boot_veto.hpp"
#include "agent/guest/definitions/census.hpp"
#include "agent/guest/definitions/firmware_census.hpp"
#include "agent/guest/definitions/firmware_hand_over.hpp"
#include "agent/guest/definitions/firmware_keeper.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <thread>

namespace xvm::agent {
namespace {

constexpr const char* virtual_domain_path = "/usr/lib/ocf/resource.d/heartbeat/VirtualDomain";
constexpr std::int64_t release_call_ms = 30'000;

// One guest, and what it needs in order to do without the agent.
class Departure {
 public:
  Departure(DefinitionPlaces places, const Options& o, const ReleaseWishes& wishes)
      : p_(std::move(places)), config_(settings_of(o)), wishes_(wishes) {
    if (config_.uri.empty()) config_.uri = default_uri();
    guest.order = {.resource = p_.resource,
                   .uuid = p_.key.uuid,
                   .state_directory = p_.state_base,
                   .admin = p_.has_directory() ? p_.admin : "",
                   .uri = config_.uri};
  }

  // Returns why it cannot be released.
  std::string examine(const Schedule& now) {
    if (p_.claim.unsettled()) return "a migration of it is not finished; see xvm status";
    t_ = take_census(p_, definitions::Occasion::boot, p_.self, Scope::every_node);
    if (std::string why = find_active_node(now); !why.empty()) return why;
    if (guest.is_active) {
      definition_ = t_.looks[index(home_)].definition;
    } else if (std::string why = find_definition(); !why.empty()) {
      return why;
    }
    if (definition_.empty()) return "cannot read its definition: " + t_.trouble;
    if (wishes_.to_virtual_domain) {
      if (std::string why = find_config(now); !why.empty()) return why;
    } else if (!guest.is_active) {
      if (std::string why = choose_home(); !why.empty()) return why;
    }
    if (home_ != NodeId::none) {
      guest.order.home = p_.name_of(home_);
      guest.order.home_uri = uri_for_node(config_.peer_uri, guest.order.home);
    }
    return wishes_.is_dry_run ? hand_over_firmware_files() : "";
  }

  // Returns why it failed, like the next.
  std::string hand_over_firmware_files() {
    if (wishes_.to_virtual_domain) return spread_firmware_files();
    FirmwareHandOver end = hand_over_firmware(p_, t_, definition_, home_, !wishes_.is_dry_run);
    firmware_notes = std::move(end.notes);
    if (!p_.is_unconnected) order_removal(guest.order, end.spare);
    return end.refusal;
  }

  std::string hand_over_definition() const {
    const bool restores = t_.newest.version.snapshots_away ||
                          (home_ != NodeId::none && t_.looks[index(home_)].seen == Seen::absent);
    const auto hand_over = [p = p_, home = home_, xml = definition_, config = guest.config,
                            content = t_.newest.content, restores,
                            is_active = guest.is_active]() -> std::string {
      if (!config.empty()) return write_config(config, xml);
      Hypervisor& node = *p.at(home);
      if (!is_active || !node.observe(p.key).seen.defined) {
        if (const Called end = node.define(p.key, xml); end.outcome != CallOutcome::ok) {
          return fmt::format("cannot define it on {}: {}", p.name_of(home), end.detail);
        }
      }
      if (!restores || content.snapshots.empty()) return {};
      const Called end = node.redefine_snapshots(p.key, content.snapshots);
      if (end.outcome == CallOutcome::ok || !content.unrestored.empty()) return {};
      return "cannot restore its snapshot metadata: " + end.detail;
    };
    return bounded(release_call_ms, hand_over).value_or("timed out while saving its definition");
  }

  bool has_firmware_files() const { return !firmware_files(definition_).empty(); }

  // The guest's node may have sent a change to one that had already cleaned up.
  void forget_late_copies() const {
    if (!has_firmware_files()) return;
    (void)bounded(release_call_ms, [p = p_, nodes = answering_nodes(t_)] {
      for (const NodeId n : nodes) (void)forget_firmware(*p.at(n), p);
      return true;
    });
  }

  GuestToRelease guest;
  std::vector<std::string> firmware_notes;

 private:
  // VirtualDomain may start the guest on any node, so all of them keep their files.
  std::string spread_firmware_files() {
    if (!has_firmware_files()) return {};
    firmware_notes = {
        "VirtualDomain does not copy TPM state or UEFI variables: after a failover, the guest has "
        "older or blank ones"};
    std::string refusal;
    bool has_any = guest.is_active;
    for (const NodeId n : guest.is_active ? NodeSet() : answering_nodes(t_)) {
      refusal = hand_over_firmware(p_, t_, definition_, n, !wishes_.is_dry_run).refusal;
      has_any = has_any || refusal.empty();
      if (!refusal.empty()) firmware_notes.push_back(refusal);
    }
    return has_any ? "" : refusal;
  }

  std::string find_active_node(const Schedule& now) {
    for (const NodeId n : t_.census.nodes) {
      const Seen seen = t_.looks[index(n)].seen;
      if (!is_active(seen)) continue;
      if (seen == Seen::incomplete) return "it is starting or migrating; try again later";
      if (guest.is_active) {
        return fmt::format("it is active on both {} and {}; see xvm status", p_.name_of(home_),
                           p_.name_of(n));
      }
      guest.is_active = true;
      home_ = n;
    }
    const pacemaker::Places places = now.status.places();
    const auto place = places.find(p_.resource);
    if (guest.is_active || place == places.end()) return {};
    return fmt::format("Pacemaker has it on {0}, which does not confirm that; try it on {0}",
                       *place->second.begin());
  }

  // What its next start would use.
  std::string find_definition() {
    prepare_for_boot(t_, p_);
    const definitions::Ruling ruling = rule(t_.census);
    if (BootVeto veto = veto_of_boot(p_, t_, ruling); veto.reason != Reason::none) {
      return std::move(veto.text);
    }
    current_ = ruling.current;
    definition_ = definition_of(t_, ruling);
    return {};
  }

  std::string choose_home() {
    const NodeId last = t_.newest.version.home;
    const bool answers = last != NodeId::none && t_.looks[index(last)].seen != Seen::unknown;
    home_ = answers ? last : p_.self;
    for (const NodeId n : t_.census.nodes) {
      const bool has_it = t_.looks[index(home_)].seen == Seen::defined;
      if (!has_it && t_.looks[index(n)].seen == Seen::defined) home_ = n;
    }
    if (!wishes_.node.empty()) home_ = p_.names.id_of(wishes_.node).value_or(NodeId::none);
    if (home_ == NodeId::none) return fmt::format("--node: {} cannot run it", wishes_.node);
    const Seen seen = t_.census.found[index(home_)].seen;
    const definitions::Mark mark = t_.census.found[index(home_)].mark;
    if (seen == Seen::unknown) {
      return fmt::format("cannot reach {}: {}", p_.name_of(home_), t_.looks[index(home_)].trouble);
    }
    if (seen == Seen::defined && mark != current_.mark && !current_.supersedes_text(mark)) {
      return fmt::format("{} has an edit of it that was not applied; see xvm status",
                         p_.name_of(home_));
    }
    const auto checked = bounded(release_call_ms, [node = p_.at(home_), xml = definition_] {
      return node->check_definition(xml);
    });
    if (!checked || checked->outcome != CallOutcome::refused) return {};
    return fmt::format("cannot define it on {}: {}", p_.name_of(home_), checked->detail);
  }

  std::string find_config(const Schedule& now) {
    std::map<std::string, std::string> peers;
    for (const NodeId n : p_.nodes.without(p_.self)) {
      const std::string name = p_.name_of(n);
      if (now.status.online_hosts().contains(name))
        peers[name] = uri_for_node(config_.peer_uri, name);
    }
    const bool is_chosen = !wishes_.config_directory.empty();
    std::vector<std::string> paths = config_candidates(p_.resource, p_.file, definition_);
    if (p_.has_directory()) paths.push_back(fmt::format("{}/{}.xml", p_.admin, p_.resource));
    if (is_chosen) {
      paths = {std::filesystem::absolute(wishes_.config_directory) / (p_.resource + ".xml")};
    }
    const DomainKey key{p_.key.uuid, read_any_definition(definition_).value_or({}).name};
    std::string fault = "it has no image file";
    for (const std::string& path : paths) {
      fault = bounded(release_call_ms, [=] {
                return fault_of_config(path, key, peers, is_chosen);
              }).value_or(path + " timed out");
      guest.config = path;
      if (fault.empty()) return {};
    }
    return "VirtualDomain needs its XML in a directory that all nodes share (--config-dir): " +
           fault;
  }

  DefinitionPlaces p_;
  Config config_;
  const ReleaseWishes& wishes_;
  TakenCensus t_;
  definitions::Version current_;
  NodeId home_ = NodeId::none;
  std::string definition_;
};

class ReleaseCommand {
 public:
  explicit ReleaseCommand(const ReleaseWishes& wishes) : wishes_(wishes) {}

  int run() {
    // What is examined must not be on the move.
    std::string why = change_when_idle(cluster_, [this](const std::string&, const Schedule& now) {
      state_ = now;
      return NextCib{};
    });
    if (!why.empty()) return complain(why + "; nothing was changed");
    self_ = pacemaker::own_name({}, 5'000);
    managed_ = identified_guests(state_.cib);
    for (const std::string& word : wishes_.guests) examine(word);
    for (const ManagedGuest& guest : managed_) {
      if (wishes_.guests.empty() && guest.other_agent.empty()) examine(guest.resource);
    }
    why = begin(false);
    if (!why.empty()) return complain(why + "; nothing was changed");
    if (!wishes_.is_dry_run) {
      std::erase_if(departures_, [this](const std::unique_ptr<Departure>& one) {
        const std::string& resource = one->guest.order.resource;
        return refuses(resource, one->hand_over_firmware_files()) ||
               refuses(resource, one->hand_over_definition());
      });
      why = begin(true);
      if (!why.empty()) return complain(why);
    }
    report();
    // Only this command removes the late copies of firmware files.
    const bool waits =
        !wishes_.does_not_wait || std::ranges::any_of(departures_, &Departure::has_firmware_files);
    const int code = wishes_.is_dry_run || !waits ? all_is_well : finish();
    for (const auto& one : departures_) {
      if (!wishes_.is_dry_run && code == all_is_well) one->forget_late_copies();
    }
    if (wishes_.is_dry_run) print("Dry run: nothing was changed.\n");
    return has_refused_ ? refused_or_failed : code;
  }

 private:
  bool refuses(const std::string& word, const std::string& why) {
    if (why.empty()) return false;
    complain(fmt::format("cannot release {}: {}", text::one_line(word), why));
    has_refused_ = true;
    return true;
  }

  void examine(const std::string& word) {
    Options o;
    o.resource = resource_called(word, managed_);
    // It also knows a guest that was renamed.
    const std::string unusable = complete(o);
    const std::string resource = o.resource;
    if (!resources_.insert(resource).second) return;
    if (releases_in_progress(state_.cib).contains(resource)) {
      return print(resource + ": its release has already begun\n");
    }
    const auto managed = std::ranges::find(managed_, resource, &ManagedGuest::resource);
    if (managed == managed_.end()) return examine_unmanaged(word);
    if (!managed->other_agent.empty()) {
      const std::string state = "it is managed by " + managed->other_agent;
      if (wishes_.to_virtual_domain) return print(fmt::format("{}: {}\n", resource, state));
      refuses(word, state);
      return;
    }
    if (refuses(word, obstacle_to_release(state_.cib, resource, wishes_.to_virtual_domain))) return;
    if (refuses(word, unusable)) return;
    o.joined = JoinedNodes(crm_mon_.status()).of(o);
    const auto places = find_places(o);
    if (refuses(word, places ? "" : places.error())) return;
    auto departure = std::make_unique<Departure>(*places, o, wishes_);
    if (refuses(word, departure->examine(state_))) return;
    if (wishes_.to_virtual_domain && refuses(word, lack_of_agent(departure->guest))) return;
    departures_.push_back(std::move(departure));
  }

  std::string lack_of_agent(const GuestToRelease& guest) const {
    const std::string node = guest.order.home.empty() ? self_ : guest.order.home;
    const Inventory found =
        take_inventory({.self = self_,
                        .uris = {{node, node == self_ ? guest.order.uri : guest.order.home_uri}},
                        .paths = {virtual_domain_path}});
    if (found.at(node).missing_paths.empty()) return {};
    return fmt::format("{} has no {}; install the resource agents", node, virtual_domain_path);
  }

  // A repeated command succeeds, a mistyped name does not.
  void examine_unmanaged(const std::string& word) {
    std::string pattern = usual_peer_uri(managed_);
    if (pattern.empty()) pattern = pacemaker::peer_address(default_uri());
    InventoryOrder order{.self = self_, .names = {word}};
    for (const std::string& node : state_.status.online_hosts()) {
      order.uris[node] = node == self_ ? default_uri() : uri_for_node(pattern, node);
    }
    const auto is_meant = [&](const ListedGuest& guest) {
      return guest.key.name == word || guest.key.uuid == word ||
             resource_id_for(guest.key.name) == word;
    };
    const bool may_exist = std::ranges::any_of(take_inventory(order), [&](const auto& node) {
      return !node.second.trouble.empty() || std::ranges::any_of(node.second.guests, is_meant);
    });
    if (may_exist) return print(text::one_line(word) + ": the cluster does not manage it\n");
    refuses(word, "there is no resource or guest with this name");
  }

  std::string begin(bool commits) {
    guests_.clear();
    for (const auto& one : departures_) guests_.push_back(one->guest);
    if (guests_.empty()) return {};
    const Forecaster forecast = [this](const std::string& cib) { return cluster_.forecast(cib); };
    return change_when_idle(cluster_, [&](const std::string& cib, const Schedule& now) {
      NextCib next = with_release_begun(cib, now, guests_, forecast);
      if (!commits) next.configuration.clear();
      return next;
    });
  }

  void report() const {
    auto departure = departures_.begin();
    for (const GuestToRelease& guest : guests_) {
      const std::string& home = guest.order.home;
      const std::string place = guest.is_active ? "running on " + home
                                : home.empty()  ? "shut off"
                                                : "shut off, defined on " + home;
      print(fmt::format("{}: {}released{} ({})\n", guest.order.resource,
                        wishes_.is_dry_run ? "would be " : "",
                        guest.config.empty() ? "" : " to VirtualDomain", place));
      print(guest.config.empty()
                ? "  it is no longer highly available; to start it with its host, use virsh "
                  "autostart\n"
                : fmt::format("  it now boots from {}; update that file after a snapshot or edit\n",
                              guest.config));
      for (const std::string& note : guest.notes) print("  " + note + "\n");
      for (const std::string& note : (*departure++)->firmware_notes) print("  " + note + "\n");
    }
    std::fflush(stdout);
  }

  // None: Pacemaker does not answer.
  std::optional<std::set<std::string>> nodes_to_wait_for() {
    pugi::xml_document document;
    if (!pacemaker::load_cib(document, cluster_.configuration())) return std::nullopt;
    std::set<std::string> nodes;
    for (const auto& order : pacemaker::cleanup_orders(pacemaker::configuration_of(document))) {
      if (resources_.contains(order.resource)) nodes.insert(order.nodes.begin(), order.nodes.end());
    }
    return nodes;
  }

  int finish() {
    if (const std::string why = complete_releases(cluster_, 120); !why.empty()) {
      complain(
          fmt::format("the release is not finished: {}. The guests keep running, and the "
                      "ha-xvm service keeps trying",
                      why));
      return somebody_should_look;
    }
    if (const std::string why = obey_cleanup_orders(cluster_, self_); !why.empty()) complain(why);
    const auto is_online = [this](const std::string& n) {
      return state_.status.online_hosts().contains(n);
    };
    std::set<std::string> nodes = state_.status.online_hosts();
    for (int seconds = 0; seconds < 60 && !cluster_.is_told_to_end(); ++seconds) {
      nodes = nodes_to_wait_for().value_or(nodes);
      if (std::ranges::none_of(nodes, is_online)) break;
      std::this_thread::sleep_for(std::chrono::seconds(1));
    }
    for (const std::string& node : nodes) {
      if (is_online(node)) {
        complain(node + " has not removed its records yet; check systemctl status ha-xvm there");
      } else {
        print(node + " is offline; it removes its records when it returns\n");
      }
    }
    return std::ranges::any_of(nodes, is_online) ? somebody_should_look : all_is_well;
  }

  const ReleaseWishes& wishes_;
  LivePacemaker cluster_{LivePacemaker::Places{}};
  CrmMon crm_mon_{crm_mon_bound_ms};
  Schedule state_;
  std::string self_;
  std::vector<ManagedGuest> managed_;
  std::set<std::string> resources_;
  std::vector<std::unique_ptr<Departure>> departures_;
  std::vector<GuestToRelease> guests_;
  bool has_refused_ = false;
};

}  // namespace

int release_guests(const ReleaseWishes& wishes) { return ReleaseCommand(wishes).run(); }

}  // namespace xvm::agent
