#include "agent/command/operations/rebalance_operation.hpp"

#include "agent/cluster/controller/capacity_view.hpp"
#include "agent/pacemaker/rule_members.hpp"
#include "agent/pacemaker/rules.hpp"
#include "agent/system/process/background_call.hpp"
#include "model/jobs/rebalance.hpp"
#include "model/placement/balance.hpp"

#include <algorithm>
#include <thread>

namespace xvm::agent {
namespace {

// For some seconds after a migration or a start, no node reports that guest's size.
bool knows_all_sizes(const CibSnapshot& s, const CrmClient& crm) {
  const placement::MemoryFacts facts = memory_facts(s, memory_attribute(crm).read().all);
  std::set<std::string> known;
  for (const auto& [node, report] : facts.reports) {
    for (const placement::DomainMemory& domain : report.domains) known.insert(domain.resource);
  }
  return std::ranges::all_of(facts.places, [&](const auto& one) {
    const auto& [resource, nodes] = one;
    return !s.guests().contains(resource) || known.contains(resource) ||
           !facts.reports.contains(*nodes.begin());
  });
}

void await_sizes(ClusterOperation& operation, const CrmClient& crm) {
  const Deadline until = in_seconds(15);
  while (operation.read() && !knows_all_sizes(operation.snapshot(), crm) && !has_passed(until))
    std::this_thread::sleep_for(std::chrono::seconds(1));
}

void warn_of_what_remains(ClusterOperation& operation, const OperationOrder& order) {
  const CibSnapshot& s = operation.snapshot();
  const pugi::xml_node configuration = s.cib().child("configuration");
  const bool is_done = !order.is_dry_run && !order.does_not_wait;
  const placement::Places places =
      (is_done ? s.schedule() : s.schedule_of(operation.plan().goal)).places_afterwards();
  const RuleMembers members(configuration);
  for (const placement::Rule& rule : pacemaker::read_rules(configuration)) {
    if (rule.is_mandatory || members.is_met(rule, places) != false) continue;
    operation.outcome.warnings.push_back(
        fmt::format("no live migration can meet the rule '{}'", members.describe(rule)));
  }
  const auto reports = read_memory_reports(memory_attribute(order.crm).read().all);
  for (const std::string& node : s.schedule().status.online_hosts()) {
    if (s.is_open(s.node_called(node)) && !reports.contains(node))
      operation.outcome.warnings.push_back(
          node + " is left out, because it does not report its memory: is ha-xvm running there?");
  }
}

// Returns whether all have arrived.
bool await_arrivals(ClusterOperation& operation, std::vector<PlannedAction>& made) {
  const ResourceNames guests = operation.planned_guests();
  const std::vector<PlannedAction> planned = operation.outcome.planned;
  operation.settle(guests);
  for (const PlannedAction& a : planned) {
    const bool is_own = std::ranges::count(guests, a.resource) > 0;
    if (operation.node_of(a.resource) == a.node) made.push_back(a);
    if (is_own && operation.node_of(a.resource) == a.node) {
      operation.report(a.resource);
    } else if (is_own) {
      operation.report(a.resource, fmt::format("it was to migrate to {}; see xvm history {}",
                                               a.node, a.resource));
    }
  }
  return operation.outcome.error.empty() && !operation.outcome.needs_attention;
}

}  // namespace

Outcome rebalance(const OperationOrder& order) {
  ClusterOperation operation(order);
  Outcome& outcome = operation.outcome;
  std::vector<PlannedAction> made;
  for (int round = 0; round < jobs::most_rebalance_rounds; ++round) {
    await_sizes(operation, order.crm);
    if (!operation.apply({.command = jobs::Command::rebalance}, {})) break;
    const bool goes_on = !operation.planned_guests().empty() && await_arrivals(operation, made);
    outcome.planned = made;
    if (!goes_on) break;
  }
  if (!outcome.error.empty()) return outcome;
  if (operation.submission() == jobs::Submission::later) {
    return {.summary =
                "Dry run: a rebalance would first wait for the work that is under way, and "
                "plan then; see xvm jobs."};
  }
  if (outcome.needs_attention) outcome.summary = "The rebalance is incomplete; it can be repeated.";
  warn_of_what_remains(operation, order);
  if (!outcome.has_changed && operation.planned_guests().empty())
    outcome.summary = "No live migration would improve the balance: nothing was changed.";
  return outcome;
}

bool is_unbalanced(const CrmStatus& status, const CrmClient& crm, std::int64_t timeout_ms) {
  placement::BalanceFacts facts{read_memory_reports(memory_attribute(crm).read().all),
                                status.places()};
  std::erase_if(facts.reports, [&](const auto& one) {
    return !status.is_member(one.first) || !status.node(one.first)->takes_resources();
  });
  pugi::xml_document cib;
  if (facts.reports.size() < 2 || !cib.load_string(crm.cib().query("configuration").output.c_str()))
    return false;
  const pugi::xml_node configuration = cib.child("configuration");
  // A drain or a job is still changing the picture.
  if (!pacemaker::drains_in(configuration).empty() || !pacemaker::jobs_in(configuration).empty())
    return false;
  facts.rules = RuleMembers(configuration).expand(pacemaker::read_rules(configuration));
  for (const CrmResource& guest : status.resources) {
    if (guest.is_guest() && guest.managed) facts.targets[guest.id] = status.online_hosts();
  }
  if (plan_balance(facts).empty()) return false;
  const auto has_moves = [crm] {
    ClusterOperation operation({.crm = crm, .timeout_s = 0, .is_dry_run = true});
    (void)operation.apply({.command = jobs::Command::rebalance}, {});
    return !operation.planned_guests().empty();
  };
  return answer_within(std::chrono::milliseconds(timeout_ms), has_moves).value_or(true);
}

}  // namespace xvm::agent
