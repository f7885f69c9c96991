#include "agent/cluster/survey/known_resources.hpp"

#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/cluster/gds/resource_group_manager.hpp"
#include "agent/cluster/ocf/barred_nodes.hpp"
#include "agent/cluster/ocf/configured_guests.hpp"
#include "agent/cluster/ocf/guest_nodes.hpp"
#include "agent/cluster/ocf/own_name.hpp"
#include "agent/cluster/placement/free_room.hpp"
#include "agent/cluster/placement/placement_text.hpp"
#include "agent/cluster/survey/cluster_sight.hpp"
#include "agent/guest/control/cluster.hpp"
#include "agent/guest/control/find_domain.hpp"
#include "agent/guest/control/last_decision.hpp"
#include "agent/guest/control/stored_guests.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/pacemaker/needed_resources.hpp"
#include "agent/system/config/value_checks.hpp"
#include "agent/system/process/command_run.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <mutex>
#include <set>
#include <sstream>

namespace xvm::agent {
namespace {

constexpr std::uint32_t lookup_timeout_ms = 3'000;

// Pacemaker at one moment. Its status and this node's name are asked for only when needed.
class CibSnapshot {
 public:
  CibSnapshot() {
    const CommandRun run = CrmClient{}.within(lookup_timeout_ms).cib().query("configuration");
    is_live_ = run.succeeded() && document_.load_string(run.output.c_str());
    if (!is_live_) document_.load_file("/var/lib/pacemaker/cib/cib.xml");
    guests_ = configured_guests(configuration());
    taken_ = std::chrono::steady_clock::now();
  }

  // False: Pacemaker does not answer. What it saved last may be outdated, and only tells where to
  // look for state directories.
  bool is_live() const { return is_live_; }
  bool is_recent() const {
    return std::chrono::steady_clock::now() - taken_ < std::chrono::seconds(5);
  }
  pugi::xml_node configuration() const {
    return (is_live_ ? document_.root() : document_.child("cib")).child("configuration");
  }
  const ConfiguredGuests& guests() const { return guests_; }
  const ConfiguredGuest* find(const std::string& resource) const {
    const auto found = guests_.find(resource);
    return found == guests_.end() ? nullptr : &found->second;
  }

  const std::string& own_name() {
    std::call_once(named_, [this] { own_name_ = pacemaker::own_name({}, lookup_timeout_ms); });
    return own_name_;
  }

  std::vector<std::string> nodes() const {
    std::vector<std::string> names;
    for (const pugi::xml_node node : configuration().child("nodes").children("node")) {
      names.emplace_back(node.attribute("uname").value());
    }
    return names;
  }

  const FreeRoom& room() {
    std::call_once(counted_, [this] { room_ = FreeRoom(configuration()); });
    return room_;
  }

  bool brings_storage_along(const std::string& resource) {
    std::call_once(has_provided_, [this] { provided_ = provided_by_cluster(configuration()); });
    const auto found = provided_.find(resource);
    return found != provided_.end() &&
           std::ranges::any_of(found->second, [](const auto& one) { return one.starts_with('/'); });
  }

  const CrmStatus& status() { return status_.status(); }
  std::string constraints() const {
    return pacemaker::to_raw_xml(configuration().child("constraints"));
  }

