#include "agent/resource/gds/registration.hpp"

#include "agent/resource/gds/cluster_registry.hpp"
#include "agent/resource/gds/registration_plan.hpp"
#include "agent/resource/gds/wanted_registration.hpp"
#include "agent/system/config/config.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/process/background_call.hpp"
#include "agent/system/process/command_run.hpp"
#include "model/text/json.hpp"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>

namespace xvm::agent {

namespace {

constexpr std::uint32_t validate_timeout_ms = 330'000;  // validate ends itself within 300 s

void add_key_faults(const RegisterOrder& o, const Config& config,
                    std::vector<std::string>& faults) {
  if (config.rs.empty()) {
    faults.push_back(o.config + ": RS: required; set RS=NAME to the resource name");
  }
  if (config.nodelist.empty() && o.verb != RegistrationVerb::remove) {
    faults.push_back(o.config +
                     ": NODELIST: required; set NODELIST=NODE1,NODE2 in order of preference");
  }
  const std::int64_t plugin_s = config.plugin_timeout_s;
  if (o.probe_timeout_s && *o.probe_timeout_s <= plugin_s + probe_after_plugin_s) {
    faults.push_back(
        fmt::format("--probe-timeout {}: must be greater than PLUGIN_TIMEOUT + {} = {}",
                    *o.probe_timeout_s, probe_after_plugin_s, plugin_s + probe_after_plugin_s));
  }
}

void add_cluster_programs(const std::string& folder, std::vector<std::string>& programs) {
  for (const char* name :
       {"clresourcetype", "clrg", "clrs", "scha_cluster_get", "scha_resourcegroup_get",
        "scha_resource_get", "scha_resourcetype_get"}) {
    programs.push_back(folder + "/" + name);
  }
}

void add_command_faults(const RegisterOrder& o, std::vector<std::string>& faults) {
  std::vector<std::string> programs;
  if (o.verb != RegistrationVerb::remove) programs.push_back(o.control);
  if (cluster_commands_present(o.cluster_commands)) {
    add_cluster_programs(o.cluster_commands, programs);
  } else {
    faults.push_back(o.cluster_commands +
                     " is not a directory: run this on a cluster node, or use --cluster-commands");
  }
  for (const std::string& program : programs) {
    if (::access(program.c_str(), X_OK) == 0) continue;
    faults.push_back(fmt::format(
        "cannot run {}: {}; {}", program, std::strerror(errno),
        program == o.control ? "install the agent, or use --control" : "see --cluster-commands"));
  }
}

}  // namespace

std::vector<std::string> faults_before(const RegisterOrder& o, const ParseResult& parsed) {
  std::vector<std::string> faults;
  for (const ConfigError& error : parsed.errors) faults.push_back(to_line(error));
  if (parsed.ok()) add_key_faults(o, parsed.config, faults);
  add_command_faults(o, faults);
  return faults;
}

std::vector<std::string> validate_here(const RegisterOrder& o, const Config& config,
                                       const Talk& talk) {
  const CommandWords words = control_words(o, config, "validate");
  // Validate demands the directory, which a registration that is refused must not leave behind.
  const std::string directory = config.admin + "/" + config.rs;
  const bool is_lent = ::mkdir(directory.c_str(), 0700) == 0;
  const CommandRun run = run_command({.program = words.front(),
                                      .words = {words.begin() + 1, words.end()},
                                      .timeout_ms = validate_timeout_ms,
                                      .environment = own_environment()});
  if (is_lent) (void)::rmdir(directory.c_str());
  const AnswerLines lines = lines_of(run.errors);
  if (run.succeeded()) {
    for (const std::string& line : lines) {
      if (line.find(" warning: ") != std::string::npos) talk.err(line);
    }
    return {};
  }
  std::vector<std::string> faults = lines;
  faults.push_back(fmt::format(
      "{} failed ({}): fix the errors that it reports", shell_text(words),
      run.end == CommandEnd::exited ? fmt::format("exit code {}", run.number) : run.note));
  return faults;
}

namespace {

CommandRun run(const CommandWords& words, const StepBounds& bounds) {
  return run_command({.program = words.front(),
                      .words = {words.begin() + 1, words.end()},
                      .timeout_ms = bounds.timeout_ms,
                      .environment = own_environment()});
}

std::string how_it_ended(const CommandRun& run) {
  if (run.end == CommandEnd::exited) return fmt::format("exit code {}", run.number);
  return run.note.substr(0, run.note.find('\n'));
}

void say_lines(const std::string& text, const Talk& talk) {
  for (const std::string& line : lines_of(text)) talk.err("  " + line);
}

// A command that failed may have done its work all the same: it was killed in the middle of it, or
// failed at its end.
void tell_undo(const std::vector<PlannedStep>& steps, std::size_t failed, const Talk& talk) {
  const std::vector<CommandWords> undo = undo_of(steps, failed);
  if (undo.empty()) {
    talk.err("no earlier step changed anything");
  } else {
    talk.err("to undo the earlier steps:");
  }
  for (const CommandWords& words : steps[failed].undo) {
    talk.err("  # first, if the failed command took effect anyway: " + shell_text(words));
  }
  for (const CommandWords& words : undo) talk.err("  " + shell_text(words));
  talk.err("to continue instead, fix the cause and run xvm_register again with the same options");
}

}  // namespace

std::vector<CommandWords> undo_of(const std::vector<PlannedStep>& steps, std::size_t done) {
  std::vector<CommandWords> undo;
  for (std::size_t i = done; i-- > 0;) {
    undo.insert(undo.end(), steps[i].undo.begin(), steps[i].undo.end());
  }
  return undo;
}

bool run_steps(const std::vector<PlannedStep>& steps, const StepBounds& bounds, const Talk& talk) {
  for (std::size_t i = 0; i < steps.size(); ++i) {
    const CommandRun ended = run(steps[i].words, bounds);
    if (ended.succeeded()) {
      talk.out("done: " + shell_text(steps[i].words));
      continue;
    }
    talk.err(fmt::format("failed: {} ({})", shell_text(steps[i].words), how_it_ended(ended)));
    say_lines(ended.errors, talk);
    tell_undo(steps, i, talk);
    return false;
  }
  return true;
}

namespace {

constexpr std::uint32_t questions_ms = 120'000;  // all questions of one kind together
constexpr std::int64_t admin_patience_ms = 10'000;
constexpr const char* orcl_gds_file = "/opt/ORCLscgds/etc/ORCL.gds";

// What is asked of the cluster and of ADMIN; `error` is one line.
struct Look {
  Registry registry;
  WantedRegistration wanted;
  bool admin_folder_is_there = false;
  std::string error;
};

class Registration {
 public:
  Registration(const RegisterOrder& order, const Talk& talk) : o_(order), talk_(talk) {}

