#include "agent/administration/host_service.hpp"

#include "agent/administration/orders.hpp"
#include "agent/administration/situation.hpp"
#include "agent/control/cluster.hpp"
#include "agent/control/last_decision.hpp"
#include "agent/control/resource_setup.hpp"
#include "agent/pacemaker/guest_program.hpp"
#include "agent/pacemaker/pacemaker.hpp"
#include "agent/process/command_run.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <chrono>
#include <future>
#include <map>
#include <sstream>
#include <thread>

namespace xvm::agent {

// --- programs ------------------------------------------------------------------------------------

namespace {

void tell_lines(const std::string& text, const Tell& tell) {
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (!line.empty()) tell(line);
  }
}

}  // namespace

bool host_goes_down(const HostPrograms& programs) { return host_goes_down(programs.systemctl); }

bool pacemaker_stops(const HostPrograms& programs) {
  return pacemaker::pacemaker_stops(programs.systemctl);
}

int run_errand(const std::string& program, const std::vector<std::string>& words,
               std::int64_t bound_ms, const Tell& tell) {
  const CommandRun run = run_command({.program = program,
                                      .words = words,
                                      .timeout_ms = static_cast<std::uint32_t>(bound_ms),
                                      .environment = own_environment()});
  tell_lines(run.output, tell);
  tell_lines(run.errors, tell);
  if (run.end == CommandEnd::exited) return run.number;
  tell(run.note);
  return -1;
}

bool forget_failures(const HostPrograms& programs, const std::string& resource,
                     const std::string& node, const Tell& tell) {
  constexpr std::int64_t bound_ms = 30'000;
  const CommandRun run =
      run_command({.program = programs.crm_resource,
                   .words = {"--cleanup", "--resource", resource, "--node", node},
                   .timeout_ms = bound_ms,
                   .environment = own_environment()});
  if (!run.succeeded()) tell(resource + ": Pacemaker does not forget its failure: " + run.note);
  return run.succeeded();
}

// --- pacemaker sight -----------------------------------------------------------------------------

namespace {

std::string text_at(pugi::xml_node element, const char* name) {
  return element.attribute(name).value();
}

GuestSight read_guest(pugi::xml_node resource) {
  GuestSight guest{.managed = resource.attribute("managed").as_bool(true),
                   .blocked = resource.attribute("blocked").as_bool(),
                   .pending = pacemaker::is_under_way(text_at(resource, "role")),
                   .given_back = text_at(resource, "resource_agent").ends_with(":VirtualDomain")};
  for (const pugi::xml_node node : resource.children("node")) {
    guest.nodes.insert(text_at(node, "name"));
  }
  return guest;
}

std::string ask_crm_mon(const HostPrograms& programs) {
  const CommandRun run = run_command({.program = programs.crm_mon,
                                      .words = {"--one-shot", "--inactive", "--output-as=xml"},
                                      .environment = own_environment(),
                                      .kept_bytes = std::size_t{16} * 1024 * 1024});
  return run.succeeded() ? run.output : std::string();
}

// Pacemaker writes infinity as 1000000; a threshold of 0 stands for none.
bool is_banned(pugi::xml_node history) {
  const long long threshold = history.attribute("migration-threshold").as_llong();
  return threshold > 0 && history.attribute("fail-count").as_llong() >= threshold;
}

}  // namespace

std::optional<PacemakerSight> read_sight(std::string_view crm_mon_xml) {
  pugi::xml_document document;
  if (!document.load_buffer(crm_mon_xml.data(), crm_mon_xml.size())) return std::nullopt;
  const pugi::xml_node root = document.document_element();
  if (!root.child("nodes").child("node")) return std::nullopt;
  PacemakerSight sight;
  for (const pugi::xml_node node : root.child("nodes").children("node")) {
    const bool is_member = node.attribute("online").as_bool() &&
                           !node.attribute("unclean").as_bool() &&
                           !node.attribute("pending").as_bool();
    if (is_member) sight.members.insert(text_at(node, "name"));
    if (node.attribute("shutdown").as_bool()) sight.leaving.insert(text_at(node, "name"));
  }
  for (const pugi::xpath_node& found : root.child("resources").select_nodes(".//resource")) {
    sight.guests[text_at(found.node(), "id")] = read_guest(found.node());
  }
  for (const pugi::xml_node node : root.child("node_history").children("node")) {
    for (const pugi::xml_node history : node.children("resource_history")) {
      const auto guest = sight.guests.find(text_at(history, "id"));
      if (guest != sight.guests.end() && is_banned(history)) {
        guest->second.banned.insert(text_at(node, "name"));
      }
    }
  }
  return sight;
}

