#include "agent/pacemaker/crm_mon.hpp"

#include "agent/system/process/command_run.hpp"

#include <strings.h>
#include <unistd.h>
#include <pugixml.hpp>

#include <algorithm>
#include <array>
#include <future>

namespace xvm::agent {
namespace {

std::optional<bool> crm_flag(pugi::xml_node element, const char* name) {
  const pugi::xml_attribute flag = element.attribute(name);
  return flag ? std::optional(flag.as_bool()) : std::nullopt;
}

CrmNode read_crm_node(pugi::xml_node node) {
  // Nodes of Pacemaker Remote inside a guest or a bundle name the resource that they are.
  // Pacemaker 2.0 wrote container_id.
  const bool is_inside = node.attribute("id_as_resource") || node.attribute("container_id");
  return {.name = node.attribute("name").value(),
          .online = crm_flag(node, "online"),
          .unclean = crm_flag(node, "unclean"),
          .pending = crm_flag(node, "pending"),
          .shutdown = node.attribute("shutdown").as_bool(),
          // crm_mon says so of every pending node.
          .standby = node.attribute("standby").as_bool() && !node.attribute("pending").as_bool(),
          .maintenance = node.attribute("maintenance").as_bool(),
          .can_be_hypervisor =
              !is_inside && std::string_view(node.attribute("type").value()) != "ping"};
}

CrmResource read_crm_resource(pugi::xml_node element) {
  CrmResource resource{
      .id = element.attribute("id").value(),
      .agent = element.attribute("resource_agent").value(),
      .role = element.attribute("role").value(),
      // It is printed as the administrator typed it.
      .disabled = ::strcasecmp(element.attribute("target_role").value(), "Stopped") == 0,
      .managed = element.attribute("managed").as_bool(true),
      .maintenance = element.attribute("maintenance").as_bool(),
      .blocked = element.attribute("blocked").as_bool(),
      .failed = element.attribute("failed").as_bool(),
      .deleted = element.attribute("orphaned").as_bool() || element.attribute("removed").as_bool()};
  for (const pugi::xml_node node : element.children("node")) {
    resource.nodes.emplace_back(node.attribute("name").value());
  }
  for (pugi::xml_node outer = element.parent(); outer; outer = outer.parent()) {
    if (outer.attribute("id")) resource.groups.emplace_back(outer.attribute("id").value());
  }
  return resource;
}

constexpr int ocf_not_installed = 5;

// Pacemaker's "hard" and "fatal" failures: one bans the node, whatever migration-threshold says.
bool is_hard_failure(int rc) {
  constexpr std::array codes{2, 4, ocf_not_installed, 6};
  return std::ranges::count(codes, rc) > 0;
}

CrmHistory read_crm_history(pugi::xml_node element) {
  // Pacemaker writes infinity as 1000000; a threshold of 0 stands for none.
  const long long threshold = element.attribute("migration-threshold").as_llong();
  CrmHistory history{
      .node = element.parent().attribute("name").value(),
      .resource = element.attribute("id").value(),
      .has_failed = element.attribute("fail-count").as_llong() > 0,
      .is_banned = threshold > 0 && element.attribute("fail-count").as_llong() >= threshold};
  for (const pugi::xml_node operation : element.children("operation_history")) {
    const bool is_probe = std::string_view(operation.attribute("task").value()) == "probe";
    const int rc = operation.attribute("rc").as_int();
    history.is_not_installed |= is_probe && rc == ocf_not_installed;
    history.is_banned |= !is_probe && history.has_failed && is_hard_failure(rc);
  }
  return history;
}

CrmMonAnswer run_crm_mon(std::uint32_t bound_ms, const std::string& program,
                         std::vector<std::string> words) {
  constexpr int not_connected = 102;
  if (::access(program.c_str(), X_OK) != 0) {
    return {.no_cluster = true, .note = program + " is not installed"};
  }
  words.insert(words.begin(), {"--one-shot", "--inactive", "--fence-history=0", "--output-as=xml"});
  const CommandRun run = run_command({.program = program,
                                      .words = std::move(words),
                                      .timeout_ms = bound_ms,
                                      .environment = own_environment(),
                                      .kept_bytes = std::size_t{16} * 1024 * 1024});
  if (run.succeeded()) {
    std::optional<CrmStatus> status = read_crm_status(run.output);
    if (!status) return {.note = "crm_mon did not print valid XML"};
    if (status->nodes.empty()) return {.note = "crm_mon names no nodes"};
    return {.status = std::move(status)};
  }
  if (run.end == CommandEnd::exited && run.number == not_connected) {
    return {.no_cluster = true, .note = "Pacemaker does not run on this node"};
  }
  return {.note = run.note};
}

// A node where only Corosync runs is listed as online too, and stays pending.
bool runs_pacemaker(const CrmNode& n) { return n.online == true && n.pending != true; }

std::set<std::string> hosts_among(const std::vector<CrmNode>& nodes,
                                  bool (*counts)(const CrmNode&)) {
  std::set<std::string> names;
  for (const CrmNode& n : nodes) {
    if (n.can_be_hypervisor && counts(n)) names.insert(n.name);
  }
  return names;
}

}  // namespace

bool CrmResource::is_on(std::string_view node) const { return std::ranges::count(nodes, node) > 0; }

const CrmNode* CrmStatus::node(std::string_view name) const {
  const auto found = std::ranges::find(nodes, name, &CrmNode::name);
  return found == nodes.end() ? nullptr : &*found;
}

const CrmResource* CrmStatus::resource(std::string_view id) const {
  const auto found = std::ranges::find(resources, id, &CrmResource::id);
  return found == resources.end() ? nullptr : &*found;
}

bool CrmStatus::is_member(std::string_view name) const {
  return node(name) != nullptr && node(name)->is_member();
}

bool CrmStatus::has_failed(std::string_view id, std::string_view on) const {
  return std::ranges::any_of(history, [&](const CrmHistory& h) {
    return h.has_failed && h.resource == id && h.node == on;
  });
}

bool CrmStatus::is_banned(std::string_view id, std::string_view from) const {
  return std::ranges::any_of(history, [&](const CrmHistory& h) {
    return h.is_banned && h.resource == id && h.node == from;
  });
}

bool CrmStatus::can_run(std::string_view id, const CrmNode& on) const {
  return on.can_be_hypervisor && std::ranges::none_of(history, [&](const CrmHistory& h) {
           return h.is_not_installed && h.resource == id && h.node == on.name;
         });
}

bool CrmStatus::awaits_recovery(const CrmResource& r) const {
  const auto has_lost_it = [&](const CrmNode& n) { return n.unclean == true && r.is_on(n.name); };
  return r.managed && !r.blocked && !r.agent.starts_with("stonith:") &&
         (r.failed || std::ranges::any_of(nodes, has_lost_it));
}

std::vector<std::string> CrmStatus::node_names() const {
  std::vector<std::string> names(nodes.size());
  std::ranges::transform(nodes, names.begin(), &CrmNode::name);
  return names;
}

std::size_t CrmStatus::member_count() const {
  return static_cast<std::size_t>(std::ranges::count_if(nodes, &CrmNode::is_member));
}

std::set<std::string> CrmStatus::online_hosts() const { return hosts_among(nodes, runs_pacemaker); }

std::set<std::string> CrmStatus::offline_hosts() const {
  return hosts_among(nodes, [](const CrmNode& n) { return !runs_pacemaker(n); });
}

std::set<std::string> CrmStatus::standby_hosts() const {
  return hosts_among(nodes, [](const CrmNode& n) { return n.standby; });
}

std::map<std::string, std::set<std::string>> CrmStatus::places() const {
  std::map<std::string, std::set<std::string>> all;
  for (const CrmResource& one : resources) {
    for (const std::string& name : one.nodes) all[one.id].insert(name);
  }
  return all;
}

std::vector<std::string> CrmStatus::active_on(std::string_view id) const {
  std::vector<std::string> names;
  for (const CrmResource& one : resources) {
    if (one.id == id) names.insert(names.end(), one.nodes.begin(), one.nodes.end());
  }
  return names;
}

std::vector<std::string> CrmStatus::with_groups(const std::string& id) const {
  const CrmResource* own = resource(id);
  std::vector<std::string> ids = own == nullptr ? std::vector<std::string>() : own->groups;
  ids.push_back(id);
  return ids;
}

CrmMonAnswer ask_crm_mon(std::uint32_t bound_ms, const std::string& program) {
  return run_crm_mon(bound_ms, program, {});
}

CrmMonAnswer ask_with_all_fail_counts(std::uint32_t bound_ms, const std::string& program) {
  auto counted =
      std::async([&] { return run_crm_mon(bound_ms, program, {"--exclude=operations"}); });
  CrmMonAnswer answer = ask_crm_mon(bound_ms, program);
  const CrmStatus counts = counted.get().status.value_or(CrmStatus{});
  for (const CrmHistory& one : counts.history) {
    if (answer.status && !answer.status->has_failed(one.resource, one.node))
      answer.status->history.push_back(one);
  }
  return answer;
}

std::optional<CrmStatus> read_crm_status(std::string_view xml) {
  pugi::xml_document document;
  if (!document.load_buffer(xml.data(), xml.size())) return std::nullopt;
  pugi::xml_node root = document.document_element();
  if (root.child("cluster_status")) root = root.child("cluster_status");
  CrmStatus status{.is_quorate =
                       crm_flag(root.child("summary").child("current_dc"), "with_quorum")};
  for (const pugi::xml_node node : root.child("nodes").children("node")) {
    status.nodes.push_back(read_crm_node(node));
  }
  for (const pugi::xpath_node& found : root.child("resources").select_nodes(".//resource")) {
    CrmResource one = read_crm_resource(found.node());
    (is_internal(one.id) ? status.internal : status.resources).push_back(std::move(one));
  }
  for (const pugi::xml_node node : root.child("node_history").children("node")) {
    for (const pugi::xml_node element : node.children("resource_history")) {
      CrmHistory history = read_crm_history(element);
      if (history.has_failed || history.is_not_installed) {
        status.history.push_back(std::move(history));
      }
    }
  }
  return status;
}

}  // namespace xvm::agent
