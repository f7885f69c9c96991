// What a failed command to a guest's agent says about that agent. libvirt's messages are
// translated and change between versions, so this goes by the error code and the time it took.
#pragma once

#include "agent/hypervisor/hypervisor.hpp"

#include <libvirt/virterror.h>

#include <chrono>

namespace xvm::agent {

// Also how long libvirt waits when it synchronizes with the agent.
inline constexpr std::chrono::seconds guest_agent_timeout{5};

// Only an agent that is connected and does not reply tells of a hung guest. libvirt has one code
// for that and for an agent that somebody has stopped, but reports the latter at once.
constexpr GuestAgent guest_agent_after(int error_code, std::chrono::milliseconds took) {
  constexpr int command_timeout = 112;  // both since libvirt 11.2
  constexpr int command_failed = 113;
  const bool has_waited = took >= guest_agent_timeout - std::chrono::seconds(1);
  switch (error_code) {
    case command_timeout: return GuestAgent::silent;
    case VIR_ERR_AGENT_UNRESPONSIVE:
    case VIR_ERR_OPERATION_TIMEOUT:  // another client is waiting for the agent
      return has_waited ? GuestAgent::silent : GuestAgent::absent;
    case command_failed:
    case VIR_ERR_INTERNAL_ERROR:  // the agent has refused the command
      return GuestAgent::answers;
    default: return GuestAgent::absent;
  }
}

}  // namespace xvm::agent
