#include "agent/guest/control/method_call.hpp"

#include "agent/guest/control/cluster.hpp"
#include "agent/guest/control/examiner.hpp"
#include "agent/guest/control/find_domain.hpp"
#include "agent/guest/control/heartbeat.hpp"
#include "agent/guest/control/inspection_jobs.hpp"
#include "agent/guest/control/job_lease.hpp"
#include "agent/guest/control/last_decision.hpp"
#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/method_lock.hpp"
#include "agent/guest/control/newcomer.hpp"
#include "agent/guest/control/record_upkeep.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/control/shared_definition.hpp"
#include "agent/guest/control/shutdown_deadline.hpp"
#include "agent/guest/control/start_conditions.hpp"
#include "agent/guest/control/status_report.hpp"
#include "agent/guest/control/storage_health.hpp"
#include "agent/guest/control/succession.hpp"
#include "agent/guest/control/watch_list.hpp"
#include "agent/guest/definitions/domain_file.hpp"
#include "agent/guest/driver/driver.hpp"
#include "agent/guest/driver/job.hpp"
#include "agent/guest/driver/log.hpp"
#include "agent/guest/driver/method_recorder.hpp"
#include "agent/guest/driver/node_state.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/guest/history/history_log.hpp"
#include "agent/hypervisor/emulator.hpp"
#include "agent/hypervisor/hypervisor.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/hypervisor/xen/serve.hpp"
#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"
#include "agent/system/config/config.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/config/debug_selection.hpp"
#include "agent/system/config/node_names.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/node/hold.hpp"
#include "model/storage/admin_lease.hpp"
#include "model/storage/hindrance.hpp"
#include "model/text/foreign_text.hpp"
#include "model/vocabulary/method.hpp"

#include <fmt/format.h>

#include <filesystem>

