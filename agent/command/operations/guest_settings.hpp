// `xvm set`: a guest's parameters, meta attributes and timeouts, as one list of names.
#pragma once

#include "agent/command/operations/cluster_operation.hpp"

namespace xvm::agent {

inline constexpr const char* priority_without_capacity =
    "a priority has no effect on memory until Pacemaker knows what the nodes hold: xvm capacity on";

struct GuestSetting {
  std::string name{};
  std::string value{};
  bool is_default = false;
  std::string meaning{};
};

Checked<std::vector<GuestSetting>, std::string> read_settings(const CrmClient& crm,
                                                              const std::string& resource);

// `assignments`: NAME=VALUE. An empty value stands for the default, or what `xvm protect` sets.
Outcome change_settings(const std::string& resource, const std::vector<std::string>& assignments,
                        const OperationOrder& order);

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::GuestSetting> {
  using T = agent::GuestSetting;
  static constexpr std::tuple fields{Field{"name"sv, &T::name}, Field{"value"sv, &T::value},
                                     Field{"default"sv, &T::is_default},
                                     Field{"meaning"sv, &T::meaning}};
};
