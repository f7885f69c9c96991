// The commands of Pacemaker, of systemd and of our own that the package's services call, and what
// systemd says of this host. Each call is bounded. Any thread.
//
//   if (host_goes_down(programs)) ...
#pragma once

#include "agent/pacemaker/client.hpp"
#include "model/node/host_shutdown.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace xvm::agent {

struct HostPrograms {
  CrmClient crm{};
  std::string systemctl = "/usr/bin/systemctl";
  std::string xvm = "/proc/self/exe";
};

// Lines for the journal.
using Tell = std::function<void(const std::string&)>;

// Whether systemd stops everything, for a reboot or for good.
bool host_goes_down(const HostPrograms& programs);

// Whether Pacemaker stops at the moment, or is about to.
bool pacemaker_stops(const HostPrograms& programs);

// How much time is left for either. Nothing: neither stops, or systemd does not tell.
std::optional<node::HostShutdown> host_shutdown(const HostPrograms& programs);

// In the environment of what is run below: no person has typed that command.
inline constexpr const char* run_by_xvm = "XVM_IS_CALLER";

// Runs it, tells what it said and returns its exit status; -1: it gave none. What is begun here for
// one guest is a process of its own: a method may leave threads behind that hang.
int run_and_tell_output(const std::string& program, const std::vector<std::string>& words,
                        std::int64_t bound_ms, const Tell& tell);

}  // namespace xvm::agent
