// Publishes this node's memory and its domains, by which a controller keeps the capacity (R28).
#pragma once

#include "agent/pacemaker/memory_report.hpp"

namespace xvm::agent {

class MemoryReporter {
 public:
  explicit MemoryReporter(std::string state_folder) : state_folder_(std::move(state_folder)) {}

  // Blocks as long as pacemaker-attrd does.
  void publish();

 private:
  std::string state_folder_;
  std::string self_;
  std::string marks_;
  std::vector<placement::DomainMemory> domains_;
};

}  // namespace xvm::agent
