// `xvm capacity`, and its part in `xvm protect` and `xvm edit`.
#pragma once

#include "agent/command/operations/cluster_operation.hpp"

namespace xvm::agent {

struct CapacityOrder {
  std::optional<double> overcommit{};  // none: as it is
  std::optional<std::int64_t> reserve_mib{};
};

// Refuses rather than stop or move a guest.
Outcome switch_capacity_on(const CapacityOrder& wanted, const OperationOrder& order);
Outcome switch_capacity_off(const OperationOrder& order);

// After a change of their definitions, which the service sees only while they run. Does nothing
// while capacity is off. `draft`: of a dry run, the domain XML that its one guest would get.
Outcome update_needs(const ResourceNames& guests, const OperationOrder& order,
                     const std::string& draft = {});

// ... and prints its warnings.
void update_need_and_warn(const std::string& guest, const std::string& draft = {});

struct NodeCapacity {
  std::string node{};
  bool is_online = false;
  std::string pool{};                           // a utilization attribute
  std::optional<std::uint64_t> capacity_mib{};  // none: not known
  std::uint64_t used_mib = 0;
};

struct CapacityReport {
  bool is_on = false;
  std::string overcommit{};
  std::vector<NodeCapacity> nodes{};  // while it is off: as they would be
  std::vector<std::string> waiting{};
  std::vector<std::string> warnings{};
  std::optional<std::uint64_t> reserve_mib{};  // none: the default
};
Checked<CapacityReport, std::string> report_capacity(const CrmClient& crm);

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::NodeCapacity> {
  using T = agent::NodeCapacity;
  static constexpr std::tuple fields{
      Field{"node"sv, &T::node}, Field{"online"sv, &T::is_online}, Field{"pool"sv, &T::pool},
      Field{"capacity_mib"sv, &T::capacity_mib}, Field{"used_mib"sv, &T::used_mib}};
};
template <>
struct xvm::json::Shape<xvm::agent::CapacityReport> {
  using T = agent::CapacityReport;
  static constexpr std::tuple fields{
      Field{"on"sv, &T::is_on},          Field{"overcommit"sv, &T::overcommit},
      Field{"nodes"sv, &T::nodes},       Field{"waiting"sv, &T::waiting},
      Field{"warnings"sv, &T::warnings}, Field{"reserve_mib"sv, &T::reserve_mib}};
};
