#include "agent/command/operations/rule_operations.hpp"

#include "agent/cluster/placement/free_room.hpp"
#include "agent/cluster/placement/placement_text.hpp"
#include "agent/command/operations/plan_text.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/dependencies.hpp"
#include "agent/pacemaker/rule_members.hpp"
#include "agent/pacemaker/rules.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

using placement::Edits;
using placement::Rule;
using placement::RuleKind;
using RuleEdits = Checked<Edits, std::string>;

class RuleEditor {
 public:
  explicit RuleEditor(const CibSnapshot& s)
      : s_(s),
        configuration_(s.cib().child("configuration")),
        present_(pacemaker::read_rules(configuration_)) {}

  RuleEdits add(const RuleOrder& order) {
    if (std::string wrong = check_names(order); !wrong.empty()) return wrong;
    // No forecast shows the reboot that may follow when it is managed again.
    for (const std::string& name : order.names) {
      const auto r = s_.find(name);
      if (order.is_mandatory && r && !s_.resources[*r].is_managed && s_.resources[*r].nodes != 0)
        return refusal_of(jobs::Refusal::unmanaged, name, "");
    }
    Edits edits;
    for (Rule& rule : rules_of(order)) {
      rule.id = id_for(rule);
      const auto is_it = [&](const Rule& old) {
        return old.id == rule.id && old.is_mandatory == rule.is_mandatory &&
               old.says_the_same(rule);
      };
      // One that is broken is replaced, which moves the guests as a new one does.
      const bool is_broken = is_met(rule, s_.schedule().status.places()) == false;
      if (std::ranges::any_of(present_, is_it) && (rule.is_mandatory || !is_broken)) continue;
      for (const Rule& old : present_) {
        const bool is_whole = std::ranges::count(present_, old.id, &Rule::id) == 1;
        if (old.id != rule.id && !(old.says_the_same(rule) && is_whole)) continue;
        if (old.is_mandatory && !rule.is_mandatory) {
          return fmt::format(
              "there is a stronger rule: {}. Add --must, or first: xvm rule remove {}",
              pacemaker::describe(old), old.id);
        }
        edits.removed_rules.push_back(old.id);
      }
      std::erase_if(present_, [&](const Rule& old) {
        return std::ranges::count(edits.removed_rules, old.id) > 0;
      });
      if (std::string clash = describe_clash(rule); !clash.empty()) return clash;
      present_.push_back(rule);
      edits.added_rules.push_back(std::move(rule));
    }
    return edits;
  }

  Checked<std::vector<std::string>, std::string> ids_of(const RuleOrder& order) const {
    if (std::string wrong = check_names(order); !wrong.empty()) return wrong;
    std::vector<std::string> ids;
    for (const Rule& rule : rules_of(order)) {
      for (const Rule& old : present_) {
        if (!old.says_the_same(rule)) continue;
        if (std::ranges::count(present_, old.id, &Rule::id) > 1)
          return fmt::format("that is a part of {0}; to remove all of it: xvm rule remove {0}",
                             old.id);
        ids.push_back(old.id);
      }
    }

    return ids;
  }

 private:
  std::string check_names(const RuleOrder& order) const {
    const bool has_partner = Rule{.kind = order.kind}.has_partner();
    std::vector<std::string> resources;
    for (const pugi::xpath_node& found : configuration_.select_nodes(
             "resources/*[not(self::template)] | resources/group/primitive"))
      resources.emplace_back(found.node().attribute("id").value());
    for (const std::string& name : order.names) {
      if (std::ranges::count(order.names, name) > 1)
        return text::in_quotes(name) + " is named twice";
      std::string wrong = has_partner || name == order.names.front()
                              ? unless_known("guest or resource", name, resources)
                              : unless_known("node", name, s_.schedule().status.node_names());
      if (!wrong.empty()) return wrong;
    }
    return {};
  }

  // Of two guests, the one that gives way has the lower rank.
  std::pair<long, bool> rank_of(const std::string& id) const {
    const jobs::ResourceState& guest = s_.resources[s_.find(id).value_or(0)];
    return {guest.priority, !guest.can_migrate};
  }

  std::vector<Rule> rules_of(const RuleOrder& order) const {
    std::vector<std::string> names = order.names;
    Rule rule{.kind = order.kind, .is_mandatory = order.is_mandatory, .resource = names.front()};
    if (!rule.has_partner()) {
      rule.nodes = {names.begin() + 1, names.end()};
      return {rule};
    }
    // Only the administrator knows whether another resource needs the guest, or the guest needs it.
    const auto is_guest = [this](const std::string& id) { return s_.guests().contains(id); };
    if (order.kind != RuleKind::after && std::ranges::all_of(names, is_guest))
      std::ranges::stable_sort(names, {}, [this](const std::string& id) { return rank_of(id); });
    std::vector<Rule> rules;
    for (std::size_t i = 0; i < (order.kind == RuleKind::after ? 1 : names.size() - 1); ++i) {
      for (std::size_t k = order.kind == RuleKind::together ? names.size() - 1 : i + 1;
           k < names.size(); ++k) {
        rule.resource = names[i];
        rule.partner = names[k];
        rules.push_back(rule);
      }
    }
    return rules;
  }

