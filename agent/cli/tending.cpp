#include "agent/cli/tending.hpp"

#include "agent/cli/leave_plan.hpp"
#include "agent/crm/cibadmin.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/process/command_run.hpp"
#include "agent/store/wall_time.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <sstream>
#include <thread>

namespace xvm::agent {
namespace {

using attendance::Hold;
using attendance::HoldMove;
using attendance::SwitchMove;
using attendance::WishMove;

constexpr std::string_view wish_prefix = "cli-prefer-";
constexpr const char* wish_score = "+INFINITY";

bool is_our_wish(pugi::xml_node location) {
  return std::string_view(location.attribute("id").value()).starts_with(wish_prefix) &&
         std::string_view(location.attribute("score").value()) == wish_score;
}

std::string wish_xml(const std::string& resource, const std::string& node, const char* score) {
  pugi::xml_document document;
  pugi::xml_node wish = document.append_child("rsc_location");
  wish.append_attribute("id") = fmt::format("{}{}", wish_prefix, resource).c_str();
  wish.append_attribute("rsc") = resource.c_str();
  wish.append_attribute("role") = "Started";
  wish.append_attribute("node") = node.c_str();
  wish.append_attribute("score") = score;
  std::ostringstream text;
  wish.print(text, "", pugi::format_raw);
  return text.str();
}

// One guest in one version of the CIB, and what Pacemaker's scheduler makes of that.
class GuestLook {
 public:
  GuestLook(const std::string& resource, const HostPrograms& programs) : resource_(resource) {
    const CommandRun read = Cibadmin{programs.cibadmin}.query();
    if (!read.succeeded() || !cib_.load_string(read.output.c_str())) {
      trouble = "Pacemaker does not answer: " + read.note;
      return;
    }
    const Descriptor input = text_as_input(read.output);
    const CommandRun run = run_command({.program = programs.crm_simulate,
                                        .words = {"--xml-pipe", "--simulate", "--output-as=xml"},
                                        .timeout_ms = 30'000,
                                        .environment = own_environment(),
                                        .kept_bytes = std::size_t{64} * 1024 * 1024,
                                        .input = input.get()});
    (void)plan_.load_string(run.output.c_str());
    const auto read_as = read_sight(run.output);
    if (!run.succeeded() || !read_as) {
      trouble = "crm_simulate failed: " + run.note;
      return;
    }
    sight = *read_as;
    guest = sight.guests[resource];
  }

  pugi::xml_node primitive() const { return pacemaker::find_primitive(cib_, resource_); }
  pugi::xml_node location(const std::string& id) const {
    return cib_.select_node("/cib/configuration/constraints")
        .node()
        .find_child_by_attribute("rsc_location", "id", id.c_str());
  }
  pugi::xml_node wish() const { return location(fmt::format("{}{}", wish_prefix, resource_)); }

  bool is_on(const std::string& node) const { return guest.nodes == std::set{node}; }
  bool is_busy() const {
    return has_history("@op-status='-1' and @interval='0'") ||
           has_in_plan("transition/rsc_action[@op='monitor' and not(@interval)]");
  }
  bool is_under_way() const {
    const bool is_half_way = guest.nodes.size() > 1 && !guest.failed;
    return is_half_way || is_busy() || has_in_plan("actions/rsc_action[not(@blocked='true')]");
  }
  bool has_traces() const {
    return guest.failed || guest.nodes.size() > 1 ||
           has_history("starts-with(@operation, 'migrate_')");
  }
  bool is_quorate() const {
    return cib_.child("cib").attribute("have-quorum").as_bool() ||
           !cib_.select_nodes("//crm_config//nvpair[@name='no-quorum-policy'][@value='ignore']")
                .empty();
  }

  std::string trouble;
  PacemakerSight sight;
  GuestSight guest;

 private:
  // On a member: nobody can erase that of another node.
  bool has_history(const std::string& condition) const {
    const std::string path = fmt::format("lrm/*/lrm_resource[lrm_rsc_op[{}]]", condition);
    for (const pugi::xml_node node : cib_.child("cib").child("status").children("node_state")) {
      if (!sight.members.contains(node.attribute("uname").value())) continue;
      for (const pugi::xpath_node& found : node.select_nodes(path.c_str())) {
        if (resource_ == found.node().attribute("id").value()) return true;
      }
    }
    return false;
  }
  bool has_in_plan(const char* path) const {
    for (const pugi::xpath_node& found : plan_.document_element().select_nodes(path)) {
      if (resource_ == found.node().attribute("resource").value()) return true;
    }
    return false;
  }

