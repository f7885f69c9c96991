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
  std::function<bool()> can_describe = [] { return true; };
  DescribeDrain describe = [](const Schedule&) { return LeavePlan{}; };
  // Apart from the resources that Pacemaker has on the node.
  std::function<std::vector<RebootObstacle>(const Schedule& now)> obstacles = [](const Schedule&) {
    return std::vector<RebootObstacle>{};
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

using AskFitness = std::function<NodeFitness(const std::string& node)>;
// Fails if the node is not fit for guests. They are then remembered for the next undrain.
Outcome undrain_node(
    const std::string& node, bool guests_stay, const OperationOrder& order,
    const AskFitness& ask_fitness = [](const std::string&) { return NodeFitness{}; });

}  // namespace xvm::agent