  std::string describe_clash(const Rule& added) const {
    std::set<std::string> clones;
    for (const pugi::xpath_node& clone :
         configuration_.select_nodes("resources/clone | resources/master | resources/bundle"))
      clones.emplace(clone.node().attribute("id").value());
    std::vector<std::string> texts;
    for (const Rule& rule :
         clashes_with(added, present_, s_.schedule().status.node_names(), clones))
      texts.push_back(fmt::format("'{}' ({})", pacemaker::describe(rule), rule.id));
    if (texts.empty()) return {};
    return fmt::format("'{}' contradicts {}; nothing was changed", pacemaker::describe(added),
                       fmt::join(texts, " and "));
  }

  const CibSnapshot& s_;
  pugi::xml_node configuration_;
  std::vector<Rule> present_;
};

// One of `users` that would lose files or devices if `resources` stopped where it runs.
std::optional<StorageLoss> find_guest_on(const std::vector<pugi::xml_node>& resources,
                                         const std::vector<pugi::xml_node>& users,
                                         const CibSnapshot& s,
                                         const FindStorageLosses& find_losses) {
  Schedule now = s.schedule();
  now.actions.clear();
  std::set<std::string> guests;
  std::set<std::string> nodes;
  for (const pugi::xml_node user : users) {
    const CrmResource* seen = now.status.resource(user.attribute("id").value());
    if (seen == nullptr || !seen->is_guest()) continue;
    guests.insert(seen->id);
    nodes.insert(seen->nodes.begin(), seen->nodes.end());
  }
  Schedule stopped = now;
  for (const pugi::xml_node resource : resources) {
    const std::string id = resource.attribute("id").value();
    if (s.guests().contains(id)) continue;
    for (const std::string& node : nodes)
      stopped.actions.push_back({.subject = id, .action = "stop", .from = node});
  }
  if (!find_losses || stopped.actions.empty()) return std::nullopt;
  for (StorageLoss& loss : find_losses(now, stopped)) {
    if (loss.is_certain() && guests.contains(loss.resource)) return std::move(loss);
  }
  return std::nullopt;
}

// Nothing happens today, but the next standby or failover has no regard for the guest.
std::string warning_of_removal(const Rule& rule, const CibSnapshot& s,
                               const FindStorageLosses& find_losses) {
  if (!rule.is_mandatory || (rule.kind != RuleKind::together && rule.kind != RuleKind::after))
    return {};
  const Dependencies known = read_dependencies(s.cib().child("configuration"));
  const auto loss = find_guest_on(known.primitives_of(rule.partner),
                                  known.primitives_of(rule.resource), s, find_losses);
  if (!loss) return {};
  return fmt::format(
      "{} has files or devices on {}. Without '{}', Pacemaker may {}", loss->resource,
      loss->storage, pacemaker::describe(rule),
      rule.kind == RuleKind::after ? "stop that under it" : "start it on a node that lacks them");
}

// Such a rule may change nothing today, but the guest could not start again.
std::string objection_for_storage(const std::vector<Rule>& added, const CibSnapshot& s,
                                  const FindStorageLosses& find_losses) {
  const Dependencies known = read_dependencies(s.cib().child("configuration"));
  for (const Rule& rule : added) {
    std::optional<StorageLoss> loss;
    if (rule.kind == RuleKind::after) {
      loss = find_guest_on(known.with_later(rule.resource), known.with_earlier(rule.partner), s,
                           find_losses);
    } else if (rule.kind == RuleKind::apart) {
      const auto one = known.primitives_of(rule.resource);
      const auto other = known.primitives_of(rule.partner);
      loss = find_guest_on(one, other, s, find_losses);
      if (!loss) loss = find_guest_on(other, one, s, find_losses);
    }
    if (!loss) continue;
    return fmt::format(
        "{0} has files or devices on {1}, so '{2}' would keep it from starting; nothing was "
        "changed. It needs 'after {0} {1} --must' and 'together {0} {1} --must'",
        loss->resource, loss->storage, pacemaker::describe(rule));
  }
  return {};
}

}  // namespace

Checked<std::vector<ListedRule>, std::string> find_rules(const CrmClient& crm,
                                                         const ResourceNames& guests) {
  const Schedule now = crm.read();
  pugi::xml_document cib;
  if (!now.trouble.empty() || !pacemaker::load_cib(cib, now.cib)) return now.trouble;
  const placement::Places places = now.status.places();
  const RuleMembers members(pacemaker::configuration_of(cib));
  std::vector<ListedRule> all;
  for (const Rule& rule : pacemaker::read_rules(pacemaker::configuration_of(cib))) {
    const std::vector<std::string> bound = members.bound_by(rule);
    const auto is_named = [&](const std::string& guest) {
      return rule.is_about(guest) || std::ranges::count(bound, guest) > 0;
    };
    if (!guests.empty() && std::ranges::none_of(guests, is_named)) continue;
    std::vector<std::string> resources{rule.resource, rule.partner};
    std::erase(resources, "");
    all.push_back({rule.id, rule.kind, rule.is_mandatory, resources, rule.nodes,
                   members.is_met(rule, places), members.describe(rule), bound});
  }
  return all;
}