  std::string resource_;
  pugi::xml_document cib_;
  pugi::xml_document plan_;
};

// False: the deadline has passed.
bool pause_before(Deadline deadline) {
  if (std::chrono::steady_clock::now() >= deadline) return false;
  std::this_thread::sleep_for(std::chrono::milliseconds(500));
  return true;
}

std::string why_waiting(const GuestLook& look) {
  return look.is_quorate() ? "Pacemaker is still busy with it" : "the cluster has no quorum";
}

attendance::HoldView view_of_hold(const GuestLook& look, const std::string& resource,
                                  const HoldErrand& errand, const HostPrograms& programs) {
  attendance::HoldView v{.hold = pacemaker::hold_of(look.primitive()),
                         .purpose = errand.purpose,
                         .place = place_of(look.guest, look.sight),
                         .is_quorate = look.is_quorate(),
                         .is_busy = look.is_busy(),
                         .has_traces = look.has_traces(),
                         .would_move = true,
                         .is_overdue = errand.is_overdue};
  if (!is_ours(v.hold) || v.is_busy) return v;
  if (v.place == attendance::Place::left && errand.observe) {
    v.there = errand.observe(*look.guest.nodes.begin());
  }
  if (v.place == attendance::Place::member && !v.has_traces) {
    const Foresight next = foresee_managed(resource, programs);
    v.would_move = !next.trouble.empty() || next.moves.contains(resource);
  }
  return v;
}

bool would_go_back(const std::string& resource, const std::string& target,
                   const HostPrograms& programs) {
  const Foresight next = foresee_without_wish(resource, programs);
  const auto move = next.moves.find(resource);
  return move != next.moves.end() && !move->second.to.empty() && move->second.to != target;
}

std::string path_of_location(pugi::xml_node location) {
  return fmt::format("/constraints/rsc_location[@id='{}']", location.attribute("id").value());
}

std::string write_wish(const GuestLook& look, const std::string& resource,
                       const std::string& target, const Cibadmin& cib) {
  const std::string xml = wish_xml(resource, target, wish_score);
  const CommandRun run = cib.run(
      {look.wish() ? "--replace" : "--create", "--scope", "constraints", "--xml-text", xml});
  // As crm_resource --move does.
  const pugi::xml_node ban = look.location(fmt::format("cli-ban-{}-on-{}", resource, target));
  if (!run.succeeded() || !ban) return run.note;
  return cib.run({"--delete", "--xpath", "/cib/configuration" + path_of_location(ban)}).note;
}

}  // namespace

std::optional<Marks> read_marks(const HostPrograms& programs) {
  const CommandRun read = Cibadmin{programs.cibadmin}.query("configuration");
  pugi::xml_document cib;
  if (!read.succeeded() || !cib.load_string(read.output.c_str())) return std::nullopt;
  Marks marks;
  for (const pugi::xpath_node& found : cib.select_nodes("//primitive")) {
    const Hold hold = pacemaker::hold_of(found.node());
    if (is_ours(hold)) marks.holds[found.node().attribute("id").value()] = hold;
  }
  for (const pugi::xpath_node& found : cib.select_nodes("//rsc_location")) {
    if (is_our_wish(found.node())) marks.wishes.emplace(found.node().attribute("rsc").value());
  }
  return marks;
}

Tended tend_hold(const std::string& resource, const HoldErrand& errand,
                 const HostPrograms& programs, Deadline deadline) {
  const Cibadmin cib{programs.cibadmin};
  Tended end{.remains = true};
  bool has_refreshed = false;
  do {
    const GuestLook look(resource, programs);
    end.trouble = look.trouble;
    if (!end.trouble.empty()) continue;
    const attendance::HoldView view = view_of_hold(look, resource, errand, programs);
    end.remains = is_ours(view.hold);
    switch (judge_hold(view)) {
      case HoldMove::done: return end;
      case HoldMove::wait: end.trouble = why_waiting(look); break;
      case HoldMove::refresh:
        // Each one aborts Pacemaker's transition, and a probe that fails would fail again.
        if (has_refreshed) break;
        end.trouble = run_command({.program = programs.crm_resource,
                                   .words = {"--refresh", "--resource", resource, "--force"},
                                   .timeout_ms = 60'000,
                                   .environment = own_environment()})
                          .note;
        has_refreshed = end.trouble.empty();
        break;
      case HoldMove::forget_node:
        end.trouble = cib.run({"--delete", "--xpath",
                               fmt::format("//node_state[@uname='{}']//lrm_resource[@id='{}']",
                                           *look.guest.nodes.begin(), resource)})
                          .note;
        break;
      case HoldMove::make_stay:
        end.trouble = pacemaker::change_hold(cib, look.primitive(), Hold::stay);
        break;
      case HoldMove::release: {
        end.trouble = pacemaker::change_hold(cib, look.primitive(), Hold::none);
        // Not by the next look: another migration may have failed by then.
        const auto marks = read_marks(programs);
        if (marks && !marks->holds.contains(resource)) return {};
      }
    }
  } while (pause_before(deadline));
  if (end.trouble.empty()) end.trouble = "Pacemaker has not finished probing it";
  return end;
}

bool convert_hold(const std::string& resource, const HostPrograms& programs) {
  const GuestLook look(resource, programs);
  if (!look.trouble.empty() || !look.is_quorate()) return false;
  if (pacemaker::hold_of(look.primitive()) != Hold::foreign) return true;
  (void)pacemaker::change_hold({programs.cibadmin}, look.primitive(), Hold::retry);
  return read_marks(programs).value_or(Marks{}).holds.contains(resource);
}

Wished make_wish(const std::string& resource, const std::string& target,
                 const HostPrograms& programs, Deadline deadline) {
  do {
    const GuestLook look(resource, programs);
    if (!look.trouble.empty()) return {.trouble = look.trouble};
    if (!look.primitive()) return {.trouble = "Pacemaker has no resource " + resource};
    const SwitchMove move =
        attendance::judge_switch({.is_under_way = look.is_under_way(),
                                  .is_there = look.is_on(target),
                                  .is_managed = look.guest.managed && !look.guest.blocked,
                                  .target_is_member = look.sight.members.contains(target),
                                  .target_takes_guests = !look.sight.closed.contains(target)});
    if (move == SwitchMove::wish) {
      const std::string time = wall_time_text();
      return {move, write_wish(look, resource, target, {programs.cibadmin}), time};
    }
    if (move != SwitchMove::wait) return {move};
  } while (pause_before(deadline));
  return {};
}

Tended tend_wish(const std::string& resource, const HostPrograms& programs, Deadline deadline) {
  const Cibadmin cib{programs.cibadmin};
  Tended end{.remains = true};
  bool has_written = false;
  // A write is checked by another look, also after the deadline.
  for (bool checks = false;; checks = has_written && !checks) {
    const GuestLook look(resource, programs);
    end.trouble = look.trouble;
    has_written = false;
    if (end.trouble.empty()) {
      const std::string target = look.wish().attribute("node").value();
      attendance::WishView view{.is_ours = is_our_wish(look.wish()),
                                .is_quorate = look.is_quorate(),
                                .is_under_way = look.is_under_way(),
                                .is_there = look.is_on(target)};
      view.would_go_back = view.is_ours && view.is_there && !view.is_under_way &&
                           would_go_back(resource, target, programs);
      const WishMove move = judge_wish(view);
      if (move == WishMove::done) return {.remains = view.is_there};
      end.trouble = why_waiting(look);
      const std::string path =
          pacemaker::while_unchanged(look.wish(), path_of_location(look.wish()));
      std::vector<std::string> words{"--delete", "--xpath", path};
      if (move == WishMove::hand_over) {
        words = {"--replace", "--xpath", path, "--xml-text",
                 wish_xml(resource, target, "INFINITY")};
      }
      if (move != WishMove::wait) {
        const CommandRun run = cib.run(std::move(words));
        has_written = run.succeeded();
        if (!has_written) end.trouble = run.note;
      }
    }
    if (!(has_written && !checks) && !pause_before(deadline)) return end;
  }
}

HostPrograms programs_in(const std::string& directory) {
  return {.crm_mon = directory + "/crm_mon",
          .crm_attribute = directory + "/crm_attribute",
          .crm_resource = directory + "/crm_resource",
          .crm_simulate = directory + "/crm_simulate",
          .cibadmin = directory + "/cibadmin"};
}

}  // namespace xvm::agent
