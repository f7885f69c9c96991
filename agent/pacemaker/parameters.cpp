#include "agent/pacemaker/parameters.hpp"

#include "agent/config/config.hpp"
#include "agent/config/config_file.hpp"
#include "agent/config/value_checks.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace xvm::agent::pacemaker {

// --- parameters ----------------------------------------------------------------------------------

namespace {

using enum ParameterType;
using enum Weight;

constexpr std::array table{
    Parameter{"domain", "DOMAIN", text, "", true, identity, "The guest domain"},
    Parameter{
        "admin", "ADMIN", text, "", false, identity, "Folder that all nodes share",
        "Who owns the guest, so that no second node starts it, and the guest's definition: in "
        "this folder on a cluster file system or NFS. Make the folder RESOURCE in it once by "
        "hand (mkdir -m 0700). Default: private node attributes say who owns the "
        "guest, and each node keeps the definition."},
    Parameter{"uri", "URI", text, "", false, identity, "Hypervisor of this node"},
    Parameter{"peer_uri", "PEER_URI", text, "", false, identity, "How nodes reach each other",
              "The hypervisor of another node. It is asked before a guest is started, and guests "
              "move through it. Default: made from uri, with libvirt's own transport (TLS). "
              "With none the nodes are not connected: Pacemaker's probes and fencing prove that "
              "the guest is off elsewhere, and it cannot migrate."},
    Parameter{"nodelist", "NODELIST", text, "", false, identity, "Nodes of the guest",
              "The nodes that may run the guest. Default: the nodes of the cluster that can run "
              "guests. Systems inside guests and bundles cannot, nor can nodes without a "
              "hypervisor."},
    Parameter{"failover", "FAILOVER", text, "migrate-live", false, tuning, "How the guest moves",
              "What a move does that Pacemaker asks for with allow-migrate=true: migrate-live "
              "moves the running guest, migrate suspends it for the move, normal refuses, so that "
              "the guest is shut down and booted there."},
    Parameter{"migrate_uri", "MIGRATE_URI", text, "", false, tuning, "Network of the migration"},
    Parameter{"migrate_bandwidth", "MIGRATE_BANDWIDTH", whole_number, "0", false, tuning,
              "Limit of a migration"},
    Parameter{"migrate_downtime", "MIGRATE_DOWNTIME", whole_number, "0", false, tuning,
              "Longest pause of a migration"},
    Parameter{"migrate_auto_converge", "MIGRATE_AUTO_CONVERGE", yes_no, "true", false, tuning,
              "Slow down a busy guest"},
    Parameter{"migrate_parallel", "MIGRATE_PARALLEL", whole_number, "0", false, tuning,
              "Connections of a migration"},
    Parameter{"migrate_compress", "MIGRATE_COMPRESS", yes_no, "false", false, tuning,
              "Compress the memory stream"},
    Parameter{"migrate_post_copy", "MIGRATE_POST_COPY", yes_no, "false", false, tuning,
              "Move a busy guest ahead of its memory"},
    Parameter{"migrate_resume_first", "MIGRATE_RESUME_FIRST", yes_no, "true", false, tuning,
              "Resume before the claim is written"},
    Parameter{"migrate_tls", "MIGRATE_TLS", yes_no, "false", false, tuning,
              "Encrypt the memory stream"},
    Parameter{"migrate_stall", "MIGRATE_STALL", whole_number, "30", false, tuning,
              "Patience with a stalled migration"},
    Parameter{"migrate_slots", "MIGRATE_SLOTS", whole_number, "2", false, tuning,
              "Guests that leave at the same time"},
    Parameter{"stop_grace", "", whole_number, "", false, tuning, "Seconds for a clean shutdown",
              "How long a guest may take to shut down before it is destroyed; 0: it is destroyed "
              "at once. Default, and never more: 70 % of the stop's timeout."},
    Parameter{"force_stop", "", yes_no, "false", false, tuning, "Never shut down, destroy",
              "Whether a stop destroys the guest at once; the same as stop_grace=0."},
    Parameter{"on_poweroff", "ON_POWEROFF", text, "restart", false, tuning,
              "When the guest powers itself off"},
    Parameter{"plugin_probe", "PLUGIN_PROBE", text, "", false, tuning, "Monitor inside the guest",
              "Each monitor of a running guest runs this command, without a shell. It exits with 0 "
              "when the guest is healthy; after anything else the guest is restarted."},
    Parameter{"plugin_timeout", "PLUGIN_TIMEOUT", whole_number, "20", false, tuning,
              "Seconds for plugin_probe",
              "A plugin_probe that takes longer is killed and has "
              "failed."},
    Parameter{"wait_for_plugin", "WAIT_FOR_PLUGIN", yes_no, "false", false, tuning,
              "A start waits for plugin_probe"},
    Parameter{"probe_grace", "PROBE_GRACE", whole_number, "120", false, tuning,
              "Seconds for the guest's boot"},
    Parameter{"unknown_grace", "UNKNOWN_GRACE", whole_number, "300", false, tuning,
              "Seconds without an answer"},
    Parameter{
        "wait_for_events", "WAIT_FOR_EVENTS", yes_no, "true", false, tuning, "See faults at once",
        "Whether the monitor of a healthy guest listens to the hypervisor until shortly before "
        "its timeout, and ends the moment something happens. Otherwise a fault is seen at the "
        "next interval."},
    Parameter{"on_io_error", "ON_IO_ERROR", text, "leave", false, tuning,
              "When the guest's disk fails"},
    Parameter{"heartbeat", "HEARTBEAT", whole_number, "0", false, tuning,
              "Seconds without a sign of life"},
    Parameter{"strict_peers", "STRICT_PEERS", yes_no, "false", false, tuning,
              "Every node must answer before a start"},
    Parameter{"utilization", "", yes_no, "false", false, tuning, "Write utilization attributes",
              "Whether a start writes the guest's processors (cpu) and memory in MiB (hv_memory) "
              "into the resource's utilization, for placement by load."},
    Parameter{"show_degraded", "", yes_no, "false", false, tuning,
              "List a paused guest among the failures",
              "Whether the monitor returns OCF_DEGRADED (190) for a guest that is paused or "
              "otherwise needs attention: the cluster's tools then list it among the failed "
              "actions. That entry outlives the trouble, and a careless removal restarts the guest "
              "(manual, Monitoring). The node attribute xvm-RESOURCE tells the same and goes by "
              "itself."},
    Parameter{"state_folder", "", text, "/var/lib/ha-xvm", false, identity,
              "Folder of this node alone",
              "What the node remembers of its guests; a local folder that survives a reboot."},
};

// Parameters that other programs put beside those of the resource (crmsh's tracing).
constexpr std::array strangers{"trace_ra"sv, "trace_file"sv, "trace_dir"sv, "crm_feature_set"sv};

std::string in_lower_case(std::string_view value) {
  std::string out(value);
  std::transform(out.begin(), out.end(), out.begin(),
                 [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c; });
  return out;
}

std::optional<bool> truth_of(std::string_view value) {
  const std::string word = in_lower_case(value);
  for (const auto yes : {"true", "yes", "1", "on", "y"}) {
    if (word == yes) return true;
  }
  for (const auto no : {"false", "no", "0", "off", "n"}) {
    if (word == no) return false;
  }
  return std::nullopt;
}

// The spelling of the configuration file.
std::string as_in_file(const Parameter& p, std::string_view value) {
  if (p.type == yes_no) return truth_of(value).value_or(false) ? "yes" : "no";
  if (p.name == "failover" && value == "migrate-live") return "migrate -live";
  return std::string(value);
}

const Key& key_of(const Parameter& p) {
  const auto keys = config_keys();
  return *std::find_if(keys.begin(), keys.end(), [&](const Key& k) { return k.name == p.key; });
}

// What the file calls "migrate -live" may be written with one dash here: words without blanks need
// no quotes in pcs and crmsh.
std::string_view allowed_of(const Parameter& p) {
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
    const std::string bad = check_number(value, 0, 86'400, seconds);
    if (!bad.empty()) return bad + "; allowed: 0 to 86400 (seconds)";
    s.stop_grace_s = seconds;
  } else if (p.name == "force_stop") {
    if (*truth_of(value)) s.stop_grace_s = 0;
  } else if (p.name == "utilization") {
    s.utilization = *truth_of(value);
  } else if (p.name == "show_degraded") {
    s.show_degraded = *truth_of(value);
  } else {
    const std::string bad = check_absolute_path(value, s.state_folder);
    if (!bad.empty()) return bad + "; allowed: the absolute path of a folder of this node";
  }
  return "";
}

std::string take_one(const Parameter& p, std::string_view value, Settings& s) {
  if (p.type == yes_no && !truth_of(value)) {
    return fmt::format("'{}' is not allowed; allowed: true, false", value);
  }
  if (p.key.empty()) return take_own(p, value, s);
  const Key& key = key_of(p);
  const std::string bad = key.take(as_in_file(p, value), s.config);
  return bad.empty() ? "" : fmt::format("{}; allowed: {}", bad, allowed_of(p));
}

ParameterError unknown(const std::string& name) {
  std::vector<std::string_view> names;
  for (const Parameter& p : table) names.push_back(p.name);
  const std::string_view near = text::nearest(name, names);
  return {name,
          fmt::format("is no parameter of this agent{}",
                      near.empty() ? "" : fmt::format("; did you mean {}?", near)),
          tuning};
}

}  // namespace