namespace xvm::agent {

int exit_code_of(const Finish& finish) { return gds_exit_code(finish.result, finish.plugin); }

std::string trace_path(const Options& options, const NodeState& state) {
  return options.trace.empty() ? state.folder().path() + "/trace.ndjson" : options.trace;
}

TraceFile::TraceFile(const std::string& path, const Options& options) {
  if (path.empty()) return;
  // Tracing that is left on must not fill the disk that holds the claims.
  constexpr std::uintmax_t largest_bytes = 64U << 20U;
  std::error_code missing;
  if (const auto bytes = std::filesystem::file_size(path, missing);
      !missing && bytes > largest_bytes)
    std::filesystem::rename(path, path + ".old", missing);
  stream_.open(path, std::ios::app);
  if (!stream_) return;
  writer_.emplace([this](std::string_view line) {
    stream_.write(line.data(), static_cast<std::streamsize>(line.size()));
    // Each line at once: the trace of a method that is killed must end with its last step.
    stream_.flush();
    return static_cast<bool>(stream_);
  });
  const auto cluster = cluster_of(options);
  writer_->write({.resource = options.resource,
                  .method = options.method,
                  .payload = trace::Header{.program = std::string(cluster->program()),
                                           .version = XVM_VERSION,
                                           .engine = std::string(to_text(cluster->engine())),
                                           .started = wall_time_text()}});
}

namespace {

// Libvirt's or the toolstack's, by the URI; this node's toolstack may adopt what DOMAIN describes.
Hypervisors::Make maker_for(const Prepared& p) {
  const DomainRef& domain = p.resource->config.domain;
  const std::string file = domain.naming == DomainNaming::file ? domain.text : std::string();
  return [file](const std::string& uri, bool is_peer) {
    return make_hypervisor_with_file(uri, is_peer, is_peer ? std::string() : file);
  };
}

Setting setting_for(const Options& o, const Prepared& p) {
  const Config& config = p.resource->config;
  const records::LocalState known = p.state->read();
  const records::Stamp now = stamp_now();
  Setting s;
  s.method = o.method;
  s.engine = cluster_of(o)->engine();
  s.hand_over_to = node_called(o.migrate_target, p.resource->nodes);
  s.self = p.resource->self;
  s.nodes = p.resource->node_set();
  s.failover = config.failover;
  s.on_migrate_fail = config.on_migrate_fail;
  s.strict_peers = config.strict_peers;
  s.resumes_first = config.migration.resume_first;
  s.post_copy = config.migration.post_copy;
  s.migrates_on_io_error = true;
  s.retries_io = config.on_io_error != OnIoError::leave;
  s.is_initial = o.method == Method::probe && o.first_look;
  s.examines = o.method == Method::probe && !o.first_look;
  s.on_io_error = config.on_io_error;
  s.inspects_domain = o.method == Method::start;
  s.doubts_claim = true;
  s.may_refuse = o.may_refuse;
  s.was_absent = o.was_absent;
  s.has_plugin = !config.plugin_probe.empty() && !o.without_plugin;
  s.plugin_retries = static_cast<std::uint8_t>(config.plugin_failures - 1);
  s.plugin_failures = known.plugin_failures;
  s.allow_201 = config.allow_201;
  // Who waits for the plugin gets no grace before its first 0, nor after it.
  const bool is_awaited = config.wait_for_plugin && known.last_plugin_ok == false;
  s.booting = !is_awaited && known.started && known.started->boot == now.boot &&
              !grace_is_over(*known.started, now, std::uint64_t{config.probe_grace_s} * 1000u);
  s.starting = o.method == Method::probe &&
               (cluster_of(o)->probes_starts() ? start_has_not_succeeded(p.state->folder())
                                               : start_is_running(p.state->folder()));
  // A guest that is off is nowhere "left as it is" before Pacemaker knows where it belongs.
  s.on_poweroff = o.first_look ? OnPoweroff::restart : config.on_poweroff;
  s.reboots_in_gap = is_xen(p.resource->uri);
  s.unknown_grace_over =
      known.unknown_since &&
      grace_is_over(*known.unknown_since, now, std::uint64_t{config.unknown_grace_s} * 1000u);
  s.release_owed = owes(known, Debt::release);
  s.destroy_owed = s.method == Method::stop && owes(known, Debt::destroy_copy);
  s.last_seen = p.state->last_seen();
  return s;
}

TimeSettings times_for(const Options& o, const Prepared& p, const MethodBudget& budget,
                       const Setting& s) {
  // Pacemaker's stop has no half of its time set aside for a migration: the fencing that it would
  // wait for may be queued behind it.
  const bool ends = s.method == (s.engine == Engine::gds ? Method::stop : Method::hand_over);
  TimeSettings times{.budget_ms = budget.ms,
                     .migrates = ends && s.failover != FailoverType::normal,
                     .is_migrate_to = s.method == Method::hand_over};
  if (o.graceful_ms) times.graceful_ms = *o.graceful_ms;
  // The stop that follows a migration has no guest to give time to.
  const bool has_left = s.last_seen.migrated_away_from(s.self) && !p.booted_ms &&
                        !qemu_pid_folder(p.resource->uri).empty();
  if (const auto shutdown =
          s.method == Method::stop && !has_left ? read_host_shutdown() : std::nullopt)
    times.graceful_ms = std::min(times.graceful_ms, 1'000 * shutdown->grace_s(budget.ms / 1'000));
  return times;
}

// A probe has 30 s and few calls: each of them may take as long as in any other method.
CallTime call_time_for(const Options& o, const MethodBudget& budget, Clock::time_point began) {
  constexpr std::int64_t usual_probe_ms = 30'000;
  return CallTime(budget.ms, began,
                  o.method == Method::probe ? usual_probe_ms : CallTime::usual_whole_from_ms);
}

void note_budget(Log& log, const Prepared& p, const MethodBudget& budget) {
  if (budget.assumed) {
    log.warning(budget.line);
  } else if (!budget.line.empty()) {
    log.info(budget.line);
  }
  if (!budget.is_news) return;
  const std::string trouble = write_timeouts(p.state->folder(), budget.known);
  if (!trouble.empty()) log.warning("cannot save the timeouts: " + trouble);
}

Tools tools_for(const Options& o, const Prepared& p, const std::shared_ptr<Log>& log,
                const std::shared_ptr<Examiner>& examiner, const CallTime& time) {
  const Say say = [log](const std::string& line) { log->info(line); };
  const Hypervisors::Make make = maker_for(p);
  Tools t{.resource = p.resource,
          .make_hypervisor = make,
          .facts = nullptr,
          .admin = std::make_shared<AdminFolder>(p.resource->config.admin, p.resource->name),
          .state = p.state,
          .names = *p.names,
          .bounds = time.call_bounds()};
  t.bounds.stop_facts_ms =
      stop_facts_ms(cluster_of(o)->engine(), o.method, p.resource->config.failover, time.left_ms());
  t.facts = cluster_of(o)->facts(p, say, t.bounds.facts_ms());
  InspectionInput input = inspection_input(p, make);
  if (o.has_no_name) input.resource.clear();
  input.inspect_storage = [p, make](Report& report) {
    inspect_guest_storage(p, *make(p.resource->uri, false), report);
  };
  t.inspect = o.method == Method::start ? admission_for(std::move(input))
                                        : inspection_for(std::move(input), log);
  t.examine = std::bind_front(&Examiner::examine, examiner);
  t.note_resume = std::bind_front(&Examiner::note_resume, examiner);
  t.note_refused_resume = [p, once = std::make_shared<std::once_flag>()](const std::string& why) {
    std::call_once(*once, [&] {
      HistoryLog::of(p.state->folder().base())
          .append({.type = EventType::not_resumed,
                   .node = p.resource->node_name(p.resource->self),
                   .resource = p.resource->name,
                   .text = in_short(why)});
    });
  };
  t.host_shutdown = [] { return read_host_shutdown(); };
  const Config& config = p.resource->config;
  t.keeps_running = o.is_job || (o.method == Method::hand_over &&
                                 node::stays_on_failure(config.failover, config.on_migrate_fail));
  if (o.is_job) {
    t.may_abort_backup = std::bind_front(&JobLease::may_abort, JobLease(p.state->folder()));
    t.note_waiting = std::bind_front(&JobLease::note_waiting, JobLease(p.state->folder()));
  }
  t.method = o.method;
  t.node_folder = o.state_folder;
  t.say = say;
  t.bounds.plugin_ms = std::int64_t{p.resource->config.plugin_timeout_s} * 1000 + 3'000;
  return t;
}

std::int64_t ms_since(Clock::time_point then) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - then).count();
}

