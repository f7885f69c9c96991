#include "agent/cluster/ocf/virtual_domain.hpp"

#include "agent/cluster/ocf/cluster_plan.hpp"
#include "agent/cluster/ocf/parameters.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/process/command_run.hpp"
#include "model/text/json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

namespace xvm::agent::pacemaker {
namespace {

enum class Meaning : std::uint8_t {
  ours_too,  // each move does that
  told,
  refused,  // the guest would not survive a move as before
};

struct MigrateOption {
  std::string_view name;
  Meaning meaning;
  bool has_value = false;
  std::string_view text = {};
};

constexpr std::string_view copies_disks =
    "copied the disks as well; here they must be on shared storage";
constexpr std::string_view changes_guest =
    "changed the guest's definition during migration; here it migrates unchanged";

constexpr std::array migrate_options{
    MigrateOption{"--live", Meaning::ours_too},
    MigrateOption{"--p2p", Meaning::ours_too},
    MigrateOption{"--persistent", Meaning::ours_too},
    MigrateOption{"--undefinesource", Meaning::ours_too},
    MigrateOption{"--verbose", Meaning::ours_too},
    MigrateOption{"--abort-on-error", Meaning::ours_too},
    MigrateOption{"--change-protection", Meaning::ours_too},
    MigrateOption{"--auto-converge", Meaning::ours_too},
    MigrateOption{"--tunnelled", Meaning::refused, false,
                  "sent the memory through libvirt's own connection; here it uses a separate one "
                  "(TCP ports 49152 to 49215), encrypted once xvm certificates has run"},
    MigrateOption{"--unsafe", Meaning::refused, false,
                  "migrated a guest whose disks are cached by the host; here such a migration is "
                  "refused, and the guest would be restarted instead (cache='none' helps)"},
    MigrateOption{"--copy-storage-all", Meaning::refused, false, copies_disks},
    MigrateOption{"--copy-storage-inc", Meaning::refused, false, copies_disks},
    MigrateOption{"--migrate-disks", Meaning::refused, true, copies_disks},
    MigrateOption{"--disks-port", Meaning::refused, true, copies_disks},
    MigrateOption{"--disks-uri", Meaning::refused, true, copies_disks},
    MigrateOption{"--xml", Meaning::refused, true, changes_guest},
    MigrateOption{"--persistent-xml", Meaning::refused, true, changes_guest},
    MigrateOption{"--dname", Meaning::refused, true, changes_guest},
    MigrateOption{"--postcopy-after-precopy", Meaning::ours_too},
    MigrateOption{"--timeout-postcopy", Meaning::ours_too},
    MigrateOption{"--postcopy-bandwidth", Meaning::told, true,
                  "limited a post-copy; here migrate_bandwidth limits the whole migration"},
    MigrateOption{"--comp-methods", Meaning::told, true,
                  "chose how the memory is compressed; here migrate_compress chooses"},
    MigrateOption{"--timeout", Meaning::told, true,
                  "suspended the guest when its migration took longer; here a busy guest is "
                  "throttled (migrate_auto_converge)"},
    MigrateOption{"--timeout-suspend", Meaning::ours_too},
};

struct MigrateWords {
  Parameters parameters{};  // ours
  std::string migrate_uri{};
  std::vector<Remark> remarks{};
  std::vector<Remark> obstacles{};
};

// As the shell cuts them: "--bandwidth 100" and "--bandwidth=100" are the same.
std::vector<std::string> words_in(std::string_view line) {
  std::vector<std::string> words;
  while (!line.empty()) {
    const std::size_t end = std::min(line.find_first_of(" \t\n"), line.size());
    if (end > 0) words.emplace_back(line.substr(0, end));
    line.remove_prefix(std::min(end + 1, line.size()));
  }
  return words;
}

MigrateWords read_migrate_options(const std::string& line) {
  // Those that a parameter of ours takes over.
  constexpr std::array values{std::pair{"--bandwidth"sv, "migrate_bandwidth"sv},
                              std::pair{"--parallel-connections"sv, "migrate_parallel"sv}};
  MigrateWords found;
  const std::vector<std::string> words = words_in(line);
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::size_t equals = words[i].find('=');
    const std::string name = words[i].substr(0, equals);
    const auto value = [&]() -> std::string {
      if (equals != std::string::npos) return words[i].substr(equals + 1);
      return i + 1 < words.size() ? words[++i] : std::string();
    };
    const auto ours = std::find_if(values.begin(), values.end(),
                                   [&](const auto& pair) { return pair.first == name; });
    const auto known = std::find_if(migrate_options.begin(), migrate_options.end(),
                                    [&](const MigrateOption& o) { return o.name == name; });
    if (name == "--migrateuri") {
      found.migrate_uri = value();
    } else if (name == "--tls") {
      found.parameters["migrate_tls"] = "true";
    } else if (name == "--compressed") {
      found.parameters["migrate_compress"] = "true";
    } else if (name == "--postcopy") {
      found.parameters["migrate_post_copy"] = "true";
    } else if (name == "--parallel") {
      found.parameters.emplace("migrate_parallel", "2");  // libvirt's own number
    } else if (ours != values.end()) {
      found.parameters[std::string(ours->second)] = value();
    } else if (known == migrate_options.end()) {
      found.remarks.push_back(
          {"migrate_options", fmt::format("{}: is not used for migrations", name)});
    } else {
      if (known->has_value) value();
      if (known->meaning == Meaning::ours_too) continue;
      auto& where = known->meaning == Meaning::refused ? found.obstacles : found.remarks;
      where.push_back({"migrate_options", fmt::format("{} {}", name, known->text)});
    }
  }
  return found;
}

// The parts of a URI as VirtualDomain cuts them: SCHEME://HOST:PORT/REST.
struct UriParts {
  std::string scheme{};
  std::string port{};  // with its colon
  std::string rest{};
};

UriParts parts_of(const std::string& uri) {
  const std::size_t host = uri.find("://");
  if (host == std::string::npos) return {};
  const std::size_t slash = uri.find('/', host + 3);
  if (slash == std::string::npos) return {};
  const std::size_t colon = uri.find(':', host + 3);
  return {uri.substr(0, host), colon < slash ? uri.substr(colon, slash - colon) : "",
          uri.substr(slash + 1)};
}

bool is_user(std::string_view name) {
  constexpr auto letters = "abcdefghijklmnopqrstuvwxyz"sv;
  return !name.empty() && letters.find(name[0]) != std::string_view::npos &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string_view::npos;
}

std::string with_target(std::string pattern, const std::string& target) {
  for (std::size_t at = pattern.find("%n"); at != std::string::npos;
       at = pattern.find("%n", at + target.size())) {
    pattern.replace(at, 2, target);
  }
  return pattern;
}

struct SameValue {
  std::string_view theirs;
  std::string_view ours;
  std::string_view none;  // the value that means: not set
};
constexpr std::array same_values{SameValue{"hypervisor", "uri", ""},
                                 SameValue{"migration_downtime", "migrate_downtime", "0"},
                                 SameValue{"migration_speed", "migrate_bandwidth", "0"}};

// Other programs put these beside the parameters of any agent.
constexpr std::array set_by_tools{"trace_ra"sv, "trace_file"sv, "trace_dir"sv, "crm_feature_set"sv};

struct Lost {
  std::string_view parameter;
  std::string_view text;
};

// They were switched on.
constexpr std::array lost{
    Lost{"save_config_on_stop",
         "wrote the definition back to its file; here it is saved automatically, and your file is "
         "never "
         "written"},
    Lost{"sync_config_on_stop",
         "copied the definition's file to all nodes; here every node reads the saved definition"},
    Lost{"unset_utilization_cpu", "removed that utilization attribute; it is not restored"},
    Lost{"unset_utilization_host_memory", "removed that utilization attribute; it is not restored"},
    Lost{"unset_utilization_hv_memory", "removed that utilization attribute; it is not restored"},
};

class Translator {
 public:
  Translator(const Parameters& theirs, const Surroundings& around)
      : around_(around), left_(theirs) {
    std::erase_if(left_, [&](const auto& p) {
      return p.second.empty() || around.given_up.contains(p.first);
    });
  }

