#include "agent/cluster/controller/cib_snapshot.hpp"

#include "agent/cluster/controller/guard_resource.hpp"
#include "agent/cluster/controller/job_constraints.hpp"
#include "agent/cluster/controller/reservation_resource.hpp"
#include "agent/cluster/ocf/other_agents.hpp"
#include "agent/cluster/ocf/parameters.hpp"
#include "agent/guest/history/request.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/dependencies.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "agent/pacemaker/migration_targets.hpp"
#include "agent/pacemaker/move_constraint.hpp"
#include "agent/pacemaker/next_transition.hpp"
#include "agent/pacemaker/placement_edits.hpp"
#include "agent/pacemaker/probe_history.hpp"
#include "agent/pacemaker/refusal_mark.hpp"
#include "agent/pacemaker/resource_history.hpp"
#include "agent/pacemaker/restart_mark.hpp"
#include "agent/pacemaker/rules.hpp"
#include "agent/system/files/ascii_json.hpp"
#include "model/node/left_behind.hpp"
#include "model/text/json_parse.hpp"

#include <algorithm>
#include <cstdlib>

namespace xvm::agent {
namespace {

using jobs::ResourceKind;
using jobs::TargetRole;

constexpr const char* drained_from = "xvm-drained-from";
constexpr const char* stopped_on = "xvm-stopped-on";

// Only Pacemaker evaluates rules, and knows the values of cibsecret.
bool has_plain_parameters(const pacemaker::CibValues& values, pugi::xml_node primitive) {
  for (pugi::xml_node owner = primitive; owner.attribute("id"); owner = owner.parent()) {
    if (std::ranges::any_of(values.parameter_sets(owner), &pacemaker::AttributeSet::has_rule))
      return false;
  }
  const std::map<std::string, std::string> all = values.parameters();
  return std::ranges::none_of(all, [](const auto& one) { return one.second == "lrm://"; });
}

// A job or drain keeps its requester, also if a repeated command gives it a new id. A new one gets
// that of this process, or else the one that it follows from.
template <class Work>
std::string request_text(Work next, const Work& before, const std::string& stored,
                         const std::string& cause = {}) {
  const jobs::RequestId id = std::exchange(next.id, before.id);
  if (id == before.id) return stored;
  std::optional<Request> request = json::parse<Request>(stored);
  if (!request || request->id != before.id || next != before)
    request = own_request() ? own_request() : json::parse<Request>(cause);
  if (id == 0 || !request) return {};
  request->id = id;
  return in_ascii(json::dump(*request));
}

}  // namespace

CibSnapshot::CibSnapshot(CrmClient crm, const std::string& text, const std::string& self)
    : crm_(std::move(crm)), schedule_(crm_.schedule(text)) {
  error_ = pacemaker::load_cib(document_, text) ? schedule_.trouble
                                                : "cannot parse the output of cibadmin";
  if (!error_.empty()) return;
  const pugi::xml_node all = cib().child("configuration");
  Dependencies found = read_dependencies(all);
  version =
      (cib().attribute("admin_epoch").as_ullong() << 32U) + cib().attribute("epoch").as_ullong();
  primitives_ = std::move(found.primitives);
  dependencies = std::move(found.all);
  guests_ = configured_guests(all);
  state_folders_ = state_folders_of(guests_);
  read_nodes(self);
  for (const pugi::xml_node one : primitives_) read_resource(one);
  for (const auto& [id, name] : pacemaker::health_bans_in(all)) {
    if (const auto r = find(id))
      configuration.resources[*r].health_bans |= jobs::only(node_called(name));
  }
  for (const pugi::xpath_node& ban :
       all.select_nodes("constraints/*[starts-with(@id, 'cli-ban-')]")) {
    if (const auto r = find(ban.node().attribute("rsc").value()))
      resources[*r].banned_from |= jobs::only(node_called(ban.node().attribute("node").value()));
  }
  for (const placement::Rule& rule : pacemaker::read_rules(all)) {
    if (rule.is_mandatory || !rule.is_own_colocation()) continue;
    for (const std::string& id : {rule.resource, rule.partner}) {
      if (const auto r = find(id)) resources[*r].has_optional_rule = guests_.contains(id);
    }
  }
  read_status();
  const jobs::Nodes guarded = guarded_nodes(*this);
  for (jobs::Node n = 0; n < node_count(); ++n)
    configuration.nodes[n].is_guarded = jobs::has(guarded, n);
  plan = plan_of(schedule_);
  forecast = [this](const jobs::Configuration& next) { return plan_of(schedule_of(next)); };
  try_forecast = [this](const jobs::Configuration& next) { return try_plan(next); };
  hold_graph = [this](jobs::Node leaving) { return read_holds(leaving); };
  migration_targets = [this](jobs::Resource r) { return targets_once_released(r); };
  has_dependency_holds = std::ranges::any_of(resources, [](const jobs::ResourceState& r) {
    return r.hold == node::Hold::dependency || r.has_dependencies;
  });
  // Without a DC, the status may be from before a node was lost.
  is_quorate = pacemaker::may_act(cib()) && std::ranges::any_of(nodes, &jobs::NodeState::is_member);
  schedule_.status.is_quorate = is_quorate;  // crm_simulate does not print it
  has_shutdown_lock = pacemaker::is_true(pacemaker::cluster_option(all, "shutdown-lock"));
  has_capacity = !pacemaker::cluster_option(all, placement::overcommit_option).empty();
  const long limit =
      std::strtol(pacemaker::cluster_option(all, "migration-limit").c_str(), nullptr, 10);
  if (limit > 0) migration_limit = static_cast<unsigned>(std::min(limit, 64L));
}

void CibSnapshot::read_nodes(const std::string& self) {
  std::map<std::string, jobs::Drain> drains = pacemaker::drains_in(cib().child("configuration"));
  std::vector<CrmNode> all = schedule_.status.nodes;
  std::stable_partition(all.begin(), all.end(),
                        [](const CrmNode& n) { return n.can_be_hypervisor; });
  const auto own = std::ranges::find(all, self, &CrmNode::name);
  if (own != all.end() && own - all.begin() >= jobs::most_nodes)
    std::swap(*own, all[jobs::most_nodes - 1]);
  for (const CrmNode& n : all) {
    if (nodes.size() == jobs::most_nodes) return;
    node_names_.push_back(n.name);
    const bool is_in_standby = pacemaker::has_standby(cib(), n.name);
    configuration.nodes.push_back(
        {drains[n.name], is_in_standby, is_reserved(cib().child("configuration"), n.name)});
    nodes.push_back(
        {n.is_member(), n.shutdown, n.maintenance, jobs::Service::absent,
         n.is_member() ? planned_reservation(schedule_, n.name) : jobs::Reservation::none,
         n.standby && !is_in_standby, n.unclean.value_or(false),
         n.online == true && !n.is_member()});
  }
}

void CibSnapshot::read_resource(pugi::xml_node primitive) {
  const std::string id = primitive.attribute("id").value();
  positions_.emplace(id, resources.size());
  pacemaker::JobMark mark = pacemaker::job_of(primitive);
  mark.job.source = node_called(mark.source);
  mark.job.target = node_called(mark.target);
  pacemaker::RequestMark asked = pacemaker::request_of(primitive);
  asked.request.source = node_called(asked.source);
  asked.request.target = node_called(asked.target);
  const pugi::xml_node location = move_constraint_of(cib(), id);
  const auto meta = [&](const char* name) { return pacemaker::own_meta(primitive, name); };
  const bool is_restarting = pacemaker::is_restarting(primitive);
  configuration.resources.push_back(
      {.job = mark.job,
       .role = is_restarting ? TargetRole::restarting : TargetRole::started,
       .constraint = owner_of_constraint(location),
       .preferred = node_called(location.attribute("node").value()),
       .is_disabled_itself = !is_restarting && meta("target-role") == "Stopped",
       .is_in_maintenance = pacemaker::is_true(meta("maintenance")),
       .is_unmanaged = pacemaker::hold_of(primitive) == node::Hold::foreign,
       .drained_from = node_called(meta(drained_from)),
       .was_stopped_with_all = !meta(stopped_on).empty(),
       .stopped_on = node_called(meta(stopped_on)),
       .request = asked.request});
  const bool is_cloned =
      primitive.select_node("ancestor::clone | ancestor::master | ancestor::bundle");
  jobs::ResourceState& state = resources.emplace_back(
      jobs::ResourceState{.kind = is_cloned ? ResourceKind::clone : ResourceKind::primitive,
                          .hold = pacemaker::hold_of(primitive),
                          .takes_jobs = false,
                          .has_refused = pacemaker::has_refused(primitive)});
  state.has_dependencies =
      is_ours(state.hold) && node::has_dependencies(dependencies, resources.size() - 1);
  if (is_cloned || !guests_.contains(id)) return;
  const pacemaker::CibValues values(cib().child("configuration"), primitive);
  const Config config = pacemaker::take_parameters(guests_[id].values).settings.config;
  state.kind = ResourceKind::guest;
  state.priority = pacemaker::parse_score(values.meta("priority"));
  // The resources inside a guest node depend on it without any constraint.
  state.takes_jobs = is_qemu(config.uri.empty() ? default_uri() : config.uri) &&
                     has_plain_parameters(values, primitive) &&
                     values.meta("remote-node").empty() &&
                     schedule_.status.nodes.size() <= jobs::most_nodes;
  state.can_migrate =
      pacemaker::is_true(values.meta("allow-migrate")) && config.failover != FailoverType::normal;
  state.allows_unhealthy_nodes = pacemaker::is_true(values.meta("xvm-ignore-faults")) ||
                                 pacemaker::is_true(values.meta("allow-unhealthy-nodes"));
  state.stays_on_failure = node::stays_on_failure(config.failover, config.on_migrate_fail);
}

void CibSnapshot::read_status() {
  for (const CrmResource& seen : schedule_.status.resources) {
    const auto r = find(seen.id);
    if (!r) continue;
    jobs::ResourceState& state = resources[*r];
    if (state.kind == ResourceKind::primitive && pacemaker::runs_guests(seen.agent))
      state.kind = ResourceKind::foreign_guest;
    for (const std::string& name : seen.nodes) state.nodes |= jobs::only(node_called(name));
    state.is_managed &= seen.managed && !seen.blocked;
    state.is_failed |= seen.failed;
    state.is_pending |= seen.is_pending();
    state.is_stopping |= seen.role == "Stopping";
    TargetRole& role = configuration.resources[*r].role;
    if (seen.disabled && role == TargetRole::started) role = TargetRole::stopped;
    const node::GuestFacts facts = pacemaker::facts_of(seen, schedule_.status, cib());
    state.place = std::min(state.place, facts.place());
    state.is_drained |= facts.is_drained();
    state.is_blocked |= seen.blocked;
    state.awaits_recovery |= schedule_.status.awaits_recovery(seen);
    const ScheduledAction* action = schedule_.action_on(seen.id);
    state.has_action |=
        action != nullptr && !action->is_blocked && !(action->migrates() && schedule_.is_futile);
    // Each of these searches the whole status.
    state.has_traces |=
        state.hold != node::Hold::none && pacemaker::has_traces(cib(), schedule_.status, seen);
    state.has_unfinished_stop |=
        state.has_refused && pacemaker::has_unfinished_stop(cib(), seen.id);
  }
  for (const std::string& id : resources_without_ticket(cib())) {
    if (const auto r = find(id)) resources[*r].lacks_ticket = true;
  }
  for (const std::string& id : pacemaker::migrating_resources(cib(), schedule_.status)) {
    if (const auto r = find(id)) resources[*r].is_migrating = true;
  }
  for (const pacemaker::RecordedMigration& m : pacemaker::unconfirmed_migrations(cib())) {
    const auto r = find(m.resource);
    if (!r || !jobs::has(resources[*r].nodes, node_called(m.target))) continue;
    resources[*r].unconfirmed |= jobs::only(node_called(m.target));
    resources[*r].senders |= jobs::only(node_called(m.source));
  }
  for (const std::string& id : schedule_.probed) {
    if (const auto r = find(id)) resources[*r].is_unprobed = resources[*r].is_busy = true;
  }
  for (const auto& [id, operation, target] : pacemaker::pending_actions(cib(), schedule_.status)) {
    const jobs::Node reserved =
        is_reservation(id) ? node_called(id.substr(reservation_prefix.size())) : jobs::no_node;
    if (reserved != jobs::no_node && operation == "stop")
      nodes[reserved].reservation = jobs::Reservation::stopping;
    const auto r = find(id);
    if (!r) continue;
    resources[*r].is_busy = true;
    if (operation == "monitor") resources[*r].is_unprobed = true;
    if (operation == "migrate_to") resources[*r].sent_to = node_called(target);
    if (operation == "stop") resources[*r].is_stopping = resources[*r].is_pending = true;
  }
}

jobs::Plan CibSnapshot::plan_of(const Schedule& schedule) const {
  jobs::Plan effects(resources.size());
  for (const ScheduledAction& a : schedule.actions) {
    const auto r = find(a.subject);
    if (r && a.is_blocked && a.action == "start") effects[*r].cannot_start = true;
    if (!r || !a.is_of_resource || a.is_blocked || a.action.starts_with("reload")) continue;
    effects[*r].stops_on |= jobs::only(node_called(a.from));
    effects[*r].starts_on |= jobs::only(node_called(a.to));
    effects[*r].is_live = a.migrates();
  }
  return mark_stalled(std::move(effects));
}

const Schedule* CibSnapshot::known_forecast(const jobs::Configuration& next) const {
  if (next == configuration) return &schedule_;
  for (const auto& [asked, answer] : forecasts_) {
    if (asked == next) return &answer;
  }
  return nullptr;
}

Schedule CibSnapshot::ask_scheduler(const jobs::Configuration& next) const {
  pugi::xml_document copy;
  write(copy.append_copy(cib()), next);
  Schedule answer = with_next_transition(crm_, copy.first_child().child("configuration"),
                                         crm_.schedule(pacemaker::to_raw_xml(copy)));
  if (answer.trouble.empty()) on_answer();
  return answer;
}

const Schedule& CibSnapshot::schedule_of(const jobs::Configuration& next) const {
  if (const Schedule* known = known_forecast(next)) return *known;
  Schedule answer = error_.empty() ? ask_scheduler(next) : Schedule{};
  if (error_.empty()) error_ = answer.trouble;
  return forecasts_.emplace_back(next, std::move(answer)).second;
}

std::optional<jobs::Plan> CibSnapshot::try_plan(const jobs::Configuration& next) const {
  if (const Schedule* known = known_forecast(next)) return plan_of(*known);
  Schedule answer = ask_scheduler(next);
  if (!answer.trouble.empty()) return std::nullopt;
  return plan_of(forecasts_.emplace_back(next, std::move(answer)).second);
}

// Its positions are those of the snapshot: both go by read_dependencies().
std::optional<jobs::HoldGraph> CibSnapshot::read_holds(jobs::Node leaving) const {
  if (!holds_) {
    auto holds = std::make_unique<pacemaker::HoldGraph>(cib(), schedule_, name_of(leaving));
    if (!holds->forecast_release(crm_).empty()) return std::nullopt;
    if (nodes_left_behind(holds->graph()) != 0 && !holds->forecast_hold(crm_).empty())
      return std::nullopt;
    holds_ = std::move(holds);
    on_answer();
  }
  const node::DependencyGraph graph = holds_->graph();
  return jobs::HoldGraph{
      {graph.resources.begin(), graph.resources.end()}, dependencies, graph.standby_members};
}

std::map<std::string, std::string> CibSnapshot::explain_reboots() const {
  return holds_ ? holds_->explain_reboots() : std::map<std::string, std::string>{};
}

jobs::Nodes CibSnapshot::targets_once_released(jobs::Resource r) const {
  pugi::xml_document document;
  const pugi::xml_node copy = document.append_copy(cib());
  pacemaker::lift_hold_in_place(pacemaker::find_primitive(copy, id_of(r)));
  const Schedule released = crm_.schedule(pacemaker::to_raw_xml(copy), ScheduleDetail::scores);
  jobs::Nodes targets = 0;
  for (const std::string& name : pacemaker::migration_targets(crm_, copy, released, id_of(r)))
    targets |= jobs::only(node_called(name));
  on_answer();
  return targets;
}

std::optional<jobs::Resource> CibSnapshot::find(const std::string& instance) const {
  const auto found = positions_.find(instance.substr(0, instance.find(':')));
  return found == positions_.end() ? std::nullopt : std::optional(found->second);
}

jobs::Node CibSnapshot::node_called(const std::string& name) const {
  const auto found = std::ranges::find(node_names_, name);
  return found == node_names_.end() ? jobs::no_node
                                    : static_cast<jobs::Node>(found - node_names_.begin());
}

std::string CibSnapshot::name_of(jobs::Node n) const {
  return n < nodes.size() ? node_names_[n] : "";
}

void CibSnapshot::set_services(const ServicePresence& presence) {
  for (std::size_t n = 0; n < nodes.size(); ++n) nodes[n].service = presence.of(node_names_[n]);
}

void CibSnapshot::set_health(ClusterHealth health) {
  health_ = std::move(health);
  for (jobs::Resource r = 0; r < resources.size(); ++r) {
    if (resources[r].kind != ResourceKind::guest) continue;
    resources[r].faults.clear();
    for (const std::string& name : node_names_)
      resources[r].faults.push_back(health_.fault_set(name, id_of(r)));
  }
}

std::string CibSnapshot::faults_of(jobs::Resource guest, jobs::Node n) const {
  std::string text;
  for (const ReportedFault& one : health_.faults_of(name_of(n), id_of(guest)))
    text += (text.empty() ? "" : "; ") + one.text;
  if (has_service(n)) return text;
  return text + ". That is its last report; systemctl start ha-xvm there gets a new one";
}

void CibSnapshot::write_resource(pugi::xml_node copy, jobs::Resource r,
                                 const jobs::ResourceSettings& next) const {
  const jobs::ResourceSettings& before = configuration.resources[r];
  if (next == before) return;
  const std::string id = id_of(r);
  const pugi::xml_node element = pacemaker::find_primitive(copy, id);
  const std::string requester = pacemaker::request_of(element).requester;
  // A reboot by consent is still that person's request.
  const std::string cause =
      before.request.consent.reboot && next.request != before.request ? requester : "";
  pacemaker::set_job(
      element, {next.job, name_of(next.job.source), name_of(next.job.target),
                request_text(next.job, before.job, pacemaker::job_of(element).request, cause)});
  pacemaker::set_request(element,
                         {next.request, name_of(next.request.source), name_of(next.request.target),
                          request_text(next.request, before.request, requester, cause)});
  const auto set = [&](const char* name, const std::string& value) {
    pacemaker::set_meta(element, name, value);
  };
  if (next.role != before.role) {
    pacemaker::target_role_of(element).unmark_in_place();
    if (before.role == TargetRole::stopped) set("target-role", "Started");
    if (next.role == TargetRole::restarting)
      pacemaker::target_role_of(element).mark_in_place("restart");
  }
  if (next.is_disabled_itself && !before.is_disabled_itself) set("target-role", "Stopped");
  if (next.is_in_maintenance != before.is_in_maintenance)
    set("maintenance", next.is_in_maintenance ? "true" : "");
  if (before.is_unmanaged && !next.is_unmanaged) set("is-managed", "");
  set(drained_from, name_of(next.drained_from));
  const bool ran_nowhere = next.was_stopped_with_all && next.stopped_on == jobs::no_node;
  set(stopped_on, ran_nowhere ? "(none)" : name_of(next.stopped_on));
  if (next.released_on != jobs::no_node) {
    if (resources[r].is_failed || node_of(r) != next.released_on)
      pacemaker::erase_failures(copy, id, name_of(next.released_on));
    pacemaker::lift_hold_in_place(element);
  }
  if (next.retried_on != jobs::no_node)
    pacemaker::erase_history(copy, id, name_of(next.retried_on));
  if (const pugi::xml_node old = move_constraint_of(copy, id);
      next.constraint != before.constraint) {
    if (next.constraint == node::Constraint::foreign) return keep_move_constraint_in_place(old);
    old.parent().remove_child(old);
  }
  if (next.has_new_move(before))
    add_move_constraint_in_place(copy, id, name_of(next.preferred), next.lifts_ban());
  if (next.constraint == node::Constraint::temporary)
    add_pin_in_place(copy, id, name_of(next.preferred));
}

void CibSnapshot::write(pugi::xml_node copy, const jobs::Configuration& next) const {
  for (jobs::Resource r = 0; r < resources.size(); ++r) write_resource(copy, r, next.resources[r]);
  if (holds_ && !next.holds.empty()) holds_->forget_instances_left_behind(copy);
  for (const auto& [r, hold] : next.holds)
    pacemaker::set_hold_in_place(pacemaker::find_primitive(copy, id_of(r)), hold);
  for (std::size_t n = 0; n < nodes.size(); ++n) {
    const std::string& name = node_names_[n];
    const jobs::NodeSettings& before = configuration.nodes[n];
    if (next.nodes[n].drain != before.drain)
      (void)pacemaker::set_drain(
          copy, name, next.nodes[n].drain,
          request_text(next.nodes[n].drain, before.drain,
                       pacemaker::request_of_drain(cib().child("configuration"), name)));
    if (next.nodes[n].is_in_standby != before.is_in_standby)
      (void)pacemaker::set_standby(copy, name, next.nodes[n].is_in_standby);
    write_reservation(copy, *this, next, static_cast<jobs::Node>(n));
  }
  write_guard(copy, *this, next);
  pacemaker::write_edits(copy.child("configuration"), next.edits);
  write_job_constraints(copy, *this, next);
}

NextCib CibSnapshot::change_to(const jobs::Configuration& next) const {
  if (next == configuration) return {};
  if (!next.holds.empty()) {
    // A parameter may have been changed since the refresh, to cure the migration.
    pacemaker::prepare_end_of_hold(crm_.within(10'000));
    if (std::string error = pacemaker::check_members(crm_.within(10'000), cib()); !error.empty())
      return {.waits_for = std::move(error)};
  }
  pugi::xml_document copy;
  copy.reset(document_);
  write(copy.child("cib"), next);
  if (pacemaker::to_raw_xml(pacemaker::configuration_of(copy)) ==
      pacemaker::to_raw_xml(pacemaker::configuration_of(document_)))
    return {};
  return {.configuration = pacemaker::next_epoch(copy), .present = text()};
}

}  // namespace xvm::agent
