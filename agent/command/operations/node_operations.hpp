// `xvm drain`, `undrain` and `plan`. A drain remembers, in the CIB, which guests it sends away. The
// service ha-xvm retries what fails.
#pragma once

#include "agent/command/operations/cluster_operation.hpp"
#include "agent/command/operations/leave_plan.hpp"
#include "model/node/permission.hpp"

namespace xvm::agent {

// Adds what the hypervisors say to the forecast for a drain.
using DescribeDrain = std::function<LeavePlan(const Schedule& goal)>;

struct DrainOrder {
  std::string node{};
  node::Consent consent{};
  bool costs_quorum = false;  // a reboot of the node
  std::function<bool()> can_describe = [] { return true; };
  DescribeDrain describe = [](const Schedule&) { return LeavePlan{}; };
  // The guests on the node that are no resource.
  std::function<std::vector<std::string>(const Schedule& now)> unprotected = [](const Schedule&) {
    return std::vector<std::string>{};
  };
  // Whether the agent has booted the guest since the drain began.
  std::function<bool(const std::string& resource)> has_booted = [](const std::string&) {
    return false;
  };
};

// Changes nothing. Returns why there is no plan.
std::string plan_drain(const std::string& node, const DescribeDrain& describe, LeavePlan& plan,
                       const FindStorageLosses& find_losses = {});

Outcome drain_node(const DrainOrder& drain, const OperationOrder& order);
// Before Pacemaker is stopped on that node, which is this one. Returns what went wrong.
std::string drain_before_shutdown(const std::string& node, const OperationOrder& order);
Outcome undrain_node(const std::string& node, bool guests_stay, const OperationOrder& order);

}  // namespace xvm::agent
