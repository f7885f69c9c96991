#include "agent/cli/cluster_sight.hpp"

#include "agent/config/config.hpp"
#include "agent/config/config_file.hpp"
#include "agent/config/value_checks.hpp"
#include "agent/control/cluster.hpp"
#include "agent/control/last_decision.hpp"
#include "agent/gds/cluster_commands.hpp"
#include "agent/gds/gds_facts.hpp"
#include "agent/gds/resource_group_manager.hpp"
#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_review.hpp"
#include "agent/process/command_run.hpp"
#include "agent/store/admin_folder.hpp"

#include <fmt/format.h>
#include <unistd.h>
#include <pugixml.hpp>

#include <algorithm>
#include <filesystem>
#include <set>

namespace xvm::agent {

// --- known resources -----------------------------------------------------------------------------

namespace {

namespace fs = std::filesystem;

std::vector<std::string> names_in(const std::string& folder) {
  std::vector<std::string> names;
  std::error_code trouble;
  for (fs::directory_iterator at(folder, trouble), end; !trouble && at != end;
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
  return fs::exists(path, trouble);
}

std::string find_configuration(const Options& o, const std::string& base) {
  if (std::string own = base + "." + o.resource; is_there(own)) return own;
  if (std::string kept = kept_in(o.state_folder, o.resource); is_there(kept)) return kept;
  return base;
}

// As configured, else as the cluster knows it; Pacemaker has no groups of this kind.
std::string group_of(const Options& o) {
  const Config config = load(o.config).config;
  if (!config.rg.empty()) return config.rg;
  if (!cluster_commands_present(o.cluster_commands)) return o.resource;
  constexpr std::uint32_t patience_ms = 2'000;
  const ClusterCommands cluster({.folder = o.cluster_commands}, patience_ms);
  const ClusterAnswer answer =
      cluster.ask({"scha_resource_get", {"-O", "GROUP", "-R", o.resource}});
  const bool is_told = answer.end == AnswerEnd::given && answer.lines.size() == 1;
  return is_told ? answer.lines.front() : o.resource;
}

// As Pacemaker has it, read once.
const pugi::xml_document& configuration_of_pacemaker() {
  static const pugi::xml_document configuration = [] {
    constexpr std::uint32_t patience_ms = 3'000;
    pugi::xml_document document;
    const CommandRun run = run_command({.program = "/usr/sbin/cibadmin",
                                        .words = {"--query", "--scope", "configuration"},
                                        .timeout_ms = patience_ms,
                                        .environment = own_environment(),
                                        .kept_bytes = std::size_t{16} * 1024 * 1024});
    if (run.succeeded()) document.load_string(run.output.c_str());
    return document;
  }();
  return configuration;
}

// The last method here may have known another place for the records than the cluster does now.
void correct_admin(Options& o) {
  const pugi::xml_node configuration = configuration_of_pacemaker().child("configuration");
  const pugi::xml_node resources = configuration.child("resources");
  const pugi::xml_node guest = pacemaker::with_id(resources, o.resource);
  if (!guest) return;
  const pugi::xml_node outline = pacemaker::with_id(resources, guest.attribute("template").value());
  auto sets = pacemaker::sets_of(configuration, outline);
  for (const auto& own : pacemaker::sets_of(configuration, guest)) sets.push_back(own);
  // What a rule says depends on the hour and the node.
  if (std::any_of(sets.begin(), sets.end(), [](const auto& s) { return s.has_rule(); })) return;
  const auto values = pacemaker::values_of(configuration, std::move(sets));
  const auto admin = values.find("admin");
  Config config = load(o.config).config;
  if (admin == values.end() || admin->second.empty()) {
    config.admin = admin_in_cluster(o.state_folder);
  } else if (!check_absolute_path(admin->second, config.admin).empty()) {
    return;
  }
  o.settings = std::move(config);
}

}  // namespace

std::vector<std::string> known_resources(const std::string& state_folder, const std::string& base) {
  std::set<std::string> found;
  for (const std::string& name : names_in(state_folder)) {
    if (is_there(kept_in(state_folder, name))) found.insert(name);
  }
  const fs::path place(base);
  for (const std::string& name : names_in(place.parent_path())) {
    if (name.rfind(place.filename().string(), 0) != 0) continue;
    // A copy that an editor left names a resource that its own file has.
    const ParseResult file = load(place.parent_path() / name);
    if (file.ok() && !file.config.rs.empty()) found.insert(file.config.rs);
  }
  return {found.begin(), found.end()};
}

bool may_get_storage_from_pacemaker(const std::string& resource) {
  return pacemaker::follows_other_resources(configuration_of_pacemaker().child("configuration"),
                                            resource);
}

std::string complete(Options& o, const std::string& base) {
  if (const FileStatus named = check_plain_name(o.resource); !named) {
    return fmt::format("--resource: {}; name the resource as it is", named.text);
  }
  o.find_cluster = find_resource_group_manager;
  const bool is_searched = o.config.empty();
  if (is_searched) o.config = find_configuration(o, base);
  // The package's own file, which nobody has filled in.
  const ParseResult usual = is_searched && o.config == base ? load(base) : ParseResult{};
  const bool is_blank = !usual.ok() && usual.config.rs.empty() && usual.config.domain.text.empty();
  if (!is_there(o.config) || is_blank) {
    return fmt::format(
        "no resource '{}' is known here: no {}.{}, and no method of it ever ran on "
        "this node; name its configuration with --config",
        o.resource, base, o.resource);
  }
  const bool is_kept = o.config == kept_in(o.state_folder, o.resource);
  if (is_kept && !cluster_commands_present(o.cluster_commands)) correct_admin(o);
  if (o.group.empty()) o.group = group_of(o);
  if (o.node.empty()) {
    // The cluster manager may call this node otherwise than it calls itself.
    const auto decisions = read_decisions(o.state_folder + "/" + o.resource);
    if (!decisions.empty()) o.node = decisions.front().decision.node;
  }
  return {};
}

// --- cluster sight -------------------------------------------------------------------------------

namespace {

ClusterSight empty_sight(const Resource& resource) {
  ClusterSight sight;
  sight.member.resize(resource.nodes.size());
  sight.online.resize(resource.nodes.size());
  return sight;
}

// The cluster answers, and has no such resource.
bool is_deleted(const Resource& resource, const std::string& commands, std::uint32_t bound_ms) {
  const ClusterCommands cluster({.folder = commands}, bound_ms);
  return cluster.ask({"scha_resource_get", {"-O", "GROUP", "-R", resource.name}}).end ==
         AnswerEnd::refused;
}

ClusterSight ask_rgm(const Resource& resource, const std::string& commands,
                     std::uint32_t bound_ms) {
  ClusterSight sight = empty_sight(resource);
  const Facts facts = GdsFacts(gds_subject(resource), {}, {.folder = commands}, bound_ms).read();
  if (!facts.readable) return sight;
  sight.manager = "Resource Group Manager";
  if (facts.on_off == OnOffSwitch::disabled) sight.order = Order::disabled;
  if (facts.on_off == OnOffSwitch::unreadable && is_deleted(resource, commands, bound_ms)) {
    sight.order = Order::deleted;
  }
  for (const NodeId node : resource.node_set()) {
    sight.member[index(node)] = facts.members.contains(node);
    sight.online[index(node)] = facts.online.contains(node);
  }
  if (facts.rg_state == RgState::unreadable) {
    sight.online[index(resource.self)].reset();
  } else {
    sight.online[index(resource.self)] = facts.rg_state != RgState::other;
  }
  return sight;
}

std::string name_at(pugi::xml_node element) { return element.attribute("name").value(); }

Order order_of(pugi::xml_node resource) {
  if (std::string_view(resource.attribute("target_role").value()) == "Stopped") {
    return Order::disabled;
  }
  const bool is_served = resource.attribute("managed").as_bool(true) &&
                         !resource.attribute("maintenance").as_bool(false);
  return is_served ? Order::serve : Order::unmanaged;
}

}  // namespace

PacemakerCluster::PacemakerCluster(std::string_view xml) {
  pugi::xml_document document;
  if (!document.load_buffer(xml.data(), xml.size())) return;
  for (const pugi::xml_node node : document.document_element().child("nodes").children("node")) {
    members_.emplace_back(
        name_at(node), node.attribute("online").as_bool() && !node.attribute("unclean").as_bool());
  }
  for (const auto& found : document.select_nodes("//resources//resource")) {
    const pugi::xml_node resource = found.node();
    Configured one{.order = order_of(resource)};
    // Instances of a clone have the same name.
    const auto [place, is_new] =
        resources_.try_emplace(resource.attribute("id").value(), std::move(one));
    for (const pugi::xml_node node : resource.children("node")) {
      place->second.active_on.push_back(name_at(node));
    }
  }
}

ClusterSight PacemakerCluster::sight_of(const Resource& resource) const {
  ClusterSight sight = empty_sight(resource);
  if (members_.empty()) return sight;
  sight.manager = "Pacemaker";
  for (const auto& [name, is_member] : members_) {
    const NodeId id = node_called(name, resource.nodes);
    if (id == NodeId::none) continue;
    sight.member[index(id)] = is_member;
    sight.online[index(id)] = false;
  }
  const auto own = resources_.find(resource.name);
  if (own == resources_.end()) {
    sight.order = Order::deleted;
    return sight;
  }
  sight.order = own->second.order;
  for (const std::string& name : own->second.active_on) {
    const NodeId id = node_called(name, resource.nodes);
    if (id != NodeId::none) sight.online[index(id)] = true;
  }
  return sight;
}

void CrmMon::ask() {
  std::call_once(asked_, [this] {
    if (::access(program_.c_str(), X_OK) != 0) return;
    CommandRun run = run_command({.program = program_,
                                  .words = {"--one-shot", "--inactive", "--output-as=xml"},
                                  .timeout_ms = bound_ms_,
                                  .environment = own_environment(),
                                  .kept_bytes = std::size_t{16} * 1024 * 1024});
    if (!run.succeeded()) return;
    text_ = std::move(run.output);
    cluster_ = PacemakerCluster(text_);
  });
}

const PacemakerCluster& CrmMon::cluster() {
  ask();
  return cluster_;
}

const std::string& CrmMon::text() {
  ask();
  return text_;
}

ClusterSight look_at_cluster(const Resource& resource, const std::string& commands,
                             std::uint32_t bound_ms, CrmMon& crm_mon) {
  if (cluster_commands_present(commands)) return ask_rgm(resource, commands, bound_ms);
  return crm_mon.cluster().sight_of(resource);
}

}  // namespace xvm::agent
