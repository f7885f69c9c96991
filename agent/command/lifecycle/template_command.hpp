// `xvm template`: the configuration for one more guest, without what the cluster has already.
#pragma once

#include "agent/cluster/ocf/cluster_plan.hpp"

#include <string>

namespace xvm::agent {

struct TemplateRequest {
  pacemaker::PlanWishes wishes{};
  std::string syntax = "pcs";
  std::string nodes{};
  std::string affinities{};
};

// Returns the exit code.
int run_template(TemplateRequest request);

}  // namespace xvm::agent
