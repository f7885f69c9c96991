// What Pacemaker tells a resource agent: one word and environment variables (OCF 1.1).
//
//   AgentCall call = read_call("monitor", {"OCF_RESOURCE_INSTANCE=vm1", "OCF_RESKEY_domain=web1"});
//   call.values.at("domain") == "web1";   call.is_first_look() == true;
#pragma once

#include "model/machine/context.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace xvm::agent::pacemaker {

// How an action ended, as OCF's exit code, and why it failed, as the one line that an administrator
// reads in crm_mon ("ocf-exit-reason:" on standard error): what, where, and why in the words of who
// refused; where nobody gave a reason, what to do.
//
//   exit_reason({Result::failed, Reason::peer_not_proven, NodeId{1}}, {"n1", "n2"})
//   == "n2 has not confirmed that the guest is off: ..."

// model/vocabulary/method.hpp; `first_look`: Pacemaker's probe.
int exit_code(const Finish& finish, bool first_look);

// `because`: what others said to it (agent/guest/driver/method_recorder.hpp).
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
  bool by_job = false;         // the service calls
  std::int64_t waited_ms = 0;  // for a job, or for room

  // Pacemaker's probe is a monitor that is not repeated.
  bool is_first_look() const { return interval_ms == 0; }
};

AgentCall read_call(std::string_view action, const std::vector<std::string>& environment);

}  // namespace xvm::agent::pacemaker