void note_unknown(const Prepared& p, const Finish& finish) {
  const bool unknown =
      finish.reason == Reason::unknown_within_grace || finish.reason == Reason::unknown_too_long;
  p.state->stamp_unknown(unknown);
}

void note_power_cut(const Options& o, const Prepared& p, std::string why, Log& log,
                    CallResult& result) {
  if (why.empty()) return;
  const bool is_requested = o.graceful_ms == 0;
  if (is_requested) why = "it has force_stop=true or stop_grace=0";
  if (!is_requested) result.power_cut = why;
  log.warning(fmt::format("the power of {} was cut: {}", p.resource->name, why));
  HistoryLog::of(p.state->folder().base())
      .append({.type = EventType::power_cut,
               .node = p.resource->node_name(p.resource->self),
               .resource = p.resource->name,
               .text = why,
               .reason = is_requested ? requested_power_cut : ""});
}

void note_decision(const Options& o, const Prepared& p, const CallResult& result,
                   std::vector<std::string> story, const CallTime& time, Clock::time_point began,
                   const std::optional<Move>& move = {}) {
  const Finish& f = result.finish;
  tell_because(story, result.because);
  leave_decision(o, p,
                 {.result = f.result,
                  .reason = f.reason,
                  .subject = f.node == NodeId::none ? "" : p.resource->node_name(f.node),
                  .plugin = f.plugin,
                  .took_ms = static_cast<std::uint64_t>(ms_since(began)),
                  .story = std::move(story)},
                 time, move);
}

