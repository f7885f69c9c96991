// `xvm drain` and `xvm undrain`. A drain is a standby that remembers, in the CIB, which guests it
// sends away. The service ha-xvm retries what fails.
#pragma once

#include "agent/operations/cluster_operation.hpp"
#include "agent/operations/leave_plan.hpp"
#include "model/node/permission.hpp"

namespace xvm::agent {

struct DrainOrder {
  LeavePlan plan{};
  std::optional<std::map<std::string, ForeseenMove>> moves{};  // from which that was made
  node::Consent consent{};
  bool costs_quorum = false;  // a reboot of the node
  // A node where the guest is known to be able to boot; empty: none.
  std::function<std::string(const std::string& resource)> find_home = [](const std::string&) {
    return std::string();
  };
  // Whether the agent has booted the guest since the drain began.
  std::function<bool(const std::string& resource)> has_booted = [](const std::string&) {
    return false;
  };
};

// Before a plan is made: amid a migration or its failure, Pacemaker's forecast is a reboot. Returns
// why it did not happen.
std::string await_settled_guests(const OperationOrder& order);

// The error of a drain whose plan no longer holds.
inline constexpr std::string_view outdated_plan =
    "the cluster has changed since the plan was made; nothing was changed. Try again";

Outcome drain_node(const DrainOrder& drain, const OperationOrder& order);
// Before Pacemaker is stopped on that node, which is this one. Returns what went wrong.
std::string drain_before_shutdown(const std::string& node, const OperationOrder& order);
Outcome undrain_node(const std::string& node, bool guests_stay, const OperationOrder& order);

}  // namespace xvm::agent
