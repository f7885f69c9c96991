// Makes way for a migration: waits for the guest's backup or block jobs, and cancels them when
// judge_drain says so. Blocks its worker, at most until no time is left.
//
//   const Called way = await_jobs(hypervisor, key, {.left_ms = ..., .objection = ..., .say = ...});
//   if (way.outcome == CallOutcome::ok) hypervisor.migrate(key, order);
#pragma once

#include "agent/hypervisor/hypervisor.hpp"
#include "model/node/host_shutdown.hpp"

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>

namespace xvm::agent {

struct JobWait {
  std::int64_t whole_ms = 0;  // what the method's timeout leaves for the wait and the copy
  std::uint32_t bandwidth_mib_s = 0;
  std::function<std::int64_t()> left_ms;
  // Why the migration is no longer wanted; empty: it is. Not asked where there is no job.
  std::function<std::string()> objection;
  std::function<void(const std::string&)> say;  // a line for the log
  bool keeps_running = true;                    // the guest, if the migration fails
  // These are not called where there is no job.
  std::function<bool()> has_consent = [] { return false; };  // to cancel it
  std::function<std::optional<node::HostShutdown>()> host_shutdown = [] { return std::nullopt; };
  std::function<void(bool)> note_waiting = [](bool) {};
  std::chrono::milliseconds pause{1000};
};

// ok: the copy may begin. Otherwise refused, and why.
Called await_jobs(Hypervisor& hypervisor, const DomainKey& key, const JobWait& wait);

// A migration that waits has no job to abort. So `xvm switch --cancel` has the source keep a text
// under this UUID: the epoch of the moving claim.
std::string cancel_request_uuid(const DomainKey& key);

}  // namespace xvm::agent
