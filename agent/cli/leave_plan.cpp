#include "agent/cli/leave_plan.hpp"

#include "agent/cli/situation_text.hpp"
#include "agent/crm/cibadmin.hpp"
#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/process/command_run.hpp"
#include "agent/store/atomic_file.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <functional>
#include <sstream>
#include <vector>

namespace xvm::agent {

namespace {

constexpr std::size_t kept_bytes = std::size_t{64} * 1024 * 1024;

// Puts that node in standby; says why not, where there is no such node.
std::string put_in_standby(pugi::xml_document& cib, const std::string& node) {
  std::vector<std::string> names;
  for (const pugi::xpath_node& found : cib.select_nodes("//configuration/nodes/node")) {
    names.emplace_back(found.node().attribute("uname").value());
    if (names.back() != node) continue;
    pugi::xml_node attributes = found.node().child("instance_attributes");
    if (!attributes) attributes = found.node().append_child("instance_attributes");
    if (!attributes.attribute("id")) attributes.append_attribute("id") = "xvm-plan";
    attributes.remove_child(attributes.find_child_by_attribute("nvpair", "name", "standby"));
    pugi::xml_node standby = attributes.append_child("nvpair");
    standby.append_attribute("id") = "xvm-plan-standby";
    standby.append_attribute("name") = "standby";
    standby.append_attribute("value") = "on";
    return {};
  }
  return fmt::format("{} is not a node of this cluster; its nodes are {}", node,
                     fmt::join(names, ", "));
}

// `change` says why it cannot be made; empty: it was.
using CibEdit = std::function<std::string(pugi::xml_document&)>;

Foresight foresee(const CibEdit& change, const HostPrograms& programs) {
  const CommandRun present = Cibadmin{.program = programs.cibadmin}.query();
  if (!present.succeeded()) return {.trouble = "Pacemaker does not answer: " + present.note};
  pugi::xml_document cib;
  (void)cib.load_string(present.output.c_str());
  if (std::string trouble = change(cib); !trouble.empty()) return {.trouble = std::move(trouble)};
  std::ostringstream changed;
  cib.save(changed);
  const Descriptor input = text_as_input(changed.str());
  if (!input.valid()) return {.trouble = "out of memory for a copy of the configuration"};
  const CommandRun simulated =
      run_command({.program = programs.crm_simulate,
                   .words = {"--xml-pipe", "--simulate", "--output-as=xml"},
                   .environment = own_environment(),
                   .kept_bytes = kept_bytes,
                   .input = input.get()});
  if (!simulated.succeeded()) return {.trouble = "crm_simulate: " + simulated.note};
  return read_foresight(simulated.output, present.output);
}

}  // namespace

Foresight read_foresight(std::string_view simulated, std::string_view configuration) {
  pugi::xml_document answer;
  pugi::xml_document cib;
  const bool is_read = answer.load_buffer(simulated.data(), simulated.size()) &&
                       cib.load_buffer(configuration.data(), configuration.size());
  const pugi::xml_node root = answer.document_element();
  if (!is_read || !root.child("cluster_status")) {
    return {.trouble = "cannot parse the output of crm_simulate"};
  }
  Foresight seen;
  for (const pugi::xml_node action : root.child("actions").children("rsc_action")) {
    const std::string resource = action.attribute("resource").value();
    ForeseenMove move{.action = action.attribute("action").value(),
                      .to = action.attribute("dest").value(),
                      .may_migrate = pacemaker::allows_migration(
                          cib.select_node("//configuration").node(), resource)};
    if (move.to.empty() && move.action != "stop") move.to = action.attribute("node").value();
    const std::string_view type = pacemaker::with_id(cib, resource).attribute("type").value();
    move.is_foreign_guest = type == "VirtualDomain" || type == "Xen";
    seen.moves[resource] = std::move(move);
  }
  return seen;
}

Foresight foresee_leaving(const std::string& node, const HostPrograms& programs) {
  return foresee([&](pugi::xml_document& cib) { return put_in_standby(cib, node); }, programs);
}

Foresight foresee_without_wish(const std::string& resource, const HostPrograms& programs) {
  const auto take_away = [&](pugi::xml_document& cib) {
    pugi::xml_node all = cib.select_node("//configuration/constraints").node();
    const std::string wish = "cli-prefer-" + resource;
    const bool was_there =
        all.remove_child(all.find_child_by_attribute("rsc_location", "id", wish.c_str()));
    return was_there ? std::string() : "Pacemaker has no " + wish;
  };
  return foresee(take_away, programs);
}

Foresight foresee_managed(const std::string& resource, const HostPrograms& programs) {
  const auto look_after = [&](pugi::xml_document& cib) {
    for (const pugi::xpath_node& found : cib.select_nodes("//resources//primitive")) {
      pugi::xml_node primitive = found.node();
      if (resource != primitive.attribute("id").value()) continue;
      for (const pugi::xpath_node& pair :
           primitive.select_nodes("meta_attributes/nvpair[@name='is-managed']")) {
        pair.node().attribute("value") = "true";
      }
      return std::string();
    }
    return "Pacemaker has no " + resource;
  };
  return foresee(look_after, programs);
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
  return "stays";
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
