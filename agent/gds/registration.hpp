// xvm_register: what is wanted, what the cluster has, the steps from one to the other, and their
// execution.
#pragma once

#include "agent/config/config.hpp"
#include "agent/gds/gds_facts.hpp"
#include "agent/process/command_run.hpp"
#include "model/text/foreign_text.hpp"
#include "model/vocabulary/enum_text.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

// --- wanted registration -------------------------------------------------------------------------

// What the cluster is to hold for one resource, made from the configuration file, the command line
// and the generic data service that runs the commands.
//
//   WantedRegistration w = wanted_registration(order, config, GdsForm::orcl);
//   w.type == "SUNW.xvm";  w.properties.front().name == "Start_command";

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
  // Seconds. The stop's budget is what a stop may use (architecture, R11), whatever GDS takes of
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

// The times that a resource is registered with, and what follows from them for its restarts (facts:
// GDS, 5.2 to 5.4). All in seconds.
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

// --- cluster registry ----------------------------------------------------------------------------

// What the cluster holds already: its nodes, types and groups, and one resource with the properties
// that a registration sets. Asked by scha_*, whose answers have documented forms (facts: GDS, 6.4).
// What is absent is known by the lists, never by an error: an error is not an absence. Blocks until
// the bound of `cluster` at most.
//
//   const auto registry = read_registry(cluster, "web-rs");
//   if (registry) use(*registry); else complain(registry.error());

struct PresentGroup {
  std::vector<std::string> nodelist;
  std::vector<std::string> affinities;
  std::vector<std::string> dependencies;
  std::vector<std::string> resources;
  std::map<std::string, std::string> states;  // of each node of the list, as RG_STATE_NODE says

  bool managed() const;
  bool online() const;  // on any node in any way: neither OFFLINE nor UNMANAGED
};

struct PresentResource {
  std::string group;
  std::string type;  // without a version
  bool enabled = false;
  std::map<std::string, std::string> states;      // of each node of its group
  std::map<std::string, std::string> properties;  // of those that were asked for
};

struct Registry {
  std::vector<std::string> nodes;
  std::vector<std::string> types;  // without versions
  std::map<std::string, PresentGroup> groups;
  std::map<std::string, std::string> types_in_use;  // of every resource, without a version
  std::optional<PresentResource> resource;          // the one that was asked for

  bool has_type(const std::string& type) const;
};

// All but the properties of the resource.
Checked<Registry, std::string> read_registry(const ClusterCommands& cluster,
                                             const std::string& resource);

// Fills registry.resource->properties; returns what went wrong, one line, or nothing.
std::string read_properties(const ClusterCommands& cluster, const WantedRegistration& wanted,
                            Registry& registry);

// The service from which a registered type is made, by its RT_basedir; nullopt: not told.
std::optional<GdsForm> form_of_type(const ClusterCommands& cluster, const std::string& type);

// --- registration plan ---------------------------------------------------------------------------

// From what the cluster holds to what it is to hold: the commands that are still missing, in their
// order, each with the commands that undo it; what is as it should be; what must wait.
//
//   RegistrationPlan plan = plan_registration(wanted, registry, facts);
//   if (!plan.refusals.empty()) complain(); else for (const PlannedStep& s : plan.steps)
//   run(s.words);

struct PlannedStep {
  CommandWords words;
  std::vector<CommandWords> undo;  // in their order; none: nothing to undo
};

struct RegistrationPlan {
  std::vector<std::string> refusals;  // not empty: nothing may be done
  std::vector<PlannedStep> steps;
  std::vector<std::string> unchanged;  // "resource web-rs"
  std::vector<std::string> changes;    // "Start_timeout: 300 -> 900"
  std::vector<std::string> waiting;    // may be changed only later, with what to do
  std::vector<std::string> kept;       // unregister: what stays, and why
};

struct PlanFacts {
  std::string commands;  // folder of clrg and its kin
  bool admin_folder_is_there = false;
  bool must_exist = false;  // update: there is nothing to make anew
  bool online = false;      // bring it online at the end
  bool disable = false;     // unregister: shut the guest down first
};

RegistrationPlan plan_registration(const WantedRegistration& wanted, const Registry& registry,
                                   const PlanFacts& facts);

RegistrationPlan plan_removal(const WantedRegistration& wanted, const Registry& registry,
                              const PlanFacts& facts);

// "clrs create -d ..." with the properties as given.
CommandWords create_resource_words(const WantedRegistration& wanted, const PlanFacts& facts,
                                   const std::vector<WantedProperty>& properties);

// --- registration --------------------------------------------------------------------------------

// Registers, updates and unregisters one resource (2008 design, section 9): checks first, looks at
// what the cluster holds, and does only what is missing, so that it may be repeated at any time,
// also after it was killed. Main thread; every command is bounded.
//
//   int code = run_registration(order, {.out = print, .err = complain});

// Carries steps out one after the other, stops at the first that fails, and then tells what was
// done, what failed and which commands undo what was done. Undoes nothing by itself. Main thread;
// each command blocks until its bound at most.
//
//   bool good = run_steps(plan.steps, {.timeout_ms = 600'000}, talk);

// Lines without their ends.
struct Talk {
  std::function<void(const std::string&)> out;
  std::function<void(const std::string&)> err;
};

struct StepBounds {
  std::uint32_t timeout_ms = 3'600'000;  // of each command
};

bool run_steps(const std::vector<PlannedStep>& steps, const StepBounds& bounds, const Talk& talk);

// What undoes the first `done` steps, in the order in which it must be given.
std::vector<CommandWords> undo_of(const std::vector<PlannedStep>& steps, std::size_t done);

// What must be right before anything is asked of the cluster: the configuration file and its keys
// for registration, the times that contradict each other, the commands, and what `control_xvm
// validate` says on this node. Main thread; validate_here blocks for its bound at most.
//
//   std::vector<std::string> faults = faults_before(order, parsed);   // all at once
//   if (faults.empty()) faults = validate_here(order, config, talk);

// One line each; empty: nothing is wrong.
std::vector<std::string> faults_before(const RegisterOrder& order, const ParseResult& parsed);

// Warnings go to `talk`; what makes it fail is returned.
std::vector<std::string> validate_here(const RegisterOrder& order, const Config& config,
                                       const Talk& talk);

// Exit codes: done or nothing to do, failed (nothing or not all was done), and done but for
// properties that wait until the resource is disabled.
inline constexpr int registration_done = 0;
inline constexpr int registration_failed = 1;
inline constexpr int registration_waits = 3;

int run_registration(const RegisterOrder& order, const Talk& talk);

}  // namespace xvm::agent
