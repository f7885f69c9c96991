// Carries out the calls of model/jobs/local_guest.hpp on a cluster; it decides nothing.
#pragma once

#include "agent/cluster/node/host_programs.hpp"
#include "agent/cluster/node/hypervisor_access.hpp"

#include <string>
#include <vector>

namespace xvm::agent {

// A copy of all that the call needs: it runs on a worker, and may outlast its snapshot.
struct GuestCallOrder {
  jobs::GuestStep step{};
  Options guest{};
  std::string self{};
  HostPrograms programs{};
  GuestAccess access{};
  CrmStatus status{};
  std::string node{};                  // see GuestStep::on
  std::string cib{};                   // only for Call::forget_node
  std::vector<std::string> targets{};  // see GuestStep::asks_targets
};

struct GuestCallResult {
  jobs::CallEnd end{};
  std::string text{};  // why it failed; of an adoption or a sweep, what that said
};

GuestCallResult carry_out(const GuestCallOrder& order);

}  // namespace xvm::agent
