#include "agent/command/operations/plan_text.hpp"

#include "agent/cluster/placement/free_room.hpp"
#include "agent/pacemaker/rule_members.hpp"
#include "agent/pacemaker/rules.hpp"
#include "model/jobs/placement.hpp"
#include "model/text/foreign_text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace xvm::agent {
namespace {

std::string missing_consent(const CibSnapshot& s, const jobs::PlannedChange& plan) {
  std::vector<std::string> effects;
  node::Consent missing;
  const std::vector<std::string> waiting =
      FreeRoom(s.cib().child("configuration")).waiting(s.schedule_of(plan.goal));
  for (const jobs::GuestShutdown& one : plan.without_consent) {
    (one.stays_off ? missing.stop : missing.reboot) = true;
    effects.push_back(fmt::format("{} {}", one.stays_off ? "stop" : "reboot", s.id_of(one.guest)));
    if (std::ranges::count(waiting, s.id_of(one.guest)) > 0)
      effects.back() += " for lack of memory";
  }
  return fmt::format("Pacemaker would {}; nothing was changed. To accept that, add{}{}",
                     fmt::join(effects, ", "), missing.reboot ? " --allow-reboot" : "",
                     missing.stop ? " --allow-stop" : "");
}

std::string obstacle_of(const CibSnapshot& s, const jobs::Change& change,
                        const jobs::PlannedChange& plan) {
  if (plan.refusal == jobs::Refusal::no_quorum) return refusal_of(plan.refusal, "", "");
  const std::string guest = s.id_of(plan.refused_for);
  if (plan.unhealthy_node != jobs::no_node) {
    return fmt::format(
        "{} would go to {}, where {}. Nothing was changed; to accept that, add --allow-stop", guest,
        s.name_of(plan.unhealthy_node), s.faults_of(plan.refused_for, plan.unhealthy_node));
  }
  if (plan.stopped_under) {
    return fmt::format(
        "Pacemaker would stop {0} under {1}, which is unmanaged, blocked or in maintenance; "
        "nothing was changed. See xvm status {1}",
        s.id_of(*plan.stopped_under), guest);
  }
  if (plan.refusal == jobs::Refusal::unmanaged && !s.resources[plan.refused_for].is_left_alone())
    return guest + " is held with another guest; migrate that one first (xvm status)";
  if (plan.refusal == jobs::Refusal::target_closed && s.is_draining(change.node))
    return fmt::format("{0} is being drained; xvm undrain {0} ends that", s.name_of(change.node));
  return refusal_of(plan.refusal, guest, s.name_of(change.node));
}

// Pacemaker would let two guests swap their nodes, and overfill both while they are copied. Nor
// does a migration always wait for the shutdown that makes room for it.
std::string full_target(const CibSnapshot& s, const jobs::Change& change,
                        const jobs::PlannedChange& plan) {
  if (!s.has_capacity || plan.refusal != jobs::Refusal::none ||
      plan.submission == jobs::Submission::later)
    return {};
  std::map<std::string, std::string> targets;
  if (change.command == jobs::Command::migrate)
    targets[s.id_of(change.guests.front())] = s.name_of(change.node);
  if (!change.edits.added_rules.empty() || change.command == jobs::Command::start) {
    for (const ScheduledAction& a : s.schedule_of(plan.goal).actions) {
      if (a.migrates() && s.schedule().action_on(a.subject) == nullptr) targets[a.subject] = a.to;
    }
  }
  if (targets.empty()) return {};
  const FreeRoom room(s.cib().child("configuration"));
  const placement::Places places =
      s.schedule_of(after_migrations(s.configuration)).places_afterwards();

  for (const auto& [guest, node] : targets) {
    if (const std::string lack = room.lack_on({node}, guest, places); !lack.empty())
      return fmt::format(
          "there is no room for {}{}: {}. Move or stop another guest first; see xvm capacity",
          guest, change.command == jobs::Command::migrate ? "" : ", which would have to migrate",
          lack);
  }
  return {};
}

// No hold can keep a guest whose memory another one is about to get (R28).
std::string risk_of_making_room(const CibSnapshot& s, const jobs::Change& change,
                                const jobs::PlannedChange& plan) {
  using enum jobs::Command;
  constexpr std::array asking{start, end_maintenance, configure, prepare_configuration, drain};
  if (!s.has_capacity || change.consent.reboot || plan.submission == jobs::Submission::later ||
      std::ranges::count(asking, change.command) == 0)
    return {};
  const Schedule& next = s.schedule_of(plan.goal);
  for (const ScheduledAction& a : next.actions) {
    const auto r = s.find(a.subject);
    if (!r || !a.migrates() || s.plan[*r].exists() || plan.next.resources[*r].job.exists() ||
        std::ranges::count(next.actions, a.from, &ScheduledAction::to) == 0)
      continue;
    const FreeRoom room(s.cib().child("configuration"));
    if (room.lack_on({a.from}, a.subject, next.places_afterwards()).empty()) continue;
    return fmt::format(
        "{0} has to make room on {1}, and would be rebooted if its migration failed; nothing was "
        "changed. Move it first with xvm migrate {0} {2}, or add --allow-reboot",
        a.subject, a.from, a.to);
  }
  return {};
}

}  // namespace