  Translation run() {
    put("domain", take("config"));
    put("admin", around_.admin);
    for (const SameValue& same : same_values) {
      const std::string value = take(same.theirs);
      if (value != same.none) put(same.ours, value);
    }
    if (is_true(take("force_stop"))) put("force_stop", "true");
    addresses();
    monitoring();
    load();
    disks_and_memory();
    others();
    check();
    return std::move(result_);
  }

 private:
  std::string take(std::string_view name) {
    const auto found = left_.find(std::string(name));
    if (found == left_.end()) return {};
    std::string value = std::move(found->second);
    left_.erase(found);
    return value;
  }
  void put(std::string_view name, std::string value) {
    if (!value.empty()) result_.parameters[std::string(name)] = std::move(value);
  }
  void remark(std::string_view parameter, std::string text) {
    result_.remarks.push_back({std::string(parameter), std::move(text)});
  }
  void refuse(std::string_view parameter, std::string text) {
    result_.obstacles.push_back({std::string(parameter), std::move(text)});
  }

  void addresses() {
    const std::string suffix = take("migration_network_suffix");
    const std::string transport = take("migration_transport");
    const std::string user = take("migration_user");
    const std::string remote = take("remoteuri");
    const std::string port = take("migrateport");
    const std::string migrate_uri = take("migrateuri");
    MigrateWords words = read_migrate_options(take("migrate_options"));
    for (auto& [name, value] : words.parameters) result_.parameters.emplace(name, value);
    result_.remarks.insert(result_.remarks.end(), words.remarks.begin(), words.remarks.end());
    result_.obstacles.insert(result_.obstacles.end(), words.obstacles.begin(),
                             words.obstacles.end());
    // It goes before the first period of a node's name, which %n cannot say.
    const bool has_domain = std::any_of(around_.nodes.begin(), around_.nodes.end(),
                                        [](auto& n) { return n.find('.') != std::string::npos; });
    if (!suffix.empty() && has_domain) {
      refuse(
          "migration_network_suffix",
          "was inserted before the domain part of the node names, which no parameter here can do");
      return;
    }
    const std::string target = "%n" + suffix;
    const auto configured = result_.parameters.find("uri");
    const std::string uri =
        configured == result_.parameters.end() ? around_.uri : configured->second;
    if (!remote.empty()) {
      put("peer_uri", remote);
    } else if (!transport.empty() || is_user(user) || !suffix.empty()) {
      const UriParts parts = parts_of(uri);
      put("peer_uri",
          fmt::format("{}{}://{}{}{}/{}", parts.scheme, transport.empty() ? "" : "+" + transport,
                      is_user(user) ? user + "@" : "", target, parts.port, parts.rest));
    }
    const std::string own = migrate_uri.empty() ? words.migrate_uri : migrate_uri;
    if (!own.empty()) {
      put("migrate_uri", with_target(own, remote.empty() ? target : "%n"));
    } else if (!suffix.empty()) {
      put("migrate_uri", fmt::format("tcp://{}{}", target, port.empty() ? "" : ":" + port));
    } else if (!port.empty()) {
      remark("migrateport", "had no effect without migration_network_suffix");
    }
  }

