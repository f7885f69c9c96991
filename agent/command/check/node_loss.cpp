#include "agent/command/check/node_loss.hpp"

#include "agent/command/check/migration_time.hpp"
#include "agent/command/check/quorum_votes.hpp"
#include "agent/pacemaker/attribute_sets.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/client.hpp"
#include "agent/pacemaker/guest_hold.hpp"
#include "agent/pacemaker/job_mark.hpp"
#include "agent/pacemaker/lost_node.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/config/node_names.hpp"

#include "agent/cluster/ocf/cib_review.hpp"
#include "agent/cluster/ocf/cluster_plan.hpp"
#include "agent/cluster/ocf/corosync_review.hpp"
#include "agent/cluster/ocf/fencing_review.hpp"
#include "agent/cluster/ocf/remote_access.hpp"
#include "agent/cluster/ocf/sbd_devices.hpp"
#include "agent/cluster/placement/free_room.hpp"
#include "agent/pacemaker/rule_members.hpp"
#include "agent/pacemaker/rules.hpp"
#include "agent/system/process/command_run.hpp"
#include "model/settings/recommended_settings.hpp"

#include <fmt/format.h>
#include <pugixml.hpp>

#include <algorithm>
#include <future>
#include <set>
#include <sstream>

namespace xvm::agent {
namespace {

using pacemaker::CibValues;
using text::shell_word;

// The cluster after the failure of one node.
struct SimulatedLoss {
  std::map<std::string, std::string> place{};             // by resource; empty: it does not run
  std::map<std::string, std::set<std::string>> banned{};  // by resource
};

SimulatedLoss read_loss(const Schedule& schedule, const std::string& failed) {
  SimulatedLoss loss{.banned = schedule.banned};
  for (const CrmResource& resource : schedule.status.resources) {
    for (const std::string& node : resource.nodes) {
      if (node != failed) loss.place[resource.id] = node;
    }
  }
  for (const ScheduledAction& action : schedule.actions) {
    if (!action.is_of_resource) continue;
    loss.place[action.subject] = action.is_blocked || action.to == failed ? "" : action.to;
  }
  return loss;
}

class LossReview {
 public:
  LossReview(const PacemakerAnswers& answers, ObservedCluster& cluster)
      : answers_(answers), cluster_(cluster) {
    (void)cib_.load_string(answers.cib.c_str());
    configuration_ = cib_.child("cib").child("configuration");
    room_ = FreeRoom(configuration_);
    cluster.has_capacity = room_.is_counted();
    cluster.fencing = !pacemaker::is_fencing_enabled(configuration_) ? "off"
                      : pacemaker::can_fence(configuration_)         ? "on"
                                                                     : "no-device";
    health_bans_ = pacemaker::health_bans_in(configuration_);
    for (const pugi::xpath_node& found : configuration_.select_nodes("resources//primitive")) {
      primitives_[found.node().attribute("id").value()] = found.node();
    }
    for (const auto& [node, schedule] : answers.losses) {
      if (!schedule.trouble.empty()) continue;
      losses_[node] = read_loss(schedule, node);
      for (const CrmNode& other : schedule.status.nodes) {
        if (other.name != node) nodes_.emplace(other.name, other);
      }
    }
  }

  void run() {
    for (const pacemaker::Deviation& d : pacemaker::review_cluster(configuration_)) add("", d);
    review_failover_only(cluster_, [this] {
      const bool has_diskless_sbd =
          pacemaker::has_sbd(configuration_) && answers_.sbd_devices.empty();
      for (const auto& d : pacemaker::review_corosync(answers_.corosync_conf, has_diskless_sbd))
        add("", d);
      review_quorum();
      if (const auto d = pacemaker::review_bmc_fencing(configuration_)) add("", *d);
      const auto race = pacemaker::review_fence_race(configuration_);
      if (race && pacemaker::read_corosync(answers_.corosync_conf).pair_can_split) add("", *race);
    });
    review_remote_nodes();
    for (ObservedGuest& guest : cluster_.guests) {
      if (!primitives_.contains(guest.resource)) continue;
      for (const auto& d : pacemaker::review_guest(configuration_, primitives_[guest.resource])) {
        add(guest.resource, d);
      }
      exclude_unavailable(guest);
      review_node_list(guest);
      if (listed(guest, guest.home).empty()) continue;
      review_failover_only(cluster_, [&] {
        review_placement(guest);
        review_fence_devices(guest);
        review_failed_fencing(guest);
      });
      review_migration_time(values_of(guest), guest, cluster_.findings);
      review_standby(guest);
      if (pacemaker::is_true(values_of(guest).meta("allow-migrate"))) continue;
      guest.migrates_live = false;
      cluster_.findings.push_back(
          {Severity::note, guest.resource, "", "no live migration: allow-migrate is not true"});
    }
    review_shutdown_time(configuration_, cluster_);
  }

