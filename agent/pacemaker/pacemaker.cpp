#include "agent/pacemaker/pacemaker.hpp"

#include "agent/control/cluster.hpp"
#include "agent/control/crm_mon.hpp"
#include "agent/control/node_names.hpp"
#include "agent/pacemaker/cib_archive.hpp"
#include "agent/process/command_run.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <array>
#include <set>

namespace xvm::agent::pacemaker {

// --- own name ------------------------------------------------------------------------------------

namespace {

constexpr const char* crm_node = "/usr/sbin/crm_node";

}  // namespace

std::string own_name(const AgentCall& call, std::uint32_t bound_ms) {
  if (!call.node.empty()) return call.node;
  const CommandRun run = run_command({.program = crm_node,
                                      .words = {"--name"},
                                      .timeout_ms = bound_ms,
                                      .environment = own_environment()});
  if (run.end == CommandEnd::not_started) return host_name();
  return run.succeeded() ? run.output.substr(0, run.output.find('\n')) : std::string();
}

std::string host_among(const std::vector<std::string>& nodes) {
  return name_in_cluster(host_name(), nodes);
}

// --- barred nodes --------------------------------------------------------------------------------

std::string ask_constraints(std::uint32_t bound_ms) {
  const CommandRun run = run_command({.program = "/usr/sbin/cibadmin",
                                      .words = {"--query", "--scope", "constraints"},
                                      .timeout_ms = bound_ms,
                                      .environment = own_environment(),
                                      .kept_bytes = std::size_t{16} * 1024 * 1024});
  return run.succeeded() ? run.output : std::string();
}

std::vector<std::string> barred_nodes(std::string_view constraints,
                                      const std::vector<std::string>& resources,
                                      const std::vector<std::string>& nodes) {
  pugi::xml_document document;
  if (!document.load_buffer(constraints.data(), constraints.size())) return {};
  std::set<std::string> never;
  std::set<std::string> exclusive;
  for (const pugi::xpath_node& found : document.select_nodes("//rsc_location[@node]")) {
    const pugi::xml_node location = found.node();
    const auto value = [&](const char* name) {
      return std::string_view(location.attribute(name).value());
    };
    if (std::find(resources.begin(), resources.end(), value("rsc")) == resources.end()) continue;
    const std::string_view looks = value("resource-discovery");
    const bool runs_never = value("score") == "-INFINITY" || value("score") == "-infinity";
    if (looks == "never" && runs_never) never.emplace(value("node"));
    if (looks == "exclusive") exclusive.emplace(value("node"));
  }
  std::vector<std::string> barred;
  for (const std::string& node : nodes) {
    const bool is_left_out = !exclusive.empty() && exclusive.count(node) == 0;
    if (is_left_out || never.count(node) > 0) barred.push_back(node);
  }
  return barred;
}

std::vector<std::string> excluded_nodes(std::string_view constraints,
                                        const std::vector<std::string>& resources) {
  pugi::xml_document document;
  if (!document.load_buffer(constraints.data(), constraints.size())) return {};
  std::vector<std::string> excluded;
  for (const pugi::xpath_node& found :
       document.select_nodes("//rsc_location[@node][@score='-INFINITY' or @score='-infinity']"
                             "[not(starts-with(@id,'cli-'))]")) {
    if (std::ranges::count(resources, std::string(found.node().attribute("rsc").value())) == 0)
      continue;
    excluded.emplace_back(found.node().attribute("node").value());
  }
  return excluded;
}

// --- cluster picture -----------------------------------------------------------------------------

namespace {

// OCF's "not installed": the agent's own word for a node without a hypervisor, and Pacemaker's for
// one without the agent. Whoever installs one there cleans the resource up, and is probed again.
bool was_found_without(const CrmStatus& status, const std::string& node,
                       std::string_view resource) {
  return std::ranges::any_of(status.history, [&](const CrmHistory& history) {
    return history.is_not_installed && history.node == node && history.resource == resource;
  });
}

PictureAnswer without(std::string note) { return {std::nullopt, false, std::move(note)}; }

}  // namespace

bool is_under_way(std::string_view role) { return role.ends_with("ing"); }

PictureAnswer read_picture(std::string_view crm_mon_xml, std::string_view resource) {
  const auto status = read_crm_status(crm_mon_xml);
  if (!status) return without("crm_mon did not print valid XML");
  if (status->nodes.empty()) return without("crm_mon names no nodes");
  ClusterPicture picture;
  for (const CrmNode& node : status->nodes) {
    const bool is_clean = node.unclean == false && node.pending == false;
    picture.nodes.push_back(
        {node.name, node.online == false && is_clean,
         node.can_be_hypervisor && !was_found_without(*status, node.name, resource),
         node.online == true && is_clean});
  }
  for (const CrmResource& found : status->resources) {
    picture.resources.push_back(found.id);
    if (found.deleted) picture.deleted.push_back(found.id);
    if (runs_guests(found.agent) && found.managed && !found.disabled) {
      picture.of_other_agents.push_back(found.id);
    }
    if (found.id != resource) continue;
    picture.action_runs = is_under_way(found.role);
    picture.active_on.insert(picture.active_on.end(), found.nodes.begin(), found.nodes.end());
    picture.groups.insert(picture.groups.end(), found.groups.begin(), found.groups.end());
  }
  return {std::move(picture), false, ""};
}

PictureAnswer ask_cluster(const std::string& resource, std::uint32_t bound_ms) {
  const CrmMonAnswer answer = ask_crm_mon(bound_ms);
  if (answer.succeeded) return read_picture(answer.xml, resource);
  return {std::nullopt, answer.no_cluster, answer.note};
}

bool Pacemaker::is_no_resource(const std::string& name) const {
  std::vector<std::string> all = told_.resources;
  if (all.empty() && sources_.ask)
    all = sources_.ask().picture.value_or(ClusterPicture{}).resources;
  return !all.empty() && std::ranges::count(all, name) == 0;
}

bool Pacemaker::was_deleted_since(const std::string& name, std::int64_t unix_s) const {
  return archive_lacks("/var/lib/pacemaker/cib", name, unix_s);
}

std::string Pacemaker::domain_of(const std::string& resource, const Options&) const {
  const CommandRun run =
      run_command({.program = "/usr/sbin/crm_resource",
                   .words = {"--resource", resource, "--get-parameter", "domain"},
                   .timeout_ms = 4'000,
                   .environment = own_environment()});
  return run.succeeded() ? run.output.substr(0, run.output.find('\n')) : std::string();
}

// --- pacemaker facts -----------------------------------------------------------------------------

Facts facts_of(const ClusterPicture& picture, const FactsSubject& subject) {
  Facts facts;
  facts.readable = true;
  facts.members = NodeSet::of(subject.self);
  NodeSet known = facts.members | subject.retired;
  for (const ClusterNode& node : picture.nodes) {
    const NodeId id = node_called(node.name, subject.nodes);
    if (id == NodeId::none) continue;
    known = known.with(id);
    const bool is_proven_off = subject.unasked.contains(id) && node.is_settled &&
                               std::ranges::count(picture.active_on, node.name) == 0;
    if (!node.proven_dead && node.can_run_guests && !is_proven_off)
      facts.members = facts.members.with(id);
  }
  const NodeSet all = NodeSet::first(static_cast<unsigned>(subject.nodes.size()));
  if (!all.without(known).empty()) {
    facts.readable = false;
    facts.members = all;
  }
  for (const std::string& name : picture.active_on) {
    const NodeId id = node_called(name, subject.nodes);
    if (id != NodeId::none && id != subject.self) facts.online = facts.online.with(id);
  }
  // Where it runs Pacemaker does not tell in so many words; that it runs is what counts (R14).
  if (picture.action_runs) facts.methods = facts.members;
  return facts;
}

std::shared_ptr<ClusterFacts> Pacemaker::facts(const Prepared& prepared, const Say&,
                                               std::int64_t) const {
  const Resource& r = *prepared.resource;
  FactsSubject subject{r.name, r.nodes, r.self, r.retired};
  if (r.config.peer_uri == no_peer_uri) subject.unasked = r.node_set();
  for (const std::string& name : told_.excluded) {
    subject.unasked = subject.unasked.with(node_called(name, r.nodes));
  }
  return std::make_shared<PacemakerFacts>(std::move(subject), sources_);
}

Facts PacemakerFacts::read() {
  const PictureAnswer answer = sources_.ask();
  Facts facts;
  facts.members = NodeSet::first(static_cast<unsigned>(subject_.nodes.size()));
  if (answer.picture) facts = facts_of(*answer.picture, subject_);
  // Who is alone needs nobody's word about others.
  if (answer.no_cluster && subject_.nodes.size() == 1) facts.readable = true;
  if (!facts.readable && sources_.note) {
    sources_.note("cluster facts: " + (answer.picture
                                           ? "nodelist names a node that the cluster does not have"
                                           : answer.note));
  }
  facts.last_plugin_ok = !sources_.last_plugin_ok || sources_.last_plugin_ok();
  return facts;
}

// --- other agents --------------------------------------------------------------------------------

namespace {

struct Agent {
  std::string_view name;       // of any provider: people copy agents to patch them
  std::string_view parameter;  // names the definition
};
constexpr std::array agents{Agent{":VirtualDomain", "config"}, Agent{":Xen", "xmfile"}};

bool names_a_file(pugi::xml_node nvpair) {
  const std::string_view name = nvpair.attribute("name").value();
  return std::string_view(nvpair.name()) == "nvpair" &&
         std::any_of(agents.begin(), agents.end(),
                     [&](const Agent& a) { return a.parameter == name; });
}

std::string file_of(pugi::xml_node resource) {
  for (const pugi::xml_node attributes : resource.children("instance_attributes")) {
    const pugi::xml_node found = attributes.find_child(names_a_file);
    if (found) return found.attribute("value").value();
  }
  return {};
}

}  // namespace

bool runs_guests(std::string_view resource_agent) {
  return std::any_of(agents.begin(), agents.end(),
                     [&](const Agent& a) { return resource_agent.ends_with(a.name); });
}

std::vector<OtherGuest> definitions_in(std::string_view cib_resources,
                                       const std::vector<std::string>& resources) {
  pugi::xml_document document;
  if (!document.load_buffer(cib_resources.data(), cib_resources.size())) return {};
  const auto named = [&](const char* element, const std::string& id) {
    return document.find_node([&](pugi::xml_node n) {
      return std::string_view(n.name()) == element && n.attribute("id").value() == id;
    });
  };
  std::vector<OtherGuest> found;
  for (const std::string& resource : resources) {
    const pugi::xml_node primitive = named("primitive", resource);
    std::string file = file_of(primitive);
    if (file.empty()) file = file_of(named("template", primitive.attribute("template").value()));
    if (!file.empty()) found.push_back({resource, std::move(file)});
  }
  return found;
}

std::vector<OtherGuest> ask_other_agents(const std::vector<std::string>& resources,
                                         std::uint32_t bound_ms) {
  if (resources.empty()) return {};
  const CommandRun run = run_command({.program = "/usr/sbin/cibadmin",
                                      .words = {"--query", "--scope", "resources"},
                                      .timeout_ms = bound_ms,
                                      .environment = own_environment(),
                                      .kept_bytes = std::size_t{16} * 1024 * 1024});
  return run.succeeded() ? definitions_in(run.output, resources) : std::vector<OtherGuest>();
}

}  // namespace xvm::agent::pacemaker