  // Each word is a script without arguments, or a pattern for several; all of them must say 0.
  // The list is data for the shell, never a part of its command.
  void monitoring() {
    const std::vector<std::string> scripts = words_in(take("monitor_scripts"));
    if (scripts.empty()) return;
    const std::string list = fmt::format("{}", fmt::join(scripts, " "));
    const bool is_program = list[0] == '/' && shell_quoted(list) == list;
    put("plugin_probe",
        is_program ? list
                   : "/bin/sh -c 'for s in $1; do $s || exit 1; done' sh " + shell_quoted(list));
    remark("monitor_scripts", "they no longer get VirtualDomain's OCF_RESKEY_* variables");
    put("wait_for_plugin", "true");
    // A plugin runs only where the monitor has 5 s more.
    constexpr std::uint32_t reserve_s = 6;
    const std::uint32_t monitor_s =
        around_.monitor_timeout_s == 0 ? settings::default_timeout_s : around_.monitor_timeout_s;
    put("plugin_timeout",
        std::to_string(std::clamp(monitor_s, reserve_s + 1, 3'600 + reserve_s) - reserve_s));
  }

  // VirtualDomain writes all three unless told otherwise.
  void load() {
    const auto is_on = [&](std::string_view name) {
      const std::string value = take(name);
      return value.empty() || is_true(value);
    };
    const bool processors = is_on("autoset_utilization_cpu");
    const bool memory = is_on("autoset_utilization_hv_memory");
    const bool host_memory = is_on("autoset_utilization_host_memory");
    if (!around_.load_counts) return;
    if (processors && memory) {
      put("utilization", "true");
    } else if (processors || memory) {
      remark(processors ? "autoset_utilization_cpu" : "autoset_utilization_hv_memory",
             "kept one value of the utilization up to date; it stays as it is now. "
             "utilization=true writes cpu and hv_memory");
    }
    if (host_memory) {
      remark("autoset_utilization_host_memory",
             "kept the utilization host_memory up to date; it stays as it is now. Nodes whose "
             "capacity has that name should have hv_memory as well");
    }
  }

  void disks_and_memory() {
    const std::string snapshot = take("snapshot");
    if (!snapshot.empty() && around_.is_off) {
      refuse("snapshot", fmt::format("keeps the guest's memory in {} while it is off, and a boot "
                                     "would lose that: start it first",
                                     snapshot));
    } else if (!snapshot.empty()) {
      refuse("snapshot", "saved the guest's memory at a stop; here it is shut down, and boots");
    }
    if (is_true(take("stateless"))) {
      refuse("stateless",
             "gave the guest a new disk at each start; here it would keep the old one "
             "(a <transient/> disk in its definition does that)");
    }
    if (!take("backingfile").empty()) {
      remark("backingfile", "created the guest's disk at its first start; that disk stays in use");
    }
    if (!take("copyindirs").empty()) {
      remark("copyindirs", "was copied into each new disk; disks are no longer created");
    }
    if (is_true(take("start_resources"))) {
      refuse("start_resources",
             "started libvirt's storage pools and networks before the guest; here they must start "
             "with the node: virsh pool-autostart, virsh net-autostart");
    }
  }

  void others() {
    if (around_.is_copy) remark("", "its agent is a copy of VirtualDomain: changes to it are lost");
    if (!take("shutdown_mode").empty()) remark("shutdown_mode", "had no effect");
    for (const Lost& l : lost) {
      if (is_true(take(l.parameter))) remark(l.parameter, std::string(l.text));
    }
    for (auto& [name, value] : left_) {
      if (std::find(set_by_tools.begin(), set_by_tools.end(), name) != set_by_tools.end()) {
        put(name, value);
      } else if (around_.is_copy) {
        refuse(name,
               "is not a parameter of the original VirtualDomain: what your copy does is lost");
      } else {
        remark(name, "is not a parameter of VirtualDomain, and is dropped");
      }
    }
  }

  // What our agent would refuse later.
  void check() {
    for (const ParameterError& e : take_parameters(result_.parameters).errors) {
      refuse(e.parameter, e.problem);
    }
  }

  const Surroundings& around_;
  Parameters left_;  // not yet looked at
  Translation result_;
};

}  // namespace

std::string_view same_value_in(std::string_view theirs) {
  if (theirs == "force_stop") return theirs;
  const auto found = std::find_if(same_values.begin(), same_values.end(),
                                  [&](const SameValue& s) { return s.theirs == theirs; });
  return found == same_values.end() ? std::string_view() : found->ours;
}

Translation translate(const Parameters& theirs, const Surroundings& around) {
  return Translator(theirs, around).run();
}

}  // namespace xvm::agent::pacemaker
