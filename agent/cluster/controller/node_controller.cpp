#include "agent/cluster/controller/node_controller.hpp"

#include "agent/cluster/controller/capacity_view.hpp"
#include "agent/cluster/controller/job_method.hpp"
#include "agent/cluster/controller/reservation_resource.hpp"
#include "agent/cluster/node/marks.hpp"
#include "agent/cluster/ocf/guest_priorities.hpp"
#include "agent/cluster/ocf/new_hold.hpp"
#include "agent/cluster/ocf/own_name.hpp"
#include "agent/cluster/ocf/parameters.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "agent/pacemaker/schedule_cache.hpp"
#include "agent/pacemaker/transient_amounts.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/jobs/guest_request.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

namespace xvm::agent {

using jobs::Work;
using namespace std::chrono_literals;

namespace {

// Of the time that a reading has taken. Every timer of the controller can be that late.
constexpr int rest_per_reading = 8;
constexpr auto longest_rest = 3s;
// While services work, a command's readings only serve its report of the progress.
constexpr int report_per_reading = 50;
constexpr auto longest_report_pause = 10s;

std::string_view reason_of(jobs::Objection objection) {
  switch (objection) {
    case jobs::Objection::no_quorum: return "the cluster has no quorum";
    case jobs::Objection::target_closed:
      return "the target is offline, in standby or being drained";
    case jobs::Objection::unmanaged: return "it is unmanaged or in maintenance";
    case jobs::Objection::other_plan: return "Pacemaker would no longer migrate it to that node";
    case jobs::Objection::contested:
      return "Pacemaker is starting a guest on the target that cannot run beside it";
    case jobs::Objection::unwatched: return "the process that watched it was killed";
    default: return "it was cancelled";
  }
}

}  // namespace

// A node's guests tell its name also while Pacemaker is slow to.
ControllerSetup without_jobs(ControllerSetup setup) {
  const std::vector<KnownGuest> guests = remembered_guests(setup.locations.state_folder);
  setup.self = guests.empty() ? pacemaker::own_name({}, 5'000) : guests.front().node;
  setup.runs_jobs = false;
  return setup;
}

NodeController::NodeController(ControllerSetup setup, FindStorageLosses find_losses)
    : setup_(std::move(setup)),
      cib_(setup_.programs.crm, is_service() ? 3s : 300ms),
      losses_(std::move(find_losses), cib_.interrupter()),
      presence_(setup_.programs.crm) {}

bool NodeController::is_current(const std::string& cib) const {
  if (cib.empty() || !snapshot_->error().empty() || snapshot_->text() != cib) return false;
  return uptime_s() - read_s_ < jobs::waiting_look_s || !depends_on_time(cib);
}

std::string NodeController::read() {
  // First, so that the snapshot shows what those calls have done.
  (void)collect_ended();
  const CommandRun answer = setup_.programs.crm.within(20'000).cib().query();
  is_stuck_ |= !answer.succeeded();
  if (!answer.succeeded()) return "Pacemaker does not answer on this node: " + answer.note;
  if (is_current(answer.output)) return {};
  const auto began = CibWatch::Clock::now();
  auto next =
      std::make_unique<CibSnapshot>(setup_.programs.crm.within(30'000), answer.output, setup_.self);
  is_stuck_ |= !next->error().empty();
  if (!next->error().empty()) return next->error();
  snapshot_ = std::move(next);
  const auto now = CibWatch::Clock::now();
  rested_ = std::min(now + rest_per_reading * (now - began), now + longest_rest);
  next_report_ = std::min(now + report_per_reading * (now - began), now + longest_report_pause);
  read_s_ = uptime_s();
  snapshot_->on_answer = [this] { show_life(); };
  show_life();
  read_failures();
  if (losses_.can_ask()) {
    snapshot_->kills_guest = [this](const jobs::Configuration& goal,
                                    node::Consent consent) -> std::optional<bool> {
      const auto losses = losses_.find(snapshot_->schedule(), snapshot_->schedule_of(goal));
      if (!losses) return std::nullopt;
      const std::string objection = objection_to(*losses, consent);
      if (!objection.empty()) tell_once("the drain waits: " + objection);
      return !objection.empty();
    };
  }
  note_sources(snapshot_->cib().child("configuration"));
  return {};
}

// The scheduler's status has no fail counts. Each further process slows a drain down.
void NodeController::read_failures() {
  const CibSnapshot& s = *snapshot_;
  if (setup_.self.empty() || leave_ || has_pending_action(s)) return;
  bool may_have_failed = s.text().find("fail-count-") != std::string::npos;
  for (const auto& [resource, guest] : s.guests()) {
    const auto r = s.find(resource);
    may_have_failed |= r && s.configuration.resources[*r].role == jobs::TargetRole::started &&
                       may_retry_start(s, *r);
  }
  const CrmClient crm = setup_.programs.crm.within(10'000);
  failures_ = may_have_failed ? crm.status_with_all_fail_counts().value_or(failures_) : CrmStatus{};
}

bool NodeController::ask_sources() {
  const CommandRun answer = setup_.programs.crm.within(20'000).cib().query("configuration");
  pugi::xml_document document;
  if (!answer.succeeded() || !document.load_string(answer.output.c_str())) return false;
  note_sources(document.child("configuration"));
  const Marks marks = marks_in(document.child("configuration"));
  has_marks_ = !marks.holds.empty() || !marks.dependencies.empty() || !marks.refusals.empty() ||
               !marks.restarts.empty();
  return true;
}

bool NodeController::is_concerned() {
  return !jobs_.empty() || supervisor_.is_at_work() || !ask_sources() || has_marks_ || leads_any();
}

CibWatch::End NodeController::await_change(Deadline latest) {
  // A command waits for what this service does once Pacemaker has finished.
  const auto may_serve = [this](const std::string& n) {
    return n == setup_.self || lacks_service(n);
  };
  const bool follows_status = !is_service() || working_.contains(setup_.self) ||
                              std::ranges::any_of(requested_, may_serve) ||
                              std::ranges::any_of(working_, may_serve);
  return cib_.await(follows_status ? CibPart::whole : CibPart::configuration, latest, rested_);
}

void NodeController::await_news(Deadline latest) {
  latest = std::max(latest, rested_);
  if (!has_passed(next_look_)) latest = std::min(latest, next_look_);
  // A service changes the configuration when it has finished.
  if (working_.empty() && (requested_.empty() || stands_in_))
    return (void)cib_.await(CibPart::whole, latest, rested_);
  // The scheduler competes with the migrations for the CPU.
  if (!stands_in_) latest = std::max(latest, next_report_);
  const std::pair before{working_, requested_};
  while (cib_.await(CibPart::configuration, latest) == CibWatch::End::change &&
         CibWatch::Clock::now() < latest && ask_sources() &&
         std::pair{working_, requested_} == before) {
  }
}

void NodeController::note_sources(pugi::xml_node configuration) {
  sources_.clear();
  working_.clear();
  for (const auto& [resource, mark] : pacemaker::jobs_in(configuration)) {
    sources_.insert(mark.source);
    if (jobs::needs_heartbeat(mark.job)) working_.insert(mark.source);
  }
  for (const auto& [node, drain] : pacemaker::drains_in(configuration)) {
    sources_.insert(node);
    if (drain.is_under_way()) working_.insert(node);
  }
  const bool has_jobs = !sources_.empty();
  for (const auto& [resource, node] : pacemaker::health_bans_in(configuration))
    sources_.insert(node);
  requested_.clear();
  for (const auto& [resource, mark] : pacemaker::requests_in(configuration))
    requested_.insert(mark.source);
  sources_.insert(requested_.begin(), requested_.end());
  if (has_jobs) return;
  // A reservation has outlasted its jobs.
  for (const pugi::xml_node one : configuration.child("nodes").children("node")) {
    const std::string name = one.attribute("uname").value();
    if (is_reserved(configuration, name)) sources_.insert(name);
  }
}

bool NodeController::leads_any() const {
  const auto is_at_work = [](const auto& one) { return one.second.is_at_work(); };
  if (!setup_.self.empty() &&
      (health_.is_sick(setup_.self) || std::ranges::any_of(reconnections_, is_at_work)))
    return true;
  return !jobs_.empty() || std::ranges::any_of(sources_, [this](const std::string& node) {
    return node == setup_.self || lacks_service(node);
  });
}

bool NodeController::lacks_service(const std::string& node) const {
  return !presence_.is_published(node) || presence_.of(node) != jobs::Service::running;
}

void NodeController::read_nodes() {
  std::set<std::string> watched = working_;
  // A command stands in for services that were killed, or that are too old to serve its request.
  if (setup_.self.empty() && !(working_.empty() && requested_.empty())) {
    for (jobs::Node n = 0; n < snapshot_->node_count(); ++n) watched.insert(snapshot_->name_of(n));
  }
  presence_.read(watched, uptime_s());
  if (const NodeValues reports = health_attribute(setup_.programs.crm).read(); reports.status)
    health_ = ClusterHealth(reports.all);
}

// Without its heartbeat, other nodes take over the jobs of a service that cannot decide. One that
// is only slow keeps its jobs and its leases.
void NodeController::show_life() {
  if (!is_service() || is_stuck_ || (working_.empty() && requested_.empty())) return;
  if (uptime_s() - published_s_ >= publish_every_s) presence_.publish(published_s_ = uptime_s());
  if (uptime_s() - renewed_s_ < publish_every_s) return;
  renewed_s_ = uptime_s();
  for (const auto& [resource, job] : jobs_) {
    if (job.keeps_lease) lease_of(resource).renew();
  }
}

bool NodeController::exchange_reports() {
  read_nodes();
  if (!presence_.is_published(setup_.self)) presence_.publish(published_s_ = uptime_s());
  show_life();
  NodeValues memory = memory_attribute(setup_.programs.crm).read();
  const bool is_new = memory.status && memory.all != memory_reports_;
  if (is_new) memory_reports_ = std::move(memory.all);
  return (is_new && snapshot_->has_capacity) || leads_any() || !read_storage().troubles.empty();
}

std::set<std::string> NodeController::state_folders() const {
  std::set<std::string> folders{setup_.locations.state_folder};
  for (const auto& [resource, folder] : snapshot_->state_folders()) folders.insert(folder);
  return folders;
}

StorageReport NodeController::read_storage() const {
  StorageReport all;
  for (const std::string& folder : state_folders())
    std::ranges::move(read_storage_report(folder).troubles, std::back_inserter(all.troubles));
  return all;
}

const CibSnapshot& NodeController::snapshot_with_services() {
  // While the service leads jobs, its regular readings will do.
  if (setup_.runs_jobs && (!is_service() || (jobs_.empty() && !sources_.empty()))) read_nodes();
  snapshot_->set_services(presence_);
  snapshot_->set_health(health_);
  if (is_service()) set_memory_reports(*snapshot_, memory_reports_);
  return *snapshot_;
}

void NodeController::read_balance_facts() {
  set_balance_facts(*snapshot_, memory_attribute(setup_.programs.crm).read().all);
}

JobLease NodeController::lease_of(const std::string& resource) {
  return JobLease({jobs_[resource].state_folder, resource});
}

jobs::Host NodeController::observe() {
  const CibSnapshot& s = *snapshot_;
  jobs::Host host{.self = s.node_called(setup_.self),
                  .now_s = uptime_s(),
                  .runs_jobs = setup_.runs_jobs,
                  .has_committed = has_committed_,
                  .memory = memory_,
                  .leave = leave_};
  supervisor_.observe(s, failures_, host);
  for (jobs::Resource r = 0; r < s.resources.size(); ++r) {
    host.ended.jobs.push_back(ended_jobs_[s.id_of(r)]);
    host.ended.guests.push_back(ended_requests_[s.id_of(r)]);
  }
  for (jobs::Node n = 0; n < s.node_count(); ++n)
    host.ended.drains.push_back(ended_drains_[s.name_of(n)]);
  if (host.runs_jobs) observe_jobs(host);
  for (const StorageTrouble& trouble :
       is_service() ? read_storage().troubles : std::vector<StorageTrouble>()) {
    host.must_evacuate |= trouble.awaits_evacuation;
    if (const auto r = s.find(trouble.resource)) host.guests[*r].has_storage_trouble = true;
  }
  return host;
}

void NodeController::observe_jobs(jobs::Host& host) {
  const CibSnapshot& s = *snapshot_;
  host.is_stopping = s.is_draining(host.self) &&
                     s.configuration.nodes[host.self].drain.node_stops() &&
                     pacemaker_stops(setup_.programs);
  host.gives_up_copies =
      host.is_stopping &&
      host_shutdown(setup_.programs).value_or(node::HostShutdown{}).gives_up_copies();
  host.is_measuring = measurement_.valid();
  host.sent_mib_s = sent_mib_s_;
  host.jobs.resize(s.resources.size());
  for (jobs::Resource r = 0; r < s.resources.size(); ++r) {
    const std::string id = s.id_of(r);
    const jobs::Job& job = s.configuration.resources[r].job;
    const auto configured = s.guests().find(id);
    if (!jobs_.contains(id) && !jobs::leads(s, host, job)) continue;
    JobOfGuest& guest = jobs_[id];
    host.jobs[r].memory = guest.memory;
    if (configured == s.guests().end()) continue;
    guest.state_folder =
        pacemaker::take_parameters(configured->second.values).settings.state_folder;
    if (setup_.self.empty()) continue;
    const JobLease lease = lease_of(id);
    // A late abort must not meet the next migration.
    const bool is_aborting = job.migrates() && guest.call.valid();
    // In this order: the claim of a method that has ended is final.
    host.jobs[r] = {lease.kind(), guest.method.valid() || is_aborting || lease.is_working(),
                    lease.copy(setup_.self), guest.memory};
    host.jobs[r].target = lease.record().target;
    host.jobs[r].dirty_mib_s = guest.dirty_mib_s;
    host.jobs[r].awaits_backup = host.jobs[r].is_working && lease.is_waiting();
  }
  for (const auto& [resource, memory] : reconnections_) {
    if (const auto r = s.find(resource)) host.jobs[*r].reconnection = memory;
  }
}

void NodeController::call_libvirt(const std::string& resource, Work work, const std::string& node) {
  JobOfGuest& guest = jobs_[resource];
  if (guest.call.valid()) return;
  Options o;
  o.resource = resource;
  o.state_folder = guest.state_folder;
  guest.call = in_worker(
      [access = setup_.access, o, work, node]() -> std::string {
        if (work == Work::abort) (void)access.abort_migration(o, {}, in_seconds(30));
        const std::string error =
            (work == Work::abort ? access.abort_job : access.destroy)(o, node);
        return error.empty() ? error : fmt::format("cannot {}: {}", to_text(work), error);
      },
      cib_.interrupter());
}

void NodeController::execute(jobs::Resource r, Work work) {
  const CibSnapshot& s = *snapshot_;
  const std::string id = s.id_of(r);
  const jobs::Job& job = s.configuration.resources[r].job;
  std::string error;
  switch (work) {
    case Work::none: return;
    case Work::migrate:
    case Work::settle:
    case Work::shut_down:
      error = lease_of(id).begin(job.migrates() ? s.name_of(job.target) : "");
      if (!error.empty()) break;
      jobs_[id].method = in_worker(
          [order = method_of_job(s, r, work)] {
            const CommandRun run = run_command(order);
            // It logs its own failures.
            return run.end == CommandEnd::exited ? "" : run.note;
          },
          cib_.interrupter());
      return;
    case Work::abort: return call_libvirt(id, work, setup_.self);
    case Work::destroy: return call_libvirt(id, work, s.name_of(job.source));
    case Work::hold:
      error = pacemaker::take_hold(setup_.programs.crm.within(10'000),
                                   {.resource = id, .home = s.name_of(job.target)})
                  .error;
      break;
    case Work::refresh: {
      // Pacemaker replies only after a pending action, which may be waiting for this job.
      const CommandRun run = setup_.programs.crm.within(5'000).refresh(id);
      jobs_[id].memory.has_refreshed = run.succeeded() || run.end == CommandEnd::timed_out;
      error = run.note;
    }
  }
  if (!error.empty()) setup_.tell(fmt::format("{}: cannot {}: {}", id, to_text(work), error));
}

void NodeController::begin_measurement(const jobs::Host& host,
                                       const std::vector<jobs::Resource>& guests) {
  std::vector<RateQuestion> questions;
  for (const jobs::Resource r : guests) {
    const auto configured = snapshot_->guests().find(snapshot_->id_of(r));
    if (configured == snapshot_->guests().end()) continue;
    const auto settings = pacemaker::take_parameters(configured->second.values).settings;
    questions.push_back(
        {configured->first, settings.state_folder, settings.config.uri, host.jobs[r].is_working});
  }
  measurement_ =
      in_worker([measure = setup_.access.measure_rates, questions] { return measure(questions); },
                cib_.interrupter());
}

bool NodeController::collect_measurement() {
  const auto rates = measurement_.valid() ? answer_by(measurement_, {}) : std::nullopt;
  if (!rates) return false;
  sent_mib_s_ = std::max(sent_mib_s_, rates->sent_mib_s);
  for (const auto& [resource, mib_s] : rates->dirty_mib_s) {
    if (jobs_.contains(resource)) jobs_[resource].dirty_mib_s = mib_s;
  }
  return true;
}

bool NodeController::collect_ended() {
  bool has_ended = collect_measurement();
  has_ended |= supervisor_.collect_ended();
  for (auto& [resource, guest] : jobs_) {
    for (std::future<std::string>* task : {&guest.method, &guest.call}) {
      if (!task->valid() || task->wait_for(0s) != std::future_status::ready) continue;
      has_ended = has_ended || task == &guest.method;
      if (const std::string error = answer_by(*task, {}).value_or("out of memory or threads");
          !error.empty())
        tell_once(resource + ": " + error);
    }
  }
  return has_ended;
}

void NodeController::tell_once(const std::string& error) {
  if (std::exchange(last_error_, error) != error) setup_.tell(error);
}

void NodeController::tell_changes(const jobs::Configuration& next) const {
  const CibSnapshot& s = *snapshot_;
  for (jobs::Resource r = 0; r < s.resources.size(); ++r) {
    const jobs::Job& before = s.configuration.resources[r].job;
    const jobs::Job& now = next.resources[r].job;
    const jobs::GuestRequest& request = s.configuration.resources[r].request;
    if (request.consent.reboot && next.resources[r].request.goal == jobs::RequestGoal::settle)
      setup_.tell(s.id_of(r) + ": it cannot migrate; rebooting it, as --allow-reboot permits");
    if (now.state == before.state) continue;
    if (before.id != 0 && before.id <= ended_jobs_.at(s.id_of(r)) && !now.exists()) {
      setup_.tell(
          fmt::format("{}: removing job {}, which had ended before the configuration was restored",
                      s.id_of(r), before.id));
      continue;
    }
    setup_.tell(fmt::format("{}: job {}: {}{}", s.id_of(r),
                            to_text((now.exists() ? now : before).goal), to_text(now.state),
                            now.may_have_arrived() ? ", target " + s.name_of(now.target) : ""));
  }
}

void NodeController::execute_jobs(const jobs::Host& host, const jobs::Decision& decision) {
  const CibSnapshot& s = *snapshot_;
  if (!decision.measures.empty()) begin_measurement(host, decision.measures);
  reconnections_.clear();
  for (jobs::Resource r = 0; r < host.jobs.size(); ++r) {
    if (host.jobs[r].reconnection != jobs::ReconnectionMemory{})
      reconnections_[s.id_of(r)] = host.jobs[r].reconnection;
  }
  for (auto& [resource, guest] : jobs_) {
    const auto r = s.find(resource);
    if (!r && guest.method.valid() && lease_of(resource).kind() == jobs::Lease::migration)
      call_libvirt(resource, Work::abort, setup_.self);
    if (!r) continue;
    if (decision.steps[*r].work == Work::abort && !guest.memory.has_aborted)
      tell_once(fmt::format("{}: aborting its migration: {}", resource,
                            host.gives_up_copies ? "the rest of the time is for its shutdown"
                                                 : reason_of(decision.steps[*r].objection)));
    guest.memory = host.jobs[*r].memory;
    execute(*r, decision.steps[*r].work);
    if (setup_.self.empty() || guest.state_folder.empty()) continue;
    if (decision.steps[*r].aborts_backup) lease_of(resource).allow_abort();
    guest.keeps_lease = decision.steps[*r].keeps_lease;
    guest.keeps_lease ? lease_of(resource).renew() : lease_of(resource).end();
  }
  std::erase_if(jobs_, [&](const auto& entry) {
    const auto r = s.find(entry.first);
    const bool has_job =
        r && (host.jobs[*r].is_working || jobs::leads(s, host, s.configuration.resources[*r].job));
    return !has_job && !entry.second.method.valid();
  });
  renewed_s_ = uptime_s();
}

void NodeController::execute_for_node(const jobs::Decision& decision) {
  pacemaker::GuestPriorities priorities;
  for (jobs::Resource r = 0; r < snapshot_->resources.size(); ++r) {
    if (const long priority = snapshot_->resources[r].priority; priority != 0)
      priorities[snapshot_->id_of(r)] = priority;
  }
  pacemaker::note_priorities(setup_.locations.state_folder, priorities);
  for (const std::string& folder : state_folders())
    evacuation_locks_[folder].tell(folder, decision.has_evacuated);
  if (decision.capacity == jobs::CapacityNews::harmful)
    tell_once("the capacity is not updated, because Pacemaker would reboot or stop a guest for it");
  if (decision.capacity == jobs::CapacityNews::half_removed) {
    tell_once(
        "switching capacity off, because the cluster property xvm-memory-overcommit was removed; "
        "xvm capacity on undoes that");
  }
  if (copying_amounts_.valid()) (void)answer_by(copying_amounts_, {});
  if (decision.copied_amounts.attributes.empty() || copying_amounts_.valid()) return;
  copying_amounts_ =
      in_background([crm = setup_.programs.crm.within(30'000), edits = decision.copied_amounts] {
        return pacemaker::write_transient_amounts(crm, edits);
      });
}

bool NodeController::commit(const jobs::Configuration& next) {
  const CibSnapshot& s = *snapshot_;
  if (next == s.configuration) return false;
  const std::string error =
      change_cib(setup_.programs.crm.within(30'000), [&] { return s.change_to(next); });
  // Mostly somebody else was quicker.
  if (is_service()) error.empty() ? tell_changes(next) : tell_once(error);
  if (!error.empty()) return false;
  if (next.holds.empty()) return true;
  for (const auto& [resource, why] : s.explain_reboots()) {
    pacemaker::record_not_held(setup_.locations.state_folder, resource,
                               s.schedule().status.active_on(resource).front(), why);
  }
  return true;
}

bool NodeController::look() {
  next_look_ = in_seconds(jobs::alert_look_s);
  const bool is_command = setup_.self.empty() && !leave_;
  if (is_command && sources_.empty() && !supervisor_.is_at_work()) return false;
  const CibSnapshot& s = snapshot_with_services();
  stands_in_ = is_command && needs_stand_in(s);
  if (is_command && !stands_in_) return false;
  jobs::Host host = observe();
  const jobs::Decision decision = decide(s, host);
  is_stuck_ = !s.error().empty();
  if (is_stuck_) {
    tell_once("cannot plan the jobs: " + s.error());
    return false;
  }
  memory_ = host.memory;
  leave_ = host.leave;
  for (jobs::Resource r = 0; r < s.resources.size(); ++r) {
    ended_jobs_[s.id_of(r)] = host.ended.jobs[r];
    ended_requests_[s.id_of(r)] = host.ended.guests[r];
  }
  for (jobs::Node n = 0; n < s.node_count(); ++n)
    ended_drains_[s.name_of(n)] = host.ended.drains[n];
  supervisor_.execute(s, host, decision);
  if (host.runs_jobs) execute_jobs(host, decision);
  if (is_service()) execute_for_node(decision);
  has_reviewed_ = std::ranges::any_of(decision.guests, [](const jobs::GuestStep& step) {
    return step.end != jobs::ReviewEnd::none && !is_trouble(step.end);
  });
  delay_.clear();
  if (decision.delays_leave) {
    const std::string id = s.id_of(*decision.delays_leave);
    const std::string& trouble = supervisor_[id].trouble;
    const bool is_incoming = host.guests[*decision.delays_leave].memory.senders != 0;
    delay_ = id + (is_incoming ? " is still migrating to this node" : " may still be held") +
             (trouble.empty() ? "" : ": " + trouble);
  }
  next_look_ = in_seconds(decision.look_s);
  if (decision.wake_s != 0) next_look_ = std::min(next_look_, at_uptime(decision.wake_s));
  if (decision.wake_s != host.now_s) next_look_ = std::max(next_look_, rested_);
  has_committed_ = commit(decision.next);
  return has_committed_;
}

}  // namespace xvm::agent