 private:
  CibValues values_of(const ObservedGuest& guest) {
    return {configuration_, primitives_[guest.resource]};
  }

  void add(const std::string& resource, const pacemaker::Deviation& d) {
    const Severity severity = d.prevents_failover ? Severity::error
                              : d.is_grave        ? Severity::warning
                                                  : Severity::advice;
    cluster_.findings.push_back({severity, resource, "", d.text, d.cure});
  }

  void review_remote_nodes() {
    std::set<std::string> hosts;
    for (const ObservedGuest& guest : cluster_.guests)
      hosts.insert(guest.nodes.begin(), guest.nodes.end());
    for (const std::string& host : hosts) {
      if (const auto d = pacemaker::review_remote_access(configuration_, host)) add("", *d);
    }
  }

  void review_standby(ObservedGuest& guest) {
    for (const auto& [node, schedule] : answers_.standbys) {
      const ScheduledAction* action = schedule.action_on(guest.resource);
      if (listed(guest, node) != guest.home || action == nullptr || action->action != "move" ||
          !pacemaker::allows_migration(configuration_, guest.resource))
        continue;
      guest.migrates_live = false;
      cluster_.findings.push_back({Severity::note, guest.resource, "",
                                   "no live migration: it is ordered after a resource that has to "
                                   "move too, so Pacemaker reboots it"});
    }
  }

  // A device that tells the state may still not switch, and only an attempt shows that.
  void review_failed_fencing(const ObservedGuest& guest) {
    for (const std::string& node : answers_.failed_fencings) {
      if (listed(guest, node) != guest.home) continue;
      cluster_.findings.push_back(
          {Severity::unknown, guest.resource, "",
           fmt::format("the last attempt to fence {0} failed: repair its fence device, then try it "
                       "with xvm drain {0} and stonith_admin --reboot {0}, or forget the attempt "
                       "with stonith_admin --history {0} --cleanup",
                       node)});
    }
  }

  // As the node list spells it.
  static std::string listed(const ObservedGuest& guest, const std::string& node) {
    return name_in_cluster(node, guest.nodes);
  }

  // Pacemaker does not know the parameter, and nothing was checked on a node that it omits.
  void review_node_list(ObservedGuest& guest) {
    if (values_of(guest).parameter("nodelist").empty()) return;
    std::map<std::string, Severity> omitted;
    for (auto& [failed, loss] : losses_) {
      for (const auto& [name, node] : nodes_) {
        if (name == failed || !node.can_be_hypervisor || !listed(guest, name).empty()) continue;
        const CrmResource* now = answers_.losses.at(failed).status.resource(guest.resource);
        if (guest.home.empty() && now != nullptr && now->is_on(name)) guest.home = name;
        if (loss.place[guest.resource] == name) omitted[name] = Severity::unknown;
        if (node.online == true && !node.standby && !loss.banned[guest.resource].contains(name))
          omitted.try_emplace(name, Severity::warning);
      }
    }
    std::vector<std::string> allowed;
    for (const auto& [name, node] : nodes_) {
      if (!listed(guest, name).empty()) allowed.push_back(shell_word(name));
    }
    for (const auto& [name, severity] : omitted) {
      cluster_.findings.push_back(
          {severity, guest.resource, "",
           fmt::format("its nodelist omits {0}, which was not checked, but Pacemaker may run it "
                       "there: ban {0}, or add it to the list, which restarts the guest",
                       name),
           fmt::format("xvm rule add only {} {} --must", shell_word(guest.resource),
                       fmt::join(allowed, " "))});
    }
  }

