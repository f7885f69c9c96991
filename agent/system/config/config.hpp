// What an administrator configured for one resource, after every check. The four keys of the 2008
// design (section 8: DOMAIN, PLUGIN_PROBE, FAILOVER, ADMIN) and the optional ones that the agent
// added. Times are whole seconds.
//
//   Config c = parse(text, "xvm_config").config;
//   uri_for_node(c.peer_uri, "node2");   // "qemu+tls://%n/system" -> "qemu+tls://node2/system"
#pragma once

#include "model/settings/recommended_settings.hpp"
#include "model/text/foreign_text.hpp"
#include "model/vocabulary/method.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

using text::in_quotes;

// How DOMAIN names the guest domain.
enum class DomainNaming : std::uint8_t { name, uuid, file };

struct DomainRef {
  DomainNaming naming = DomainNaming::name;
  std::string
      text;  // name as written; UUID in lower case with dashes; absolute path of XML or xl file

  friend bool operator==(const DomainRef&, const DomainRef&) = default;
};

// RG_affinities of Sun Cluster: "+", "++", "+++", "-", "--" glued to the name of the other group.
enum class AffinityKind : std::uint8_t {
  weak_positive,
  strong_positive,
  strong_positive_delegated,  // +++: failover delegation
  weak_negative,
  strong_negative,
};

}  // namespace xvm::agent

namespace xvm {
template <>
struct EnumText<agent::AffinityKind> {
  static constexpr std::array text{"+"sv, "++"sv, "+++"sv, "-"sv, "--"sv};
};
}  // namespace xvm

namespace xvm::agent {

struct Affinity {
  AffinityKind kind = AffinityKind::weak_positive;
  std::string group;

  friend bool operator==(const Affinity&, const Affinity&) = default;
};

// How a guest is moved (docs/developers/migration.md).
struct MigrationSettings {
  std::uint32_t bandwidth_mib_s = 0;  // 0..1048576; 0: not limited
  std::uint32_t downtime_ms = 0;      // 0..600000: longest pause at the end; 0: hypervisor's own
  bool auto_converge = true;          // slow a guest down that dirties memory too fast; QEMU only
  std::uint32_t parallel = 0;         // 0..16 connections; 0: as needed; QEMU only
  std::optional<bool> tls{};          // encrypt the memory; none: if both nodes can; QEMU only
  std::uint32_t stall_s = 30;         // 0..86400: aborted after no progress for so long; 0: never
  std::uint32_t slots = 2;            // 1..64 guests that leave this node at the same time
  bool compress = false;              // QEMU only
  // For a guest that outpaces its copy; QEMU only.
  bool post_copy = settings::default_post_copy;
  // The copy runs on before the claim says that it has arrived.
  bool resume_first = settings::default_resume_first;

  friend bool operator==(const MigrationSettings&, const MigrationSettings&) = default;
};

// What stands for ADMIN where the nodes keep the claims themselves: the folder in which
// each node keeps the rest.
//
//   admin_in_cluster("/var/lib/ha-xvm") == "cluster:/var/lib/ha-xvm"
inline constexpr std::string_view cluster_prefix = "cluster:";  // no path begins so
inline std::string admin_in_cluster(std::string_view folder) {
  return std::string(cluster_prefix).append(folder);
}
constexpr bool is_in_cluster(std::string_view admin) { return admin.starts_with(cluster_prefix); }

// Over which connections a guest's TPM state and UEFI variables are copied to the other nodes.
enum class CopyFirmware : std::uint8_t { encrypted, always, never };

struct Config {
  // 2008 design, section 8
  DomainRef domain;                              // mandatory
  std::string plugin_probe;                      // command line, or empty: no plugin probe
  FailoverType failover = FailoverType::normal;  // mandatory
  std::string admin;  // mandatory; absolute folder, no slash at its end; or as above
  // registration and engines
  std::string rs;                     // resource; empty: given by the command line
  std::string rg;                     // resource group; empty: as rs
  std::vector<std::string> nodelist;  // empty: asked of the cluster manager
  std::vector<Affinity> affinities;
  // hypervisors
  std::string uri;          // empty: the hypervisor's own default
  std::string peer_uri;     // with %n; empty: made from uri by the driver
  std::string migrate_uri;  // with %n; empty: the hypervisor decides
  // behaviour
  OnMigrateFail on_migrate_fail = OnMigrateFail::shutdown;
  OnPoweroff on_poweroff = OnPoweroff::restart;
  std::uint32_t probe_grace_s = 120;    // 0..86400; plugin failures right after a boot
  std::uint32_t unknown_grace_s = 300;  // 1..86400 (R2)
  std::uint32_t plugin_timeout_s = 20;  // 1..3600; GDS kills a probe after 30 s by default
  std::uint32_t plugin_failures = 1;    // 1..100 in a row, before the cluster is told
  bool allow_201 = false;               // a plugin may ask for an immediate failover
  bool wait_for_events = false;         // a probe of a healthy guest ends when something happens
  bool wait_for_plugin = false;         // a start is over when the plugin says 0
  OnIoError on_io_error = OnIoError::leave;
  std::uint32_t heartbeat_s = 0;  // 0..86400; 0: the guest agent is not asked
  bool strict_peers = false;      // R3: a silent member refuses a start
  CopyFirmware copy_firmware = CopyFirmware::encrypted;
  MigrationSettings migration;

  friend bool operator==(const Config&, const Config&) = default;
};

// Replaces every %n of `pattern` by `node`.
std::string uri_for_node(std::string_view pattern, std::string_view node);
// As PEER_URI: the nodes do not reach each other, and uri_for_node() is empty.
inline constexpr std::string_view no_peer_uri = "none";

// The configuration as a file that parse() reads back to an equal Config (show, register).
std::string to_file_text(const Config& config);

// The keys of the configuration file. What people read about a key is written from this table by
// xvm-parameters: the manual, the manual pages, the file to copy from, and the meta-data for
// Pacemaker.
//
//   for (const Key& key : config_keys()) say(key.name, key.allowed);
struct Key {
  std::string_view name;
  std::string_view group = {};  // of the first key of each group: its name
  bool mandatory = false;
  std::string_view allowed;  // what the value may be
  // Takes `value` (never empty) into `config`; returns what is wrong with it, or an empty string.
  std::string (*take)(std::string_view value, Config& config);
  std::span<const std::string_view> words = {};  // when only certain words are allowed
  std::string_view default_value = {};           // what counts when it is left out; may be in words
  std::string_view example = {};                 // where `default_value` cannot be typed
  std::string_view meaning;                      // whole sentences
};

std::span<const Key> config_keys();

}  // namespace xvm::agent
