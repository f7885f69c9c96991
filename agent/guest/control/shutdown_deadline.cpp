#include "agent/guest/control/shutdown_deadline.hpp"

#include "agent/pacemaker/cib_values.hpp"
#include "agent/system/process/command_run.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdlib>
#include <map>
#include <sstream>
#include <vector>

namespace xvm::agent {
namespace {

using namespace std::string_view_literals;

constexpr std::uint32_t systemd_answer_ms = 5'000;
constexpr std::int64_t no_limit_s = 86'400;
constexpr std::array final_targets{"reboot.target"sv, "poweroff.target"sv,    "halt.target"sv,
                                   "kexec.target"sv,  "soft-reboot.target"sv, "exit.target"sv};
constexpr std::array cluster_units{"pacemaker.service"sv, "pacemaker_remote.service"sv};
// systemd does not tell since when a job has waited. These stop as soon as a shutdown begins.
constexpr std::array first_to_stop{"timers.target"sv, "multi-user.target"sv};

// As systemctl prints it: "1h 30min", "1min 30.500000s". 0 and "infinity" mean no limit.
std::int64_t limit_of_span(const std::string& span) {
  static const std::map<std::string_view, double> units_s{
      {"us", 0}, {"ms", 0.001}, {"s", 1}, {"min", 60}, {"h", 3'600}};
  double seconds = 0;
  std::istringstream words(span);
  for (std::string word; words >> word;) {
    char* rest = nullptr;
    const double number = std::strtod(word.c_str(), &rest);
    const auto unit = units_s.find(rest);
    if (unit == units_s.end()) return no_limit_s;
    seconds += number * unit->second;
  }
  return seconds > 0 ? static_cast<std::int64_t>(seconds) : no_limit_s;
}

struct ShutdownJobs {
  std::string target{};  // empty: the host stays up
  bool stops_cluster = false;
};

ShutdownJobs list_shutdown_jobs(const std::string& systemctl) {
  ShutdownJobs jobs;
  std::istringstream lines(run_command({.program = systemctl,
                                        .words = {"list-jobs", "--no-legend", "--full"},
                                        .timeout_ms = systemd_answer_ms,
                                        .kept_bytes = std::size_t{4} << 20})
                               .output);
  for (std::string line; std::getline(lines, line);) {
    std::string id;
    std::string unit;
    std::string type;
    std::istringstream(line) >> id >> unit >> type;
    if (type == "start" && std::ranges::count(final_targets, unit) > 0) jobs.target = unit;
    if ((type == "stop" || type == "restart") && std::ranges::count(cluster_units, unit) > 0)
      jobs.stops_cluster = true;
  }
  return jobs;
}

using UnitProperties = std::map<std::string, std::string>;

std::vector<UnitProperties> show_units(const std::string& systemctl, const std::string& target) {
  CommandOrder order{.program = systemctl,
                     .words = {"show",
                               "--property=Id,ActiveState,SubState,JobTimeoutUSec,TimeoutStopUSec,"
                               "ActiveExitTimestampMonotonic,StateChangeTimestampMonotonic"},
                     .timeout_ms = systemd_answer_ms};
  order.words.insert(order.words.end(), cluster_units.begin(), cluster_units.end());
  if (!target.empty()) {
    order.words.insert(order.words.end(), first_to_stop.begin(), first_to_stop.end());
    order.words.insert(order.words.end(), {"ha-xvm-guests.service", target});
  }
  const CommandRun run = run_command(order);
  if (!run.succeeded()) return {};
  std::vector<UnitProperties> units(1);
  std::istringstream lines(run.output);
  for (std::string line; std::getline(lines, line);) {
    const std::size_t equals = line.find('=');
    if (equals == std::string::npos) {
      units.emplace_back();
    } else {
      units.back()[line.substr(0, equals)] = line.substr(equals + 1);
    }
  }
  return units;
}

// systemd's monotonic clock is the steady one. Nothing: it has never happened.
std::optional<std::int64_t> age_of_timestamp(const std::string& microseconds) {
  const std::chrono::microseconds then(std::strtoll(microseconds.c_str(), nullptr, 10));
  if (then.count() == 0) return std::nullopt;
  return (std::chrono::steady_clock::now().time_since_epoch() - then) / std::chrono::seconds(1);
}

// After that, Pacemaker's controller exits, and a node that still has resources is fenced.
std::int64_t shutdown_escalation_s(const CrmClient& crm) {
  constexpr std::uint32_t default_s = 20 * 60;
  pugi::xml_document cib;
  (void)cib.load_string(crm.within(3'000).cib().query("configuration").output.c_str());
  const std::uint32_t set_s =
      pacemaker::seconds_of(pacemaker::cluster_option(cib.first_child(), "shutdown-escalation"))
          .value_or(default_s);
  return set_s == 0 ? no_limit_s : set_s;
}

}  // namespace

std::optional<node::HostShutdown> read_host_shutdown(const std::string& systemctl,
                                                     const CrmClient& crm) {
  const ShutdownJobs jobs = list_shutdown_jobs(systemctl);
  if (jobs.target.empty() && !jobs.stops_cluster) return std::nullopt;
  std::vector<UnitProperties> units = show_units(systemctl, jobs.target);
  if (units.empty()) return std::nullopt;
  std::int64_t job_timeout_s = no_limit_s;
  for (UnitProperties& unit : units) {
    if (unit["Id"] == jobs.target) job_timeout_s = limit_of_span(unit["JobTimeoutUSec"]);
  }
  std::int64_t job_age_s = 0;
  node::HostShutdown shutdown{.left_s = no_limit_s, .host_goes_down = !jobs.target.empty()};
  for (UnitProperties& unit : units) {
    const auto age_s = age_of_timestamp(unit["ActiveExitTimestampMonotonic"]);
    if (!age_s || unit["ActiveState"] == "active") continue;
    // One that has been off for longer was stopped by hand.
    const bool is_of_job = job_timeout_s != no_limit_s && *age_s <= job_timeout_s;
    if (is_of_job && std::ranges::count(first_to_stop, unit["Id"]) > 0)
      job_age_s = std::max(job_age_s, *age_s);
    if (unit["ActiveState"] != "deactivating") continue;
    shutdown.elapsed_s = std::max(shutdown.elapsed_s, *age_s);
    shutdown.left_s = std::min(shutdown.left_s, limit_of_span(unit["TimeoutStopUSec"]) - *age_s);
    if (unit["Id"] != "pacemaker.service" || unit["SubState"] != "stop-sigterm") continue;
    const auto signalled_s = age_of_timestamp(unit["StateChangeTimestampMonotonic"]);
    shutdown.left_s =
        std::min(shutdown.left_s, shutdown_escalation_s(crm) - signalled_s.value_or(*age_s));
  }
  // While the host is still booting, those targets were never reached.
  if (job_age_s == 0) job_age_s = shutdown.elapsed_s;
  shutdown.elapsed_s = std::max(shutdown.elapsed_s, job_age_s);
  shutdown.left_s = std::min(shutdown.left_s, job_timeout_s - job_age_s);
  return shutdown;
}

}  // namespace xvm::agent