  void review_quorum() {
    if (pacemaker::cluster_option(configuration_, "no-quorum-policy") == "ignore") return;
    if (answers_.quorum.find("Total votes:") == std::string::npos) {
      cluster_.findings.push_back(
          {Severity::unknown, "", "", "corosync-quorumtool does not report the votes"});
      return;
    }
    const std::vector<std::string> needed = nodes_that_quorum_needs(answers_.quorum);
    if (needed.empty()) return;
    std::vector<std::string> cures;
    for (const auto& [name, node] : nodes_) {
      if (node.online != true) cures.push_back(start_cluster_on(name));
    }
    cluster_.findings.push_back(
        {Severity::error, "", "",
         fmt::format("quorum is lost if {} fails: {}", fmt::join(needed, " or "),
                     cures.empty()
                         ? "add a node or a quorum device, or set two_node in corosync.conf"
                         : "bring the offline nodes back"),
         fmt::format("{}", fmt::join(cures, "; "))});
  }

  static std::string start_cluster_on(const std::string& node) {
    return fmt::format("ssh {} systemctl start pacemaker", shell_word(node));
  }

  void exclude_unavailable(ObservedGuest& guest) {
    for (const auto& listed_node : nodes_) {
      const CrmNode& node = listed_node.second;
      const std::string& name = node.name;
      const std::string end_maintenance = fmt::format(
          "for l in forever reboot; do crm_attribute --node {} --name maintenance --lifetime $l "
          "--delete; done",
          shell_word(name));
      const std::string own = listed(guest, name);
      if (own.empty()) continue;
      if (node.online != true || node.shutdown) {
        guest.excluded[own] = {"the node is offline", start_cluster_on(name)};
      } else if (node.pending == true) {
        guest.excluded[own] = {"Pacemaker is not running there", start_cluster_on(name)};
      } else if (node.standby_on_fail) {
        guest.excluded[own] = {"the node is in standby after a failure",
                               "crm_resource --cleanup --node " + shell_word(name)};
      } else if (node.standby) {
        guest.excluded[own] = {"the node is in standby", "xvm undrain " + shell_word(name)};
      } else if (pacemaker::drains_in(configuration_)[name].bans_node()) {
        guest.excluded[own] = {"the node is being drained", "xvm undrain " + shell_word(name)};
      } else if (node.maintenance) {
        guest.excluded[own] = {"the node is in maintenance mode", end_maintenance};
        if (own != guest.home) continue;
        cluster_.findings.push_back(
            {Severity::error, guest.resource, "",
             name + " is in maintenance mode, so its guests are not recovered", end_maintenance});
      }
    }
  }

  std::optional<Exclusion> banning_constraint(const std::string& resource,
                                              const std::string& node) {
    const std::string_view group = primitives_[resource].parent().attribute("id").value();
    for (const pugi::xml_node location :
         configuration_.child("constraints").children("rsc_location")) {
      const std::string_view subject = location.attribute("rsc").value();
      if (subject != resource && (group.empty() || subject != group)) continue;
      const bool bans = location.select_node("(. | rule)[starts-with(@score, '-')]") &&
                        (location.child("rule") || location.attribute("node").value() == node);
      if (!bans) continue;
      const std::string id = location.attribute("id").value();
      return Exclusion{fmt::format("constraint {} keeps it from that node", id),
                       id.starts_with("xvm-job-") ? "" : "xvm rule remove " + shell_word(id)};
    }
    return std::nullopt;
  }

  // Where no single one explains the scheduler's answer.
  std::string constraints_on(const ObservedGuest& guest) const {
    const RuleMembers members(configuration_);
    std::set<std::string> ids;
    for (const placement::Rule& rule : pacemaker::read_rules(configuration_)) {
      if (std::ranges::count(members.bound_by(rule), guest.resource) > 0) ids.insert(rule.id);
    }
    if (ids.empty()) return "its group, its utilization (xvm capacity) or symmetric-cluster=false";
    return fmt::format(
        "its utilization (xvm capacity) or one of the constraints {} (xvm rule list {})",
        fmt::join(ids, ", "), shell_word(guest.resource));
  }