std::optional<PacemakerSight> look_at_pacemaker(const HostPrograms& programs) {
  return read_sight(ask_crm_mon(programs));
}

// --- joined nodes --------------------------------------------------------------------------------

JoinedNodes::JoinedNodes(std::string crm_mon_xml) : crm_mon_xml_(std::move(crm_mon_xml)) {
  if (crm_mon_xml_.empty()) return;
  const auto answer = pacemaker::read_picture(crm_mon_xml_, "");
  if (!answer.picture) return;
  for (const pacemaker::ClusterNode& node : answer.picture->nodes) all_.push_back(node.name);
}

std::vector<std::string> JoinedNodes::of(const Options& o) const {
  const std::vector<std::string> known =
      pacemaker::recall_nodes(LocalFolder(o.state_folder, o.resource));
  const auto is_new = [&](const std::string& name) {
    return std::find(known.begin(), known.end(), name) == known.end();
  };
  std::vector<std::string> joined;
  // The cluster's answer is long, and hundreds of resources ask: hardly ever is a node new.
  if (known.empty() || std::none_of(all_.begin(), all_.end(), is_new)) return joined;
  const auto answer = pacemaker::read_picture(crm_mon_xml_, o.resource);
  for (const pacemaker::ClusterNode& node : answer.picture->nodes) {
    if (node.can_run_guests && is_new(node.name)) joined.push_back(node.name);
  }
  return joined;
}

void JoinedNodes::remember(const Options& o) const {
  const std::vector<std::string> joined = of(o);
  if (joined.empty()) return;
  const LocalFolder folder(o.state_folder, o.resource);
  std::vector<std::string> nodes = pacemaker::recall_nodes(folder);
  add_joined(nodes, joined);
  pacemaker::remember_nodes(folder, nodes);
}

// --- attendance ----------------------------------------------------------------------------------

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
         reason == Reason::self_unknown;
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
    const std::string told = guests.empty() || quiet > 0 ? "" : ask_crm_mon(programs);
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

// --- shutdown ------------------------------------------------------------------------------------

namespace {

using Clock = std::chrono::steady_clock;

constexpr auto look_every = std::chrono::seconds(2);
// As long as Pacemaker may need to act on what it was told before.
constexpr auto act_every = std::chrono::seconds(10);
constexpr std::int64_t stop_timeout_s = 300;

struct Blocked {
  int acts = 0;
  Clock::time_point next{};
};

void release(const KnownGuest& guest, Blocked& held, const Options& common,
             const HostPrograms& programs, const Tell& tell) {
  const bool may_move = held.acts++ == 0;
  if (may_move) {
    tell(fmt::format("{}: blocked, and Pacemaker waits for it: it may move or stop once more",
                     guest.resource));
  } else {
    tell(fmt::format("{}: still blocked: it is shut down here", guest.resource));
    if (!shut_down({guest.resource}, common, programs, stop_timeout_s, tell)) return;
  }
  forget_failures(programs, guest.resource, guest.node, tell);
}

}  // namespace

void leave(const Options& common, const HostPrograms& programs, std::int64_t timeout_s,
           const Tell& tell) {
  const Clock::time_point end = Clock::now() + std::chrono::seconds(timeout_s);
  const std::vector<KnownGuest> guests = remembered_guests(common.state_folder);
  std::map<std::string, Blocked> held;
  while (!guests.empty() && Clock::now() < end && pacemaker_stops(programs)) {
    const auto sight = look_at_pacemaker(programs);
    for (const KnownGuest& guest : guests) {
      if (!sight || sight->leaving.count(guest.node) == 0) continue;
      const auto seen = sight->guests.find(guest.resource);
      const bool holds = seen != sight->guests.end() && seen->second.blocked &&
                         !seen->second.pending && seen->second.nodes.count(guest.node) > 0;
      Blocked& h = held[guest.resource];
      if (!holds || Clock::now() < h.next) continue;
      release(guest, h, common, programs, tell);
      h.next = Clock::now() + act_every;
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
