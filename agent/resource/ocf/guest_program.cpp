#include "agent/resource/ocf/guest_program.hpp"

#include "agent/cluster/ocf/agent_call.hpp"
#include "agent/cluster/ocf/cib_review.hpp"
#include "agent/cluster/ocf/guest_attribute.hpp"
#include "agent/cluster/ocf/guest_nodes.hpp"
#include "agent/cluster/ocf/held_guest.hpp"
#include "agent/cluster/ocf/meta_data.hpp"
#include "agent/cluster/ocf/new_hold.hpp"
#include "agent/cluster/ocf/other_agents.hpp"
#include "agent/cluster/ocf/pacemaker.hpp"
#include "agent/cluster/ocf/parameters.hpp"
#include "agent/cluster/ocf/utilization_note.hpp"
#include "agent/guest/control/cluster.hpp"
#include "agent/guest/control/job_lease.hpp"
#include "agent/guest/control/last_decision.hpp"
#include "agent/guest/control/method_budget.hpp"
#include "agent/guest/control/method_call.hpp"
#include "agent/guest/control/plugin_wait.hpp"
#include "agent/guest/control/record_upkeep.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/control/waiting_probe.hpp"
#include "agent/guest/driver/node_state.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/hypervisor/xen/serve.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "agent/resource/ocf/arrival.hpp"
#include "agent/resource/ocf/departure.hpp"
#include "agent/resource/ocf/other_starts.hpp"
#include "agent/resource/ocf/stop_refusal.hpp"
#include "agent/system/files/content_hash.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <future>

