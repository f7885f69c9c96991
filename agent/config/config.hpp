// The configuration of a resource: its values, what they may be, and the file that holds them.
#pragma once

#include "model/text/foreign_text.hpp"
#include "model/vocabulary/method.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent {

// --- config --------------------------------------------------------------------------------------

// What an administrator configured for one resource, after every check. The four keys of the 2008
// design (section 8: DOMAIN, PLUGIN_PROBE, FAILOVER, ADMIN) and the optional ones that the agent
// added. Times are whole seconds.
//
//   Config c = parse(text, "xvm_config").config;
//   uri_for_node(c.peer_uri, "node2");   // "qemu+tls://%n/system" -> "qemu+tls://node2/system"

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

// What a probe makes of a guest that the hypervisor paused because its disk failed.
enum class OnIoError : std::uint8_t { leave, resume, restart, move };

// How a guest is moved (architecture, section 6).
struct MigrationSettings {
  std::uint32_t bandwidth_mib_s = 0;  // 0..1048576; 0: not limited
  std::uint32_t downtime_ms = 0;      // 0..600000: longest pause at the end; 0: hypervisor's own
  bool auto_converge = true;          // slow a guest down that dirties memory too fast; QEMU only
  std::uint32_t parallel = 0;         // 0..16 connections; 0: one; QEMU only
  bool tls = false;                   // encrypt the memory stream; QEMU only
  std::uint32_t stall_s = 30;         // 0..86400: aborted after no progress for so long; 0: never
  std::uint32_t slots = 2;            // 1..64 guests that leave this node at the same time
  bool compress = false;              // QEMU only
  bool post_copy = false;             // for a guest that outpaces its copy; QEMU only
  bool resume_first = true;           // the copy runs on before the claim says that it has arrived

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
  bool allow_201 = false;               // a plugin may ask for an immediate failover
  bool wait_for_events = false;         // a probe of a healthy guest ends when something happens
  bool wait_for_plugin = false;         // a start is over when the plugin says 0
  OnIoError on_io_error = OnIoError::leave;
  std::uint32_t heartbeat_s = 0;  // 0..86400; 0: the guest agent is not asked
  bool strict_peers = false;      // R3: a silent member refuses a start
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

// --- value checks --------------------------------------------------------------------------------

// What makes a name, a path, a number or a list acceptable. Names end up in command lines, URIs and
// file names, so their alphabets are narrow on purpose. Each returns what is wrong, or an empty
// string.
//
//   check_domain("web1", ref) == "";  ref.naming == DomainNaming::name;

// A name (1..200 bytes, not all digits: virsh and xl would take that for a domain id; no '/', no
// leading '-', no blank), a UUID with dashes, or the absolute path of a file.
std::string check_domain(std::string_view value, DomainRef& out);

// An absolute path of 2..4000 bytes without "." and ".." parts; slashes at its end are dropped.
std::string check_absolute_path(std::string_view value, std::string& out);

// Resource or resource group: a letter or '_', then letters, digits, '_', '-', '.'; 1..200 bytes.
// The resource's name is also the name of its folder.
std::string check_resource_name(std::string_view value, std::string& out);

// 1..16 different host names, separated by commas or blanks.
std::string check_nodelist(std::string_view value, std::vector<std::string>& out);

// Affinities, separated by commas or blanks; a group may be named once.
std::string check_affinities(std::string_view value, std::vector<Affinity>& out);

// scheme:rest, without blanks. With `per_node`, %n must be there (the same address for every node
// would let one node answer for another); without it, %n is refused.
std::string check_uri(std::string_view value, bool per_node, std::string& out);

// Decimal digits, lowest..highest.
std::string check_number(std::string_view value, std::uint32_t lowest, std::uint32_t highest,
                         std::uint32_t& out);

// --- config file ---------------------------------------------------------------------------------

// Reads configuration files from disk. Everything that can be wrong with the file itself (missing,
// unreadable, a folder, too large, binary) is one clear error; nothing is guessed. Blocking I/O;
// call it where a slow file system may be waited for.
//
//   ParseResult r = load("/opt/SUNWscxvm/util/xvm_config");

// Text of a configuration file -> Config, or every error that it has. Pure: no I/O.
//
//   ParseResult r = parse("DOMAIN=web1\nFAILOVER=\"migrate -live\"\nADMIN=/global/xvm\n",
//   "xvm_config"); if (!r.ok()) for (const ConfigError& e : r.errors) say(to_line(e));
//
// The file is a list of KEY=VALUE lines that a shell would read alike, or refuse: nothing is ever
// expanded, and what a shell would expand or take apart is an error unless quoted.
//   - '#' at the begin of a line or after a blank starts a comment; LF or CR LF ends a line;
//   - 'value' is taken literally; "value" may not hold $, backquote or backslash; a value without
//     quotes may not hold blanks or shell characters either; nothing follows the closing quote;
//   - an empty value means "not given"; a key may be given once.
struct ConfigError {
  std::string file;
  unsigned line = 0;    // 1..; 0: about the whole file
  std::string key;      // empty: the line has no readable key
  std::string problem;  // what is wrong
  std::string remedy;   // what is allowed, or what to do

