#include "agent/command/operations/leave_plan.hpp"

#include "agent/cluster/ocf/other_agents.hpp"
#include "agent/command/status/situation_text.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <vector>

namespace xvm::agent {

namespace {

bool is_up(const NodeSituation& n) { return n.member != false; }

bool runs_at(const NodeSituation& n) {
  return is_active(classify(n.seen)) || (n.seen.activity == Activity::unknown && n.online == true);
}

Seen seen_at(const NodeSituation& n) { return classify(n.seen); }

// Where it runs; the first, should there be more.
const NodeSituation* home_of(const Situation& s) {
  auto found = std::ranges::find(s.nodes, Seen::executing, seen_at);
  if (found == s.nodes.end()) found = std::ranges::find_if(s.nodes, runs_at);
  return found == s.nodes.end() ? nullptr : &*found;
}

std::vector<std::string> lacks_at(const Situation& s, const std::string& node) {
  for (const NodeSituation& n : s.nodes) {
    if (n.node == node) return n.lacks;
  }
  return {};
}

Leaving way_of(const ScheduledAction& a) {
  return a.migrates() ? Leaving::moves : a.to.empty() ? Leaving::ends : Leaving::boots;
}

void by_pacemaker(const Situation& s, const ScheduledAction* action, pugi::xml_node configuration,
                  LeavingGuest& guest) {
  if (action == nullptr) {
    guest.because = s.order == Order::unmanaged ? "it is unmanaged; a shutdown of the host stops it"
                                                : "Pacemaker does not move it";
    if (s.is_held) guest.because = "its last migration failed";
    if (s.is_dependency) guest.because = "it is held with another guest";
    return;
  }
  guest.to = action->to;
  guest.how = way_of(*action);
  if (std::ranges::count(s.nodes, Seen::incomplete, seen_at) > 0)
    guest.because = "a migration is under way";
  if (guest.how == Leaving::ends) guest.because = "Pacemaker has no other node for it";
  if (guest.how == Leaving::boots && !pacemaker::allows_migration(configuration, s.resource)) {
    guest.because = "its meta attribute allow-migrate is not true";
  }
}

void add_foreign_guests(const Schedule& goal, LeavePlan& plan) {
  for (const ScheduledAction& a : goal.actions) {
    const CrmResource* other = goal.status.resource(a.subject);
    if (other == nullptr || a.from.empty() || !pacemaker::runs_guests(other->agent)) continue;
    const std::string risk = a.migrates() ? ", and may reboot it if that fails" : "";
    plan.guests.push_back({.resource = a.subject,
                           .how = way_of(a),
                           .from = a.from,
                           .to = a.to,
                           .warning = "not checked: another agent manages it" + risk});
  }
}

// An evacuation is a phased shutdown there; the group comes up on the first node of its list.
void by_node_list(const Situation& s, LeavingGuest& guest) {
  const auto next = std::find_if(s.nodes.begin(), s.nodes.end(), [&](const NodeSituation& n) {
    return n.node != guest.from && is_up(n);
  });
  guest.how = next == s.nodes.end() ? Leaving::ends : Leaving::boots;
  if (next == s.nodes.end()) {
    guest.because = "no other node of its list is up";
    return;
  }
  guest.to = next->node;
  guest.because = fmt::format("an evacuation shuts guests down; xvm migrate {} --to {} migrates it",
                              s.resource, next->node);
}

std::string fate_of(const LeavingGuest& g) {
  switch (g.how) {
    case Leaving::moves:
      if (!g.lacks.empty()) return "fails to migrate to " + g.to;
      return "migrates to " + g.to + (g.paused ? " while it is paused" : " while it runs");
    case Leaving::boots: return "is shut down, and boots on " + g.to;
    case Leaving::ends: return "is shut down, and stays off";
    case Leaving::stays: break;
  }
  return "keeps running on " + g.from;
}

}  // namespace

bool LeavePlan::is_well() const {
  return std::all_of(guests.begin(), guests.end(), [](const LeavingGuest& g) {
    return g.lacks.empty() && (g.how == Leaving::moves || g.how == Leaving::boots);
  });
}

LeavePlan plan_leaving(const std::string& node, const std::vector<Situation>& all,
                       const Schedule* goal) {
  pugi::xml_document cib;
  if (goal != nullptr) (void)cib.load_string(goal->cib.c_str());
  LeavePlan plan{.node = node};
  for (const Situation& s : all) {
    const NodeSituation* home = home_of(s);
    if (home == nullptr || s.order == Order::deleted) continue;
    const ScheduledAction* action = goal == nullptr ? nullptr : goal->action_on(s.resource);
    if (home->node != node && action == nullptr) continue;
    LeavingGuest guest{.resource = s.resource, .guest = s.domain, .from = home->node};
    if (goal != nullptr) {
      by_pacemaker(s, action, cib.child("cib").child("configuration"), guest);
    } else {
      by_node_list(s, guest);
    }
    guest.lacks = lacks_at(s, guest.to);
    plan.guests.push_back(std::move(guest));
  }
  if (goal != nullptr) add_foreign_guests(*goal, plan);
  return plan;
}

void add_storage_losses(const std::vector<StorageLoss>& losses, LeavePlan& plan) {
  for (const StorageLoss& loss : losses) {
    if (!loss.is_certain()) continue;
    const std::string& name = loss.resource.empty() ? loss.guest : loss.resource;
    std::erase_if(plan.guests, [&](const LeavingGuest& g) { return g.resource == loss.resource; });
    plan.guests.push_back(
        {.resource = name,
         .guest = loss.guest,
         .how = Leaving::ends,
         .from = loss.node,
         .because = fmt::format("Pacemaker stops {} under it", loss.storage),
         .warning = "it would be killed rather than shut down, so xvm drain refuses"});
  }
}

std::string to_text(const LeavePlan& plan) {
  if (plan.guests.empty()) return fmt::format("no protected guest runs on {}\n", plan.node);
  std::size_t width = 0;
  for (const LeavingGuest& g : plan.guests) width = std::max(width, g.resource.size());
  std::string text;
  for (const LeavingGuest& g : plan.guests) {
    text += fmt::format("{:<{}}  {}{}{}{}\n", text::one_line(g.resource), width,
                        g.from == plan.node ? "" : "on " + g.from + " makes room: ", fate_of(g),
                        g.because.empty() ? "" : ": ", text::one_line(g.because));
    const auto add_warning = [&](const std::string& line) {
      text += fmt::format("{:<{}}  ! {}\n", "", width, text::one_line(line));
    };
    if (!g.lacks.empty())
      add_warning(fmt::format("it cannot run there: {}", fmt::join(g.lacks, "; ")));
    if (!g.warning.empty()) add_warning(g.warning);
  }
  return text;
}

}  // namespace xvm::agent
