#include "agent/service/guest_status.hpp"

#include "agent/crm/cib_values.hpp"
#include "agent/crm/dependencies.hpp"
#include "agent/crm/guest_hold.hpp"
#include "agent/crm/move_constraint.hpp"
#include "agent/crm/refusal_mark.hpp"
#include "agent/crm/resource_history.hpp"
#include "agent/crm/restart_mark.hpp"
#include "agent/pacemaker/configured_guests.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

bool others_wait(const CrmResource& guest, const CrmStatus& status, const Marks& marks) {
  return std::ranges::any_of(status.nodes, [](const CrmNode& n) { return n.unclean == true; }) ||
         std::ranges::any_of(status.resources, [&](const CrmResource& other) {
           return (&other != &guest &&
                   (status.awaits_recovery(other) || marks.job_of(other.id).is_overdue)) ||
                  (marks.without_ticket.contains(other.id) && other.managed &&
                   !other.nodes.empty());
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

bool Marks::has_drain_under_way() const {
  return std::ranges::any_of(drains, [](const auto& drain) { return drain.second.is_under_way(); });
}

jobs::Job Marks::job_of(const std::string& resource) const {
  const auto found = job_marks.find(resource);
  return found == job_marks.end() ? jobs::Job{} : found->second.job;
}

std::optional<Marks> read_marks(const CrmClient& crm) {
  const CrmClient quick = crm.within(std::min(crm.bound_ms, 10'000U));
  const CommandRun read = quick.cib().query("configuration");
  pugi::xml_document cib;
  if (!read.succeeded() || !cib.load_string(read.output.c_str()) || !cib.child("configuration"))
    return std::nullopt;
  Marks marks = marks_in(cib.child("configuration"));
  // The status is large, and few clusters have tickets.
  if (!cib.child("configuration").child("constraints").child("rsc_ticket")) return marks;
  const CommandRun whole = quick.cib().query();
  if (!whole.succeeded() || !cib.load_string(whole.output.c_str())) return std::nullopt;
  marks.without_ticket = resources_without_ticket(cib.child("cib"));
  return marks;
}

Marks marks_in(pugi::xml_node configuration) {
  Marks marks{
      .job_marks = pacemaker::jobs_in(configuration),
      .drains = pacemaker::drains_in(configuration),
      .ignores_quorum = pacemaker::cluster_option(configuration, "no-quorum-policy") == "ignore"};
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
  // Given back by `xvm release`.
  if (seen == nullptr || seen->agent.ends_with(":VirtualDomain")) return std::nullopt;
  node::GuestFacts g = pacemaker::facts_of(*seen, status, {}, guest.node);
  if (marks.holds.contains(guest.resource)) g.hold = marks.holds.at(guest.resource);
  if (marks.constraints.contains(guest.resource)) g.constraint = node::Constraint::ours;
  g.lacks_ticket = marks.without_ticket.contains(guest.resource);
  g.is_restarting = marks.restarts.contains(guest.resource);
  g.has_refused = marks.refusals.contains(guest.resource);
  g.has_dependencies = marks.with_dependencies.contains(guest.resource);
  const std::set<std::string> nodes(seen->nodes.begin(), seen->nodes.end());
  return node::guest_view(
      g, {.self = jobs::only(0),
          .placement = std::hash<std::string>{}(fmt::format("{}", fmt::join(nodes, " "))),
          .member_count = status.member_count(),
          .is_pending = seen->is_pending(),
          .has_failed_here = status.has_failed(guest.resource, guest.node),
          .is_banned_here = status.is_banned(guest.resource, guest.node),
          .others_wait = guest.history.is_sending && others_wait(*seen, status, marks),
          .job = marks.job_of(guest.resource),
          .local = guest.history});
}

node::ResourceStatus resource_status(pugi::xml_node cib, const Schedule& schedule,
                                     const std::string& resource, std::string target) {
  const CrmStatus& status = schedule.status;
  const CrmResource* found = status.resource(resource);
  const CrmResource guest = found != nullptr ? *found : CrmResource{};
  const pugi::xml_node primitive = pacemaker::find_primitive(cib, resource);
  const pugi::xml_node constraint = move_constraint_of(cib, resource);
  if (target.empty()) target = constraint.attribute("node").value();
  node::GuestFacts g = pacemaker::facts_of(guest, status, cib, target);
  g.hold = pacemaker::hold_of(primitive);
  g.constraint = owner_of_constraint(constraint);
  g.lacks_ticket = resources_without_ticket(cib).contains(resource);
  g.is_restarting = pacemaker::is_restarting(primitive);
  g.has_refused = pacemaker::has_refused(primitive);
  g.has_dependencies =
      is_ours(g.hold) && read_dependencies(cib.child("configuration")).involve(resource);
  const ScheduledAction* action = schedule.action_on(resource);
  return node::resource_status(
      g, {.target = target.empty() ? 0 : jobs::only(0),
          .exists = !primitive.empty(),
          .is_quorate = pacemaker::may_act(cib),
          .is_busy = pacemaker::is_busy(cib, schedule, resource),
          .has_action = action != nullptr && !action->is_blocked,
          .is_stalled = action != nullptr && action->migrates() && schedule.is_futile,
          .has_traces = pacemaker::has_traces(cib, status, guest),
          .has_unfinished_stop = pacemaker::has_unfinished_stop(cib, resource)});
}

}  // namespace xvm::agent
