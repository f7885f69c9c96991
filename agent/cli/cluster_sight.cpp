#include "agent/cli/cluster_sight.hpp"

#include "agent/control/cluster.hpp"
#include "agent/gds/cluster_commands.hpp"
#include "agent/gds/gds_facts.hpp"
#include "agent/gds/resource_group_manager.hpp"
#include "agent/process/command_run.hpp"

#include <fmt/format.h>
#include <unistd.h>
#include <pugixml.hpp>

#include <algorithm>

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
