#include "agent/service/guest_status.hpp"

#include "agent/crm/cib_values.hpp"
#include "agent/crm/dependencies.hpp"
#include "agent/pacemaker/configured_guests.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/pacemaker/move_constraint.hpp"
#include "agent/pacemaker/resource_history.hpp"
#include "agent/pacemaker/restart_mark.hpp"
#include "agent/pacemaker/stop_refusal.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

bool others_wait(const CrmResource& guest, const CrmStatus& status) {
  return std::ranges::any_of(status.nodes, [](const CrmNode& n) { return n.unclean == true; }) ||
         std::ranges::any_of(status.resources, [&](const CrmResource& other) {
           return &other != &guest && status.awaits_recovery(other);
         });
}

bool node_cannot_stop(const CrmResource& guest, const CrmStatus& status) {
  return std::ranges::any_of(status.nodes, [&](const CrmNode& n) {
    const auto blocks = [&](const CrmResource& r) {
      return &r != &guest && r.blocked && r.is_on(n.name);
    };
    return n.shutdown && guest.is_on(n.name) && std::ranges::any_of(status.resources, blocks);
  });
}

}  // namespace

std::set<std::string> Marks::resources() const {
  std::set<std::string> all = constraints;
  all.insert(restarts.begin(), restarts.end());
  all.insert(refusals.begin(), refusals.end());
  for (const auto& [resource, hold] : holds) all.insert(resource);
  return all;
}

jobs::Job Marks::job_of(const std::string& resource) const {
  const auto found = job_marks.find(resource);
  return found == job_marks.end() ? jobs::Job{} : found->second.job;
}

std::optional<Marks> read_marks(const CrmClient& crm) {
  const CommandRun read = crm.within(std::min(crm.bound_ms, 10'000U)).cib().query("configuration");
  pugi::xml_document cib;
  if (!read.succeeded() || !cib.load_string(read.output.c_str()) || !cib.child("configuration"))
    return std::nullopt;
  return marks_in(cib.child("configuration"));
}

Marks marks_in(pugi::xml_node configuration) {
  Marks marks{.job_marks = pacemaker::jobs_in(configuration),
              .drains = pacemaker::drains_in(configuration)};
  for (const pugi::xpath_node& found : configuration.select_nodes(".//primitive")) {
    const node::Hold hold = pacemaker::hold_of(found.node());
    const std::string resource = found.node().attribute("id").value();
    if (is_ours(hold)) marks.holds[resource] = hold;
    if (hold == node::Hold::dependency) marks.dependencies.insert(resource);
    if (pacemaker::is_restarting(found.node())) marks.restarts.insert(resource);
    if (pacemaker::has_refused(found.node())) marks.refusals.insert(resource);
  }
  const Dependencies all = marks.holds.empty() ? Dependencies{} : read_dependencies(configuration);
  for (const auto& [resource, hold] : marks.holds) {
    if (all.involve(resource)) marks.with_dependencies.insert(resource);
  }
  for (auto& [resource, guest] : configured_guests(configuration)) {
    const std::string& folder = guest.values["state_folder"];
    if (folder.starts_with('/')) marks.state_folders[resource] = folder;
  }
  for (const pugi::xml_node location :
       configuration.child("constraints").children("rsc_location")) {
    if (!is_ours(owner_of_constraint(location))) continue;
    marks.constraints.emplace(location.attribute("rsc").value());
  }
  return marks;
}

std::optional<node::GuestView> view_of(const KnownGuest& guest, const CrmStatus& status,
                                       const Marks& marks) {
  const CrmResource* seen = status.resource(guest.resource);
  const bool takes_part = status.is_member(guest.node) && !status.node(guest.node)->shutdown;
  // Given back by `xvm release`.
  if (seen == nullptr || seen->agent.ends_with(":VirtualDomain") || !takes_part)
    return std::nullopt;
  const auto hold = marks.holds.find(guest.resource);
  const bool is_here = seen->is_on(guest.node);
  const std::set<std::string> nodes(seen->nodes.begin(), seen->nodes.end());
  return node::GuestView{
      .place = pacemaker::place_of(*seen, status),
      .nodes = std::hash<std::string>{}(fmt::format("{}", fmt::join(nodes, " "))),
      .members = static_cast<std::size_t>(std::ranges::count_if(status.nodes, &CrmNode::is_member)),
      .is_here = is_here,
      .is_elsewhere = nodes.size() > (is_here ? 1U : 0U),
      .is_managed = seen->managed,
      .is_blocked = seen->blocked,
      .is_pending = seen->is_pending(),
      .is_failed = seen->failed,
      .is_disabled = seen->disabled,
      .is_restarting = marks.restarts.contains(guest.resource),
      .is_in_standby = status.node(guest.node)->standby,
      .has_failed_here = status.has_failed(guest.resource, guest.node),
      .is_banned_here = status.is_banned(guest.resource, guest.node),
      .others_wait = guest.history.is_sending && others_wait(*seen, status),
      .node_cannot_stop = node_cannot_stop(*seen, status),
      .hold = hold == marks.holds.end() ? node::Hold::none : hold->second,
      .has_constraint = marks.constraints.contains(guest.resource),
      .has_refused = marks.refusals.contains(guest.resource),
      .has_dependencies = marks.with_dependencies.contains(guest.resource),
      .has_job = marks.job_of(guest.resource).exists(),
      .job_is_ahead = marks.job_of(guest.resource).excludes_tasks(),
      .local = guest.history,
      .is_calm = std::ranges::none_of(status.resources, &CrmResource::is_pending)};
}

node::ResourceStatus resource_status(pugi::xml_node cib, const Schedule& schedule,
                                     const std::string& resource, std::string target) {
  const CrmStatus& status = schedule.status;
  const CrmResource* found = status.resource(resource);
  const CrmResource guest = found != nullptr ? *found : CrmResource{};
  const pugi::xml_node primitive = pacemaker::find_primitive(cib, resource);
  const pugi::xml_node constraint = move_constraint_of(cib, resource);
  if (target.empty()) target = constraint.attribute("node").value();
  const bool is_busy = pacemaker::is_busy(cib, schedule, resource);
  const ScheduledAction* action = schedule.action_on(resource);
  const bool is_half_way = guest.nodes.size() > 1 && !guest.failed;
  return {
      .exists = !primitive.empty(),
      .hold = pacemaker::hold_of(primitive),
      .constraint = owner_of_constraint(constraint),
      .place = pacemaker::place_of(guest, status),
      .is_quorate = pacemaker::may_act(cib),
      .is_managed = guest.managed && !guest.blocked,
      .is_busy = is_busy,
      .is_under_way = is_half_way || is_busy || (action != nullptr && !action->is_blocked),
      .has_traces = pacemaker::has_traces(cib, status, guest),
      .is_multiple_active = guest.nodes.size() > 1,
      .is_disabled = guest.disabled,
      .is_restarting = pacemaker::is_restarting(primitive),
      .has_refused = pacemaker::has_refused(primitive),
      .has_unfinished_stop = pacemaker::has_unfinished_stop(cib, resource),
      .is_drained = pacemaker::is_drained(cib, guest, status),
      .is_on_target = guest.nodes == std::vector{target},
      .target_is_member = status.is_member(target),
      .target_takes_guests = status.is_member(target) && status.node(target)->takes_resources()};
}

}  // namespace xvm::agent
