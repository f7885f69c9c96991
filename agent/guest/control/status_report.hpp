// How a method ended, as a status and one line for the cluster manager to display. Pure.
//
//   StatusReport r = report_status(finish);   // {DEGRADED, "the domain is paused"}
#pragma once

#include "model/machine/step.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace xvm::agent {

enum class ResourceStatus : std::uint8_t { ok, degraded, faulted };

struct StatusReport {
  ResourceStatus status = ResourceStatus::ok;
  std::string message;  // one line
  friend bool operator==(const StatusReport&, const StatusReport&) = default;
};

// OK: healthy. DEGRADED: healthy but somebody should look, or a plugin that failed in part (below
// 100). FAULTED: GDS will restart the domain or move the group. `because`: what others said to it.
StatusReport report_status(const Finish& finish, std::string_view because = {});

}  // namespace xvm::agent

namespace xvm {
template <>
struct EnumText<agent::ResourceStatus> {
  static constexpr std::array text{"OK"sv, "DEGRADED"sv, "FAULTED"sv};
};
}  // namespace xvm