  Exclusion reason_of_ban(const ObservedGuest& guest, const std::string& node,
                          const Schedule& loss) {
    for (auto [ban, end] = health_bans_.equal_range(guest.resource); ban != end; ++ban) {
      if (ban->second == node) return {"that node has a fault, and comes last: see xvm status"};
    }
    if (auto ban = banning_constraint(guest.resource, node)) return *std::move(ban);
    for (const pugi::xpath_node& health : cib_.select_nodes(
             "//nvpair[starts-with(@name, '#health')][@value!='green' and @value!='0']")) {
      if (pugi::xpath_query("string(ancestor::*/@uname)").evaluate_string(health) != node) continue;
      return {fmt::format("the node's attribute {} is {}", health.node().attribute("name").value(),
                          health.node().attribute("value").value())};
    }
    std::string why = room_.rule_against(guest.resource, node, loss);
    if (why.empty()) why = room_.lack_on({node}, guest.resource, loss.places_afterwards());
    if (!why.empty()) return {"Pacemaker would not place it there: " + why};
    return {
        fmt::format("Pacemaker would not place it there, because of {}", constraints_on(guest))};
  }

  // The simulations end every hold. This one lasts for as long as the guest's node does.
  bool waits_to_leave(const ObservedGuest& guest) {
    return is_set_by_us(pacemaker::hold_of(primitives_[guest.resource])) &&
           std::ranges::any_of(nodes_, [&](const auto& one) {
             return one.second.standby && listed(guest, one.first) == guest.home;
           });
  }

  void review_placement(ObservedGuest& guest) {
    const bool is_held = waits_to_leave(guest);
    if (is_held ||
        pacemaker::job_of(primitives_[guest.resource]).job.state == jobs::JobState::failed) {
      cluster_.findings.push_back(
          {Severity::warning, guest.resource, "",
           fmt::format("it waits to leave {}, which is {}; xvm explain tells why", guest.home,
                       is_held ? "in standby" : "being drained"),
           "xvm drain " + shell_word(guest.home)});
    }
    bool is_simulated = false;
    for (auto& [failed, loss] : losses_) {
      if (std::string& chosen = loss.place[guest.resource]; chosen.empty() && !is_held)
        chosen = room_.node_despite_rules(guest.resource, answers_.losses.at(failed));
      const std::string place = listed(guest, loss.place[guest.resource]);
      if (listed(guest, failed) != guest.home && place != guest.home)
        note_making_way(guest, failed);
      if (place.empty() && !is_held && lacks_room(guest, failed)) {
        is_simulated |= listed(guest, failed) == guest.home;
        continue;
      }
      if (listed(guest, failed) != guest.home) {
        if (is_held || !loss.place[guest.resource].empty()) continue;
        const std::string rule =
            room_.rule_against(guest.resource, guest.home, answers_.losses.at(failed));
        cluster_.findings.push_back(
            {Severity::error, guest.resource, "",
             fmt::format("Pacemaker would stop it if {} fails: {}", failed,
                         rule.empty() ? "because of " + constraints_on(guest) : rule)});
        continue;
      }
      is_simulated = true;
      for (const std::string& node : loss.banned[guest.resource]) {
        const std::string own = listed(guest, node);
        if (own.empty() || own == place || guest.excluded.contains(own)) continue;
        if (room_.is_last_resort(guest.resource, node, answers_.losses.at(failed))) {
          std::stable_partition(guest.nodes.begin(), guest.nodes.end(),
                                [&](const auto& one) { return one != own; });
        } else {
          guest.excluded[own] = reason_of_ban(guest, node, answers_.losses.at(failed));
        }
      }
      std::stable_partition(guest.nodes.begin(), guest.nodes.end(),
                            [&](const std::string& node) { return node == place; });
      if (loss.place[guest.resource].empty()) explain_no_placement(guest, failed);
    }
    if (is_simulated) return;
    cluster_.findings.push_back(
        {Severity::unknown, guest.resource, "",
         "crm_simulate did not tell what happens if " + guest.home + " fails"});
  }