 private:
  pugi::xml_document document_;
  bool is_live_ = false;
  ConfiguredGuests guests_;
  std::chrono::steady_clock::time_point taken_;
  CrmMon status_{lookup_timeout_ms};
  std::once_flag counted_;
  FreeRoom room_{pugi::xml_node()};
  std::once_flag has_provided_;
  NamesByResource provided_;
  std::once_flag named_;
  std::string own_name_;
};

enum class SnapshotAge : std::uint8_t { recent, fresh };

// A hundred resources are completed from one answer; `xvm attend` runs for months.
std::shared_ptr<CibSnapshot> cib_snapshot(SnapshotAge age = SnapshotAge::recent) {
  static std::mutex mutex;
  static std::shared_ptr<CibSnapshot> last;
  const std::scoped_lock lock(mutex);
  if (age == SnapshotAge::fresh || !last || !last->is_recent()) {
    last = std::make_shared<CibSnapshot>();
  }
  return last;
}

std::vector<std::string> directory_listing(const std::string& directory) {
  std::vector<std::string> names;
  std::error_code trouble;
  for (std::filesystem::directory_iterator at(directory, trouble), end; !trouble && at != end;
       at.increment(trouble)) {
    names.push_back(at->path().filename().string());
  }
  return names;
}

std::string kept_in(const std::string& state_folder, const std::string& resource) {
  return fmt::format("{}/{}/{}", state_folder, resource, kept_configuration);
}

bool is_there(const std::string& path) {
  std::error_code trouble;
  return std::filesystem::exists(path, trouble);
}

// Empty: it has no valid one.
std::string state_parameter_of(const ConfiguredGuest& guest) {
  const auto given = guest.values.find("state_folder");
  std::string directory;
  const bool is_valid =
      given != guest.values.end() && check_absolute_path(given->second, directory).empty();
  return is_valid ? directory : std::string();
}

// A directory that the administrator names counts if the resource has been there.
void find_state_directory(Options& o, const ConfiguredGuest& guest) {
  const bool is_chosen =
      o.state_folder != default_state_folder && is_there(kept_in(o.state_folder, o.resource));
  const std::string configured = state_parameter_of(guest);
  if (!is_chosen && !configured.empty()) o.state_folder = configured;
}

// The cluster manager may call this node otherwise than it calls itself.
void recall_own_name(Options& o) {
  if (!o.node.empty()) return;
  const auto decisions = read_decisions(o.state_folder + "/" + o.resource);
  if (!decisions.empty()) o.node = decisions.front().decision.node;
}

// As the agent would have them. Returns why they cannot be used.
std::string take_from_cib(Options& o, CibSnapshot& cib, const ConfiguredGuest& guest) {
  if (guest.depends_on_rule) {
    return "its parameters depend on a rule, and no action of it has run on this node";
  }
  std::map<std::string, std::string> values = guest.values;
  values["state_folder"] = o.state_folder;
  pacemaker::Taken taken = pacemaker::take_parameters(values);
  for (const pacemaker::ParameterError& error : taken.errors) {
    if (error.weight == pacemaker::Weight::identity) return to_line(error);
  }
  Config& config = taken.settings.config;
  const auto known = pacemaker::recall_nodes(LocalFolder(o.state_folder, o.resource));
  const bool asks_for_nodes = config.nodelist.empty() && known.empty();
  recall_own_name(o);
  const bool is_named = !o.node.empty();
  std::string self = is_named ? o.node : cib.own_name();
  if (self.empty()) self = pacemaker::host_among(cib.nodes());
  if (self.empty()) return "cannot determine the name of this node; specify --node";
  const pacemaker::GuestNodes nodes = pacemaker::choose_nodes(
      {self, config.nodelist, {}, o.resource, asks_for_nodes ? cib.constraints() : ""},
      asks_for_nodes ? cib.status() : CrmStatus{}, known.empty() ? cib.nodes() : known);
  o.node = nodes.self;
  config.nodelist = nodes.names;
  config.rs = config.rg = o.resource;
  if (config.uri.empty()) config.uri = default_uri();
  if (config.peer_uri.empty()) config.peer_uri = pacemaker::peer_address(config.uri);
  o.settings = std::move(config);
  return {};
}

// Release 0.1 wrote an unreadable line for a parameter with both kinds of quotes. xvm runs no
// plugin, so it does without that line.
void take_from_kept_copy(Options& o) {
  ParseResult kept = load(o.config);
  const auto is_of_plugin = [](const ConfigError& e) { return e.key == "PLUGIN_PROBE"; };
  if (kept.ok() || !std::ranges::all_of(kept.errors, is_of_plugin)) return;
  kept.config.wait_for_plugin = false;
  o.settings = std::move(kept.config);
}

// As configured, else as the cluster knows it; Pacemaker has no groups of this kind.
std::string group_of(const Options& o) {
  const Config config = settings_of(o);
  if (!config.rg.empty()) return config.rg;
  if (!cluster_commands_present(o.cluster_commands)) return o.resource;
  constexpr std::uint32_t patience_ms = 2'000;
  const ClusterCommands cluster({.folder = o.cluster_commands}, patience_ms);
  const ClusterAnswer answer =
      cluster.ask({"scha_resource_get", {"-O", "GROUP", "-R", o.resource}});
  const bool is_told = answer.end == AnswerEnd::given && answer.lines.size() == 1;
  return is_told ? answer.lines.front() : o.resource;
}

// None: no resource has that name. Otherwise what is wrong with it, or nothing.
std::optional<std::string> find_settings(Options& o, const std::string& base) {
  if (!check_plain_name(o.resource)) return std::nullopt;
  if (std::string own = base + "." + o.resource; is_there(own)) {
    o.config = std::move(own);
    return "";
  }
  const auto cib = cluster_commands_present(o.cluster_commands) ? nullptr : cib_snapshot();
  const ConfiguredGuest* guest = cib ? cib->find(o.resource) : nullptr;
  if (guest != nullptr) find_state_directory(o, *guest);
  const std::string kept = kept_in(o.state_folder, o.resource);
  const bool is_kept = is_there(kept);
  if (guest != nullptr && cib->is_live()) {
    const std::string fault = take_from_cib(o, *cib, *guest);
    o.config = is_kept ? kept : "parameters";
    if (fault.empty()) return "";
    if (!is_kept) return fmt::format("{}: {}", o.resource, fault);
  }
  if (is_kept) {
    o.config = kept;
    take_from_kept_copy(o);
    return "";
  }
  if (load(base).config.rs != o.resource) return std::nullopt;
  o.config = base;
  return "";
}

bool has_guest_called(const Options& o, const std::string& name, const CallTime& time) {
  const DomainRef domain = without_libvirts_file(settings_of(o).domain);
  if (domain.text == name) return true;
  // It may have been renamed.
  for (const StoredGuest& guest : exported_in(o.state_folder + "/" + o.resource)) {
    if (guest.key.name == name) return true;
  }
  std::string ignored;
  return domain.naming == DomainNaming::file &&
         key_from_file(domain.text, time, ignored).name == name;
}

// A resource that was deleted yields to one that the cluster has.
std::vector<std::string> resources_with_guest(const Options& asked,
                                              const std::vector<std::string>& resources,
                                              const std::string& base) {
  const CallTime time(lookup_timeout_ms, Clock::now(), lookup_timeout_ms);
  std::vector<std::string> found;
  for (const std::string& resource : resources) {
    Options o = asked;
    o.resource = resource;
    if (find_settings(o, base) == "" && has_guest_called(o, asked.resource, time)) {
      found.push_back(resource);
    }
  }
  const auto is_deleted = [cib = cib_snapshot()](const std::string& resource) {
    return cib->find(resource) == nullptr;
  };
  if (!std::ranges::all_of(found, is_deleted)) std::erase_if(found, is_deleted);
  return found;
}

std::string find_resource(Options& o, const std::string& base) {
  if (auto fault = find_settings(o, base)) return *fault;
  // It may have been created a moment ago.
  const std::vector<std::string> all = known_resources(o.state_folder, base);
  if (auto fault = find_settings(o, base)) return *fault;
  const std::vector<std::string> owners = resources_with_guest(o, all, base);
  if (owners.size() > 1) {
    return fmt::format("guest '{}' has several resources; specify one of: {}", o.resource,
                       fmt::join(owners, ", "));
  }
  if (!owners.empty()) {
    o.resource = owners.front();
    return find_settings(o, base).value_or("resource '" + o.resource + "' has been deleted");
  }
  if (const FileStatus named = check_plain_name(o.resource); !named) {
    return "--resource: " + named.text;
  }
  // The package's own file counts once somebody has filled it in.
  if (!load(base).config.domain.text.empty()) {
    o.config = base;
    return {};
  }
  const auto cib = cib_snapshot();
  const pugi::xml_node other = pacemaker::with_id(cib->configuration(), o.resource);
  if (cib->is_live() && std::string_view(other.attribute("type").value()) == "VirtualDomain") {
    return fmt::format(
        "VirtualDomain manages {0}; convert it: xvm take-over --from VirtualDomain {0}",
        o.resource);
  }
  const std::vector<std::string_view> names(all.begin(), all.end());
  const std::string_view near = text::nearest(o.resource, names);
  const std::string hint =
      std::ranges::count(cib->nodes(), o.resource) > 0 ? o.resource + " is a node: name a guest"
      : !near.empty()                                  ? fmt::format("did you mean {}?", near)
      : cib->is_live()
          ? "xvm status lists the resources"
          : fmt::format("start Pacemaker, or create {}.{}, or specify --config", base, o.resource);
  return fmt::format("no resource '{}' is known here, and no guest of that name; {}", o.resource,
                     hint);
}

// Those that have a file or have had an action on this node.
std::set<std::string> local_resources(const std::string& state_folder, const std::string& base) {
  std::set<std::string> found;
  for (const std::string& name : directory_listing(state_folder)) {
    if (is_there(kept_in(state_folder, name))) found.insert(name);
  }
  const std::filesystem::path place(base);
  for (const std::string& name : directory_listing(place.parent_path())) {
    if (!name.starts_with(place.filename().string())) continue;
    // A copy that an editor left names a resource that its own file has.
    const ParseResult file = load(place.parent_path() / name);
    if (!file.config.rs.empty()) found.insert(file.config.rs);
  }
  return found;
}

}  // namespace

std::vector<std::string> known_resources(const std::string& state_folder, const std::string& base) {
  std::set<std::string> found = local_resources(state_folder, base);
  const auto cib = cib_snapshot(SnapshotAge::fresh);
  for (const auto& [name, guest] : cib->guests()) {
    const std::string directory = state_parameter_of(guest);
    const bool is_wanted = state_folder == default_state_folder || directory == state_folder;
    const bool is_usable =
        cib->is_live() || (!directory.empty() && is_there(kept_in(directory, name)));
    if (is_wanted && is_usable && check_plain_name(name)) found.insert(name);
  }
  return {found.begin(), found.end()};
}

std::string complete(Options& o, const std::string& base) {
  o.find_cluster = find_resource_group_manager;
  if (o.config.empty()) {
    if (std::string fault = find_resource(o, base); !fault.empty()) return fault;
  } else if (const FileStatus named = check_plain_name(o.resource); !named) {
    return "--resource: " + named.text;
  } else if (!o.settings && !is_there(o.config)) {
    return fmt::format("--config: {} does not exist", o.config);
  }
  if (o.group.empty()) o.group = group_of(o);
  recall_own_name(o);
  return {};
}

Config settings_of(const Options& o) { return o.settings ? *o.settings : load(o.config).config; }

std::vector<std::string> configured_nodes() { return cib_snapshot()->nodes(); }

std::vector<std::string> parameter_mistakes(const std::string& resource) {
  const auto cib = cib_snapshot();
  const ConfiguredGuest* guest = cib->is_live() ? cib->find(resource) : nullptr;
  return guest != nullptr ? pacemaker::mistakes_in(guest->values) : std::vector<std::string>();
}

bool is_enabled_in_pacemaker(const std::string& resource) {
  const auto cib = cib_snapshot();
  const ConfiguredGuest* guest = cib->find(resource);
  return guest != nullptr && guest->is_enabled;
}

std::string lack_of_room(const std::string& resource) {
  const auto cib = cib_snapshot();
  if (!cib->room().is_counted()) return {};
  return cib->room().lack(resource, cib->status(), cib->status().places());
}

bool is_in_maintenance_mode() {
  return pacemaker::is_true(
      pacemaker::cluster_option(cib_snapshot()->configuration(), "maintenance-mode"));
}

std::vector<std::string> reasons_for_place(const std::string& resource) {
  const auto cib = cib_snapshot();
  if (!cib->is_live() || cib->find(resource) == nullptr) return {};
  return reasons_for_place(resource, cib->configuration(), cib->status());
}

bool migrates_under_pacemaker(const std::string& resource) {
  return pacemaker::allows_migration(cib_snapshot()->configuration(), resource);
}

bool may_get_storage_from_pacemaker(const std::string& resource) {
  const auto cib = cib_snapshot();
  return pacemaker::follows_other_resources(cib->configuration(), resource) ||
         cib->brings_storage_along(resource);
}

bool may_get_anything_from_pacemaker(const std::string& resource) {
  return follows_unknown_resource(cib_snapshot()->configuration(), resource);
}

}  // namespace xvm::agent