std::string id_for(const Rule& rule) {
  return fmt::format("{}{}-{}{}{}", placement::own_rule_prefix, rule.resource,
                     xvm::to_text(rule.kind), rule.has_partner() ? "-" : "", rule.partner);
}

void align_rules_with_priorities(const CibSnapshot& s, Edits& edits) {
  const auto priority_of = [&](const std::string& guest) {
    for (const placement::Attribute& a : edits.attributes) {
      if (a.owner == guest && a.name == "priority") return pacemaker::parse_score(a.value);
    }
    return s.resources[s.find(guest).value_or(0)].priority;
  };
  for (Rule& rule : pacemaker::read_rules(s.cib().child("configuration"))) {
    if (!rule.is_own_colocation() || !s.guests().contains(rule.resource) ||
        !s.guests().contains(rule.partner) ||
        priority_of(rule.resource) <= priority_of(rule.partner))
      continue;
    edits.removed_rules.push_back(rule.id);
    std::swap(rule.resource, rule.partner);
    rule.id = id_for(rule);
    edits.added_rules.push_back(std::move(rule));
  }
}

Outcome add_rule(const RuleOrder& rule, const OperationOrder& order) {
  ClusterOperation operation(order);
  operation.configure([&](const CibSnapshot& s) { return RuleEditor(s).add(rule); },
                      [&] {
                        return objection_for_storage(operation.plan().goal.edits.added_rules,
                                                     operation.snapshot(),
                                                     order.find_storage_losses);
                      });
  Outcome& outcome = operation.outcome;
  if (!outcome.error.empty()) return outcome;
  const CibSnapshot& s = operation.snapshot();
  const bool is_done = !order.is_dry_run && !order.does_not_wait;
  const placement::Places places =
      (is_done ? s.schedule() : s.schedule_of(operation.plan().goal)).places_afterwards();
  std::vector<std::string> texts;
  for (const Rule& one : operation.plan().goal.edits.added_rules) {
    texts.push_back(pacemaker::describe(one));
    if (is_met(one, places) != false) continue;
    outcome.warnings.push_back(fmt::format(
        "'{}' is not met now, and counts at the next start, drain or failover", texts.back()));
    const std::string lack =
        FreeRoom(s.cib().child("configuration"))
            .lack_on({one.nodes.begin(), one.nodes.end()}, one.resource, places);
    if (!lack.empty()) outcome.warnings.back() += ": " + lack;
  }
  if (texts.empty() || (!order.is_dry_run && !outcome.has_changed)) {
    outcome.summary = "That rule exists already: nothing was changed.";
    return outcome;
  }
  outcome.summary = fmt::format(
      "{} {}.",
      order.is_dry_run ? outcome.summary + " It would add:" : "Added:", fmt::join(texts, "; "));
  return outcome;
}

Outcome remove_rules(const std::vector<std::string>& ids, const OperationOrder& order) {
  ClusterOperation operation(order);
  if (!operation.read()) return operation.outcome;
  std::vector<std::string> known;
  std::vector<std::string> texts;
  std::vector<std::string> warnings;
  for (const Rule& rule : pacemaker::read_rules(operation.cib().child("configuration"))) {
    known.push_back(rule.id);
    if (std::ranges::count(ids, rule.id) == 0) continue;
    texts.push_back(pacemaker::describe(rule));
    if (std::string loss =
            warning_of_removal(rule, operation.snapshot(), order.find_storage_losses);
        !loss.empty())
      warnings.push_back(std::move(loss));
  }
  // A repeated command succeeds.
  for (const std::string& id : ids) {
    if (std::string absent = unless_known("rule", id, known); !absent.empty())
      warnings.push_back(std::move(absent));
  }
  if (texts.empty())
    return {.warnings = warnings, .summary = "There is no such rule: nothing was changed."};
  if (operation.configure([&](const CibSnapshot&) { return Edits{.removed_rules = ids}; }))
    operation.outcome.summary = fmt::format("Removed: {}.", fmt::join(texts, "; "));
  std::ranges::move(warnings, std::back_inserter(operation.outcome.warnings));
  return operation.outcome;
}

Outcome remove_rule(const RuleOrder& rule, const OperationOrder& order) {
  ClusterOperation operation(order);
  if (!operation.read()) return operation.outcome;
  const auto ids = RuleEditor(operation.snapshot()).ids_of(rule);
  return ids ? remove_rules(*ids, order) : Outcome{.error = ids.error()};
}

}  // namespace xvm::agent
