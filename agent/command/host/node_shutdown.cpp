#include "agent/command/host/node_shutdown.hpp"

#include "agent/cluster/node/marks.hpp"
#include "model/node/permission.hpp"

#include <fmt/format.h>
#include <algorithm>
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
void forget_failures(const KnownGuest& guest, const CrmStatus& status, const CrmClient& crm,
                     const Tell& tell) {
  const auto report = [&](const CommandRun& run) {
    if (!run.succeeded()) tell(guest.resource + ": cannot clean up its failure: " + run.note);
  };
  for (const CrmNode& other : status.nodes) {
    if (other.is_member() && other.name != guest.node)
      report(crm.refresh_on(guest.resource, other.name));
  }
  report(crm.clean_up(guest.resource, guest.node));
}

// Whether Pacemaker was asked to act, or the guest to shut down.
bool unblock(const KnownGuest& guest, const CrmStatus& status, bool was_retried,
             const Options& common, const HostPrograms& programs, const Tell& tell) {
  const CrmResource* seen = status.resource(guest.resource);
  const CrmNode* self = status.node(guest.node);
  if (seen == nullptr || self == nullptr) return false;
  switch (node::judge_blocked({.node_leaves = self->shutdown,
                               .is_blocked_here = seen->blocked && seen->is_on(guest.node),
                               .is_pending = seen->is_pending(),
                               .was_retried = was_retried})) {
    case node::BlockedMove::none: return false;
    case node::BlockedMove::retry:
      tell(fmt::format("{}: blocked, and Pacemaker waits for it: retrying its migration or stop",
                       guest.resource));
      break;
    case node::BlockedMove::shut_down:
      tell(fmt::format("{}: still blocked: shutting it down", guest.resource));
      if (shut_down({guest.resource}, common, programs, stop_timeout_s, tell) ==
          GuestsOff::not_proven)
        return true;
  }
  forget_failures(guest, status, programs.crm.within(30'000), tell);
  return true;
}

}  // namespace

void leave(const Options& common, const HostPrograms& programs, std::int64_t timeout_s,
           const Tell& tell, const std::function<void()>& ask_all) {
  const Clock::time_point end = Clock::now() + std::chrono::seconds(timeout_s);
  std::optional<Marks> marks;
  std::map<std::string, Blocked> held;
  std::optional<Clock::time_point> next_call;
  // A guest misses a request that comes while it boots, so that is repeated.
  const auto call_if_late = [&] {
    const auto shutdown = host_shutdown(programs);
    if (!shutdown || !shutdown->is_last_call() || (next_call && Clock::now() < *next_call)) return;
    if (!next_call)
      tell(fmt::format("the host goes down in {} s: asking all its guests to shut down",
                       shutdown->left_s));
    next_call = Clock::now() + act_every;
    ask_all();
  };
  while (Clock::now() < end && pacemaker_stops(programs)) {
    call_if_late();
    if (!marks) marks = read_marks(programs.crm);
    const std::vector<KnownGuest> guests =
        remembered_guests(common.state_folder, marks.value_or(Marks{}).state_folders);
    if (marks && guests.empty() && !host_goes_down(programs)) return;
    auto status = programs.crm.status();
    for (const KnownGuest& guest : guests) {
      Blocked& h = held[guest.resource];
      if (!status || Clock::now() < h.next) continue;
      if (!unblock(guest, *status, h.was_retried, common, programs, tell)) continue;
      h = {.was_retried = true, .next = Clock::now() + act_every};
      // A shutdown takes minutes.
      call_if_late();
      status = programs.crm.status();
    }
    std::this_thread::sleep_for(look_every);
  }
}

GuestsOff shut_down(const std::vector<std::string>& resources, const Options& common,
                    const HostPrograms& programs, std::int64_t timeout_s, const Tell& tell) {
  constexpr std::int64_t reserve_ms = 5'000;
  std::vector<std::future<GuestsOff>> stops;
  for (const std::string& resource : resources) {
    stops.push_back(std::async(std::launch::async, [&, resource] {
      constexpr int power_was_cut = 3;
      const int code =
          run_and_tell_output(programs.xvm,
                              {"shutdown", resource, "--timeout", std::to_string(timeout_s),
                               "--state-folder", common.state_folder},
                              timeout_s * 1000 + reserve_ms, tell);
      if (code == power_was_cut) return GuestsOff::by_power_cut;
      return code == 0 ? GuestsOff::cleanly : GuestsOff::not_proven;
    }));
  }
  GuestsOff worst = GuestsOff::cleanly;
  for (std::future<GuestsOff>& stop : stops) worst = std::max(worst, stop.get());
  return worst;
}

}  // namespace xvm::agent
