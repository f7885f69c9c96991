#include "agent/cli/host_service.hpp"

#include "agent/cli/cluster_sight.hpp"
#include "agent/control/cluster.hpp"
#include "agent/control/resource_setup.hpp"
#include "agent/pacemaker/guest_nodes.hpp"
#include "agent/pacemaker/held_guest.hpp"
#include "agent/pacemaker/pacemaker.hpp"
#include "agent/process/command_run.hpp"
#include "model/attendance/permission.hpp"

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

// --- pacemaker sight -----------------------------------------------------------------------------

namespace {

std::string text_at(pugi::xml_node element, const char* name) {
  return element.attribute(name).value();
}

GuestSight read_guest(pugi::xml_node resource) {
  GuestSight guest{.managed = resource.attribute("managed").as_bool(true),
                   .blocked = resource.attribute("blocked").as_bool(),
                   .failed = resource.attribute("failed").as_bool(),
                   .pending = pacemaker::is_under_way(text_at(resource, "role")),
                   .given_back = text_at(resource, "resource_agent").ends_with(":VirtualDomain")};
  for (const pugi::xml_node node : resource.children("node")) {
    guest.nodes.insert(text_at(node, "name"));
  }
  return guest;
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
  pugi::xml_node root = document.document_element();
  if (root.child("cluster_status")) root = root.child("cluster_status");
  if (!root.child("nodes").child("node")) return std::nullopt;
  PacemakerSight sight;
  for (const pugi::xml_node node : root.child("nodes").children("node")) {
    const bool is_member = node.attribute("online").as_bool() &&
                           !node.attribute("unclean").as_bool() &&
                           !node.attribute("pending").as_bool();
    if (is_member) sight.members.insert(text_at(node, "name"));
    if (node.attribute("shutdown").as_bool()) sight.leaving.insert(text_at(node, "name"));
    if (node.attribute("unclean").as_bool()) sight.unclean.insert(text_at(node, "name"));
    for (const char* state : {"shutdown", "standby", "maintenance"}) {
      if (node.attribute(state).as_bool()) sight.closed.insert(text_at(node, "name"));
    }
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

attendance::Place place_of(const GuestSight& guest, const PacemakerSight& sight) {
  const auto is_on = [&](const std::set<std::string>& nodes) {
    return std::ranges::any_of(guest.nodes, [&](const auto& n) { return nodes.contains(n); });
  };
  if (is_on(sight.members)) return attendance::Place::member;
  if (is_on(sight.unclean)) return attendance::Place::lost;
  return guest.nodes.empty() ? attendance::Place::nowhere : attendance::Place::left;
}

std::optional<PacemakerSight> look_at_pacemaker(const HostPrograms& programs) {
  return read_sight(CrmMon(crm_mon_bound_ms, programs.crm_mon).text());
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

// --- shutdown ------------------------------------------------------------------------------------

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
    tell(guest.resource + ": Pacemaker does not forget its failure: " + run.note);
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
      tell(fmt::format("{}: blocked, and Pacemaker waits for it: it may move or stop once more",
                       guest.resource));
      break;
    case attendance::BlockedMove::shut_down:
      tell(fmt::format("{}: still blocked: it is shut down here", guest.resource));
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
