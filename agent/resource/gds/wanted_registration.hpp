// What the cluster is to hold for one resource, made from the configuration file, the command line
// and the generic data service that runs the commands.
//
//   WantedRegistration w = wanted_registration(order, config, GdsForm::orcl);
//   w.type == "SUNW.xvm";  w.properties.front().name == "Start_command";
#pragma once

#include "agent/system/config/config.hpp"
#include "model/text/foreign_text.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

// The command line of xvm_register (2008 design, section 9): xvm_register [-f CONFIG]
// [register|update|unregister] [--dry-run] [--online] ... Used before any thread is made.
enum class RegistrationVerb : std::uint8_t { set_up, update, remove };

// Of which resource type the resource is made.
enum class TypeWish : std::uint8_t {
  xvm,       // SUNW.xvm: made from ORCL.gds where the cluster has that, else from SUNW.gds
  orcl_gds,  // ORCL.gds itself
  sunw_gds,  // SUNW.gds itself
};

}  // namespace xvm::agent

namespace xvm {
template <>
struct EnumText<agent::RegistrationVerb> {
  static constexpr std::array text{"register"sv, "update"sv, "unregister"sv};
};
template <>
struct EnumText<agent::TypeWish> {
  static constexpr std::array text{"SUNW.xvm"sv, "ORCL.gds"sv, "SUNW.gds"sv};
};
}  // namespace xvm

namespace xvm::agent {

struct RegisterOrder {
  RegistrationVerb verb = RegistrationVerb::set_up;
  std::string config = "/opt/SUNWscxvm/util/xvm_config";  // absolute
  TypeWish type = TypeWish::xvm;
  bool dry_run = false;
  bool online = false;   // register and update: bring it online at the end
  bool disable = false;  // unregister: stop the guest first
  bool pre_evict = true;
  // Seconds. The stop's budget is what a stop may use (R11), whatever GDS takes of
  // it.
  std::int64_t stop_budget_s = 600;             // 60..86400
  std::int64_t start_timeout_s = 300;           // 60..86400
  std::optional<std::int64_t> probe_timeout_s;  // 2..86400; none: 30, or PLUGIN_TIMEOUT + 6
  std::int64_t probe_interval_s = 60;           // 1..3600
  std::int64_t retry_count = 2;                 // 0..10
  std::int64_t command_timeout_s = 3'600;       // of one command that changes something
  std::string control = "/opt/SUNWscxvm/bin/control_xvm";
  std::string etc = "/opt/SUNWscxvm/etc";  // holds SUNW.xvm and SUNW.xvm.sungds
  std::string cluster_commands = "/usr/cluster/bin";
};

// Prints help to standard output and one line about a mistake to standard error; then there is an
// exit code instead: 0 after --help, else 2.
Checked<RegisterOrder, int> read_register_order(int argc, const char* const* argv);

// The times that a resource is registered with, and what follows from them for its restarts. All in
// seconds.
//
//   RegistrationTimes t = registration_times(order, config, GdsForm::sunw);
//   t.stop_timeout_s == 750;     // a stop through SUNW.gds has 80 % of it: 600

// Which of the two generic data services runs the commands.
enum class GdsForm : std::uint8_t { orcl, sunw };

struct RegistrationTimes {
  std::int64_t stop_timeout_s = 0;
  std::int64_t start_timeout_s = 0;
  std::int64_t probe_timeout_s = 0;
  std::int64_t probe_interval_s = 0;
  std::int64_t retry_count = 0;
  std::int64_t retry_interval_s = 0;
  std::int64_t retry_interval_needed_s = 0;  // above retry_interval_s: it was cut at 3600

  bool capped() const { return retry_interval_needed_s > retry_interval_s; }
};

// A probe that runs a plugin must outlast it (R11: every deadline inside the next one): this much.
inline constexpr std::int64_t probe_after_plugin_s = 5;

RegistrationTimes registration_times(const RegisterOrder& order, const Config& config,
                                     GdsForm form);

// How many results of `severity` (1..100) within Retry_interval add up to a restart.
std::int64_t results_until_restart(int severity);

// For the administrator, one line each: the budget, what Retry_interval means now, and what
// follows when it was capped.
std::vector<std::string> explain_times(const RegistrationTimes& times, GdsForm form);

}  // namespace xvm::agent

namespace xvm {
template <>
struct EnumText<agent::GdsForm> {
  static constexpr std::array text{"ORCL.gds"sv, "SUNW.gds"sv};
};
}  // namespace xvm

namespace xvm::agent {

// When a property of a resource may be changed, as etc/SUNW.xvm and GDS itself say.
enum class Tunable : std::uint8_t { anytime, when_disabled, at_creation };

struct WantedProperty {
  std::string name;
  std::string value;
  bool extension = false;  // scha_resource_get asks for these in another way
  Tunable tunable = Tunable::anytime;
};

struct WantedRegistration {
  std::string resource;
  std::string group;
  std::string type;               // without a version
  std::string registration_file;  // empty: the cluster has its own for this type
  GdsForm form = GdsForm::orcl;
  std::vector<std::string> nodelist;
  std::vector<std::string> affinities;  // "--db-rg"; empty: the file says nothing of them
  std::vector<WantedProperty> properties;
  std::string admin_folder;  // of the resource
  RegistrationTimes times;
};

WantedRegistration wanted_registration(const RegisterOrder& order, const Config& config,
                                       GdsForm form);

std::string group_of(const Config& config);

// "--db-rg" -> "db-rg"
std::string target_of(const std::string& affinity);

// control_xvm as a method of this resource, as words; `method` as control_xvm spells it.
std::vector<std::string> control_words(const RegisterOrder& order, const Config& config,
                                       const std::string& method);

}  // namespace xvm::agent