  friend bool operator==(const ConfigError&, const ConfigError&) = default;
};

// "xvm_config:3: FAILOVER: 'live' is not allowed; allowed: ..., did you mean ...?"; one line.
std::string to_line(const ConfigError& error);

// Not one or the other: who only looks goes by the values that are good in a file that is not.
struct ParseResult {
  Config config;
  std::vector<ConfigError> errors;  // all of them, in order of lines; at most max_errors + 1

  bool ok() const { return errors.empty(); }
};

// A file with more errors is no configuration file; the last entry then says how many were left
// out.
inline constexpr std::size_t max_errors = 100;

ParseResult parse(std::string_view text, std::string_view file_name);

// Cuts shell-like text into KEY=VALUE entries; knows quotes, comments and line ends, but no key.
// Shared by the configuration file and the debug files.
//
//   Lines l = cut_lines("A='x y' # why\n", "f");   // l.entries == {{"A", "x y", 1}}
struct Assignment {
  std::string key;
  std::string value;
  unsigned line = 0;
};

struct Lines {
  std::vector<Assignment> entries;
  std::vector<ConfigError> errors;  // the first max_errors
  std::size_t left_out = 0;         // errors beyond them
};

Lines cut_lines(std::string_view text, std::string_view file_name);

using text::in_quotes;

inline constexpr std::size_t max_config_bytes = std::size_t{1024} * 1024;

// A whole text file, or the one error (line 0, no key) that says why not.
struct TextFile {
  std::string text;
  std::optional<ConfigError> error;
  bool missing = false;  // the error is that there is no such file
};

TextFile read_text_file(const std::string& path);

ParseResult load(const std::string& path);

// 2008 design, section 8. Several resources have a file each: BASE.RESOURCE counts where there is
// one, BASE otherwise.
inline constexpr auto config_base = "/opt/SUNWscxvm/util/xvm_config";
std::string config_path_of(const std::string& resource, const std::string& base = config_base);

// Which resources write debug messages. The 2008 design names the file etc/debug in section 10 and
// etc/config in section 12; both are honoured and what they select adds up: DEBUG=ALL or
// DEBUG=web-rs,db-rs (commas or blanks). parse_debug is pure; load_debug blocks on I/O.
//
//   DebugSelection d = load_debug("/opt/SUNWscxvm/etc");
//   if (d.selects("web-rs")) ...
//
// Errors are notes: a broken debug file must never keep a method from its work.
struct DebugSelection {
  bool all = false;
  std::vector<std::string> resources;
  std::vector<ConfigError> errors;

  bool selects(std::string_view resource) const;
};

DebugSelection parse_debug(std::string_view text, std::string_view file_name);

// Both files of the folder; a missing one selects nothing and is no error.
DebugSelection load_debug(const std::string& etc_folder);

}  // namespace xvm::agent