std::span<const Parameter> parameters() { return table; }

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
  s.config.failover = FailoverType::migrate_live;
  s.config.wait_for_events = true;
  for (const Parameter& p : table) {
    const auto given = values.find(std::string(p.name));
    if (given == values.end() || given->second.empty()) {
      if (p.required) {
        taken.errors.push_back({std::string(p.name),
                                fmt::format("must be given: {}", key_of(p).allowed), p.weight,
                                true});
      }
      continue;
    }
    const Settings before = s;
    std::string bad = take_one(p, given->second, s);
    if (!bad.empty()) s = before;
    if (!bad.empty()) taken.errors.push_back({std::string(p.name), std::move(bad), p.weight});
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

// --- meta data -----------------------------------------------------------------------------------

namespace {

// A stop has the 600 s of the 2008 design; a migration is given up at 45 % of its timeout.
constexpr std::array advice{
    ActionAdvice{"start", 300, 0},        ActionAdvice{"stop", 600, 0},
    ActionAdvice{"monitor", 30, 1},       ActionAdvice{"migrate_to", 600, 0},
    ActionAdvice{"migrate_from", 300, 0}, ActionAdvice{"reload-agent", 20, 0},
    ActionAdvice{"validate-all", 60, 0},  ActionAdvice{"meta-data", 5, 0},
};

// The document type of OCF 1.0 is what ocf-tester checks by; it lacks what OCF 1.1 added, which the
// document therefore declares itself.
constexpr std::string_view head = R"(<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd" [
<!ATTLIST parameter reloadable (1|0) "0">
<!ATTLIST action name CDATA #REQUIRED>
]>
<resource-agent name="guest" version="{}">
<version>1.1</version>
<longdesc lang="en">
Keeps a Xen or KVM guest domain available: starts, stops, monitors and migrates it live, and never
runs it on two nodes. What no node can prove is taken for unknown, never for stopped. Needs fencing.
</longdesc>
<shortdesc lang="en">Keeps a Xen or KVM guest available</shortdesc>
<parameters>
)";

std::string escaped(std::string_view text) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '&': out += "&amp;"; break;
      case '<': out += "&lt;"; break;
      case '>': out += "&gt;"; break;
      case '"': out += "&quot;"; break;
      default: out += c;
    }
  }
  return out;
}

