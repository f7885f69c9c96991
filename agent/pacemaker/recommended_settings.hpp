// The cluster options, meta attributes and operation timeouts that ha-xvm recommends. New resources
// get them, and a live cluster is compared with them.
//
//   for (const Advice& a : cluster_options()) say(a.name, a.value, a.because);
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace xvm::agent::pacemaker {

struct Advice {
  std::string_view name;
  std::string_view value;
  std::string_view because;  // one clause
};

std::span<const Advice> cluster_options();  // crm_config
std::span<const Advice> guest_defaults();   // meta attributes of every guest

// The same times as the meta-data of the agent has.
struct OperationAdvice {
  std::string_view name;
  std::uint32_t interval_s;  // 0: not repeated
  std::uint32_t timeout_s;
  std::string_view because;
};
std::span<const OperationAdvice> guest_operations();

// What Pacemaker gives an operation for which nobody configured a timeout.
inline constexpr std::uint32_t default_timeout_s = 20;

}  // namespace xvm::agent::pacemaker
