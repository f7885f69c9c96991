#include "agent/jobs/job_runner.hpp"

#include "agent/crm/job_mark.hpp"
#include "agent/jobs/job_method.hpp"
#include "agent/jobs/reservation_resource.hpp"
#include "agent/pacemaker/new_hold.hpp"
#include "agent/pacemaker/own_name.hpp"
#include "agent/pacemaker/parameters.hpp"
#include "agent/process/background_call.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <thread>

namespace xvm::agent {

using jobs::Work;
using namespace std::chrono_literals;

namespace {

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

JobRunner::JobRunner(HostPrograms programs, GuestAccess access, Tell tell,
                     FindStorageLosses find_losses)
    : programs_(std::move(programs)),
      access_(std::move(access)),
      tell_(std::move(tell)),
      find_losses_(std::move(find_losses)),
      presence_(programs_.crm) {}

std::string JobRunner::read() {
  // The scheduler is costly, and most changes of the CIB are no concern of this node's.
  if (!self_.empty() && guests_.empty() && ask_sources() && !leads_any()) return {};
  const CommandRun answer = programs_.crm.within(20'000).cib().query();
  if (!answer.succeeded()) return "Pacemaker does not answer on this node: " + answer.note;
  if (!answer.output.empty() && snapshot_->error().empty() && snapshot_->text() == answer.output)
    return {};
  auto next = std::make_unique<CibSnapshot>(programs_.crm.within(30'000), answer.output);
  if (!next->error().empty()) return next->error();
  snapshot_ = std::move(next);
  if (find_losses_) {
    snapshot_->kills_guest = [this](const jobs::Configuration& goal, node::Consent consent) {
      const std::string objection =
          objection_to(find_losses_(snapshot_->schedule(), snapshot_->schedule_of(goal)), consent);
      if (!objection.empty()) tell_once("the drain waits: " + objection);
      return !objection.empty();
    };
  }
  note_sources(snapshot_->cib().child("configuration"));
  return {};
}

bool JobRunner::ask_sources() {
  const CommandRun answer = programs_.crm.within(20'000).cib().query("configuration");
  pugi::xml_document document;
  if (!answer.succeeded() || !document.load_string(answer.output.c_str())) return false;
  note_sources(document.child("configuration"));
  return true;
}

void JobRunner::await_news(Deadline latest) {
  if (working_.empty()) return (void)cib_.await(CibPart::whole, latest);
  // The scheduler competes with the migrations for the CPU.
  const std::set<std::string> before = working_;
  while (cib_.await(CibPart::configuration, latest) == CibWatch::End::change &&
         CibWatch::Clock::now() < latest && ask_sources() && working_ == before) {
  }
}

void JobRunner::note_sources(pugi::xml_node configuration) {
  sources_.clear();
  working_.clear();
  for (const auto& [resource, mark] : pacemaker::jobs_in(configuration)) {
    sources_.insert(mark.source);
    const bool lingers = mark.job.goal == jobs::Goal::reconnect
                             ? mark.job.state == jobs::JobState::moving
                             : mark.job.may_linger() && !mark.job.excludes_tasks();
    if (!lingers) working_.insert(mark.source);
  }
  for (const auto& [node, drain] : pacemaker::drains_in(configuration)) {
    sources_.insert(node);
    if (drain.is_under_way()) working_.insert(node);
  }
  const bool has_jobs = !sources_.empty();
  for (const auto& [resource, node] : pacemaker::health_bans_in(configuration))
    sources_.insert(node);
  if (has_jobs) return;
  // A reservation has outlasted its jobs.
  for (const pugi::xml_node one : configuration.child("nodes").children("node")) {
    const std::string name = one.attribute("uname").value();
    if (is_reserved(configuration, name)) sources_.insert(name);
  }
}

bool JobRunner::leads_any() const {
  const auto is_at_work = [](const auto& one) { return one.second.is_at_work(); };
  if (!self_.empty() && (health_.is_sick(self_) || std::ranges::any_of(reconnections_, is_at_work)))
    return true;
  return !guests_.empty() || std::ranges::any_of(sources_, [this](const std::string& node) {
    return node == self_ || !presence_.is_published(node) ||
           presence_.of(node) != jobs::Service::running;
  });
}

void JobRunner::read_nodes() {
  presence_.read(working_, uptime_s());
  if (const NodeValues reports = health_attribute(programs_.crm).read(); reports.status)
    health_ = ClusterHealth(reports.all);
}

const CibSnapshot& JobRunner::snapshot_with_services() {
  // While the service leads jobs, its regular readings will do.
  if (self_.empty() || guests_.empty()) read_nodes();
  snapshot_->set_services(presence_);
  snapshot_->set_health(health_);
  return *snapshot_;
}

JobLease JobRunner::lease_of(const std::string& resource) {
  return JobLease({guests_[resource].state_folder, resource});
}

jobs::Host JobRunner::observe() {
  const CibSnapshot& s = *snapshot_;
  jobs::Host host{.self = s.node_called(self_), .now_s = uptime_s()};
  host.is_stopping = s.is_draining(host.self) &&
                     s.configuration.nodes[host.self].drain.node_stops() &&
                     pacemaker_stops(programs_);
  host.gives_up_copies =
      host.is_stopping && host_shutdown(programs_).value_or(node::HostShutdown{}).gives_up_copies();
  host.jobs.resize(s.resources.size());
  for (jobs::Resource r = 0; r < s.resources.size(); ++r) {
    const std::string id = s.id_of(r);
    const jobs::Job& job = s.configuration.resources[r].job;
    const auto configured = s.guests().find(id);
    if (!guests_.contains(id) && !jobs::leads(s, host, job)) continue;
    Guest& guest = guests_[id];
    host.jobs[r].memory = guest.memory;
    if (configured == s.guests().end()) continue;
    guest.state_folder =
        pacemaker::take_parameters(configured->second.values).settings.state_folder;
    if (self_.empty()) continue;
    const JobLease lease = lease_of(id);
    // A late abort must not meet the next migration.
    const bool is_aborting = job.migrates() && guest.call.valid();
    // In this order: the claim of a method that has ended is final.
    host.jobs[r] = {lease.kind(), guest.method.valid() || is_aborting || lease.is_working(),
                    lease.copy(self_), guest.memory};
    host.jobs[r].target = lease.record().target;
    host.jobs[r].awaits_backup = host.jobs[r].is_working && lease.is_waiting();
  }
  return host;
}

void JobRunner::call_libvirt(const std::string& resource, Work work, const std::string& node) {
  Guest& guest = guests_[resource];
  if (guest.call.valid()) return;
  Options o;
  o.resource = resource;
  o.state_folder = guest.state_folder;
  guest.call = in_worker([access = access_, o, work, node]() -> std::string {
    if (work == Work::abort) (void)access.abort_migration(o, in_seconds(30));
    const std::string error = (work == Work::abort ? access.abort_job : access.destroy)(o, node);
    return error.empty() ? error : fmt::format("cannot {}: {}", to_text(work), error);
  });
}

void JobRunner::execute(jobs::Resource r, Work work) {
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
      guests_[id].method = in_worker([order = method_of_job(s, r, work)] {
        const CommandRun run = run_command(order);
        // It logs its own failures.
        return run.end == CommandEnd::exited ? "" : run.note;
      });
      return;
    case Work::abort: return call_libvirt(id, work, self_);
    case Work::destroy: return call_libvirt(id, work, s.name_of(job.source));
    case Work::hold:
      error = pacemaker::take_hold(programs_.crm.within(10'000),
                                   {.resource = id, .home = s.name_of(job.target)})
                  .error;
      break;
    case Work::refresh: {
      // Pacemaker replies only after a pending action, which may be waiting for this job.
      const CommandRun run = programs_.crm.within(5'000).refresh(id);
      guests_[id].memory.has_refreshed = run.succeeded() || run.end == CommandEnd::timed_out;
      error = run.note;
    }
  }
  if (!error.empty()) tell_(fmt::format("{}: cannot {}: {}", id, to_text(work), error));
}

// The loop is woken once the result can be collected.
std::future<std::string> JobRunner::in_worker(std::function<std::string()> work) const {
  const auto task = std::make_shared<std::packaged_task<std::string()>>(std::move(work));
  std::future<std::string> result = task->get_future();
  (void)in_background([task, wake = cib_.interrupter()] {
    (*task)();
    wake();
    return true;
  });
  return result;
}

// Returns whether a method has ended.
bool JobRunner::collect_ended() {
  bool has_ended = false;
  for (auto& [resource, guest] : guests_) {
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

void JobRunner::tell_once(const std::string& error) {
  if (std::exchange(last_error_, error) != error) tell_(error);
}

void JobRunner::tell_changes(const jobs::Configuration& next) const {
  const CibSnapshot& s = *snapshot_;
  for (jobs::Resource r = 0; r < s.resources.size(); ++r) {
    const jobs::Job& before = s.configuration.resources[r].job;
    const jobs::Job& now = next.resources[r].job;
    if (now.state == before.state) continue;
    tell_(fmt::format("{}: job {}: {}{}", s.id_of(r), to_text((now.exists() ? now : before).goal),
                      to_text(now.state),
                      now.may_have_arrived() ? ", target " + s.name_of(now.target) : ""));
  }
}

// Returns whether the configuration has changed.
bool JobRunner::step() {
  const CibSnapshot& s = snapshot_with_services();
  jobs::Host host = observe();
  for (const auto& [resource, memory] : reconnections_) {
    if (const auto r = s.find(resource)) host.jobs[*r].reconnection = memory;
  }
  const jobs::Decision decision = decide(s, host);
  if (!s.error().empty()) {
    tell_once("cannot plan the jobs: " + s.error());
    return false;
  }
  reconnections_.clear();
  for (jobs::Resource r = 0; r < host.jobs.size(); ++r) {
    if (host.jobs[r].reconnection != jobs::ReconnectionMemory{})
      reconnections_[s.id_of(r)] = host.jobs[r].reconnection;
  }
  for (auto& [resource, guest] : guests_) {
    const auto r = s.find(resource);
    if (!r && guest.method.valid() && lease_of(resource).kind() == jobs::Lease::migration)
      call_libvirt(resource, Work::abort, self_);
    if (!r) continue;
    if (decision.steps[*r].work == Work::abort && !guest.memory.has_aborted)
      tell_once(fmt::format("{}: aborting its migration: {}", resource,
                            host.gives_up_copies ? "the rest of the time is for its shutdown"
                                                 : reason_of(decision.steps[*r].objection)));
    guest.memory = host.jobs[*r].memory;
    execute(*r, decision.steps[*r].work);
    if (self_.empty() || guest.state_folder.empty()) continue;
    if (decision.steps[*r].aborts_backup) lease_of(resource).allow_abort();
    decision.steps[*r].keeps_lease ? lease_of(resource).renew() : lease_of(resource).end();
  }
  std::erase_if(guests_, [&](const auto& entry) {
    const auto r = s.find(entry.first);
    const bool has_job =
        r && (host.jobs[*r].is_working || jobs::leads(s, host, s.configuration.resources[*r].job));
    return !has_job && !entry.second.method.valid();
  });
  if (decision.next == s.configuration) return false;
  const std::string error =
      change_cib(programs_.crm.within(30'000), [&] { return s.change_to(decision.next); });
  // Mostly somebody else was quicker.
  if (!self_.empty()) error.empty() ? tell_changes(decision.next) : tell_once(error);
  return error.empty();
}

void JobRunner::lead_abandoned_jobs() {
  (void)collect_ended();
  if (!sources_.empty()) (void)step();
}

void JobRunner::serve() {
  using Clock = std::chrono::steady_clock;
  while ((self_ = pacemaker::own_name({}, 5'000)).empty()) std::this_thread::sleep_for(2s);
  cib_ = CibWatch(programs_.crm, 3s);
  Clock::time_point next_look;
  Clock::time_point next_presence;
  // Without its heartbeat, other nodes take over the jobs of a service that cannot decide.
  bool is_stuck = false;
  for (std::int64_t published_s = 0;;) {
    const CibWatch::End woken =
        cib_.await(working_.contains(self_) ? CibPart::whole : CibPart::configuration,
                   std::min(next_look, next_presence));
    const Clock::time_point now = Clock::now();
    if (now >= next_presence) {
      read_nodes();
      const bool is_due =
          !is_stuck && !working_.empty() && uptime_s() - published_s >= publish_every_s;
      if (is_due || !presence_.is_published(self_)) presence_.publish(published_s = uptime_s());
      next_presence = now + 3s;
      if (leads_any() && !working_.contains(self_)) next_look = now;
    }
    // Not at once: a call to libvirt that fails is made again by the next step.
    if (woken == CibWatch::End::interrupted) next_look = std::min(next_look, now + 100ms);
    if (!collect_ended() && woken != CibWatch::End::change && now < next_look) continue;
    const bool is_read = read().empty();
    const bool has_changed = is_read && leads_any() && step();
    is_stuck = !is_read || (leads_any() && !snapshot_->error().empty());
    // The model's timers and the leases count in seconds.
    const std::chrono::milliseconds pause = working_.contains(self_) ? 1s : is_read ? 60s : 3s;
    next_look = Clock::now() + (has_changed ? 0ms : pause);
  }
}

}  // namespace xvm::agent
