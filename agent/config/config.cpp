#include "agent/config/config.hpp"
#include "agent/config/value_checks.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

namespace xvm::agent {

// --- config --------------------------------------------------------------------------------------

namespace {

void put(std::string& out, std::string_view key, std::string_view value) {
  if (value.empty()) return;
  // A value that holds ' came in double quotes and therefore holds nothing that they forbid.
  const char quote = value.find('\'') == std::string_view::npos ? '\'' : '"';
  out += fmt::format("{}={}{}{}\n", key, quote, value, quote);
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
  put(out, "MIGRATE_TLS", yes_or_no(m.tls));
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
  put_migration(out, c.migration);
  return out;
}

// --- keys ----------------------------------------------------------------------------------------

namespace {

constexpr std::array yes_no{"yes"sv, "no"sv};
constexpr auto resource_name =
    "a letter or '_', then letters, digits, '_', '-' or '.'; at most 200 in all"sv;

template <class E>
std::string take_word(std::string_view value, E& out) {
  const auto word = from_text<E>(value);
  if (!word) return fmt::format("{} is not allowed", in_quotes(value));
  out = *word;
  return "";
}

std::string take_yes_no(std::string_view value, bool& out) {
  if (value != "yes" && value != "no") return fmt::format("{} is not allowed", in_quotes(value));
  out = value == "yes";
  return "";
}

// The program must be given by its path: cluster methods run with hardly any PATH.
std::string take_plugin(std::string_view value, Config& config) {
  std::string program;
  const auto word = value.substr(0, value.find_first_of(" \t"));
  if (word.empty()) return fmt::format("{} begins with a blank", in_quotes(value));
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
        .allowed = "a domain's name, its UUID, or the absolute path of an XML or xl file",
        .take = [](std::string_view v, Config& c) { return check_domain(v, c.domain); },
        .meaning =
            "The guest. A file is read where the guest starts for the first time, so every node "
            "must see it; from then on all nodes use the copy that the agent keeps."},
    Key{.name = "FAILOVER",
        .mandatory = true,
        .allowed = "normal, migrate, \"migrate -live\"",
        .take = [](std::string_view v, Config& c) { return take_word(v, c.failover); },
        .words = EnumText<FailoverType>::text,
        .meaning =
            "What a switch to another node does: normal shuts the guest down and boots it there, "
            "migrate suspends it for the move, \"migrate -live\" moves it while it runs."},
    Key{.name = "ADMIN",
        .mandatory = true,
        .allowed = "the absolute path of a folder that all nodes share",
        .take = take_admin,
        .meaning = "A folder on a cluster file system or NFS. It holds the guest's definition and "
                   "who owns the guest, so that no second node starts it. Make the folder RESOURCE "
                   "in it once by hand (mkdir -m 0700): if that is missing, ADMIN counts as not "
                   "mounted, and nothing is started."},
    Key{.name = "PLUGIN_PROBE",
        .allowed = "a command line that begins with the absolute path of a program",
        .take = take_plugin,
        .default_value = "none",
        .example = "\"/opt/local/bin/web_answers 10.0.0.7\"",
        .meaning =
            "Each probe of a running guest runs this command, without a shell. Its exit status "
            "says how ill the guest is: 0 is healthy, 100 restarts it; for 201 see ALLOW_201."},
    Key{.name = "RS",
        .group = "registration",
        .allowed = resource_name,
        .take = [](std::string_view v, Config& c) { return check_resource_name(v, c.rs); },
        .default_value = "none",
        .example = "web-rs",
        .meaning = "The resource. xvm_register needs it; methods are told it by -R."},
    Key{.name = "RG",
        .allowed = resource_name,
        .take = [](std::string_view v, Config& c) { return check_resource_name(v, c.rg); },
        .default_value = "as RS",
        .example = "web-rg",
        .meaning = "The resource group. Methods are told it by -G."},
    Key{.name = "NODELIST",
        .allowed = "1 to 16 different node names, separated by commas or blanks",
        .take = [](std::string_view v, Config& c) { return check_nodelist(v, c.nodelist); },
        .default_value = "the node list of the group",
        .example = "node1,node2",
        .meaning = "The nodes that may run the guest, the preferred one first. Needed to register "
                   "a new group, and where no cluster manager answers."},
    Key{.name = "AFFINITIES",
        .allowed =
            "a list of +group, ++group, +++group, -group, --group, separated by commas or blanks",
        .take = [](std::string_view v, Config& c) { return check_affinities(v, c.affinities); },
        .default_value = "none",
        .example = "--db-rg,+web-rg2",
        .meaning = "Where the group runs in relation to other groups, which must exist: +group "
                   "near it if possible, ++group only where that one is online, +++group the same "
                   "with a delegated failover, -group away from it if possible, --group never on "
                   "the same node. They become the RG_affinities of the group."},
    Key{.name = "URI",
        .group = "connections",
        .allowed = "the hypervisor of this node, as qemu:///system or xen:///system",
        .take = [](std::string_view v, Config& c) { return check_uri(v, false, c.uri); },
        .default_value = "xen:///system in Domain-0, else qemu:///system",
        .example = "qemu:///system",
        .meaning = "How this node reaches its own hypervisor. xl:/// and xm:/// use the "
                   "command-line tools of Xen instead of libvirt."},
    Key{.name = "PEER_URI",
        .allowed = "a URI with %n for the node's name, as qemu+tls://%n/system",
        .take = [](std::string_view v, Config& c) { return check_uri(v, true, c.peer_uri); },
        .default_value = "none",
        .example = "qemu+tls://%n/system",
        .meaning = "How this node reaches the hypervisors of the others. They are asked before a "
                   "start, and guests move through it. Without it the first start on one of "
                   "several nodes is refused, and so is every migration."},
    Key{.name = "MIGRATE_URI",
        .allowed = "a URI with %n for the node's name, as tcp://%n-migrate",
        .take = [](std::string_view v, Config& c) { return check_uri(v, true, c.migrate_uri); },
        .default_value = "the hypervisor decides",
        .example = "tcp://%n-migrate",
        .meaning = "Where the memory of a migrating guest is sent, for a network of its own."},
    Key{.name = "ON_MIGRATE_FAIL",
        .group = "behaviour",
        .allowed = "shutdown, stay",
        .take = [](std::string_view v, Config& c) { return take_word(v, c.on_migrate_fail); },
        .words = EnumText<OnMigrateFail>::text,
        .default_value = "shutdown",
        .meaning =
            "After a migration that failed: shutdown shuts the guest down and boots it on the "
            "other node, stay lets it run on where it is, and the stop fails. A target that is "
            "refused before the migration begins is no failed migration: the guest is shut down. "
            "With either, a sound guest that no other node could boot runs on."},
    Key{.name = "ON_POWEROFF",
        .allowed = "restart, stay",
        .take = [](std::string_view v, Config& c) { return take_word(v, c.on_poweroff); },
        .words = EnumText<OnPoweroff>::text,
        .default_value = "restart",
        .meaning = "A guest that powers itself off is booted again (restart), or stays off until "
                   "the next start or failover (stay)."},
    Key{.name = "PROBE_GRACE",
        .allowed = "0 to 86400 (seconds)",
        .take = [](std::string_view v,
                   Config& c) { return check_number(v, 0, 86400, c.probe_grace_s); },
        .default_value = "120",
        .meaning = "How long after a boot a failing PLUGIN_PROBE does not count."},
    Key{.name = "UNKNOWN_GRACE",
        .allowed = "1 to 86400 (seconds)",
        .take = [](std::string_view v,
                   Config& c) { return check_number(v, 1, 86400, c.unknown_grace_s); },
        .default_value = "300",
        .meaning = "How long the hypervisor may stay silent while nobody can tell whether the "
                   "guest runs. After that the guest is restarted."},
    Key{.name = "PLUGIN_TIMEOUT",
        .allowed = "1 to 3600 (seconds)",
        .take = [](std::string_view v,
                   Config& c) { return check_number(v, 1, 3600, c.plugin_timeout_s); },
        .default_value = "20",
        .meaning = "A PLUGIN_PROBE that takes longer is killed and counts as 50. Keep it more than "
                   "5 seconds below Probe_timeout, and call xvm_register update after a change."},
    Key{.name = "ALLOW_201",
        .allowed = "yes, no",
        .take = [](std::string_view v, Config& c) { return take_yes_no(v, c.allow_201); },
        .words = yes_no,
        .default_value = "no",
        .meaning = "Whether PLUGIN_PROBE may ask for an immediate failover by exit status 201. "
                   "Otherwise that counts as 100."},
    Key{.name = "STRICT_PEERS",
        .allowed = "yes, no",
        .take = [](std::string_view v, Config& c) { return take_yes_no(v, c.strict_peers); },
        .words = yes_no,
        .default_value = "no",
        .meaning = "Whether a start is refused while any member of the cluster is silent. "
                   "Otherwise only the nodes that may have the guest must answer."},
    Key{.name = "WAIT_FOR_EVENTS",
        .allowed = "yes, no",
        .take = [](std::string_view v, Config& c) { return take_yes_no(v, c.wait_for_events); },
        .words = yes_no,
        .default_value = "no",
        .meaning = "Whether the probe of a healthy guest listens to the hypervisor until shortly "
                   "before its timeout, and ends the moment something happens. Otherwise a fault "
                   "is seen at the next probe."},
    Key{.name = "WAIT_FOR_PLUGIN",
        .allowed = "yes, no",
        .take = [](std::string_view v, Config& c) { return take_yes_no(v, c.wait_for_plugin); },
        .words = yes_no,
        .default_value = "no",
        .meaning = "Whether a start is over only when PLUGIN_PROBE says 0, so that what is started "
                   "after the guest finds it ready. PROBE_GRACE does not count then."},
    Key{.name = "ON_IO_ERROR",
        .allowed = "leave, resume, restart, move",
        .take = [](std::string_view v, Config& c) { return take_word(v, c.on_io_error); },
        .words = EnumText<OnIoError>::text,
        .default_value = "leave",
        .meaning =
            "A guest that is paused because its disk failed stays so (leave), runs on as "
            "soon as a probe finds that the disk answers (resume), is booted again "
            "(restart), or is booted on another node (move). The last also applies to storage "
            "that hangs, and only if another node can read it."},
    Key{.name = "HEARTBEAT",
        .allowed = "0 to 86400 (seconds; 0: never)",
        .take = [](std::string_view v,
                   Config& c) { return check_number(v, 0, 86'400, c.heartbeat_s); },
        .default_value = "0",
        .meaning = "A guest is restarted when its qemu-guest-agent, which answered before, has "
                   "been silent for so long, and the guest has neither used a disk nor sent "
                   "anything."},
    Key{.name = "MIGRATE_BANDWIDTH",
        .group = "migration",
        .allowed = "0 to 1048576 (MiB a second; 0: not limited)",
        .take =
            [](std::string_view v, Config& c) {
              return check_number(v, 0, 1'048'576, c.migration.bandwidth_mib_s);
            },
        .default_value = "0",
        .meaning = "Limits the speed of a migration. With a limit, a move that would take too long "
                   "is refused before it begins."},
    Key{.name = "MIGRATE_DOWNTIME",
        .allowed = "0 to 600000 (milliseconds; 0: the hypervisor decides)",
        .take = [](std::string_view v,
                   Config& c) { return check_number(v, 0, 600'000, c.migration.downtime_ms); },
        .default_value = "0",
        .meaning = "The longest pause at the end of a live migration."},
    Key{.name = "MIGRATE_AUTO_CONVERGE",
        .allowed = "yes, no",
        .take = [](std::string_view v,
                   Config& c) { return take_yes_no(v, c.migration.auto_converge); },
        .words = yes_no,
        .default_value = "yes",
        .meaning = "Whether a guest that changes its memory faster than it can be copied is slowed "
                   "down until it arrives; else it is shut down. Where that is not enough and no "
                   "longest pause is set, it may pause for 5 s. QEMU only."},
    Key{.name = "MIGRATE_PARALLEL",
        .allowed = "0 to 16 (connections; 0: one)",
        .take = [](std::string_view v,
                   Config& c) { return check_number(v, 0, 16, c.migration.parallel); },
        .default_value = "0",
        .meaning = "How many connections one migration uses, where both nodes can. QEMU only."},
    Key{.name = "MIGRATE_COMPRESS",
        .allowed = "yes, no",
        .take = [](std::string_view v, Config& c) { return take_yes_no(v, c.migration.compress); },
        .words = yes_no,
        .default_value = "no",
        .meaning = "Whether the guest's memory is compressed on its way, where both nodes can: by "
                   "XBZRLE, or by zstd on several connections. QEMU only."},
    Key{.name = "MIGRATE_POST_COPY",
        .allowed = "yes, no",
        .take = [](std::string_view v, Config& c) { return take_yes_no(v, c.migration.post_copy); },
        .words = yes_no,
        .default_value = "no",
        .meaning = "Whether a guest that changes its memory faster than it can be copied runs on "
                   "at its target and fetches its memory from there. If either node fails "
                   "meanwhile, the guest boots anew. QEMU only."},
    Key{.name = "MIGRATE_RESUME_FIRST",
        .allowed = "yes, no",
        .take = [](std::string_view v,
                   Config& c) { return take_yes_no(v, c.migration.resume_first); },
        .words = yes_no,
        .default_value = "yes",
        .meaning = "Whether a guest that has provably left its source runs on at once. Otherwise "
                   "it stands still until its claim is written."},
    Key{.name = "MIGRATE_TLS",
        .allowed = "yes, no",
        .take = [](std::string_view v, Config& c) { return take_yes_no(v, c.migration.tls); },
        .words = yes_no,
        .default_value = "no",
        .meaning = "Whether the guest's memory is encrypted on its way. QEMU only; needs "
                   "certificates on every node."},
    Key{.name = "MIGRATE_STALL",
        .allowed = "0 to 86400 (seconds; 0: never given up)",
        .take = [](std::string_view v,
                   Config& c) { return check_number(v, 0, 86'400, c.migration.stall_s); },
        .default_value = "30",
        .meaning = "How long a migration may make no progress before it is aborted."},
    Key{.name = "MIGRATE_SLOTS",
        .allowed = "1 to 64 (guests at the same time)",
        .take = [](std::string_view v,
                   Config& c) { return check_number(v, 1, 64, c.migration.slots); },
        .default_value = "2",
        .meaning = "How many guests may leave a node at the same time. Others wait, up to half of "
                   "the time after which a migration is aborted."},
};

}  // namespace

std::span<const Key> config_keys() { return keys; }

}  // namespace xvm::agent
