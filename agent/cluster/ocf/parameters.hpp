// The parameters of ocf:ha-xvm:guest. Most are keys of the configuration file (agent/system/config)
// in small letters: they are checked as those are and mean the same. The meta-data, the manual and
// the manual page are written from this table.
//
//   for (const Parameter& p : parameters()) say(p.name, p.brief);
//   Taken t = take_parameters({{"domain", "web1"}, {"admin", "/global/xvm"}});
//   t.settings.config.domain.text == "web1";
#pragma once

#include "agent/system/config/config.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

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
  std::string_view substitute = "the default";  // for a guest that is in service
};
std::string to_line(const ParameterError& error);

struct Taken {
  Settings settings;  // with substitutes for wrong values
  std::vector<ParameterError> errors;
};

// `values` by name, as in OCF_RESKEY_NAME; an empty value is none.
Taken take_parameters(const std::map<std::string, std::string>& values);

// The same errors, of values that may be only a part: what is missing is left out.
std::vector<std::string> mistakes_in(const std::map<std::string, std::string>& values);

// What the agent can be asked for, and the time that it is best given.
struct ActionAdvice {
  std::string_view name;
  std::uint32_t timeout_s;
  std::uint32_t interval_s;  // 0: not repeated
};
std::span<const ActionAdvice> actions();

}  // namespace xvm::agent::pacemaker