  void note_making_way(ObservedGuest& guest, const std::string& failed) {
    guest.makes_way_after.push_back(listed(guest, failed));
    const ScheduledAction* action = answers_.losses.at(failed).action_on(guest.resource);
    if (action == nullptr || action->action != "move" || action->is_blocked ||
        waits_to_leave(guest))
      return;
    cluster_.findings.push_back(
        {Severity::warning, guest.resource, "",
         fmt::format("if {} fails, it is shut down on {} and boots on {}, for another guest's "
                     "sake; see xvm capacity and xvm rule",
                     failed, action->from, action->to)});
  }

  bool lacks_room(const ObservedGuest& guest, const std::string& failed) {
    const Schedule& loss = answers_.losses.at(failed);
    const std::string lack = room_.lack(guest.resource, loss.status, loss.places_afterwards());
    if (lack.empty()) return false;
    cluster_.findings.push_back(
        {Severity::error, guest.resource, "",
         fmt::format("if {} fails, it {}waits for room: {}; see xvm capacity", failed,
                     listed(guest, failed) == guest.home ? "" : "is stopped, and ", lack)});
    return true;
  }

  void explain_no_placement(const ObservedGuest& guest, const std::string& failed) {
    const bool has_candidate = std::ranges::any_of(guest.nodes, [&](const std::string& node) {
      return node != guest.home && !guest.excluded.contains(node);
    });
    const bool is_explained =
        std::ranges::any_of(cluster_.findings, [&](const CheckFinding& found) {
          return found.severity == Severity::error && found.node.empty() &&
                 (found.resource.empty() || found.resource == guest.resource);
        });
    if (!has_candidate || is_explained) return;
    cluster_.findings.push_back(
        {Severity::error, guest.resource, "",
         fmt::format("Pacemaker would not start it on any node if {} fails, because of {}", failed,
                     constraints_on(guest))});
  }

  // A device that is disabled is not used, and one that cannot be started will not work.
  void review_fence_devices(const ObservedGuest& guest) {
    const auto loss = std::ranges::find_if(
        losses_, [&](const auto& one) { return listed(guest, one.first) == guest.home; });
    if (loss == losses_.end() || !pacemaker::is_fencing_enabled(configuration_) ||
        !pacemaker::can_fence(configuration_) || pacemaker::fences_by_watchdog(configuration_)) {
      return;
    }
    CheckFinding found{
        Severity::error, guest.resource, "",
        fmt::format("no fence device lists {} in pcmk_host_list or pcmk_host_map", guest.home)};
    for (const auto& [id, primitive] : primitives_) {
      if (!pacemaker::is_fence_device_for(configuration_, primitive, loss->first)) continue;
      const std::string role = CibValues(configuration_, primitive).meta("target-role");
      if (role == "Stopped" || role == "stopped") {
        found.text =
            fmt::format("{} cannot be fenced: fence device {} is disabled", guest.home, id);
        found.cure = fmt::format(
            "crm_resource --resource {} --meta --set-parameter target-role "
            "--parameter-value Started",
            shell_word(id));
        continue;
      }
      const auto is_banned = [&, &name = id](const std::string& node) {
        return node == guest.home || loss->second.banned[name].contains(node);
      };
      if (!loss->second.place[id].empty() || !std::ranges::all_of(guest.nodes, is_banned)) return;
      // What keeps every resource away, such as a node's health, is not the device's fault.
      const auto bans_guest = [&](const std::string& node) {
        return node == guest.home || loss->second.banned[guest.resource].contains(node);
      };
      if (std::ranges::all_of(guest.nodes, bans_guest)) return;
      found.text = fmt::format(
          "{} cannot be fenced: fence device {} has failed or is banned on all other nodes",
          guest.home, id);
      found.cure = "crm_resource --cleanup --resource " + shell_word(id);
      for (const std::string& node : guest.nodes) {
        const auto ban = banning_constraint(id, node);
        if (ban && node != guest.home) found.cure = ban->cure;
      }
    }
    cluster_.findings.push_back(std::move(found));
  }

