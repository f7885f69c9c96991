#include "agent/resource/gds/wanted_registration.hpp"

#include "agent/cluster/gds/resource_status.hpp"
#include "agent/system/process/command_run.hpp"
#include "model/methods/time_plan.hpp"
#include "model/text/command_line.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <filesystem>
#include <vector>

namespace xvm::agent {

namespace {

constexpr std::int64_t usual_probe_timeout_s = 30;    // GDS's own
constexpr std::int64_t least_retry_interval_s = 370;  // GDS's own
constexpr std::int64_t most_retry_interval_s = 3'600;

std::int64_t stop_timeout_s(std::int64_t budget_s, GdsForm form) {
  // ceil(budget / 0.8)
  return form == GdsForm::orcl ? budget_s : (budget_s * 5 + 3) / 4;
}

// Retry_count rounds of the slowest kind, and one round of probing more: the sum is compared after
// the last of them.
std::int64_t needed_retry_interval_s(const RegistrationTimes& t) {
  const std::int64_t probing_s = t.probe_interval_s + t.probe_timeout_s;
  return t.retry_count * (probing_s + t.stop_timeout_s + t.start_timeout_s) + probing_s;
}

}  // namespace

RegistrationTimes registration_times(const RegisterOrder& order, const Config& config,
                                     GdsForm form) {
  RegistrationTimes t;
  t.stop_timeout_s = stop_timeout_s(order.stop_budget_s, form);
  t.start_timeout_s = order.start_timeout_s;
  const std::int64_t longer_than_plugin_s =
      std::int64_t{config.plugin_timeout_s} + probe_after_plugin_s + 1;
  t.probe_timeout_s =
      order.probe_timeout_s.value_or(std::max(usual_probe_timeout_s, longer_than_plugin_s));
  t.probe_interval_s = order.probe_interval_s;
  t.retry_count = order.retry_count;
  t.retry_interval_needed_s = std::max(needed_retry_interval_s(t), least_retry_interval_s);
  t.retry_interval_s = std::min(t.retry_interval_needed_s, most_retry_interval_s);
  return t;
}

std::int64_t results_until_restart(int severity) {
  constexpr int complete_failure = 100;
  return (complete_failure + severity - 1) / severity;
}

std::vector<std::string> explain_times(const RegistrationTimes& t, GdsForm form) {
  const std::int64_t budget_ms = stop_budget_ms(t.stop_timeout_s * 1000, form == GdsForm::sunw);
  std::vector<std::string> lines{
      fmt::format("a stop may take {} s (Stop_timeout {} s{})", budget_ms / 1000, t.stop_timeout_s,
                  form == GdsForm::sunw ? ", 80% of it under SUNW.gds" : ""),
      fmt::format("probe results are summed over Retry_interval {} s: {} results of 50 (a plugin "
                  "that times out counts 50), {} of 25 or {} of 10 within it now restart the guest",
                  t.retry_interval_s, results_until_restart(50), results_until_restart(25),
                  results_until_restart(10))};
  if (t.capped()) {
    lines.push_back(fmt::format(
        "Retry_interval would need to be {} s, but the maximum is {}: if every stop and start "
        "takes its full timeout, {} restarts do not fit into it, and a guest that always fails is "
        "restarted on the same node forever; lower --retry-count, --stop-budget or --start-timeout",
        t.retry_interval_needed_s, most_retry_interval_s, t.retry_count));
  }
  return lines;
}

namespace {

template <class E>
std::vector<std::string> words_of() {
  return {EnumText<E>::text.begin(), EnumText<E>::text.end()};
}

std::string check_absolute(const std::string& path) {
  return path.rfind('/', 0) == 0 ? "" : "'" + path + "' must be an absolute path";
}

struct Words {
  std::string verb = "register";
  std::string type = "SUNW.xvm";
};

void add_what(CLI::App& app, RegisterOrder& o, Words& words) {
  app.add_option("-f,--config", o.config,
                 "Configuration file; must have the same path on every node")
      ->capture_default_str();
  app.add_option("what", words.verb, "register, update or unregister")
      ->check(CLI::IsMember(words_of<RegistrationVerb>()))
      ->capture_default_str();
  app.add_flag("-n,--dry-run", o.dry_run, "Print the commands without running them");
  app.add_flag("--online", o.online,
               "With register or update: bring the resource online afterwards");
  app.add_flag("--disable", o.disable,
               "With unregister: shut the guest down first if it is enabled");
  app.add_option("--type", words.type, "SUNW.xvm, ORCL.gds or SUNW.gds")
      ->check(CLI::IsMember(words_of<TypeWish>()))
      ->capture_default_str();
  app.add_flag("!--no-pre-evict", o.pre_evict,
               "Do not set Pre_evict (default: TRUE, so a switch evicts other groups from the "
               "target first)");
}

void add_times(CLI::App& app, RegisterOrder& o) {
  constexpr std::int64_t day_s = 86'400;
  const auto seconds = [&](const char* name, auto& into, std::int64_t least, std::int64_t most,
                           const char* what) {
    return app.add_option(name, into, what)->check(CLI::Range(least, most));
  };
  seconds("--stop-budget", o.stop_budget_s, 60, day_s, "Time allowed for a stop, in seconds")
      ->capture_default_str();
  seconds("--start-timeout", o.start_timeout_s, 60, day_s, "Start_timeout in seconds")
      ->capture_default_str();
  seconds("--probe-timeout", o.probe_timeout_s, 2, day_s,
          "Probe_timeout in seconds (default: 30, or PLUGIN_TIMEOUT + 6)");
  seconds("--probe-interval", o.probe_interval_s, 1, 3'600, "Thorough_probe_interval in seconds")
      ->capture_default_str();
  seconds("--retry-count", o.retry_count, 0, 10,
          "Number of local restarts before the group fails over")
      ->capture_default_str();
  seconds("--command-timeout", o.command_timeout_s, 1, day_s,
          "Timeout for each cluster command, in seconds")
      ->capture_default_str();
}

void add_places(CLI::App& app, RegisterOrder& o) {
  app.add_option("--control", o.control, "Path of control_xvm; must be the same on every node")
      ->check(check_absolute)
      ->capture_default_str();
  app.add_option("--etc", o.etc, "Directory of the resource type registration files")
      ->check(check_absolute)
      ->capture_default_str();
  app.add_option("--cluster-commands", o.cluster_commands, "Directory of the cluster commands")
      ->check(check_absolute)
      ->capture_default_str();
}

std::string fault_of(const RegisterOrder& o) {
  const bool removes = o.verb == RegistrationVerb::remove;
  if (o.online && removes) return "--online requires register or update";
  if (o.disable && !removes) return "--disable requires unregister";
  return "";
}

}  // namespace

Checked<RegisterOrder, int> read_register_order(int argc, const char* const* argv) {
  RegisterOrder order;
  Words words;
  CLI::App app("Register a KVM or Xen guest as an Open HA Cluster resource", "xvm_register");
  app.set_version_flag("xvm_register (ha-xvm) " XVM_VERSION);
  app.footer(
      "Exit status: 0 done or unchanged, 1 failed, 2 usage error, 3 done, but some properties "
      "cannot change until the resource is disabled.\n");
  add_what(app, order, words);
  add_times(app, order);
  add_places(app, order);
  std::string fault;
  try {
    app.parse(argc, argv);
    order.verb = *from_text<RegistrationVerb>(words.verb);
    order.type = *from_text<TypeWish>(words.type);
    fault = fault_of(order);
  } catch (const CLI::CallForHelp&) {
    std::fputs(app.help().c_str(), stdout);
    return 0;
  } catch (const CLI::CallForVersion& e) {
    std::puts(e.what());
    return 0;
  } catch (const CLI::ParseError& e) {
    fault = e.what();
  }
  if (!fault.empty()) {
    std::fprintf(stderr, "xvm_register: %s (see xvm_register --help)\n", fault.c_str());
    return 2;
  }
  // The methods are called from elsewhere.
  order.config = std::filesystem::absolute(order.config).lexically_normal();
  return order;
}

namespace {

const RegisterOrder usual;

class Properties {
 public:
  Properties(const RegisterOrder& order, const Config& config, const WantedRegistration& wanted)
      : order_(order), config_(config), wanted_(wanted) {}

