// What Pacemaker tells the agent: the call in its environment, and the parameters of the resource.
#pragma once

#include "agent/config/config.hpp"
#include "model/machine/context.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

// --- parameters ----------------------------------------------------------------------------------

// The parameters of ocf:ha-xvm:guest. Most are keys of the configuration file (agent/config) in
// small letters: they are checked as those are and mean the same. The meta-data, the manual and the
// manual page are written from this table.
//
//   for (const Parameter& p : parameters()) say(p.name, p.brief);
//   Taken t = take_parameters({{"domain", "web1"}, {"admin", "/global/xvm"}});
//   t.settings.config.domain.text == "web1";

// The types that OCF knows (meta-data, <content type=...>).
enum class ParameterType : std::uint8_t { text, whole_number, yes_no };

// What a wrong value does to a guest that is in service already. `identity`: who the guest is,
// where it is kept, whom to ask; without it nothing can be proven. `tuning`: its default serves,
// and no typing mistake keeps a guest from failing over.
enum class Weight : std::uint8_t { identity, tuning };

struct Parameter {
  std::string_view name;
  std::string_view key;  // of the configuration file; empty: the agent's own
  ParameterType type;
  std::string_view default_value;  // as written in the meta-data; empty: none, or see text_of()
  bool required;
  Weight weight;
  std::string_view brief;
  std::string_view text = {};  // whole sentences; empty: those of the key
};

std::span<const Parameter> parameters();

// What people read about it: what it means, what is allowed, and a default that is no value.
std::string text_of(const Parameter& p);

// A change of the others needs a stop and a start; of these it counts from the next action on. What
// is known of a guest can move to another place while it runs.
constexpr bool is_reloadable(const Parameter& p) {
  return p.weight == Weight::tuning || p.name == "admin";
}

// A resource's parameters after every check.
struct Settings {
  Config config;
  std::optional<std::uint32_t> stop_grace_s;  // none: 70 % of the stop's timeout; 0: at once
  bool utilization = false;
  bool show_degraded = false;
  std::string state_folder = "/var/lib/ha-xvm";
};

struct ParameterError {
  std::string parameter;
  std::string problem;  // one clause: what is wrong, what is allowed
  Weight weight = Weight::identity;
  bool is_missing = false;
};
std::string to_line(const ParameterError& error);

struct Taken {
  Settings settings;  // a wrong value left the default in its place
  std::vector<ParameterError> errors;
};

// `values` by name, as in OCF_RESKEY_NAME; an empty value is none.
Taken take_parameters(const std::map<std::string, std::string>& values);

// The meta-data of ocf:ha-xvm:guest as OCF 1.1 wants it, made from the table of parameters.
//
//   std::fputs(meta_data().c_str(), stdout);

// What the agent can be asked for, and the time that it is best given.
struct ActionAdvice {
  std::string_view name;
  std::uint32_t timeout_s;
  std::uint32_t interval_s;  // 0: not repeated
};
std::span<const ActionAdvice> actions();

std::string meta_data();

// --- agent call ----------------------------------------------------------------------------------

// What Pacemaker tells a resource agent: one word and environment variables (OCF 1.1).
//
//   AgentCall call = read_call("monitor", {"OCF_RESOURCE_INSTANCE=vm1", "OCF_RESKEY_domain=web1"});
//   call.values.at("domain") == "web1";   call.is_first_look() == true;

// How an action ended, as OCF's exit code, and why it failed, as the one line that an administrator
// reads in crm_mon ("ocf-exit-reason:" on standard error): what, where, and why in the words of who
// refused; where nobody gave a reason, what to do.
//
//   exit_reason({Result::failed, Reason::peer_not_proven, NodeId{1}}, {"n1", "n2"})
//   == "n2 does not say that the guest is off there: ..."

// model/vocabulary/method.hpp; `first_look`: Pacemaker's probe.
int exit_code(const Finish& finish, bool first_look);

// `because`: what others said to it (agent/driver/method_recorder.hpp).
std::string exit_reason(const Finish& finish, const std::vector<std::string>& nodes,
                        std::string_view because = {});

// Pacemaker keeps so many bytes of a reason, and cuts through letters.
inline constexpr std::size_t longest_reason = 128;
std::string fitted(std::string_view reason);

struct AgentCall {
  std::string action;
  std::string resource;                       // OCF_RESOURCE_INSTANCE
  std::map<std::string, std::string> values;  // OCF_RESKEY_*, without the meta attributes
  std::string node;                           // this one, as the cluster calls it; empty: not told
  std::string migrate_source;
  std::string migrate_target;
  std::string on_fail{};  // what Pacemaker does when this action fails; empty: its default
  std::optional<std::int64_t> timeout_ms;
  std::int64_t interval_ms = 0;
  int check_level = 10;      // 0: validate-all looks at the parameters alone
  bool by_cluster = false;   // Pacemaker calls, or crm_resource for a person
  bool wants_trace = false;  // trace_ra, as crmsh sets it
  std::string reason_prefix = "ocf-exit-reason:";

  // Pacemaker's probe is a monitor that is not repeated.
  bool is_first_look() const { return interval_ms == 0; }
};

AgentCall read_call(std::string_view action, const std::vector<std::string>& environment);

}  // namespace xvm::agent::pacemaker