std::string_view type_of(ParameterType type) {
  switch (type) {
    case ParameterType::text: return "string";
    case ParameterType::whole_number: return "integer";
    case ParameterType::yes_no: return "boolean";
  }
  return "string";
}

std::string element_of(const Parameter& p) {
  // No two resources may have the same guest.
  const bool unique = p.name == "domain";
  const std::string value =
      p.default_value.empty() ? "" : fmt::format(" default=\"{}\"", escaped(p.default_value));
  return fmt::format(
      "<parameter name=\"{}\" unique=\"{:d}\" required=\"{:d}\" reloadable=\"{:d}\">\n"
      "<longdesc lang=\"en\">\n{}\n</longdesc>\n<shortdesc lang=\"en\">{}</shortdesc>\n"
      "<content type=\"{}\"{}/>\n</parameter>\n",
      p.name, unique, p.required, is_reloadable(p), escaped(text_of(p)), escaped(p.brief),
      type_of(p.type), value);
}

}  // namespace

std::span<const ActionAdvice> actions() { return advice; }

std::string meta_data() {
  std::string out = fmt::format(head, XVM_VERSION);
  for (const Parameter& p : parameters()) out += element_of(p);
  out += "</parameters>\n<actions>\n";
  for (const ActionAdvice& a : actions()) {
    out += fmt::format("<action name=\"{}\" timeout=\"{}s\"", a.name, a.timeout_s);
    if (a.interval_s != 0) out += fmt::format(" interval=\"{}s\" depth=\"0\"", a.interval_s);
    out += "/>\n";
  }
  return out + "</actions>\n</resource-agent>\n";
}

}  // namespace xvm::agent::pacemaker