  std::vector<WantedProperty> all() {
    put_commands();
    put_times();
    put_form();
    if (order_.type == TypeWish::xvm) put_configuration();
    return std::move(properties_);
  }

 private:
  void put(const std::string& name, const std::string& value, Tunable tunable) {
    properties_.push_back({name, value, false, tunable});
  }
  void put_extension(const std::string& name, const std::string& value, Tunable tunable) {
    properties_.push_back({name, value, true, tunable});
  }
  void put(const std::string& name, std::int64_t number) {
    put(name, std::to_string(number), Tunable::anytime);
  }

  std::string method(const std::string& word) const {
    CommandWords words = control_words(order_, config_, word);
    CommandWords more;
    // A type of our own does not tell that a stop has all of its timeout (agent/cluster/gds,
    // stop_has_all).
    if (order_.type == TypeWish::xvm && wanted_.form == GdsForm::orcl) more = {"-T", "ORCL.gds"};
    if (word == "probe") {
      more.insert(more.end(), {"--probe-timeout", std::to_string(wanted_.times.probe_timeout_s)});
    }
    more.emplace_back("--quiet");
    words.insert(words.end() - 1, more.begin(), more.end());
    return shell_text(words);
  }

  void put_commands() {
    for (const auto& [name, word] :
         {std::pair{"Start", "start"}, std::pair{"Stop", "stop"}, std::pair{"Probe", "probe"},
          std::pair{"Validate", "validate"}}) {
      put_extension(std::string(name) + "_command", method(word), Tunable::when_disabled);
    }
    // SUNW.gds has no Boot_command: nothing is swept after a reboot until the next start or stop.
    if (wanted_.form == GdsForm::orcl) {
      put_extension("Boot_command", method("boot"), Tunable::when_disabled);
    }
  }

