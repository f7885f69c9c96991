#include "agent/cli/host_service.hpp"

#include "agent/process/command_run.hpp"
#include "model/attendance/permission.hpp"

#include <fmt/format.h>
#include <chrono>
#include <future>
#include <map>
#include <thread>

namespace xvm::agent {

namespace {

using Clock = std::chrono::steady_clock;

constexpr auto look_every = std::chrono::seconds(2);
// As long as Pacemaker may need to act on what it was told before.
constexpr auto act_every = std::chrono::seconds(10);
constexpr std::int64_t stop_timeout_s = 300;

struct Blocked {
  bool was_retried = false;
  Clock::time_point next{};
};

// The other nodes first, while the failure here still blocks the guest: with their half of its
// last migration alone, Pacemaker 2.1.5 would restart it.
void forget_failures(const KnownGuest& guest, const PacemakerSight& sight,
                     const HostPrograms& programs, const Tell& tell) {
  const auto forget = [&](const char* how, const std::string& node) {
    const CommandRun run =
        run_command({.program = programs.crm_resource,
                     .words = {how, "--resource", guest.resource, "--node", node},
                     .timeout_ms = 30'000,
                     .environment = own_environment()});
    if (run.succeeded()) return;
    tell(guest.resource + ": cannot clean up its failure: " + run.note);
  };
  for (const std::string& node : sight.members) {
    if (node != guest.node) forget("--refresh", node);
  }
  forget("--cleanup", guest.node);
}

// Whether Pacemaker was asked to act, or the guest to shut down.
bool unblock(const KnownGuest& guest, const PacemakerSight& sight, bool was_retried,
             const Options& common, const HostPrograms& programs, const Tell& tell) {
  const auto seen = sight.guests.find(guest.resource);
  if (seen == sight.guests.end()) return false;
  switch (attendance::judge_blocked(
      {.node_leaves = sight.leaving.contains(guest.node),
       .is_blocked_here = seen->second.blocked && seen->second.nodes.contains(guest.node),
       .is_pending = seen->second.pending,
       .was_retried = was_retried})) {
    case attendance::BlockedMove::none: return false;
    case attendance::BlockedMove::retry:
      tell(fmt::format("{}: blocked, and Pacemaker waits for it: retrying its migration or stop",
                       guest.resource));
      break;
    case attendance::BlockedMove::shut_down:
      tell(fmt::format("{}: still blocked: shutting it down", guest.resource));
      if (!shut_down({guest.resource}, common, programs, stop_timeout_s, tell)) return true;
  }
  forget_failures(guest, sight, programs, tell);
  return true;
}

}  // namespace

void leave(const Options& common, const HostPrograms& programs, std::int64_t timeout_s,
           const Tell& tell) {
  const Clock::time_point end = Clock::now() + std::chrono::seconds(timeout_s);
  const std::vector<KnownGuest> guests = remembered_guests(common.state_folder);
  std::map<std::string, Blocked> held;
  while (!guests.empty() && Clock::now() < end && pacemaker_stops(programs)) {
    auto sight = look_at_pacemaker(programs);
    for (const KnownGuest& guest : guests) {
      Blocked& h = held[guest.resource];
      if (!sight || Clock::now() < h.next) continue;
      if (!unblock(guest, *sight, h.was_retried, common, programs, tell)) continue;
      h = {.was_retried = true, .next = Clock::now() + act_every};
      sight = look_at_pacemaker(programs);  // a shutdown takes minutes
    }
    std::this_thread::sleep_for(look_every);
  }
}

bool shut_down(const std::vector<std::string>& resources, const Options& common,
               const HostPrograms& programs, std::int64_t timeout_s, const Tell& tell) {
  constexpr std::int64_t reserve_ms = 5'000;
  std::vector<std::future<bool>> stops;
  for (const std::string& resource : resources) {
    stops.push_back(std::async(std::launch::async, [&, resource] {
      return run_errand(programs.xvm,
                        {"shutdown", resource, "--timeout", std::to_string(timeout_s),
                         "--state-folder", common.state_folder},
                        timeout_s * 1000 + reserve_ms, tell) == 0;
    }));
  }
  bool all_off = true;
  for (std::future<bool>& stop : stops) all_off = stop.get() && all_off;
  return all_off;
}

}  // namespace xvm::agent