  const PacemakerAnswers& answers_;
  ObservedCluster& cluster_;
  pugi::xml_document cib_;
  std::map<std::string, CrmNode> nodes_;  // each as it is while another one fails
  pugi::xml_node configuration_;
  FreeRoom room_{pugi::xml_node()};
  std::multimap<std::string, std::string> health_bans_;
  std::map<std::string, pugi::xml_node> primitives_;
  std::map<std::string, SimulatedLoss> losses_;
};

std::uint32_t sbd_wait_s(const PacemakerAnswers& answers, std::uint32_t bound_ms) {
  if (answers.sbd_devices.empty()) {
    if (answers.cib.find("-watchdog-timeout") == std::string::npos) return 0;
    pugi::xml_document cib;
    (void)pacemaker::load_cib(cib, answers.cib);
    for (const char* name : {"fencing-watchdog-timeout", "stonith-watchdog-timeout"}) {
      const std::string value = pacemaker::cluster_option(pacemaker::configuration_of(cib), name);
      if (const auto s = pacemaker::seconds_of(value)) return *s;
    }
    return 0;
  }
  const std::string device = answers.sbd_devices.substr(0, answers.sbd_devices.find(';'));
  const std::string header =
      run_command({"/usr/sbin/sbd", {"-d", device, "dump"}, bound_ms / 4}).output;
  const std::size_t colon = header.find(':', header.find("(msgwait)"));
  return colon == std::string::npos
             ? 0
             : static_cast<std::uint32_t>(std::strtoul(&header[colon + 1], nullptr, 10));
}

// Empty where no order can turn a migration into a reboot.
std::string cib_with_standby(const std::string& present, const std::string& node) {
  pugi::xml_document document;
  (void)document.load_string(present.c_str());
  const pugi::xml_node cib = document.child("cib");
  const bool is_of_use = pacemaker::has_orders(cib.child("configuration")) &&
                         pacemaker::set_standby(cib, node, true).empty();
  return is_of_use ? pacemaker::to_raw_xml(cib) : "";
}

}  // namespace

PacemakerAnswers ask_about_losses(std::uint32_t bound_ms) {
  auto quorum = std::async(std::launch::async, ask_quorum, bound_ms);
  const CrmClient crm{.bound_ms = bound_ms};
  auto failed_fencings = std::async(std::launch::async, [crm] { return crm.failed_fencings(); });
  CommandRun present = crm.cib().query();
  if (!present.succeeded()) return {.trouble = "Pacemaker does not answer: " + present.note};
  PacemakerAnswers answers{.cib = std::move(present.output)};
  std::map<std::string, std::future<Schedule>> runs;
  for (auto& [node, input] : cib_after_each_loss(answers.cib)) {
    runs[node] = std::async(std::launch::async, [cib = std::move(input), crm] {
      return crm.schedule(cib, ScheduleDetail::scores);
    });
  }
  for (auto& [node, run] : runs) {
    answers.losses[node] = run.get();
    if (const std::string input = cib_with_standby(answers.cib, node); !input.empty())
      answers.standbys[node] = crm.schedule(input);
  }
  answers.failed_fencings = failed_fencings.get();
  answers.quorum = quorum.get();
  answers.sbd_devices = pacemaker::sbd_devices();
  answers.sbd_wait_s = sbd_wait_s(answers, bound_ms);
  answers.corosync_conf = read_text_file("/etc/corosync/corosync.conf").text;
  return answers;
}

bool has_fencing(const std::string& cib) {
  pugi::xml_document document;
  return document.load_string(cib.c_str()) &&
         pacemaker::is_fencing_enabled(document.child("cib").child("configuration"));
}

void apply_losses(const PacemakerAnswers& answers, ObservedCluster& cluster) {
  if (answers.trouble.empty()) return LossReview(answers, cluster).run();
  cluster.findings.push_back({Severity::unknown, "", "", answers.trouble});
}

}  // namespace xvm::agent