namespace xvm::agent::pacemaker {
namespace {

// OCF 1.1, exit status.
enum Ocf {
  success = 0,
  err_generic = 1,
  err_unimplemented = 3,
  err_installed = 5,
  err_configured = 6,
  not_running = 7,
  degraded = 190
};

struct Ending {
  int code = err_generic;
  std::string reason;           // one line; empty: nothing to explain
  Reason cause = Reason::none;  // of a method that was begun
};

std::optional<Method> method_of(std::string_view action) {
  if (action == "start") return Method::start;
  if (action == "stop") return Method::stop;
  if (action == "monitor" || action == "status") return Method::probe;
  if (action == "migrate_to") return Method::hand_over;
  if (action == "migrate_from") return Method::take_over;
  if (action == "validate-all") return Method::validate;
  return std::nullopt;
}

Ending nothing_is_here(Method method, std::string why) {
  return {method == Method::stop ? success : not_running, std::move(why)};
}

std::int64_t budget_ms(const AgentCall& call) {
  if (call.timeout_ms.value_or(0) > 0) return *call.timeout_ms;
  for (const ActionAdvice& advice : actions()) {
    if (advice.name == call.action) return std::int64_t{advice.timeout_s} * 1000;
  }
  return 20'000;
}

// A guest that was exported has been in service: a typing mistake that somebody made since must not
// keep it from starting on the node that is left.
bool is_in_service(const Settings& s, const std::string& resource, const CallTime& time) {
  const auto stored = bounded(time.bound_ms(5'000), [admin = s.config.admin, resource] {
    const AdminFolder folder(admin, resource);
    return is_in_cluster(admin) ? folder.read_newest_claim().epoch > 0
                                : folder.read_export(DefinitionKind::persistent_xml).intact;
  });
  return stored.value_or(false);
}

FactsSources sources_for(const AgentCall& call, const GuestNodes& nodes, const Settings& s,
                         const CallTime& time) {
  FactsSources sources;
  sources.ask = ask_after(nodes.answer, [time, migrates = call.action == "migrate_to"] {
    const CrmClient crm = CrmClient{}.within(time.bound_ms(8'000));
    return migrates ? crm.ask_members() : crm.ask_status();
  });
  sources.refuse_stop = [=, self = nodes.self](std::vector<std::string> silent) {
    return refuse_stop(CrmClient{}.within(time.bound_ms(8'000)),
                       {.call = call, .node = self, .silent = std::move(silent)});
  };
  const auto names = records::NodeNames::of(nodes.names);
  if (names) {
    const NodeState state(LocalFolder(s.state_folder, call.resource), call.resource, *names);
    sources.last_plugin_ok = [state] { return state.read().last_plugin_ok.value_or(true); };
  }
  return sources;
}

// Before a resource is made its parameters are judged as those of one called test (crm_resource
// --validate --class, as pcs calls it).
bool has_no_name(const std::string& resource, const CrmStatus* status) {
  return resource == "test" && (status == nullptr || status->resource(resource) == nullptr);
}

Options options_for(const AgentCall& call, const Settings& s, Method method,
                    const GuestNodes& nodes, const CallTime& time) {
  Options o;
  o.resource = call.resource;
  o.group = call.resource;
  o.config = "parameters";
  o.state_folder = s.state_folder;
  o.node = nodes.self;
  o.method = method;
  o.debug = call.wants_trace;
  // Pacemaker logs standard error line by line; syslog has them all. A person wants to see them.
  o.quiet = !call.wants_trace && method != Method::validate && ::isatty(STDERR_FILENO) == 0;
  // pcs shows all that stands there as warnings.
  o.only_warnings = method == Method::validate && !call.wants_trace;
  Config config = s.config;
  config.nodelist = nodes.names;
  if (config.uri.empty()) config.uri = default_uri();
  if (config.peer_uri.empty()) config.peer_uri = peer_address(config.uri);
  o.settings = std::move(config);
  o.budget_ms = budget_ms(call) - call.waited_ms;
  if (s.stop_grace_s) o.graceful_ms = std::int64_t{*s.stop_grace_s} * 1000;
  o.migrate_target = call.migrate_target;
  o.first_look = call.is_first_look();
  o.is_job = call.by_job;
  o.was_absent = method == Method::start && call.by_cluster;
  if (method == Method::probe && call.by_cluster) {
    o.ask_job = [resource = call.resource, self = call.node, time](jobs::MonitorView& view) {
      // A probe that guesses wrong has Pacemaker find the guest twice, or not at all.
      const std::int64_t timeout_ms = view.is_probe ? time.left_ms() / 2 : time.bound_ms(4'000);
      const std::optional<JobMark> mark = ask_job(resource, timeout_ms);
      if (!mark) return;
      view.is_target = mark->target == self;
      view.job = view.is_target || mark->source == self ? mark->job.state : jobs::JobState::done;
      if (view.is_probe && view.is_target)
        view.has_expired_reservation =
            has_expired_reservation(CrmClient{}.within(time.bound_ms(4'000)), self);
    };
  }
  o.may_refuse = method == Method::stop && call.by_cluster &&
                 (nodes.status() == nullptr || may_refuse_stop(*nodes.status(), call.resource)) &&
                 !may_have_failed(LocalFolder(s.state_folder, call.resource).path());
  PacemakerTold told{.other_nodes = nodes.without_place, .excluded = nodes.excluded};
  if (const CrmStatus* status = nodes.status()) {
    told.status = *status;
    // What Pacemaker migrates is this resource's guest.
    if (!(call.by_cluster || call.by_job) ||
        (method != Method::hand_over && method != Method::take_over)) {
      told.other_guests = ask_other_agents(of_other_agents(*status),
                                           static_cast<std::uint32_t>(time.bound_ms(4'000)));
    }
  }
  o.has_no_name = method == Method::validate && has_no_name(call.resource, nodes.status());
  o.cluster = std::make_shared<Pacemaker>(sources_for(call, nodes, s, time), std::move(told));
  return o;
}

// Messages of agent/guest/control name what control_xvm calls them.
std::string in_words_of_ocf(std::string line) {
  for (const auto& [theirs, ours] : {std::pair("--state-dir:", "parameter state_folder:"),
                                     std::pair("DOMAIN:", "parameter domain:")}) {
    if (line.rfind(theirs, 0) == 0) line.replace(0, std::string_view(theirs).size(), ours);
  }
  return line;
}

Ending ending_of(const CallResult& result, Method method, const Options& o) {
  if (result.errors.empty()) {
    const Finish& f = result.finish;
    const bool first_look = method == Method::probe && o.first_look;
    const int code = exit_code(f, first_look);
    return {code, code == success ? "" : exit_reason(f, result.nodes, in_short(result.because)),
            f.reason};
  }
  const std::string why = in_words_of_ocf(result.errors.front());
  if (result.nothing_is_here) return nothing_is_here(method, why);
  switch (result.obstacle) {
    case Obstacle::domain: return {method == Method::start ? err_installed : err_generic, why};
    case Obstacle::settings: return {finds_out(method) ? err_generic : err_installed, why};
    case Obstacle::silence:
    case Obstacle::lock:
    case Obstacle::none: break;
  }
  return {err_generic, why};
}

void warn(const std::string& line) { std::fprintf(stderr, "guest: %s\n", line.c_str()); }

// Whether the action can go on with these parameters; if not, how it ends.
std::optional<Ending> judge_parameters(const AgentCall& call, Method method, Taken& taken,
                                       const CallTime& time) {
  const auto worst = std::find_if(taken.errors.begin(), taken.errors.end(),
                                  [](const auto& e) { return e.weight == Weight::identity; });
  const bool is_identity = worst != taken.errors.end();
  if (taken.errors.empty()) return std::nullopt;
  const std::string line = to_line(is_identity ? *worst : taken.errors.front());
  if (method == Method::validate) {
    for (const ParameterError& e : taken.errors) warn(to_line(e));
    return Ending{err_configured, line};
  }
  if (finds_out(method)) return std::nullopt;  // agent/guest/control/resource_setup
  if (!is_identity && is_in_service(taken.settings, call.resource, time)) {
    for (const ParameterError& e : taken.errors)
      warn(fmt::format("{}; using {}", to_line(e), e.substitute));
    return std::nullopt;
  }
  return Ending{err_configured, line};
}

// After a start that went well; no trouble with it makes the start a failure.
void tell_utilization(const Options& o, const std::vector<std::string>& nodes,
                      const CallTime& time) {
  const auto names = records::NodeNames::of(nodes);
  if (!names) return;
  const NodeState state(LocalFolder(o.state_folder, o.resource), o.resource, *names);
  const auto dumped = bounded(time.bound_ms(5'000),
                              [uri = o.settings->uri, key = DomainKey{state.read().uuid, ""}] {
                                return make_hypervisor(uri, false)->dump_definition(key).definition;
                              });
  const std::string trouble = note_utilization(state.folder(), utilization_of(dumped.value_or("")));
  if (!trouble.empty()) warn(trouble);
}

// Beside what Pacemaker says of the guest itself; no trouble with it makes the action a failure.
void tell_trouble(const AgentCall& call, const Settings& s, Method method, const CallResult& result,
                  const CallTime& time) {
  if (!call.by_cluster || method == Method::validate) return;
  // A job's copy is no trouble, and each change of the attribute aborts Pacemaker's transition.
  if (method == Method::probe && result.claim.unsettled() &&
      JobLease({s.state_folder, call.resource}).kind() == jobs::Lease::migration)
    return;
  const auto trouble = guest_trouble(result, method);
  const std::int64_t bound_ms = time.bound_ms(2'000);
  if (!trouble || bound_ms <= 0) return;
  try {
    const std::string failure = show_attribute(
        LocalFolder(s.state_folder, call.resource), call.resource, *trouble,
        // Before its first look the cluster knows nothing, also when it was restarted.
        {.anew = method != Method::probe || call.is_first_look(),
         .bound_ms = static_cast<std::uint32_t>(bound_ms)});
    if (!failure.empty()) warn(failure);
  } catch (const std::exception& e) {
    warn(fmt::format("cannot set the node attribute: {}", e.what()));
  }
}

// Where the cluster is set up otherwise than its guests need it: advice, and no reason to fail.
void warn_of_policy(const AgentCall& call, const CallTime& time) {
  const auto bound_ms = static_cast<std::uint32_t>(time.bound_ms(8'000));
  for (const Deviation& d : review_live_cluster(call.resource, bound_ms)) {
    if (!d.is_blind) warn(d.text);
  }
}

// Whose claims cannot be read must not start anything; nor may one who does not know his own name.
std::string who_is_unknown(const GuestNodes& nodes) {
  if (!nodes.trouble.empty()) {
    return fmt::format("cannot query the cluster's nodes ({}); list them in the nodelist parameter",
                       nodes.trouble);
  }
  if (!nodes.self.empty()) return {};
  return fmt::format(
      "cannot determine Pacemaker's name for this node ({}): start Pacemaker here first",
      host_name());
}

// Pacemaker's executor is the parent of each monitor that it repeats, and of no other call.
CallResult repeat_monitor(const AgentCall& call, const Options& options, const Probe& probe) {
  const auto caller = identify(::getppid());
  MonitorCall monitor = this_call(*options.budget_ms);
  // After a change of its parameters it is ordered anew, and a whole transition waits for it.
  std::string parameters;
  for (const auto& [name, value] : call.values) parameters += fmt::format("{}={}\n", name, value);
  monitor.turn.caller = (caller ? caller->to_text() : "") + " " + content_hash(parameters);
  monitor.turn.interval_ms = static_cast<std::uint64_t>(call.interval_ms);
  return probe_and_wait(options, monitor, probe);
}

// The method gets what is left of the timeout.
void await_turn(AgentCall& call, Method method, const LocalFolder& folder, const CallTime& time) {
  if (call.by_job || method == Method::probe || method == Method::validate) return;
  const std::int64_t before_ms = time.left_ms();
  JobLease(folder).await_and_end(method == Method::hand_over ? call.migrate_target : "",
                                 budget_ms(call));
  if (method == Method::start && call.by_cluster) await_more_important_starts(budget_ms(call));
  call.waited_ms += before_ms - time.left_ms();
}

Ending run_method(AgentCall call, Method method, const Carrier& carrier, const CallTime& time) {
  if (!check_plain_name(call.resource)) {
    const std::string why = fmt::format(
        "OCF_RESOURCE_INSTANCE: '{}' is not a valid directory name: use a different resource ID",
        call.resource);
    return finds_out(method) ? nothing_is_here(method, why) : Ending{err_configured, why};
  }
  // Pacemaker then keeps the guest away from this node, and no start waits for its word.
  const bool asks_for_guests =
      method == Method::start || (method == Method::probe && call.is_first_look());
  if (asks_for_guests && !has_hypervisor()) {
    return {err_installed, "no hypervisor is installed on this node, so no guest can run here"};
  }
  Taken taken = take_parameters(call.values);
  if (const auto end = judge_parameters(call, method, taken, time)) return *end;
  if (method == Method::validate && call.check_level == 0) return {success, ""};
  const bool is_repeated = method == Method::probe && !call.is_first_look();
  if (!is_repeated && method != Method::validate) {
    take_turn(LocalFolder(taken.settings.state_folder, call.resource));
  }
  await_turn(call, method, LocalFolder(taken.settings.state_folder, call.resource), time);
  GuestNodes nodes = find_nodes(call, taken.settings, method, time);
  if (const std::string why = who_is_unknown(nodes); !why.empty()) {
    // A configuration may be written before its cluster runs.
    const bool looks = method == Method::validate;
    if (!finds_out(method) && !looks) return {err_generic, why};
    // It goes by what is here: nothing may be claimed or released under a wrong name.
    if (nodes.self.empty()) {
      nodes.self = nodes.names.back();
      if (!looks) taken.settings.config.admin = no_admin;
    }
  }
  const Options options = options_for(call, taken.settings, method, nodes, time);
  const Probe carry = carrier ? carrier : [](const Options& o) { return call_method(o); };
  CallResult result = is_repeated ? repeat_monitor(call, options, carry) : carry(options);
  if (method == Method::start) result = await_plugin(options, std::move(result), time, carry);
  // A guest that a first look finds may be that of another agent; only then is the cluster asked.
  const bool is_found = result.errors.empty() && result.finish.result == Result::success;
  if (method == Method::probe && call.is_first_look() && is_found && !nodes.answer) {
    nodes.answer = ask_crm_mon(static_cast<std::uint32_t>(time.bound_ms(4'000)));
    const Options again = options_for(call, taken.settings, method, nodes, time);
    if (!again.cluster->other_guests().empty()) result = carry(again);
  }
  if (method == Method::probe && call.is_first_look() && call.by_cluster) {
    keep_records(taken.settings.config.admin, call.resource, is_found, time);
  }
  if (method == Method::validate && !options.has_no_name) warn_of_policy(call, time);
  if (nodes.status() != nullptr && taken.settings.config.nodelist.empty()) {
    remember_nodes(LocalFolder(taken.settings.state_folder, call.resource), nodes.names);
  }
  Ending end = ending_of(result, method, options);
  tell_trouble(call, taken.settings, method, result, time);
  if (taken.settings.show_degraded && end.code == success && !call.is_first_look() &&
      method == Method::probe && result.finish.result == Result::degraded) {
    end = {degraded, guest_trouble(result, method).value_or("")};
  }
  if (method == Method::start && end.code == success && taken.settings.utilization) {
    tell_utilization(options, nodes.names, time);
  }
  return end;
}

// Before Pacemaker hears of the failure, whatever it was.
void hold_if_migration_failed(const AgentCall& call, Method method, const Ending& end,
                              const CallTime& time) {
  if (!call.by_cluster || end.code == success) return;
  if (method != Method::hand_over && method != Method::take_over) return;
  const Settings s = take_parameters(call.values).settings;
  const bool stays = node::stays_on_failure(s.config.failover, s.config.on_migrate_fail);
  if (method == Method::take_over && !stays) return;
  const bool is_source = method == Method::hand_over;
  const std::string news =
      hold_after_migration(CrmClient{}.within(time.bound_ms(8'000)),
                           {.resource = call.resource,
                            .cause = node::HoldCause::failed_migration,
                            .home = is_source ? call.migrate_source : call.migrate_target,
                            .failed_target = call.migrate_target,
                            .reason = end.cause,
                            .timeout_ms = std::min<std::int64_t>(30'000, time.left_ms() / 2)},
                           {.result = Result::failed,
                            .reason = end.cause,
                            .stays = stays,
                            .blocks_on_failure = call.on_fail == "block"},
                           s.state_folder);
  if (!news.empty()) warn(news);
}

Ending run_migrate_to(AgentCall call, const Carrier& carrier, const CallTime& time) {
  const auto crm = [&time] { return CrmClient{}.within(time.bound_ms(8'000)); };
  auto before = std::async(std::launch::async, &CrmClient::circumstances, crm());
  const Settings settings = take_parameters(call.values).settings;
  const bool has_job = JobLease({settings.state_folder, call.resource}).kind() != jobs::Lease::none;
  const std::int64_t left_ms = time.left_ms();
  if (!has_job && !await_room(crm(), call.resource, call.migrate_target, left_ms))
    return {err_generic,
            call.migrate_target + " has no room for the guest until another one has left"};
  call.waited_ms = left_ms - time.left_ms();
  Ending end = run_method(call, Method::hand_over, carrier, time);
  if (end.code != success || !may_plan_anew(before.get(), crm().circumstances())) return end;
  const Config& config = settings.config;
  const std::string news =
      secure_arrival(crm(), call.resource, call.migrate_source, call.migrate_target,
                     node::stays_on_failure(config.failover, config.on_migrate_fail));
  if (!news.empty()) warn(news);
  return end;
}

// The next action reads the parameters anew; there is nothing to tell the guest. A wrong value must
// not cost a guest that runs well: it is reported, and validate-all refuses it.
int reload(const AgentCall& call) {
  const Taken taken = take_parameters(call.values);
  for (const ParameterError& e : taken.errors) warn(to_line(e));
  take_turn(LocalFolder(taken.settings.state_folder, call.resource));
  return success;
}

int usage(std::FILE* out, int code) {
  std::string words;
  for (const ActionAdvice& a : actions())
    words += fmt::format("{}{}", words.empty() ? "" : "|", a.name);
  fmt::print(out,
             "usage: guest {}\nThe resource agent ocf:ha-xvm:guest. Pacemaker runs it with its "
             "parameters in OCF_RESKEY_* variables; see ocf_ha-xvm_guest(7).\n",
             words);
  return code;
}

}  // namespace

int run_guest(int argc, char** argv, const std::vector<std::string>& environment,
              const Carrier& carrier) {
  const std::string_view action = argc == 2 ? argv[1] : "";
  if (action == "meta-data") {
    std::fputs(meta_data(environment).c_str(), stdout);
    return success;
  }
  if (action == "--version") {
    std::puts("ocf:ha-xvm:guest (ha-xvm) " XVM_VERSION);
    return success;
  }
  if (action == "--help" || action == "-h" || action == "usage") return usage(stdout, success);
  const AgentCall call = read_call(action, environment);
  if (action == "reload-agent") return reload(call);
  const auto method = method_of(action);
  if (!method) return usage(stderr, err_unimplemented);
  const CallTime time(budget_ms(call));
  const Ending end = *method == Method::hand_over && call.by_cluster
                         ? run_migrate_to(call, carrier, time)
                         : run_method(call, *method, carrier, time);
  hold_if_migration_failed(call, *method, end, time);
  const bool expected = end.code == success || (end.code == not_running && call.is_first_look());
  if (!expected && !end.reason.empty()) {
    const std::string reason = text::one_line(end.reason);
    const std::string short_one = fitted(reason);
    if (short_one != reason) warn(reason);
    std::fprintf(stderr, "%s%s\n", call.reason_prefix.c_str(), short_one.c_str());
  }
  return end.code;
}

std::vector<std::string> own_variables() {
  std::vector<std::string> variables;
  for (char** entry = environ; *entry != nullptr; ++entry) variables.emplace_back(*entry);
  return variables;
}

}  // namespace xvm::agent::pacemaker