  void put_times() {
    const RegistrationTimes& t = wanted_.times;
    put("Start_timeout", t.start_timeout_s);
    put("Stop_timeout", t.stop_timeout_s);
    put_extension("Probe_timeout", std::to_string(t.probe_timeout_s), Tunable::anytime);
    put("Thorough_probe_interval", t.probe_interval_s);
    put("Retry_count", t.retry_count);
    put("Retry_interval", t.retry_interval_s);
  }

  void put_form() {
    if (wanted_.form == GdsForm::sunw) {
      put_extension("Network_aware", "FALSE", Tunable::at_creation);
      return;
    }
    put_extension("PMF_managed", "FALSE", Tunable::when_disabled);
    if (order_.pre_evict) put("Pre_evict", "TRUE", Tunable::when_disabled);
  }

  // Nothing but `clrs show` reads these: the configuration file is what counts.
  void put_configuration() {
    std::string failover(to_text(config_.failover));
    if (config_.failover == FailoverType::migrate_live) failover = "MIGRATE_LIVE";
    put_extension("Domain", config_.domain.text, Tunable::when_disabled);
    put_extension("Failover", capitals(failover), Tunable::anytime);
    put_extension("Plugin_probe", config_.plugin_probe, Tunable::anytime);
    put_extension("Admin", config_.admin, Tunable::when_disabled);
    put_extension("On_migrate_fail", capitals(std::string(to_text(config_.on_migrate_fail))),
                  Tunable::anytime);
  }

  static std::string capitals(std::string word) {
    std::transform(word.begin(), word.end(), word.begin(),
                   [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
    return word;
  }

  const RegisterOrder& order_;
  const Config& config_;
  const WantedRegistration& wanted_;
  std::vector<WantedProperty> properties_;
};

}  // namespace

std::string group_of(const Config& config) { return config.rg.empty() ? config.rs : config.rg; }

std::string target_of(const std::string& affinity) {
  return affinity.substr(std::min(affinity.find_first_not_of("+-"), affinity.size()));
}

std::vector<std::string> control_words(const RegisterOrder& order, const Config& config,
                                       const std::string& method) {
  CommandWords words{order.control,    "-R",       config.rs,   "-G",
                     group_of(config), "--config", order.config};
  if (order.cluster_commands != usual.cluster_commands) {
    words.insert(words.end(), {"--cluster-commands", order.cluster_commands});
  }
  words.push_back(method);
  return words;
}

WantedRegistration wanted_registration(const RegisterOrder& order, const Config& config,
                                       GdsForm form) {
  WantedRegistration w;
  w.resource = config.rs;
  w.group = group_of(config);
  w.type = to_text(order.type);
  w.form = form;
  if (order.type == TypeWish::xvm) {
    w.registration_file = order.etc + (form == GdsForm::orcl ? "/SUNW.xvm" : "/SUNW.xvm.sungds");
  }
  w.nodelist = config.nodelist;
  for (const Affinity& a : config.affinities) {
    w.affinities.push_back(std::string(to_text(a.kind)) + a.group);
  }
  w.admin_folder = config.admin + "/" + config.rs;
  w.times = registration_times(order, config, form);
  w.properties = Properties(order, config, w).all();
  return w;
}

}  // namespace xvm::agent