  int run() {
    const ParseResult parsed = load(o_.config);
    std::vector<std::string> faults = faults_before(o_, parsed);
    if (!faults.empty()) return refuse(faults);
    const Config& config = parsed.config;
    if (!removes()) faults = validate_here(o_, config, talk_);
    if (!faults.empty()) return refuse(faults);
    const Look look = look_at(config);
    if (!look.error.empty()) return refuse({look.error});
    const RegistrationPlan plan = plan_for(look);
    if (!plan.refusals.empty()) return refuse(plan.refusals);
    tell(plan, look.wanted);
    if (o_.dry_run) {
      for (const PlannedStep& step : plan.steps) talk_.out(shell_text(step.words));
    } else if (!run_steps(plan.steps, {static_cast<std::uint32_t>(o_.command_timeout_s * 1000)},
                          talk_)) {
      return registration_failed;
    }
    return plan.waiting.empty() ? registration_done : registration_waits;
  }

 private:
  bool removes() const { return o_.verb == RegistrationVerb::remove; }

  int refuse(const std::vector<std::string>& faults) const {
    for (const std::string& fault : faults) talk_.err(fault);
    talk_.err("nothing was changed");
    return registration_failed;
  }

  // In a dry run all that is no command is a comment, so that the whole can be given to a shell.
  void say(const std::string& line) const { talk_.out((o_.dry_run ? "# " : "") + line); }

