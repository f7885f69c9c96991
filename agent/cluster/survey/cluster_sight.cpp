#include "agent/cluster/survey/cluster_sight.hpp"

#include "agent/cluster/gds/cluster_commands.hpp"
#include "agent/cluster/gds/gds_facts.hpp"
#include "agent/cluster/gds/resource_group_manager.hpp"
#include "agent/cluster/ocf/other_agents.hpp"
#include "agent/guest/control/cluster.hpp"
#include "agent/pacemaker/crm_mon.hpp"
#include "agent/system/process/background_call.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <future>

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

std::string delaying_stop(const CrmStatus& status, const CrmResource& own) {
  for (const CrmResource& r : status.resources) {
    const bool shuts_down = r.role == "Stopping" && r.nodes.size() == 1 &&
                            status.is_member(r.nodes.front()) &&
                            (r.is_guest() || pacemaker::runs_guests(r.agent));
    const auto is_delayed = [&](const CrmResource& other) {
      return &other != &r && (&r == &own || &other == &own) && status.awaits_recovery(other);
    };
    if (shuts_down && std::ranges::any_of(status.resources, is_delayed))
      return r.id + " on " + r.nodes.front();
  }
  return {};
}

}  // namespace

ClusterSight sight_of(const CrmStatus& status, const Resource& resource) {
  ClusterSight sight = empty_sight(resource);
  if (status.nodes.empty()) return sight;
  sight.manager = "Pacemaker";
  const CrmResource* own = status.resource(resource.name);
  const std::vector<std::string> active_on = status.active_on(resource.name);
  for (const CrmNode& node : status.nodes) {
    if (own != nullptr && node.standby) sight.standby.insert(node.name);
    if (own != nullptr && status.is_banned(own->id, node.name)) sight.banned.insert(node.name);
    if (node.unclean == true) sight.unclean.insert(node.name);
    if (node.pending == true) sight.pending.insert(node.name);
    const NodeId id = node_called(node.name, resource.nodes);
    if (id == NodeId::none) continue;
    sight.member[index(id)] = node.online == true && node.unclean != true;
    sight.online[index(id)] = std::ranges::count(active_on, node.name) > 0;
  }
  sight.order = own == nullptr ? Order::deleted : order_of(*own);
  if (own == nullptr) return sight;
  sight.action = action_of(*own);
  sight.is_blocked = own->blocked;
  sight.delaying_stop = delaying_stop(status, *own);
  for (const CrmHistory& one : status.history) {
    if (!one.has_failed || !active_on.empty()) continue;
    const CrmResource* other = status.resource(one.resource);
    if (other != nullptr && !other->is_guest() && other->nodes.empty())
      sight.failed_resources.insert(other->id);
  }
  return sight;
}

const CrmStatus& CrmMon::status() {
  std::call_once(asked_, [this] {
    const CrmClient crm{std::filesystem::path(program_).parent_path(), bound_ms_};
    auto marks = std::async(std::launch::async, [&]() -> std::optional<Marks> {
      pugi::xml_document known;
      if (!known.load_string(known_cib_.c_str())) return read_marks(crm);
      return marks_in(known.child("cib").child("configuration"));
    });
    const auto until = std::chrono::steady_clock::now() + std::chrono::milliseconds(bound_ms_);
    auto services = in_background([crm] {
      ServicePresence presence(crm);
      presence.read({}, 1);
      return std::pair(presence, health_attribute(crm).read());
    });
    if (status_.nodes.empty())
      status_ = ask_with_all_fail_counts(bound_ms_, program_).status.value_or(CrmStatus{});
    marks_ = marks.get().value_or(Marks{});
    if (std::ranges::count(status_.nodes, true, &CrmNode::unclean) > 0) {
      auto fencings = in_background([crm] { return crm.failed_fencings(); });
      failed_fencings_ = answer_by(fencings, until).value_or(std::vector<std::string>());
    }
    pugi::xml_document cib;
    if (may_have_failed_clones(status_) &&
        cib.load_string(crm.cib().query("configuration").output.c_str()))
      failed_clones_ = agent::failed_clones(status_, cib.document_element());
    const auto reports = answer_by(services, until);
    if (!reports || !reports->second.status) return;
    health_ = ClusterHealth(reports->second.all);
    for (const CrmNode& node : status_.nodes) {
      if (!node.shutdown && reports->first.of(node.name) == jobs::Service::absent)
        without_service_.insert(node.name);
    }
  });
  return status_;
}

const std::vector<FailedClone>& CrmMon::failed_clones() {
  (void)status();
  return failed_clones_;
}

std::vector<ReportedFault> CrmMon::faults_of(const std::string& node, const std::string& guest) {
  if (!status().is_member(node)) return {};
  // What that service has reported may be long over.
  std::vector<ReportedFault> faults =
      without_service_.contains(node)
          ? std::vector<ReportedFault>{{node::NodeFault::service,
                                        "the service ha-xvm is not running, so nothing watches "
                                        "that node's health: systemctl start ha-xvm"}}
          : health_.faults_of(node, guest);
  for (const FailedClone& one : failed_clones_) {
    if (one.node != node || !one.guests.contains(guest)) continue;
    faults.push_back({node::NodeFault::storage,
                      fmt::format("the resource {} has failed there: correct the cause that "
                                  "crm_mon -1 shows, then run xvm undrain {}",
                                  one.resource, node)});
  }
  return faults;
}

ClusterSight CrmMon::sight_of(const Resource& resource) {
  ClusterSight sight = agent::sight_of(status(), resource);
  sight.is_dependency = marks_.dependencies.contains(resource.name);
  sight.is_held = sight.is_dependency || marks_.holds.contains(resource.name);
  for (const auto& [node, drain] : marks_.drains) sight.draining.insert(node);
  sight.lacks_quorum = lacks_quorum();
  sight.is_quorate = status_.is_quorate;
  sight.failed_fencings = failed_fencings_;
  for (const CrmNode& node : status_.nodes) {
    if (node.is_member()) sight.faults[node.name] = faults_of(node.name, resource.name);
  }
  const jobs::Job job = marks_.job_of(resource.name);
  if (job.exists()) sight.job = to_text(job.state);
  if (job.shuts_down() && job.state != jobs::JobState::queued &&
      !status_.active_on(resource.name).empty())
    sight.action = "stopping";
  // A restart disables the guest for a moment, until a service takes that back.
  const bool restarts = marks_.restarts.contains(resource.name) ||
                        (job.goal == jobs::Goal::restart && job.state == jobs::JobState::stopping);
  const bool has_service = std::ranges::any_of(status_.nodes, [this](const CrmNode& n) {
    return n.is_member() && !without_service_.contains(n.name);
  });
  const CrmResource* own = status_.resource(resource.name);
  if (restarts && has_service && own != nullptr && own->managed && !own->maintenance) {
    sight.order = Order::serve;
    sight.action = own->role == "Starting" || own->nodes.empty() ? "starting" : "stopping";
  }
  if (job.may_have_arrived() &&
      status_.active_on(resource.name) != std::vector{marks_.job_marks.at(resource.name).target})
    sight.action = "migrating";
  return sight;
}

ClusterSight look_at_cluster(const Resource& resource, const std::string& commands,
                             std::uint32_t bound_ms, CrmMon& crm_mon) {
  if (cluster_commands_present(commands)) return ask_rgm(resource, commands, bound_ms);
  return crm_mon.sight_of(resource);
}

}  // namespace xvm::agent
