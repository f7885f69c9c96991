#include "agent/operations/leave_plan.hpp"

#include "agent/crm/attribute_sets.hpp"
#include "agent/crm/cib_values.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "agent/pacemaker/resource_history.hpp"
#include "agent/status/situation_text.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <vector>

namespace xvm::agent {

Foresight read_foresight(const Schedule& schedule, std::string_view configuration) {
  if (!schedule.trouble.empty()) return {.trouble = schedule.trouble};
  pugi::xml_document cib;
  (void)cib.load_buffer(configuration.data(), configuration.size());
  const pugi::xml_node all = cib.select_node("//configuration").node();
  Foresight seen{.allowed = schedule.allowed};
  for (const CrmNode& node : schedule.status.nodes) {
    if (schedule.status.is_member(node.name) && node.takes_resources()) seen.open.insert(node.name);
  }
  for (const ScheduledAction& action : schedule.actions) {
    if (!action.is_of_resource) continue;
    const std::string_view type = pacemaker::with_id(all, action.subject).attribute("type").value();
    seen.moves[action.subject] = {.action = action.action,
                                  .to = action.to,
                                  .may_migrate = pacemaker::allows_migration(all, action.subject),
                                  .is_foreign_guest = type == "VirtualDomain" || type == "Xen"};
  }
  return seen;
}

Foresight foresee_leaving(const std::string& node, const CrmClient& crm) {
  const CommandRun present = crm.within(10'000).cib().query();
  if (!present.succeeded()) return {.trouble = "Pacemaker does not answer: " + present.note};
  return foresee_leaving(node, crm, present.output);
}

Foresight foresee_leaving(const std::string& node, const CrmClient& crm,
                          const std::string& present_cib) {
  pugi::xml_document cib;
  (void)cib.load_string(present_cib.c_str());
  if (std::string trouble = pacemaker::set_standby(cib.child("cib"), node, true);
      !trouble.empty()) {
    return {.trouble = std::move(trouble)};
  }
  for (const auto& [other, drain] : pacemaker::drains_in(pacemaker::configuration_of(cib)))
    (void)pacemaker::set_standby(cib.child("cib"), other, true);
  // The service clears a held guest's failure first; with it, the guest would be recovered instead.
  const CrmStatus status = crm.schedule(present_cib).status;
  for (const CrmResource& one : status.resources) {
    if (one.managed) continue;
    const pugi::xml_node primitive = pacemaker::find_primitive(cib, one.id);
    if (is_ours(pacemaker::hold_of(primitive)) && (one.failed || one.nodes.size() > 1)) {
      pacemaker::erase_failures(cib.child("cib"), one.id,
                                one.is_on(node) || one.nodes.empty() ? node : one.nodes.front());
    }
    pacemaker::set_hold_in_place(primitive, node::Hold::none);
  }
  return read_foresight(crm.schedule(pacemaker::to_raw_xml(cib), ScheduleDetail::scores),
                        present_cib);
}

namespace {

bool is_up(const NodeSituation& n) { return n.member != false; }

bool runs_at(const NodeSituation& n) {
  return is_active(classify(n.seen)) || (n.seen.activity == Activity::unknown && n.online == true);
}

// Where it runs; the first, should there be more.
const NodeSituation* home_of(const Situation& s) {
  const auto found = std::find_if(s.nodes.begin(), s.nodes.end(), runs_at);
  return found == s.nodes.end() ? nullptr : &*found;
}

std::vector<std::string> lacks_at(const Situation& s, const std::string& node) {
  for (const NodeSituation& n : s.nodes) {
    if (n.node == node) return n.lacks;
  }
  return {};
}

void by_pacemaker(const Situation& s, const Foresight& foresight, LeavingGuest& guest) {
  const auto found = foresight.moves.find(s.resource);
  if (found == foresight.moves.end()) {
    guest.because = s.order == Order::unmanaged ? "it is unmanaged; a shutdown of the host stops it"
                                                : "Pacemaker does not move it";
    if (s.is_held) guest.because = "its last migration failed";
    if (s.is_dependency) guest.because = "it is held with another guest";
    return;
  }
  const ForeseenMove& move = found->second;
  guest.to = move.to;
  guest.how = move.to.empty() ? Leaving::ends : Leaving::boots;
  if (move.action == "migrate") guest.how = Leaving::moves;
  if (guest.how == Leaving::ends) guest.because = "Pacemaker has no other node for it";
  if (guest.how == Leaving::boots && !move.may_migrate) {
    guest.because = "its meta attribute allow-migrate is not true";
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
                       const Foresight* foresight) {
  LeavePlan plan{.node = node};
  for (const Situation& s : all) {
    const NodeSituation* home = home_of(s);
    if (home == nullptr || s.order == Order::deleted) continue;
    const bool has_to_move = foresight != nullptr && foresight->moves.count(s.resource) > 0;
    if (home->node != node && !has_to_move) continue;
    LeavingGuest guest{.resource = s.resource, .guest = s.domain, .from = home->node};
    if (foresight != nullptr) {
      by_pacemaker(s, *foresight, guest);
    } else {
      by_node_list(s, guest);
    }
    guest.lacks = lacks_at(s, guest.to);
    plan.guests.push_back(std::move(guest));
  }
  return plan;
}

std::string to_text(const LeavePlan& plan) {
  if (plan.guests.empty()) return fmt::format("no guest runs on {}\n", plan.node);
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