std::vector<PlannedAction> planned_actions(const CibSnapshot& s, const jobs::Change& change,
                                           const jobs::PlannedChange& plan) {
  const jobs::Plan effects = s.forecast(plan.goal);
  std::vector<PlannedAction> all;
  for (const ScheduledAction& a : s.schedule_of(plan.goal).actions) {
    if (!a.is_of_resource || a.is_blocked) continue;
    // A fence device works wherever it is placed.
    const CrmResource* seen = s.schedule().status.resource(a.subject);
    if (a.action == "move" && seen != nullptr && seen->agent.starts_with("stonith:")) continue;
    PlannedAction& one = all.emplace_back(PlannedAction{a.subject, a.action, a.to});
    if (change.command == jobs::Command::restart && a.action == "stop") one.action = "restart";
    const auto r = s.find(a.subject);
    if (!r || !s.resources[*r].is_any_guest()) continue;
    // With failover=normal, the agent fails the migration.
    if (a.migrates() && (!s.resources[*r].can_migrate || effects[*r].is_stalled))
      one.action = "move";
    one.is_in_transition = is_in_transition(s, plan, effects, *r);
  }
  return all;
}

std::vector<std::string> warnings_of_broken_rules(const CibSnapshot& s,
                                                  const jobs::PlannedChange& plan) {
  if (plan.is_refused()) return {};
  const pugi::xml_node configuration = s.cib().child("configuration");
  const RuleMembers members(configuration);
  const placement::Places before = s.schedule().places_afterwards();
  const placement::Places after = s.schedule_of(plan.goal).places_afterwards();
  std::vector<std::string> texts;
  for (const placement::Rule& rule : pacemaker::read_rules(configuration)) {
    if (rule.is_mandatory) continue;
    if (members.is_met(rule, before) == true && members.is_met(rule, after) == false)
      texts.push_back(fmt::format("this breaks the rule '{}'", members.describe(rule)));
  }
  return texts;
}

std::string refusal_of(const CibSnapshot& s, const jobs::Change& change,
                       const jobs::PlannedChange& plan) {
  if (std::string full = full_target(s, change, plan); !full.empty()) return full;
  if (change.command == jobs::Command::migrate && plan.refusal == jobs::Refusal::none &&
      plan.submission != jobs::Submission::later &&
      s.destination_of(change.guests.front(), s.forecast(plan.goal)) != jobs::only(change.node)) {
    const std::string rule = FreeRoom(s.cib().child("configuration"))
                                 .rule_against(s.id_of(change.guests.front()),
                                               s.name_of(change.node), s.schedule_of(plan.goal));
    if (!rule.empty())
      return fmt::format("cannot migrate: a constraint says that {}; see xvm rule", rule);
  }
  if (!plan.is_refused()) return risk_of_making_room(s, change, plan);
  const bool migrates = change.command == jobs::Command::migrate;
  if (plan.refusal != jobs::Refusal::none)
    return (migrates ? "cannot migrate: " : "") + obstacle_of(s, change, plan);
  if (change.command == jobs::Command::restart) {
    return fmt::format(
        "a guest that waits for room would take the place of {}, which would stay off; nothing was "
        "changed. Stop the one that waits (xvm capacity), or add --allow-stop",
        s.id_of(change.guests.front()));
  }
  if (!migrates) return missing_consent(s, plan);
  return fmt::format("cannot migrate {} to {}: because {}, {}", s.id_of(change.guests.front()),
                     s.name_of(change.node),
                     s.resources[change.guests.front()].can_migrate
                         ? "of orders, colocations or capacity"
                         : "it is not set up for live migration",
                     missing_consent(s, plan));
}

std::string refusal_of(jobs::Refusal end, const std::string& resource, const std::string& target) {
  switch (end) {
    case jobs::Refusal::no_quorum: return "the cluster has no quorum";
    case jobs::Refusal::no_resource: return "Pacemaker has no resource " + resource;
    case jobs::Refusal::disabled:
      return fmt::format("{0} is stopped; to start it: xvm start {0}", resource);
    case jobs::Refusal::unmanaged:
      return fmt::format("{0} is unmanaged, blocked or in maintenance; see xvm status {0}",
                         resource);
    case jobs::Refusal::target_offline: return target + " is offline";
    case jobs::Refusal::target_closed:
      return fmt::format(
          "{0} is in standby or maintenance, or shutting down; xvm undrain {0} ends a standby",
          target);
    default: return {};
  }
}

std::string unless_known(std::string_view kind, const std::string& name,
                         const std::vector<std::string>& known) {
  constexpr std::size_t most_listed = 8;
  if (std::ranges::count(known, name) > 0) return {};
  const std::vector<std::string_view> words(known.begin(), known.end());
  const auto longer = std::ranges::find_if(
      words, [&](std::string_view word) { return name.size() > 2 && word.starts_with(name); });
  const std::string_view near = longer != words.end() ? *longer : text::nearest(name, words);
  std::string wrong = fmt::format("there is no {} {}", kind, text::in_quotes(name));
  if (!near.empty()) return fmt::format("{}; did you mean {}?", wrong, near);
  if (known.empty() || known.size() > most_listed) return wrong;
  return fmt::format("{}; choose from {}", wrong, fmt::join(known, ", "));
}

}  // namespace xvm::agent
