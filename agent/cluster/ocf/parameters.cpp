#include "agent/cluster/ocf/parameters.hpp"

#include "agent/system/config/config.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/config/value_checks.hpp"
#include "model/text/foreign_text.hpp"
#include "model/text/typed_values.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace xvm::agent::pacemaker {

namespace {

using enum ParameterType;
using enum Weight;

constexpr std::array table{
    Parameter{"domain", "DOMAIN", text, "", true, identity, "Domain name, UUID or XML file"},
    Parameter{"admin", "ADMIN", text, "", false, identity, "Shared directory for ownership records",
              "A directory on a cluster file system or NFS that stores the guest's definition and "
              "records which node owns the guest, so that no other node starts it. Create the "
              "subdirectory RESOURCE manually (mkdir -m 0700). Default: ownership is stored in "
              "private node attributes, and each node keeps a copy of the definition."},
    Parameter{"uri", "URI", text, "", false, identity, "Local hypervisor URI"},
    Parameter{"peer_uri", "PEER_URI", text, "", false, identity, "Hypervisor URI of other nodes",
              "The connection URI of the other nodes' hypervisors, used to check them before a "
              "start and to migrate guests. Default: derived from uri, with libvirt's default "
              "transport (TLS). With none, the nodes do not connect to each other: the agent "
              "relies on Pacemaker's probes and fencing, and the guest cannot migrate."},
    Parameter{"nodelist", "NODELIST", text, "", false, identity, "Nodes that may run the guest",
              "The nodes that may run the guest. Pacemaker does not read it: ban the guest from "
              "the others. Default: all cluster nodes except guest nodes, bundles and nodes "
              "without a hypervisor."},
    Parameter{"failover", "FAILOVER", text, "migrate-live", false, tuning, "Migration mode",
              "How the guest migrates when allow-migrate=true: migrate-live (or live) migrates it "
              "live, migrate pauses it while it migrates, and normal refuses to migrate, so "
              "Pacemaker shuts it down and boots it on the target."},
    Parameter{"on_migrate_fail", "ON_MIGRATE_FAIL", text, "stay", false, tuning,
              "Action after a failed migration",
              "What becomes of a guest whose migration has failed: stay leaves it running where it "
              "is, and a drain tries again; shutdown lets Pacemaker shut it down and boot it on "
              "another node."},
    Parameter{"migrate_uri", "MIGRATE_URI", text, "", false, tuning, "Migration network URI"},
    Parameter{"migrate_bandwidth", "MIGRATE_BANDWIDTH", whole_number, "0", false, tuning,
              "Maximum migration bandwidth"},
    Parameter{"migrate_downtime", "MIGRATE_DOWNTIME", whole_number, "0", false, tuning,
              "Maximum migration downtime"},
    Parameter{"migrate_auto_converge", "MIGRATE_AUTO_CONVERGE", yes_no, "true", false, tuning,
              "Throttle a busy guest during migration"},
    Parameter{"migrate_parallel", "MIGRATE_PARALLEL", whole_number, "0", false, tuning,
              "Parallel migration connections"},
    Parameter{"migrate_compress", "MIGRATE_COMPRESS", yes_no, "false", false, tuning,
              "Compress migration traffic"},
    Parameter{"migrate_post_copy", "MIGRATE_POST_COPY", yes_no, "false", false, tuning,
              "Allow post-copy migration"},
    Parameter{"migrate_resume_first", "MIGRATE_RESUME_FIRST", yes_no, "true", false, tuning,
              "Resume before recording the new owner"},
    Parameter{"migrate_tls", "MIGRATE_TLS", text, "auto", false, tuning,
              "Encrypt migration traffic"},
    Parameter{"migrate_stall", "MIGRATE_STALL", whole_number, "30", false, tuning,
              "Timeout for a stalled migration"},
    Parameter{"migrate_slots", "MIGRATE_SLOTS", whole_number, "2", false, tuning,
              "Maximum concurrent migrations"},
    Parameter{"stop_grace", "", whole_number, "", false, tuning, "Graceful shutdown timeout",
              "How long to wait for the guest to shut down before destroying it; 0 destroys it "
              "immediately. Default and maximum: 70% of the stop timeout."},
    Parameter{"force_stop", "", yes_no, "false", false, tuning,
              "Destroy the guest instead of shutting it down",
              "Whether a stop destroys the guest immediately. Equivalent to stop_grace=0."},
    Parameter{"on_poweroff", "ON_POWEROFF", text, "restart", false, tuning,
              "Action when the guest powers itself off"},
    Parameter{"plugin_probe", "PLUGIN_PROBE", text, "", false, tuning, "Health check command",
              "A health check that every monitor of a running guest executes, without a shell. "
              "Exit status 0 means healthy; any other status is a failure."},
    Parameter{"plugin_failures", "PLUGIN_FAILURES", whole_number, "3", false, tuning,
              "Failed health checks before a restart",
              "How many times in a row plugin_probe must fail before the guest is restarted. Until "
              "then it only counts as degraded."},
    Parameter{
        "plugin_timeout", "PLUGIN_TIMEOUT", whole_number, "20", false, tuning,
        "Health check timeout",
        "The timeout of plugin_probe. A check that exceeds it is killed and counts as failed."},
    Parameter{"wait_for_plugin", "WAIT_FOR_PLUGIN", yes_no, "false", false, tuning,
              "Wait for the health check on start"},
    Parameter{"probe_grace", "PROBE_GRACE", whole_number, "120", false, tuning,
              "Grace period after boot"},
    Parameter{"unknown_grace", "UNKNOWN_GRACE", whole_number, "300", false, tuning,
              "Timeout for an unresponsive hypervisor"},
    Parameter{"wait_for_events", "WAIT_FOR_EVENTS", yes_no, "true", false, tuning,
              "Detect failures immediately",
              "Whether the monitor of a healthy guest waits for hypervisor events until shortly "
              "before its timeout, so that failures are detected immediately. If not, they are "
              "detected at the next monitor interval."},
    Parameter{"on_io_error", "ON_IO_ERROR", text, "leave", false, tuning,
              "Action on a disk I/O error"},
    Parameter{"copy_firmware_state", "COPY_FIRMWARE_STATE", text, "encrypted", false, tuning,
              "When to copy TPM state and UEFI variables"},
    Parameter{"heartbeat", "HEARTBEAT", whole_number, "0", false, tuning,
              "Guest agent heartbeat timeout"},
    Parameter{"strict_peers", "STRICT_PEERS", yes_no, "false", false, tuning,
              "Require all nodes to respond before a start"},
    Parameter{"utilization", "", yes_no, "false", false, tuning, "Set utilization attributes",
              "Whether a start sets the resource's utilization attributes cpu (vCPUs) and "
              "hv_memory (MiB), for utilization-based placement."},
    Parameter{
        "show_degraded", "", yes_no, "false", false, tuning, "Report a paused guest as degraded",
        "Whether the monitor returns OCF_DEGRADED (190) for a guest that is paused or otherwise "
        "needs attention. Cluster tools then list it under failed actions. The entry remains after "
        "the problem is gone, and clearing it carelessly restarts the guest. The node attribute "
        "xvm-RESOURCE carries the same information and clears itself."},
    Parameter{"state_folder", "", text, "/var/lib/ha-xvm", false, identity,
              "Directory for node-local state",
              "Where each node keeps the state of its guests. It must be on a local file system "
              "and persist across reboots."},
};

// A stop has the 600 s of the 2008 design.
constexpr std::array advice{
    ActionAdvice{"start", 300, 0},        ActionAdvice{"stop", 600, 0},
    ActionAdvice{"monitor", 60, 1},       ActionAdvice{"migrate_to", 600, 0},
    ActionAdvice{"migrate_from", 300, 0}, ActionAdvice{"reload-agent", 20, 0},
    ActionAdvice{"validate-all", 60, 0},  ActionAdvice{"meta-data", 5, 0},
};

// Parameters that other programs put beside those of the resource: crmsh's tracing, and the mark of
// agent/pacemaker/probe_history.hpp.
constexpr std::array strangers{"trace_ra"sv, "trace_file"sv, "trace_dir"sv, "crm_feature_set"sv,
                               "xvm_reload"sv};

const Key& key_of(const Parameter& p) {
  const auto keys = config_keys();
  return *std::find_if(keys.begin(), keys.end(), [&](const Key& k) { return k.name == p.key; });
}

// What the file calls "migrate -live" may be written with one dash here: words without blanks need
// no quotes in pcs and crmsh.
std::string_view allowed_of(const Parameter& p) {
  if (p.name == "migrate_tls") return "auto, true, false";
  return p.name == "failover" ? "normal, migrate, migrate-live" : key_of(p).allowed;
}

// The file's keys in a sentence become parameters. "URI" is also a word.
std::string with_parameters(std::string_view sentences) {
  std::string out(sentences);
  for (const Parameter& p : table) {
    if (p.key.empty() || p.key == "URI") continue;
    for (std::size_t at = out.find(p.key); at != std::string::npos; at = out.find(p.key, at)) {
      out.replace(at, p.key.size(), p.name);
    }
  }
  return out;
}

std::string take_own(const Parameter& p, std::string_view value, Settings& s) {
  if (p.name == "stop_grace") {
    std::uint32_t seconds = 0;
    const std::string bad = check_duration(value, TimeUnit::seconds, 0, 86'400, seconds);
    if (!bad.empty()) return bad + "; allowed: 0 to 86400 (seconds)";
    s.stop_grace_s = seconds;
  } else if (p.name == "force_stop") {
    if (*text::parse_boolean(value)) s.stop_grace_s = 0;
  } else if (p.name == "utilization") {
    s.utilization = *text::parse_boolean(value);
  } else if (p.name == "show_degraded") {
    s.show_degraded = *text::parse_boolean(value);
  } else {
    const std::string bad = check_absolute_path(value, s.state_folder);
    if (!bad.empty()) return bad + "; allowed: the absolute path of a local directory";
  }
  return "";
}

std::string take_one(const Parameter& p, std::string_view value, Settings& s) {
  if (p.type == yes_no && !text::parse_boolean(value)) {
    return fmt::format("invalid value '{}'; allowed: true, false", value);
  }
  if (p.key.empty()) return take_own(p, value, s);
  const Key& key = key_of(p);
  const std::string bad = key.take(value, s.config);
  return bad.empty() ? "" : fmt::format("{}; allowed: {}", bad, allowed_of(p));
}

ParameterError unknown(const std::string& name) {
  std::vector<std::string_view> names;
  for (const Parameter& p : table) names.push_back(p.name);
  // The programs call it --state-dir.
  const std::string_view near = name == "state_dir" ? "state_folder" : text::nearest(name, names);
  return {name,
          fmt::format("unknown parameter{}",
                      near.empty() ? "" : fmt::format("; did you mean {}?", near)),
          tuning};
}

}  // namespace

std::span<const Parameter> parameters() { return table; }

std::span<const ActionAdvice> actions() { return advice; }

std::string text_of(const Parameter& p) {
  if (p.key.empty()) return std::string(p.text);
  const Key& key = key_of(p);
  std::string text = p.text.empty() ? with_parameters(key.meaning) : std::string(p.text);
  if (p.type != yes_no) text += fmt::format(" Allowed: {}.", allowed_of(p));
  const bool is_told = p.required || !p.default_value.empty() || !p.text.empty();
  return is_told ? text : text + fmt::format(" Default: {}.", key.default_value);
}

std::string to_line(const ParameterError& e) {
  return fmt::format("parameter {}: {}", e.parameter, e.problem);
}

Taken take_parameters(const std::map<std::string, std::string>& values) {
  Taken taken;
  Settings& s = taken.settings;
  s.config.failover = settings::default_failover;
  s.config.on_migrate_fail = settings::default_on_migrate_fail;
  s.config.wait_for_events = settings::default_wait_for_events;
  s.config.plugin_failures = settings::default_plugin_failures;
  for (const Parameter& p : table) {
    const auto given = values.find(std::string(p.name));
    if (given == values.end() || given->second.empty()) {
      if (p.required) {
        taken.errors.push_back({std::string(p.name),
                                fmt::format("required; expected {}", key_of(p).allowed), p.weight,
                                true});
      }
      continue;
    }
    const Settings before = s;
    std::string bad = take_one(p, given->second, s);
    if (bad.empty()) continue;
    s = before;
    taken.errors.push_back({std::string(p.name), std::move(bad), p.weight});
    // Memory that was sent in the clear cannot be taken back; a migration can be repeated.
    if (p.name == "migrate_tls") {
      s.config.migration.tls = true;
      taken.errors.back().substitute = "true";
    }
  }
  const auto admin = values.find("admin");
  if (admin == values.end() || admin->second.empty()) {
    s.config.admin = admin_in_cluster(s.state_folder);
  }
  for (const auto& [name, value] : values) {
    const auto is_it = [&name = name](std::string_view known) { return known == name; };
    const bool known = std::any_of(table.begin(), table.end(),
                                   [&](const Parameter& p) { return is_it(p.name); }) ||
                       std::any_of(strangers.begin(), strangers.end(), is_it);
    if (!known) taken.errors.push_back(unknown(name));
  }
  return taken;
}

std::vector<std::string> mistakes_in(const std::map<std::string, std::string>& values) {
  std::vector<std::string> lines;
  for (const ParameterError& error : take_parameters(values).errors) {
    if (!error.is_missing) lines.push_back(to_line(error));
  }
  return lines;
}

}  // namespace xvm::agent::pacemaker
