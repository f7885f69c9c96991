// `xvm attend`: what a node owes its guests while Pacemaker runs and nobody asks for it.
#include "agent/administration/host_service.hpp"
#include "agent/administration/orders.hpp"
#include "agent/administration/situation.hpp"
#include "agent/control/last_decision.hpp"
#include "agent/pacemaker/guest_program.hpp"
#include "agent/pacemaker/pacemaker.hpp"
#include "model/definitions/ruling.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <thread>

namespace xvm::agent {

namespace {

constexpr std::int64_t look_every_s = 10;
constexpr std::int64_t ask_every = 6;               // looks, while no start waits for permission
constexpr int sweeps = 3;                           // after each change of place
constexpr std::int64_t look_ahead_every_s = 3'600;  // what this node lacks for a guest changes
constexpr std::int64_t adopt_every_s = 30;
constexpr std::int64_t first_pause_s = 10;
constexpr std::int64_t longest_pause_s = 60;

// It may be over by now, and nobody has to mend anything on this node first.
bool may_pass(Reason reason) {
  return reason == Reason::admin_unreadable || reason == Reason::admin_unwritable ||
         reason == Reason::export_failed || reason == Reason::peer_not_proven ||
         reason == Reason::self_unknown || definitions::is_veto(reason);
}

// Only while another node runs it and nothing is under way: a method of the cluster would have to
// wait for the lock of ours.
bool wants_sweeping(const GuestSight& guest, const std::string& self) {
  return !guest.nodes.empty() && guest.nodes.count(self) == 0 && !guest.pending && !guest.blocked;
}

// A method of the cluster may come at any time; adopting steps back for it.
bool wants_adoption(const GuestSight& sight, const KnownGuest& guest) {
  return guest.was_found && sight.managed && !sight.pending && !sight.blocked &&
         sight.nodes == std::set<std::string>{guest.node};
}

bool wants_permission(const GuestSight& sight, const KnownGuest& guest) {
  return sight.banned.count(guest.node) > 0 && sight.managed && !sight.pending &&
         guest.failed_start && may_pass(*guest.failed_start);
}

// Once more at the next look, unless it did what can be done. The same trouble is told once.
void sweep(const Options& common, const HostPrograms& programs, const Errand& e,
           AttendanceMemory& memory, const Tell& tell) {
  constexpr std::int64_t bound_ms = 120'000;
  std::string said;
  const int code = run_errand(
      programs.xvm, {"reconcile", e.guest.resource, "--state-folder", common.state_folder},
      bound_ms, [&](const std::string& line) { said += (said.empty() ? "" : "\n") + line; });
  std::string& told = memory.told[e.guest.resource];
  if (said != told) tell(said);
  told = said;
  if (code != all_is_well && code != somebody_should_look) memory.swept.erase(e.guest.resource);
}

void adopt(const Options& common, const HostPrograms& programs, const Errand& e, const Tell& tell) {
  constexpr std::int64_t bound_ms = 120'000;
  run_errand(programs.xvm, {"adopt", e.guest.resource, "--state-folder", common.state_folder},
             bound_ms, tell);
}

void remember_joined(Options o, const std::vector<KnownGuest>& guests, const JoinedNodes& joined) {
  for (const KnownGuest& guest : guests) {
    o.resource = guest.resource;
    joined.remember(o);
  }
}

// The count of failures is all that bans a node. The history of the resource stays as it is:
// without its records of a live migration Pacemaker would restart a guest that is well.
void allow_start(const HostPrograms& programs, const Errand& e, const Tell& tell) {
  constexpr std::int64_t bound_ms = 20'000;
  tell(fmt::format("{}: its last start here failed: {}. Pacemaker may try again", e.guest.resource,
                   words_of(*e.guest.failed_start).means));
  for (const char* count : {"last-failure", "fail-count"}) {
    run_errand(programs.crm_attribute,
               {"--node", e.guest.node, "--lifetime", "reboot", "--name",
                fmt::format("{}-{}#start_0", count, e.guest.resource), "--delete", "--quiet"},
               bound_ms, tell);
  }
}

// Pacemaker must look before it acts: it would restart a guest whose move failed. Then it tries
// again whatever it had in mind, and a move that fails once more leaves a new note.
void let_go(const Options& common, const HostPrograms& programs, const Errand& e,
            const Tell& tell) {
  constexpr std::int64_t bound_ms = 120'000;
  const std::string& name = e.guest.resource;
  const auto order = [&](const std::vector<std::string>& words) {
    return run_errand(programs.crm_resource, words, bound_ms, tell) == 0;
  };
  tell(name + ": no other node could boot it; Pacemaker may try again to move it");
  if (!order({"--refresh", "--resource", name}) || !order({"--wait"})) return;
  pacemaker::forget_hold(LocalFolder(common.state_folder, name));
  if (order({"--resource", name, "--meta", "--delete-parameter", "is-managed"})) return;
  tell(name + ": Pacemaker goes on leaving it alone (is-managed=false)");
}

// Twice as long each time, while the guest cannot leave. A note without a held guest is believed
// for a while: it is written first.
std::optional<ErrandKind> about_held(const GuestSight& seen, const KnownGuest& guest, Held& held,
                                     std::int64_t now_s) {
  constexpr std::int64_t first_s = 60;
  constexpr std::int64_t longest_s = 900;
  const bool is_here = guest.is_held && seen.nodes.count(guest.node) > 0;
  if (!guest.is_held || !seen.managed) held.managed_s = 0;
  if (!is_here || seen.managed) {
    held.next_s = 0;
    if (!guest.is_held || !seen.managed) return std::nullopt;
    if (held.managed_s == 0) held.managed_s = now_s;
    const bool is_stale = now_s - held.managed_s >= first_s;
    return is_stale ? std::optional(ErrandKind::forget_hold) : std::nullopt;
  }
  if (held.next_s == 0) {
    held.pause_s = std::clamp(2 * held.pause_s, first_s, longest_s);
    held.next_s = now_s + held.pause_s;
  }
  if (now_s < held.next_s) return std::nullopt;
  held.next_s = 0;
  return ErrandKind::let_go;
}

}  // namespace

std::vector<Errand> what_to_do(const PacemakerSight& sight, const std::vector<KnownGuest>& guests,
                               AttendanceMemory& memory, std::int64_t now_s) {
  std::vector<Errand> errands;
  for (const KnownGuest& guest : guests) {
    const auto seen = sight.guests.find(guest.resource);
    const bool takes_part =
        sight.members.count(guest.node) > 0 && sight.leaving.count(guest.node) == 0;
    if (seen == sight.guests.end() || seen->second.given_back || !takes_part) continue;
    Swept& swept = memory.swept[guest.resource];
    const std::string runs_on = fmt::format("{}", fmt::join(seen->second.nodes, " "));
    const bool sweeps_now = wants_sweeping(seen->second, guest.node);
    if (swept.nodes != runs_on) swept = {runs_on};
    if (sweeps_now && (swept.times < sweeps || now_s - swept.last_s >= look_ahead_every_s)) {
      ++swept.times;
      swept.last_s = now_s;
      errands.push_back({ErrandKind::sweep, guest});
    }
    const auto tried = memory.adopted_s.find(guest.resource);
    const bool may_adopt =
        tried == memory.adopted_s.end() || now_s - tried->second >= adopt_every_s;
    if (may_adopt && wants_adoption(seen->second, guest)) {
      memory.adopted_s[guest.resource] = now_s;
      errands.push_back({ErrandKind::adopt, guest});
    }
    if (const auto kind = about_held(seen->second, guest, memory.held[guest.resource], now_s)) {
      errands.push_back({*kind, guest});
    }
    std::int64_t& pause_s = memory.pause_s[guest.resource];
    std::int64_t& next_s = memory.next_s[guest.resource];
    if (!guest.failed_start) pause_s = 0;
    if (!wants_permission(seen->second, guest)) {
      next_s = 0;
    } else if (next_s == 0) {
      pause_s = std::clamp(2 * pause_s, first_pause_s, longest_pause_s);
      next_s = now_s + pause_s;
    } else if (now_s >= next_s) {
      next_s = 0;
      errands.push_back({ErrandKind::allow_start, guest});
    }
  }
  return errands;
}

std::vector<KnownGuest> remembered_guests(const std::string& state_folder) {
  std::vector<KnownGuest> guests;
  for (const std::string& name : known_resources(state_folder)) {
    const auto decisions = read_decisions(state_folder + "/" + name);
    if (decisions.empty()) continue;  // no method ever ran here
    KnownGuest guest{.resource = name,
                     .node = decisions.front().decision.node,
                     .is_held = pacemaker::is_held(LocalFolder(state_folder, name))};
    const auto last = [&](Method method) {
      return std::find_if(decisions.begin(), decisions.end(), [&](const KeptDecision& kept) {
        return kept.decision.method == method && kept.decision.node == guest.node;
      });
    };
    const auto start = last(Method::start);
    if (start != decisions.end() && start->decision.result == Result::failed) {
      guest.failed_start = start->decision.reason;
    }
    const auto went_well = [&](Method method) {
      const auto end = last(method);
      if (end == decisions.end()) return false;
      const Result result = end->decision.result;
      return result == Result::success || result == Result::degraded;
    };
    guest.was_found =
        went_well(Method::probe) && !went_well(Method::start) && !went_well(Method::take_over);
    guests.push_back(std::move(guest));
  }
  return guests;
}

void attend(const Options& common, const HostPrograms& programs, std::int64_t rounds,
            const Tell& tell) {
  AttendanceMemory memory;
  std::int64_t quiet = 0;  // looks until Pacemaker is asked again
  for (std::int64_t round = 1;; ++round) {
    const std::vector<KnownGuest> guests = remembered_guests(common.state_folder);
    const bool waits = std::any_of(guests.begin(), guests.end(), [](const KnownGuest& guest) {
      return guest.was_found || guest.is_held ||
             (guest.failed_start && may_pass(*guest.failed_start));
    });
    quiet = waits ? 0 : std::max<std::int64_t>(quiet - 1, 0);
    const std::string told =
        guests.empty() || quiet > 0 ? "" : CrmMon(crm_mon_bound_ms, programs.crm_mon).text();
    const auto sight = read_sight(told);
    remember_joined(common, guests, JoinedNodes(told));
    if (sight && sight->members.count(guests.front().node) > 0) quiet = ask_every;
    const std::int64_t now_s = std::chrono::duration_cast<std::chrono::seconds>(
                                   std::chrono::steady_clock::now().time_since_epoch())
                                   .count();
    for (const Errand& e :
         sight ? what_to_do(*sight, guests, memory, now_s) : std::vector<Errand>{}) {
      switch (e.kind) {
        case ErrandKind::sweep: sweep(common, programs, e, memory, tell); break;
        case ErrandKind::adopt: adopt(common, programs, e, tell); break;
        case ErrandKind::allow_start: allow_start(programs, e, tell); break;
        case ErrandKind::let_go: let_go(common, programs, e, tell); break;
        case ErrandKind::forget_hold:
          pacemaker::forget_hold(LocalFolder(common.state_folder, e.guest.resource));
          break;
      }
    }
    if (round == rounds) return;
    std::this_thread::sleep_for(std::chrono::seconds(look_every_s));
  }
}

}  // namespace xvm::agent
