#include "agent/system/config/config.hpp"
#include "agent/system/config/value_checks.hpp"
#include "model/text/foreign_text.hpp"
#include "model/text/typed_values.hpp"

#include <fmt/format.h>

namespace xvm::agent {

namespace {

void put(std::string& out, std::string_view key, std::string_view value) {
  if (value.empty()) return;
  // A value in several pieces is hard to read, so only what needs them gets them.
  if (value.find('\'') != std::string_view::npos &&
      value.find_first_of("\"$`\\") == std::string_view::npos) {
    out += fmt::format("{}=\"{}\"\n", key, value);
    return;
  }
  out += fmt::format("{}='", key);
  for (const char c : value) out += c == '\'' ? std::string(R"('"'"')") : std::string(1, c);
  out += "'\n";
}

const char* yes_or_no(bool b) { return b ? "yes" : "no"; }

void put_migration(std::string& out, const MigrationSettings& m) {
  put(out, "MIGRATE_BANDWIDTH", std::to_string(m.bandwidth_mib_s));
  put(out, "MIGRATE_DOWNTIME", std::to_string(m.downtime_ms));
  put(out, "MIGRATE_AUTO_CONVERGE", yes_or_no(m.auto_converge));
  put(out, "MIGRATE_PARALLEL", std::to_string(m.parallel));
  put(out, "MIGRATE_COMPRESS", yes_or_no(m.compress));
  put(out, "MIGRATE_POST_COPY", yes_or_no(m.post_copy));
  put(out, "MIGRATE_RESUME_FIRST", yes_or_no(m.resume_first));
  if (m.tls) put(out, "MIGRATE_TLS", yes_or_no(*m.tls));
  put(out, "MIGRATE_STALL", std::to_string(m.stall_s));
  put(out, "MIGRATE_SLOTS", std::to_string(m.slots));
}

}  // namespace

std::string uri_for_node(std::string_view pattern, std::string_view node) {
  if (pattern == no_peer_uri) return {};
  std::string out;
  for (auto at = pattern.find("%n"); at != std::string_view::npos; at = pattern.find("%n")) {
    out += pattern.substr(0, at);
    out += node;
    pattern.remove_prefix(at + 2);
  }
  out += pattern;
  return out;
}

std::string to_file_text(const Config& c) {
  std::vector<std::string> affinities;
  for (const Affinity& a : c.affinities) {
    affinities.push_back(std::string(to_text(a.kind)) + a.group);
  }
  std::string out;
  put(out, "DOMAIN", c.domain.text);
  put(out, "PLUGIN_PROBE", c.plugin_probe);
  put(out, "FAILOVER", to_text(c.failover));
  put(out, "ADMIN", c.admin);
  put(out, "RS", c.rs);
  put(out, "RG", c.rg);
  put(out, "NODELIST", fmt::format("{}", fmt::join(c.nodelist, ",")));
  put(out, "AFFINITIES", fmt::format("{}", fmt::join(affinities, ",")));
  put(out, "URI", c.uri);
  put(out, "PEER_URI", c.peer_uri);
  put(out, "MIGRATE_URI", c.migrate_uri);
  put(out, "ON_MIGRATE_FAIL", to_text(c.on_migrate_fail));
  put(out, "ON_POWEROFF", to_text(c.on_poweroff));
  put(out, "PROBE_GRACE", std::to_string(c.probe_grace_s));
  put(out, "UNKNOWN_GRACE", std::to_string(c.unknown_grace_s));
  put(out, "PLUGIN_TIMEOUT", std::to_string(c.plugin_timeout_s));
  put(out, "ALLOW_201", yes_or_no(c.allow_201));
  put(out, "STRICT_PEERS", yes_or_no(c.strict_peers));
  put(out, "WAIT_FOR_EVENTS", yes_or_no(c.wait_for_events));
  put(out, "WAIT_FOR_PLUGIN", yes_or_no(c.wait_for_plugin));
  put(out, "ON_IO_ERROR", to_text(c.on_io_error));
  put(out, "HEARTBEAT", std::to_string(c.heartbeat_s));
  // Nodes that are not upgraded read this text too, and refuse a key that they do not know.
  if (c.copy_firmware != Config{}.copy_firmware)
    put(out, "COPY_FIRMWARE_STATE", to_text(c.copy_firmware));
  if (c.plugin_failures != Config{}.plugin_failures)
    put(out, "PLUGIN_FAILURES", std::to_string(c.plugin_failures));
  put_migration(out, c.migration);
  return out;
}

namespace {

constexpr std::array yes_no{"yes"sv, "no"sv};
constexpr std::array auto_yes_no{"auto"sv, "yes"sv, "no"sv};
constexpr auto resource_name =
    "a letter or '_' followed by letters, digits, '_', '-' or '.'; at most 200 characters"sv;

template <class E>
std::string take_word(std::string_view value, E& out) {
  const auto word = from_text<E>(in_lower_case(value));
  if (!word) return fmt::format("invalid value {}", in_quotes(value));
  out = *word;
  return "";
}

std::string take_yes_no(std::string_view value, bool& out) {
  const std::optional<bool> truth = text::parse_boolean(value);
  if (!truth) return fmt::format("invalid value {}", in_quotes(value));
  out = *truth;
  return "";
}

std::string take_tls(std::string_view value, Config& config) {
  config.migration.tls = text::parse_boolean(value);
  if (config.migration.tls || in_lower_case(value) == "auto") return "";
  return fmt::format("invalid value {}", in_quotes(value));
}

// "migrate -live" is xm's spelling; virsh has two dashes, and the OCF agent needs a single word.
std::string take_failover(std::string_view value, Config& config) {
  const std::string word = in_lower_case(value);
  const bool is_live = word == "live" || word == "migrate-live" || word == "migrate --live";
  return take_word(is_live ? to_text(FailoverType::migrate_live) : value, config.failover);
}

std::string take_seconds(std::string_view value, std::uint32_t lowest, std::uint32_t highest,
                         std::uint32_t& out) {
  return check_duration(value, TimeUnit::seconds, lowest, highest, out);
}

// The program must be given by its path: cluster methods run with hardly any PATH.
std::string take_plugin(std::string_view value, Config& config) {
  std::string program;
  const auto word = value.substr(0, value.find_first_of(" \t"));
  if (word.empty()) return fmt::format("{} starts with a space", in_quotes(value));
  if (std::string bad = check_absolute_path(word, program); !bad.empty()) return bad;
  config.plugin_probe = value;
  return "";
}

// The second kind is what a node keeps of the parameters of a resource without a folder.
std::string take_admin(std::string_view value, Config& config) {
  const bool is_path = !is_in_cluster(value);
  std::string folder;
  std::string bad =
      check_absolute_path(is_path ? value : value.substr(cluster_prefix.size()), folder);
  if (bad.empty()) config.admin = is_path ? folder : admin_in_cluster(folder);
  return bad;
}

constexpr std::array keys{
    Key{.name = "DOMAIN",
        .group = "guest",
        .mandatory = true,
        .allowed = "a domain name, a UUID, or the absolute path of a domain XML or xl file",
        .take = [](std::string_view v, Config& c) { return check_domain(v, c.domain); },
        .meaning = "The virtual machine to manage. A file is read on the node where the guest "
                   "first starts, so it must be available on every node. After that, all nodes use "
                   "the definition that the agent stores."},
    Key{.name = "FAILOVER",
        .mandatory = true,
        .allowed = "normal, migrate, \"migrate -live\"",
        .take = take_failover,
        .words = EnumText<FailoverType>::text,
        .meaning =
            "How the guest moves to another node: normal shuts it down and boots it there, migrate "
            "pauses it while it migrates, and \"migrate -live\" (or live) migrates it live."},
    Key{.name = "ADMIN",
        .mandatory = true,
        .allowed = "the absolute path of a directory shared by all nodes",
        .take = take_admin,
        .meaning = "A directory on a cluster file system or NFS. It stores the guest's definition "
                   "and records which node owns the guest, so that no other node starts it. Create "
                   "the subdirectory RESOURCE manually (mkdir -m 0700). If that is missing, the "
                   "agent assumes that ADMIN is not mounted and does not start the guest."},
    Key{.name = "PLUGIN_PROBE",
        .allowed = "a command line that starts with the absolute path of a program",
        .take = take_plugin,
        .default_value = "none",
        .example = "\"/opt/local/bin/web_answers 10.0.0.7\"",
        .meaning = "A health check that every probe of a running guest executes, without a shell. "
                   "Its exit status is the severity of the failure: 0 means healthy, and 100 "
                   "restarts the guest. For 201, see ALLOW_201."},
    Key{.name = "RS",
        .group = "registration",
        .allowed = resource_name,
        .take = [](std::string_view v, Config& c) { return check_resource_name(v, c.rs); },
        .default_value = "none",
        .example = "web-rs",
        .meaning = "The resource name. Required by xvm_register; control_xvm takes it from -R."},
    Key{.name = "RG",
        .allowed = resource_name,
        .take = [](std::string_view v, Config& c) { return check_resource_name(v, c.rg); },
        .default_value = "the value of RS",
        .example = "web-rg",
        .meaning = "The resource group name. control_xvm takes it from -G."},
    Key{.name = "NODELIST",
        .allowed = "1 to 16 distinct node names, separated by commas or spaces",
        .take = [](std::string_view v, Config& c) { return check_nodelist(v, c.nodelist); },
        .default_value = "the node list of the resource group",
        .example = "node1,node2",
        .meaning = "The nodes that may run the guest, in order of preference. Required to register "
                   "a new group, and when no cluster manager is available."},
    Key{.name = "AFFINITIES",
        .allowed =
            "a list of +group, ++group, +++group, -group, --group, separated by commas or spaces",
        .take = [](std::string_view v, Config& c) { return check_affinities(v, c.affinities); },
        .default_value = "none",
        .example = "--db-rg,+web-rg2",
        .meaning = "Placement relative to other, existing resource groups: +group prefers the same "
                   "node, ++group requires the same node, +++group also delegates failover to that "
                   "group, -group prefers a different node, and --group requires a different node. "
                   "Sets the group's RG_affinities."},
    Key{.name = "URI",
        .group = "connection",
        .allowed = "a local hypervisor URI, such as qemu:///system or xen:///system",
        .take = [](std::string_view v, Config& c) { return check_uri(v, false, c.uri); },
        .default_value = "xen:///system in Domain-0, otherwise qemu:///system",
        .example = "qemu:///system",
        .meaning = "The connection URI of the local hypervisor. xl:/// and xm:/// use Xen's "
                   "command-line tools instead of libvirt."},
    Key{.name = "PEER_URI",
        .allowed = "a URI with %n for the node name, such as qemu+tls://%n/system",
        .take = [](std::string_view v, Config& c) { return check_uri(v, true, c.peer_uri); },
        .default_value = "none",
        .example = "qemu+tls://%n/system",
        .meaning = "The connection URI of the other nodes' hypervisors, used to check them before "
                   "a start and to migrate guests. Without it, migration is impossible, and the "
                   "first start is refused unless there is only one node."},
    Key{.name = "MIGRATE_URI",
        .allowed = "a URI with %n for the node name, such as tcp://%n-migrate",
        .take = [](std::string_view v, Config& c) { return check_uri(v, true, c.migrate_uri); },
        .default_value = "chosen by the hypervisor",
        .example = "tcp://%n-migrate",
        .meaning = "The address that migration traffic is sent to. Set it to use a dedicated "
                   "migration network."},
    Key{.name = "ON_MIGRATE_FAIL",
        .group = "recovery",
        .allowed = "shutdown, stay",
        .take = [](std::string_view v, Config& c) { return take_word(v, c.on_migrate_fail); },
        .words = EnumText<OnMigrateFail>::text,
        .default_value = "shutdown",
        .meaning =
            "What to do after a failed migration: shutdown shuts the guest down and boots it on "
            "the other node; stay leaves it running on the source and fails the stop. If the "
            "target is rejected before the migration starts, the guest is shut down with either "
            "value. A healthy guest that no other node could boot always keeps running."},
    Key{.name = "ON_POWEROFF",
        .allowed = "restart, stay",
        .take = [](std::string_view v, Config& c) { return take_word(v, c.on_poweroff); },
        .words = EnumText<OnPoweroff>::text,
        .default_value = "restart",
        .meaning = "What to do when the guest powers itself off: restart boots it again; stay "
                   "leaves it off until the next start or failover."},
    Key{.name = "PROBE_GRACE",
        .allowed = "0 to 86400 (seconds)",
        .take = [](std::string_view v,
                   Config& c) { return take_seconds(v, 0, 86400, c.probe_grace_s); },
        .default_value = "120",
        .meaning = "How long after a boot PLUGIN_PROBE failures are ignored."},
    Key{.name = "UNKNOWN_GRACE",
        .allowed = "1 to 86400 (seconds)",
        .take = [](std::string_view v,
                   Config& c) { return take_seconds(v, 1, 86400, c.unknown_grace_s); },
        .default_value = "300",
        .meaning = "How long the hypervisor may be unresponsive, with the guest's state unknown, "
                   "before the guest is restarted."},
    Key{.name = "PLUGIN_TIMEOUT",
        .allowed = "1 to 3600 (seconds)",
        .take = [](std::string_view v,
                   Config& c) { return take_seconds(v, 1, 3600, c.plugin_timeout_s); },
        .default_value = "20",
        .meaning = "The timeout of PLUGIN_PROBE. A check that exceeds it is killed and counts as "
                   "exit status 50. Keep it more than 5 seconds below Probe_timeout, and run "
                   "xvm_register update after changing it."},
    Key{.name = "PLUGIN_FAILURES",
        .allowed = "1 to 100",
        .take = [](std::string_view v,
                   Config& c) { return check_number(v, 1, 100, c.plugin_failures); },
        .default_value = "1",
        .meaning = "How many times in a row PLUGIN_PROBE must fail before the cluster is told. "
                   "Until then the guest only counts as degraded."},
    Key{.name = "ALLOW_201",
        .allowed = "yes, no",
        .take = [](std::string_view v, Config& c) { return take_yes_no(v, c.allow_201); },
        .words = yes_no,
        .default_value = "no",
        .meaning = "Whether PLUGIN_PROBE may request an immediate failover with exit status 201. "
                   "If not, 201 counts as 100."},
    Key{.name = "STRICT_PEERS",
        .allowed = "yes, no",
        .take = [](std::string_view v, Config& c) { return take_yes_no(v, c.strict_peers); },
        .words = yes_no,
        .default_value = "no",
        .meaning = "Whether to refuse a start while any cluster member is unreachable. If not, "
                   "only the nodes that might be running the guest must respond."},
    Key{.name = "WAIT_FOR_EVENTS",
        .allowed = "yes, no",
        .take = [](std::string_view v, Config& c) { return take_yes_no(v, c.wait_for_events); },
        .words = yes_no,
        .default_value = "no",
        .meaning = "Whether the probe of a healthy guest waits for hypervisor events until shortly "
                   "before its timeout, so that failures are detected immediately. If not, they "
                   "are detected by the next probe."},
    Key{.name = "WAIT_FOR_PLUGIN",
        .allowed = "yes, no",
        .take = [](std::string_view v, Config& c) { return take_yes_no(v, c.wait_for_plugin); },
        .words = yes_no,
        .default_value = "no",
        .meaning = "Whether a start completes only once PLUGIN_PROBE succeeds, so that dependent "
                   "resources find the guest ready. PROBE_GRACE is then ignored."},
    Key{.name = "ON_IO_ERROR",
        .allowed = "leave, resume, restart, move",
        .take = [](std::string_view v, Config& c) { return take_word(v, c.on_io_error); },
        .words = EnumText<OnIoError>::text,
        .default_value = "leave",
        .meaning = "What to do when a disk I/O error pauses the guest: leave keeps it paused, "
                   "resume resumes it once the disk responds again, restart reboots it, and move "
                   "boots it on another node. The value move also applies to hung storage, and "
                   "takes effect only if another node can read the storage."},
    Key{.name = "COPY_FIRMWARE_STATE",
        .allowed = "encrypted, always, never",
        .take = [](std::string_view v, Config& c) { return take_word(v, c.copy_firmware); },
        .words = EnumText<CopyFirmware>::text,
        .default_value = "encrypted",
        .meaning = "When to copy the guest's TPM state and UEFI variables to the other nodes, for "
                   "a failover: only over encrypted connections (TLS or SSH), always, or never. "
                   "With never, the guest may boot with a blank TPM. QEMU only."},
    Key{.name = "HEARTBEAT",
        .allowed = "0 to 86400 (seconds; 0 disables it)",
        .take = [](std::string_view v,
                   Config& c) { return take_seconds(v, 0, 86'400, c.heartbeat_s); },
        .default_value = "0",
        .meaning =
            "Restart the guest if its qemu-guest-agent, having responded before, is unresponsive "
            "for this long and the guest shows no disk I/O or outgoing network traffic."},
    Key{.name = "MIGRATE_BANDWIDTH",
        .group = "migration",
        .allowed = "0 to 1048576 (MiB/s; 0 means unlimited)",
        .take =
            [](std::string_view v, Config& c) {
              return check_size(v.substr(0, v.ends_with("/s") ? v.size() - 2 : v.size()), 1'048'576,
                                c.migration.bandwidth_mib_s);
            },
        .default_value = "0",
        .meaning = "The maximum migration bandwidth. If it is set, a migration that could not "
                   "finish in time is refused before it starts."},
    Key{.name = "MIGRATE_DOWNTIME",
        .allowed = "0 to 600000 (milliseconds; 0 starts at 100, and rises as needed)",
        .take =
            [](std::string_view v, Config& c) {
              return check_duration(v, TimeUnit::milliseconds, 0, 600'000, c.migration.downtime_ms);
            },
        .default_value = "0",
        .meaning = "The maximum downtime at the end of a live migration."},
    Key{.name = "MIGRATE_AUTO_CONVERGE",
        .allowed = "yes, no",
        .take = [](std::string_view v,
                   Config& c) { return take_yes_no(v, c.migration.auto_converge); },
        .words = yes_no,
        .default_value = "yes",
        .meaning = "Whether to throttle the vCPUs of a guest that dirties memory faster than it "
                   "can be transferred. If throttling is not enough and MIGRATE_DOWNTIME is not "
                   "set, up to 5 s of downtime is allowed. A migration that does not "
                   "converge fails. QEMU only."},
    Key{.name = "MIGRATE_PARALLEL",
        .allowed = "0 to 16 (connections; 0 means automatic)",
        .take = [](std::string_view v,
                   Config& c) { return check_number(v, 0, 16, c.migration.parallel); },
        .default_value = "0",
        .meaning =
            "The number of parallel connections per migration. Automatic means 8 from "
            "2 GiB of memory on, and otherwise one. In clear it is also one with compression "
            "and before QEMU 9.0. TLS uses at least 2 and QEMU before 9.0 at most 2, because "
            "other numbers can crash it. QEMU only."},
    Key{.name = "MIGRATE_COMPRESS",
        .allowed = "yes, no",
        .take = [](std::string_view v, Config& c) { return take_yes_no(v, c.migration.compress); },
        .words = yes_no,
        .default_value = "no",
        .meaning = "Whether to compress migration traffic, if both nodes support it. Uses XBZRLE, "
                   "or zstd with parallel connections. QEMU only."},
    Key{.name = "MIGRATE_POST_COPY",
        .allowed = "yes, no",
        .take = [](std::string_view v, Config& c) { return take_yes_no(v, c.migration.post_copy); },
        .words = yes_no,
        .default_value = "no",
        .meaning =
            "Whether to switch to post-copy when the guest dirties memory faster than it can be "
            "transferred. The guest then runs on the target and fetches its remaining memory from "
            "the source. If either node fails during post-copy, the guest is rebooted. QEMU only."},
    Key{.name = "MIGRATE_RESUME_FIRST",
        .allowed = "yes, no",
        .take = [](std::string_view v,
                   Config& c) { return take_yes_no(v, c.migration.resume_first); },
        .words = yes_no,
        .default_value = "yes",
        .meaning = "Whether to resume the guest on the target as soon as it is confirmed to have "
                   "left the source. If not, it stays paused until the new owner is recorded, "
                   "which adds downtime."},
    Key{.name = "MIGRATE_TLS",
        .allowed = "auto, yes, no",
        .take = take_tls,
        .words = auto_yes_no,
        .default_value = "auto",
        .meaning = "Whether to encrypt the guest's memory with TLS when it migrates. With auto, it "
                   "is encrypted whenever both nodes have usable certificates for QEMU, which xvm "
                   "certificates installs. If it is switched on, a migration fails without them. "
                   "QEMU only."},
    Key{.name = "MIGRATE_STALL",
        .allowed = "0 to 86400 (seconds; 0 disables it)",
        .take = [](std::string_view v,
                   Config& c) { return take_seconds(v, 0, 86'400, c.migration.stall_s); },
        .default_value = "30",
        .meaning = "Abort a migration that makes no progress for this long."},
    Key{.name = "MIGRATE_SLOTS",
        .allowed = "1 to 64 (concurrent migrations)",
        .take = [](std::string_view v,
                   Config& c) { return check_number(v, 1, 64, c.migration.slots); },
        .default_value = "2",
        .meaning = "The maximum number of concurrent outgoing migrations per node. Further "
                   "migrations wait for up to half of their time limit."},
};

}  // namespace

std::span<const Key> config_keys() { return keys; }

}  // namespace xvm::agent