// Pacemaker looks on every node before the first start, on whichever that will be.
void lend_file(const Prepared& p, const CallTime& time) {
  const DomainRef& domain = p.resource->config.domain;
  if (domain.naming != DomainNaming::file) return;
  bounded(time.bound_ms(2'000),
          [path = domain.text, admin = AdminFolder(p.resource->config.admin, p.resource->name)] {
            lend_definition(path, admin);
            return true;
          });
}

// What would keep the guest from running here one day.
void look_ahead(const Prepared& p, const CallTime& time, Log& log) {
  for (const std::string& lack : keep_lacks(p, time)) {
    log.warning(fmt::format("{} cannot run on this node: {}", p.resource->name, lack));
  }
}

// Also of a guest that no start has booted here: its end must be noticed without libvirt.
void remember_emulator(const Prepared& p) {
  const std::string pid_folder = qemu_pid_folder(p.resource->uri);
  const std::optional<Emulator> known = p.state->emulator();
  if (pid_folder.empty() || (known && witness(*known) == Witness::alive)) return;
  if (const auto found = find_emulator(p.resource->key, pid_folder))
    p.state->remember_emulator(*found);
}

// While the guest is here, changes of its definition are saved.
void follow_guest(const Options& o, const Prepared& p, const CallResult& result,
                  const CallTime& time, Log& log) {
  const Seen here = classify(result.here);
  const bool is_well =
      result.finish.result == Result::success || result.finish.result == Result::degraded;
  const bool leaves = o.method == Method::stop || o.method == Method::hand_over;
  const bool arrives = o.method == Method::start || o.method == Method::take_over;
  const bool may_have_run = o.first_look || o.method == Method::stop;
  if ((arrives && is_well) || (may_have_run && proves_inactive(here)))
    save_firmware_state(p, maker_for(p), time, log);
  if (is_active(here) && is_well && !leaves) remember_emulator(p);
  if (leaves && is_well) return unwatch_guest(p);
  if (o.first_look) (void)await_guest(p);
  const bool is_monitored = o.method == Method::probe && !o.first_look;
  if (!is_well || !(arrives || (is_monitored && is_active(here)))) return;
  const std::string trouble = watch_guest(p);
  if (!trouble.empty() && arrives) {
    log.warning("definition changes will be detected only by the monitor: " + trouble);
  }
  if (is_monitored) save_changes(p, maker_for(p), time, log);
}

// The guest executes on the target before any method runs there.
void prepare_target(const Options& o, const Prepared& p, const CallTime& time, Log& log) {
  const Resource& r = *p.resource;
  const NodeId target = node_called(o.migrate_target, r.nodes);
  // A migrate_to that follows a job finds the guest gone.
  if (target == NodeId::none || !WatchList(p.state->folder().base()).find(r.key.uuid)) return;
  const auto there = Hypervisors(r, maker_for(p)).at(target);
  if (!there) return;
  const auto end = bounded(time.bound_ms(3'000), [p, there, name = r.node_name(target)] {
    return send_settings(p, name, *there);
  });
  if (end && end->outcome != CallOutcome::ok)
    log.info(fmt::format("cannot send the settings to {}: {}", o.migrate_target, end->detail));
}

bool take_lock(MethodLock& lock, const Options& o, const Prepared& p, const CallTime& time,
               Log& log, CallResult& result) {
  lock = take_method_lock(p.state->folder(), lock_of(o), time, o.is_job);
  if (o.is_job && lock.trouble.empty() && JobLease(p.state->folder()).kind() == jobs::Lease::none)
    lock.trouble = "Pacemaker has acted on the guest since the job began";
  if (!lock.note.empty()) log.warning(lock.note);
  if (lock.trouble.empty()) return true;
  Log(LogSettings{.tag = cluster_of(o)->log_tag(o), .to_stderr = false})
      .error("refused: " + lock.trouble);
  const bool is_busy = o.method == Method::start && lock.lock.status().fault == FileFault::silent;
  leave_refusal(o, p, lock.trouble, time, is_busy ? Reason::method_running : Reason::none);
  result.errors.push_back(lock.trouble);
  result.obstacle = Obstacle::lock;
  return false;
}

// Whom nobody can name may still be proven not to be here.
bool proves_nothing_here(const Options& o, const LocalFolder& notes, const std::string& uri) {
  if (!finds_out(o.method) || !check_plain_name(o.resource)) return false;
  if (never_began_here(notes)) return true;
  return !is_domain0() && proves_no_emulators(qemu_pid_folder(uri));
}

// Why this method must not touch the domain that was found, or none was found; empty: it may.
std::string why_refused(const Options& o, const Prepared& p, FoundDomain& found,
                        const CallTime& time, Log& log) {
  if (found.key.uuid.empty()) return "DOMAIN: " + found.why;
  const std::string rival = fault_of_other_agent(o, p, time);
  if (!rival.empty()) return "DOMAIN: " + rival;
  const std::string owner =
      o.has_no_name ? std::string() : fault_of_owner(o, p, time, log, found.silence);
  return owner.empty() ? owner : "DOMAIN: " + owner;
}

// The program prints what is wrong; who looks for it later reads the log and the cluster's status.
void tell_refusal(const Options& o, const Prepared& p, const std::string& why,
                  const CallTime& time) {
  Log(LogSettings{.tag = cluster_of(o)->log_tag(o), .to_stderr = false}).error("refused: " + why);
  if (o.method != Method::start || !p.resource) return;
  cluster_of(o)->show_end(
      p, {ResourceStatus::faulted, text::shortened(text::one_line(why), 400)},
      [](const std::string&) {}, time);
}

// Whether it has answered by then, if only with an error.
bool await_admin(const Prepared& p, Clock::time_point until) {
  if (Clock::now() >= until) return false;
  auto answer = in_background([admin = AdminFolder(p.resource->config.admin, p.resource->name)] {
    return admin.read_newest_claim().status.ok() &&
           admin.read_export(DefinitionKind::persistent_xml).intact;
  });
  return answer_by(answer, until).has_value();
}

Seen observe_target(const Prepared& p, const std::string& name, const CallTime& time) {
  const NodeId target = node_called(name, p.resource->nodes);
  const auto there =
      target == NodeId::none ? nullptr : Hypervisors(*p.resource, maker_for(p)).at(target);
  if (!there) return Seen::unknown;
  return bounded(time.bound_ms(jobs::target_report_s * 1'000),
                 [there, key = p.resource->key] { return classify(there->observe(key).seen); })
      .value_or(Seen::unknown);
}

// What a job has done is not news: its own method keeps the records.
bool follows_job(const Options& o, const Prepared& p, const CallTime& time, CallResult& result) {
  const NodeId self = p.resource->self;
  const JobLease lease(p.state->folder());
  if (o.method == Method::hand_over) {
    const bool has_arrived = result.finish.result == Result::success;
    if (o.is_job && has_arrived) lease.note_target(jobs::TargetReport::running);
    return has_arrived && jobs::copy_of(result.claim, self) == jobs::Copy::at_target;
  }
  if (o.method != Method::probe) return false;
  const Finish found = result.finish;
  jobs::MonitorView view{
      .lease = lease.record(), .here = classify(result.here), .is_probe = o.first_look};
  if (!view.lease.is_void()) view.copy = jobs::copy_of(p.state->last_seen(), self);
  if (o.ask_job && jobs::needs_job(view, found)) o.ask_job(view);
  if (jobs::needs_target_report(view)) {
    const std::string target = lease.target();
    view.lease.target = jobs::target_report(observe_target(p, target, time));
    lease.note_target(view.lease.target);
    if (view.lease.target == jobs::TargetReport::down)
      result.because =
          fmt::format("it was migrating to {}, and is no longer running there or here", target);
  }
  result.finish = jobs::report_of(view, found);
  if (result.finish.result == found.result) return false;
  result.here = {};
  return true;
}

}  // namespace

Method lock_of(const Options& o) {
  return o.adopts && !cluster_of(o)->probes_starts() ? Method::reconcile : o.method;
}

CallResult call_method(const Options& o, const JobsBetween& between) {
  const Clock::time_point began = Clock::now();
  CallResult result;
  const MethodBudget budget = method_budget(o);
  const CallTime time = call_time_for(o, budget, began);
  // What the cluster knows of the guest is read once, up to the machine's first reading: whatever
  // that leads to is a link, or an act with a reading of its own (R4).
  std::optional<RecordCache> records(std::in_place);
  Prepared p = prepare_resource(o, time, finds_out(o.method));
  result.errors = p.errors;
  result.obstacle = p.errors.empty() ? Obstacle::none : Obstacle::settings;
  if (!result.errors.empty()) {
    for (const std::string& error : result.errors) tell_refusal(o, p, error, time);
    result.nothing_is_here =
        proves_nothing_here(o, LocalFolder(o.state_folder, o.resource), default_uri());
    return result;
  }
  result.nodes = p.resource->nodes;
  result.resource = p.resource;
  const DebugSelection selection = load_debug(o.etc);
  const bool debug = o.debug || selection.selects(o.resource);
  const auto log = std::make_shared<Log>(LogSettings{.tag = cluster_of(o)->log_tag(o),
                                                     .debug = debug,
                                                     .to_stderr = !o.quiet,
                                                     .only_warnings_to_stderr = o.only_warnings});
  for (const std::string& note : p.notes) log->warning(note);
  for (const ConfigError& error : selection.errors)
    log->warning("ignoring a debug setting: " + to_line(error));
  // Before anybody is asked: a probe must not take what is here already for the work of this start.
  // Only a start makes a directory to lock for a DOMAIN that may be nowhere: a stop must find it.
  MethodLock lock;
  if (o.method == Method::start) p.state->folder().create();
  if (p.state->folder().is_there() && !take_lock(lock, o, p, time, *log, result)) return result;
  const Clock::time_point admin_until = began + std::chrono::milliseconds(storage::admin_timeout_ms(
                                                    cluster_of(o)->engine(), o.method, budget.ms));
  await_admin(p, admin_until);
  if (const std::string damage = set_damaged_claim_aside(o, *p.resource, time); !damage.empty()) {
    log->warning(damage);
  }
  take_definition(o.method, p, maker_for(p), time, *log);
  FoundDomain found = find_domain(p, maker_for(p), time, o.method, &o);
  p.resource->key = found.key;
  p.definition = found.stored.definition;
  p.booted_ms = emulator_started_ms(found.key, qemu_pid_folder(p.resource->uri));
  const std::string refusal = why_refused(o, p, found, time, *log);
  if (!refusal.empty() && o.method != Method::validate) {
    const bool is_known = !found.key.uuid.empty();
    result.errors.push_back(refusal);
    result.obstacle = found.silence != Reason::none ? Obstacle::silence
                      : is_known                    ? Obstacle::settings
                                                    : Obstacle::domain;
    result.nothing_is_here =
        finds_out(o.method) &&
        (is_known || found.absent || proves_nothing_here(o, p.state->folder(), p.resource->uri));
    // So that `xvm status` knows the guest on each node of a cluster.
    if (o.method == Method::probe && o.first_look) {
      p.state->folder().create();
      note_first_look(p.state->folder());
      (void)await_guest(p);
    }
    // A stop has nothing to do for a guest that is not here, whichever that is.
    if (o.method == Method::stop && result.nothing_is_here && !is_known) return result;
    leave_refusal(o, p, refusal, time, found.silence);
    tell_refusal(o, p, refusal, time);
    return result;
  }
  if (!lock.lock.held() && !take_lock(lock, o, p, time, *log, result)) return result;
  const std::string former = make_way(o, p, found, maker_for(p), time, *log);
  if (o.method == Method::start) apply_edited_file(p, maker_for(p), time, *log);
  if (o.method == Method::start || o.method == Method::validate) {
    const std::string note = note_on_file(p, maker_for(p), time);
    if (!note.empty()) log->warning(note);
  }
  if (o.method == Method::start) {
    const OtherNodes others = former.empty() ? ask_other_nodes(o, p, maker_for(p), time)
                                             : OtherNodes{Reason::peer_not_proven, former};
    if (others.fault != Reason::none) {
      result.finish = {Result::failed, others.fault, NodeId::none};
      result.because = others.because;
      log->warning(fmt::format("{}: {}", to_text(others.fault), others.because));
      note_decision(o, p, result, {}, time, began);
      return result;
    }
  }
  if (o.method == Method::hand_over) prepare_target(o, p, time, *log);
  note_budget(*log, p, budget);
  TraceFile trace(debug ? trace_path(o, *p.state) : o.trace, o);
  MethodRecorder recorder(
      *log, p.resource->nodes,
      {p.resource->node_name(p.resource->self), p.resource->key.name, p.resource->name},
      trace.writer());
  Setting setting = setting_for(o, p);
  TimeSettings times = times_for(o, p, budget, setting);
  if (o.method == Method::stop && has_lost_storage(p)) {
    times.graceful_ms = 0;
    times.budget_ms = std::min(times.budget_ms, storage::longest_hopeless_stop_ms);
  }
  const auto examiner = std::make_shared<Examiner>(p, maker_for(p), time);
  Tools tools = tools_for(o, p, log, examiner, time);
  tools.migrate_until = began + std::chrono::milliseconds(TimePlan(times).migration().abort_at_ms);
  tools.is_migrate_to = times.is_migrate_to;
  tools.run_plugin = plugin_for(p, setting, log, time);
  if (clears_plugin_failures(o.method)) p.state->remember_plugin({});
  if (Clock::now() - began > std::chrono::milliseconds(500)) records.reset();
  // The lock is kept in between: a stop must find this start, and end it.
  for (;;) {
    const Clock::time_point attempt = Clock::now();
    tools.waited_ms = p.waited_ms;
    ProductionJobs jobs(tools);
    const std::unique_ptr<JobMaker> inserted = between ? between(jobs) : nullptr;
    Driver driver(setting, inserted ? *inserted : jobs, times, recorder, began);
    if (o.method == Method::stop && was_found_lifeless(p)) {
      driver.end_graceful_phase_if(node::lifeless_graceful_ms, [&examiner] {
        return examiner->examine({.asks_guest = true}).is_lifeless;
      });
    }
    result.finish = driver.run();
    if (!storage::may_be_of_a_lease(result.finish, ms_since(attempt))) break;
    if (!await_admin(p, admin_until)) break;
    log->warning("ADMIN answers again; repeating the start");
    setting = setting_for(o, p);
  }
  result.because = recorder.because(result.finish);
  result.here = recorder.seen_here();
  result.claim = setting.last_seen;
  note_power_cut(o, p, recorder.power_cut(), *log, result);
  if (follows_job(o, p, time, result) && !recorder.move()) {
    log->flush();
    return result;
  }
  if (o.method == Method::start && storage::is_hindrance(result.finish.reason)) {
    bounded(time.bound_ms(1'000), [own = maker_for(p)(p.resource->uri, false), name = o.resource] {
      return publish_storage_report(*own, {}, name);
    });
  }
  if (std::string cause = examiner->explain(result.finish); !cause.empty())
    result.because = std::move(cause);
  if (o.method == Method::start && result.finish.reason == Reason::invalid_domain) {
    result.errors.push_back(result.because);
    result.obstacle = Obstacle::settings;
    leave_refusal(o, p, result.because, time);
    tell_refusal(o, p, result.because, time);
    return result;
  }
  if (o.method == Method::validate || o.method == Method::reconcile) look_ahead(p, time, *log);
  // The others of its findings are in the log by now.
  if (o.method == Method::validate && !refusal.empty()) {
    result.errors.push_back(refusal);
    result.obstacle = Obstacle::settings;
    return result;
  }
  const bool is_started =
      o.method == Method::start && !o.adopts && result.finish.result == Result::success;
  if (is_started && p.resource->config.wait_for_plugin) p.state->remember_plugin({.is_ok = false});
  const bool is_probed = cluster_of(o)->probes_starts();
  const bool start_failed =
      is_probed && o.method == Method::start && result.finish.result == Result::failed;
  if (start_failed) lock.leave_failed_start();
  note_decision(o, p, result, recorder.story().lines(), time, began, recorder.move());
  follow_guest(o, p, result, time, *log);
  note_end(o, p, time, *log);
  if (o.method == Method::probe) note_unknown(p, result.finish);
  if (o.method == Method::probe && o.first_look) lend_file(p, time);
  const bool brings = o.method == Method::start || o.method == Method::stop;
  if (o.method == Method::probe || (brings && result.finish.result == Result::failed)) {
    cluster_of(o)->show_end(
        p, report_status(result.finish, in_short(result.because)),
        [&log](const std::string& line) { log->warning(line); }, time);
  }
  log->flush();
  return result;
}

}  // namespace xvm::agent
