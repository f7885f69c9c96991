// The service ha-xvm (`xvm attend`): what this node owes its guests while Pacemaker runs and nobody
// asks for it. It observes and executes; model/node decides. A process of its own, which ends by a
// signal.
//
//   run_service(options, {}, 0, guests, tell);
#pragma once

#include "agent/control/options.hpp"
#include "agent/service/host_programs.hpp"
#include "agent/service/task_executor.hpp"

#include <cstdint>
#include <functional>
#include <string>

namespace xvm::agent {

// What the service asks of a resource's hypervisors.
struct GuestAccess {
  std::function<Seen(const Options& resource, const std::string& node)> observe{};
  std::function<node::Reply(const Options& resource, Deadline deadline)> abort_migration{};
  // Returns why it failed.
  std::function<std::string(const Options& resource, const std::string& node)> destroy{};
  // Needs no claim, but misses a migration that has not reached libvirt yet.
  std::function<std::string(const Options& resource, const std::string& node)> abort_job{};
  std::function<std::string(const Options& resource, const std::string& node)> send_shutdown{};
  std::function<bool(const Options& resource, const std::string& from, const std::string& to)>
      could_boot{};
};

// Looks every few seconds; `rounds` 0: until it is ended.
void run_service(const Options& common, const HostPrograms& programs, std::int64_t rounds,
                 const GuestAccess& access, const Tell& tell);

// Before Pacemaker is told to stop (`xvm leave --holds`): it would leave the guests behind that the
// agent holds on this node, and the resources that it holds here for any guest.
void release_holds(const Options& common, const HostPrograms& programs, std::int64_t timeout_s,
                   const GuestAccess& access, const Tell& tell);

}  // namespace xvm::agent