  void tell(const RegistrationPlan& plan, const WantedRegistration& wanted) const {
    for (const std::string& line : plan.unchanged) say("unchanged: " + line);
    for (const std::string& line : plan.changes) say("change: " + line);
    for (const std::string& line : plan.waiting) say(line);
    for (const std::string& line : plan.kept) say("kept: " + line);
    if (removes()) return;
    for (const std::string& line : explain_times(wanted.times, wanted.form)) say(line);
  }

  Look look_at(const Config& config) const {
    Look look;
    const ClusterCommands cluster({.folder = o_.cluster_commands}, questions_ms);
    auto reading = read_registry(cluster, config.rs);
    if (!reading) return failed("cannot query the cluster: " + reading.error());
    look.registry = std::move(*reading);
    const auto form = form_for(cluster, look.registry);
    if (!form) return failed("cannot query RT_basedir of SUNW.xvm");
    look.wanted = wanted_registration(o_, config, *form);
    if (look.registry.resource && look.registry.resource->type == look.wanted.type) {
      const std::string wrong = read_properties(cluster, look.wanted, look.registry);
      if (!wrong.empty()) return failed("cannot query the cluster: " + wrong);
    }
    if (!removes()) look_at_files(look);
    return look;
  }

  static Look failed(std::string why) {
    Look look;
    look.error = std::move(why);
    return look;
  }

  std::optional<GdsForm> form_for(const ClusterCommands& cluster, const Registry& registry) const {
    if (o_.type == TypeWish::orcl_gds) return GdsForm::orcl;
    if (o_.type == TypeWish::sunw_gds) return GdsForm::sunw;
    const std::string type(to_text(TypeWish::xvm));
    if (registry.has_type(type)) return form_of_type(cluster, type);
    const bool has_orcl = registry.has_type("ORCL.gds") || ::access(orcl_gds_file, F_OK) == 0;
    return has_orcl ? GdsForm::orcl : GdsForm::sunw;
  }

  void look_at_files(Look& look) const {
    const std::string& file = look.wanted.registration_file;
    if (!look.registry.has_type(look.wanted.type) && !file.empty() &&
        ::access(file.c_str(), R_OK) != 0) {
      look.error =
          fmt::format("{}: {}; install the agent, or use --etc", file, std::strerror(errno));
      return;
    }
    const auto there =
        bounded(admin_patience_ms, [path = look.wanted.admin_folder]() -> std::string {
          struct stat st {};
          if (::stat(path.c_str(), &st) != 0) return errno == ENOENT ? "" : std::strerror(errno);
          return S_ISDIR(st.st_mode) ? "folder" : "exists but is not a directory; move it aside";
        });
    const std::string said = there.value_or("not responding; check that ADMIN is mounted");
    look.admin_folder_is_there = said == "folder";
    if (!said.empty() && said != "folder") look.error = look.wanted.admin_folder + ": " + said;
  }

  RegistrationPlan plan_for(const Look& look) const {
    const PlanFacts facts{.commands = o_.cluster_commands,
                          .admin_folder_is_there = look.admin_folder_is_there,
                          .must_exist = o_.verb == RegistrationVerb::update,
                          .online = o_.online,
                          .disable = o_.disable};
    return removes() ? plan_removal(look.wanted, look.registry, facts)
                     : plan_registration(look.wanted, look.registry, facts);
  }

  const RegisterOrder& o_;
  const Talk& talk_;
};

}  // namespace

int run_registration(const RegisterOrder& order, const Talk& talk) {
  return Registration(order, talk).run();
}

}  // namespace xvm::agent
