// Older versions kept claims as property sets in Pacemaker's configuration. They are removed once
// every node that could read them is upgraded, which each node shows by a private attribute.
#pragma once

#include "agent/crm/crm_mon.hpp"
#include "agent/store/node_record.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

// Those that can run the resource and are not among `upgraded`. Pure.
std::vector<std::string> nodes_to_upgrade(const CrmStatus& status, const std::string& resource,
                                          std::string_view constraints,
                                          const std::vector<NodeValue>& upgraded);

// One round of `xvm attend`; asks the cluster at most every few seconds, and rarely once there are
// no sets. Returns a line for the log, or nothing.
class FormerClaimSets {
 public:
  explicit FormerClaimSets(std::string state_folder) : state_folder_(std::move(state_folder)) {}
  std::string attend(std::int64_t now_s);

 private:
  std::string state_folder_;
  std::int64_t due_s_ = 0;
};

}  // namespace xvm::agent
