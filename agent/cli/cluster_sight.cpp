#include "agent/cli/cluster_sight.hpp"

#include "agent/control/cluster.hpp"
#include "agent/crm/crm_mon.hpp"
#include "agent/gds/cluster_commands.hpp"
#include "agent/gds/gds_facts.hpp"
#include "agent/gds/resource_group_manager.hpp"
#include "agent/service/guest_status.hpp"

#include <algorithm>
#include <filesystem>

namespace xvm::agent {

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

Order order_of(const CrmResource& resource) {
  if (resource.disabled) return Order::disabled;
  return resource.managed && !resource.maintenance ? Order::serve : Order::unmanaged;
}

std::string action_of(const CrmResource& resource) {
  if (resource.role == "Starting") return "starting";
  if (resource.role == "Stopping") return "stopping";
  return resource.role == "Migrating" ? "migrating" : "";
}

}  // namespace

PacemakerCluster::PacemakerCluster(std::string_view xml) {
  const CrmStatus status = read_crm_status(xml).value_or(CrmStatus{});
  for (const CrmNode& node : status.nodes) {
    members_.emplace_back(node.name, node.online == true && node.unclean != true);
    if (node.standby) standby_.insert(node.name);
  }
  for (const CrmResource& resource : status.resources) {
    Configured one{
        .order = order_of(resource), .action = action_of(resource), .is_blocked = resource.blocked};
    // Instances of a clone have the same name.
    auto& active_on = resources_.try_emplace(resource.id, std::move(one)).first->second.active_on;
    active_on.insert(active_on.end(), resource.nodes.begin(), resource.nodes.end());
  }
  for (const CrmHistory& h : status.history) {
    const auto known = resources_.find(h.resource);
    if (h.is_banned && known != resources_.end()) known->second.banned.insert(h.node);
  }
}

bool PacemakerCluster::has_unmanaged_resources() const {
  return std::ranges::any_of(resources_,
                             [](const auto& r) { return r.second.order == Order::unmanaged; });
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
  sight.action = own->second.action;
  sight.is_blocked = own->second.is_blocked;
  sight.is_held = own->second.is_held;
  sight.banned = own->second.banned;
  sight.standby = standby_;
  for (const std::string& name : own->second.active_on) {
    const NodeId id = node_called(name, resource.nodes);
    if (id != NodeId::none) sight.online[index(id)] = true;
  }
  return sight;
}

void CrmMon::ask() {
  std::call_once(asked_, [this] {
    text_ = ask_crm_mon(bound_ms_, program_).xml;
    cluster_ = PacemakerCluster(text_);
    if (!cluster_.has_unmanaged_resources()) return;
    const CrmClient crm{std::filesystem::path(program_).parent_path(), bound_ms_};
    for (const auto& [resource, hold] : read_marks(crm).holds) cluster_.note_hold(resource);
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
