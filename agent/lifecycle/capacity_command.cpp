#include "agent/lifecycle/capacity_command.hpp"

#include "agent/crm/placement_edits.hpp"
#include "agent/lifecycle/definition_command.hpp"
#include "agent/placement/node_memory.hpp"
#include "agent/placement/placement_text.hpp"
#include "agent/status/guest_places.hpp"
#include "agent/status/known_resources.hpp"

#include <fmt/format.h>

#include <cmath>

namespace xvm::agent {
namespace {

using CapacityEdits = Checked<placement::Edits, std::string>;
using DefinedNeeds = std::map<std::string, placement::Amounts>;

DefinedNeeds defined_needs(const ResourceNames& guests) {
  DefinedNeeds all;
  for (const std::string& guest : guests) {
    Options o;
    o.resource = guest;
    if (!complete(o).empty()) continue;
    const auto places = find_places(o);
    auto needs = memory_need_of(places ? obey_definition_order(*places, {}).definition : "");
    if (!needs.empty()) all[guest] = std::move(needs);
  }
  return all;
}

placement::Capacity capacity_in(const CibSnapshot& s) {
  return pacemaker::read_capacity(s.cib().child("configuration"));
}

placement::MemoryFacts facts_for(const CibSnapshot& s, const CrmClient& crm, DefinedNeeds defined) {
  placement::MemoryFacts facts = memory_facts(s, memory_attribute(crm).read().all);
  facts.defined = std::move(defined);
  return facts;
}

CapacityEdits edits_to_switch_on(placement::Capacity capacity, const placement::MemoryFacts& facts,
                                 const CapacityOrder& wanted) {
  if (capacity.strategy == "default") {
    return std::string(
        "with placement-strategy=default Pacemaker ignores capacity; remove that first: "
        "crm_attribute --name placement-strategy --delete");
  }
  if (facts.reports.empty())
    return std::string("no node reports its memory: that needs QEMU and the service ha-xvm");
  auto settings = capacity.settings.value_or(placement::CapacitySettings{});
  settings.overcommit = wanted.overcommit.value_or(settings.overcommit);
  if (wanted.reserve_mib) settings.reserve = wanted.reserve_mib;
  capacity.settings = settings;
  if (const auto most = overcommitment_of(capacity, facts); most.factor > settings.overcommit) {
    return fmt::format(
        "the guests on {0} have {1} times its usable memory; if that is on purpose, run xvm "
        "capacity on --overcommit {1}, or with more to leave room for a failover",
        most.node, std::ceil(most.factor * 10) / 10);
  }
  placement::Edits edits = update_capacity(capacity, facts);
  edits.attributes.push_back({placement::Section::option, "", placement::overcommit_option,
                              fmt::format("{}", settings.overcommit)});
  edits.attributes.push_back({placement::Section::option, "", placement::reserve_option,
                              settings.reserve ? std::to_string(*settings.reserve) : ""});
  return edits;
}

void configure_in_place(ClusterOperation& operation, const CrmClient& crm,
                        const ClusterOperation::Editor& editor) {
  std::string goal;
  operation.configure(editor, [&]() -> std::string {
    const CibSnapshot& s = operation.snapshot();
    const jobs::Plan plan = s.forecast(operation.plan().goal);
    goal = s.schedule_of(operation.plan().goal).cib;
    for (jobs::Resource r = 0; r < plan.size(); ++r) {
      if (plan[r].stops_on == 0 || s.plan[r].stops_on != 0) continue;
      return fmt::format(
          "Pacemaker would {} {} for the new capacity; nothing was changed. See crm_simulate "
          "--live-check --show-utilization",
          plan[r].starts_on == 0 ? "stop" : "move", s.id_of(r));
    }
    return {};
  });
  if (operation.outcome.error.empty())
    operation.outcome.warnings = warnings_of_node_loss(crm, goal);
}

}  // namespace

Outcome switch_capacity_on(const CapacityOrder& wanted, const OperationOrder& order) {
  ClusterOperation operation(order);
  if (!operation.read()) return operation.outcome;
  ResourceNames off = operation.guests();
  std::erase_if(off, [&](const std::string& guest) { return !operation.node_of(guest).empty(); });
  const DefinedNeeds defined = defined_needs(off);
  configure_in_place(operation, order.crm, [&](const CibSnapshot& s) {
    return edits_to_switch_on(capacity_in(s), facts_for(s, order.crm, defined), wanted);
  });
  if (operation.outcome.error.empty() && !order.is_dry_run)
    operation.outcome.summary = "Capacity is on: no node gets more guests than its memory holds.";
  return operation.outcome;
}

Outcome switch_capacity_off(const OperationOrder& order) {
  ClusterOperation operation(order);
  if (operation.configure([](const CibSnapshot& s) { return remove_capacity(capacity_in(s)); }))
    operation.outcome.summary = "Capacity is off: a failover can overfill a node.";
  return operation.outcome;
}

Outcome update_needs(const ResourceNames& guests, const OperationOrder& order) {
  const CommandRun options = order.crm.within(5'000).cib().query("crm_config");
  if (options.output.find(placement::overcommit_option) == std::string::npos) return {};
  ClusterOperation operation(order);
  const DefinedNeeds defined = defined_needs(guests);
  configure_in_place(operation, order.crm, [&](const CibSnapshot& s) {
    return update_capacity(capacity_in(s), facts_for(s, order.crm, defined));
  });
  return operation.outcome;
}

Checked<CapacityReport, std::string> report_capacity(const CrmClient& crm) {
  const CommandRun answer = crm.cib().query();
  if (!answer.succeeded()) return "Pacemaker does not answer on this node: " + answer.note;
  const CibSnapshot s(crm, answer.output);
  if (!s.error().empty()) return s.error();
  const CrmStatus& status = s.schedule().status;
  placement::Capacity capacity = capacity_in(s);
  const auto settings = capacity.settings.value_or(placement::CapacitySettings{});
  CapacityReport report{.is_on = s.has_capacity,
                        .overcommit = fmt::format("{}", settings.overcommit),
                        .warnings = warnings_of_node_loss(crm, answer.output)};
  placement::Places places = s.schedule().places_afterwards();
  for (const CrmResource& r : status.resources) {
    if (!r.disabled && places[r.id].empty() &&
        !lack_of_room(r.id, capacity, status, places).empty())
      report.waiting.push_back(r.id);
  }
  if (!report.is_on) {
    capacity.settings = settings;
    pugi::xml_document copy;
    const pugi::xml_node configuration = copy.append_copy(s.cib().child("configuration"));
    pacemaker::write_edits(configuration, update_capacity(capacity, facts_for(s, crm, {})));
    capacity = pacemaker::read_capacity(configuration);
  }
  for (const auto& [node, amounts] : capacity.nodes) {
    const placement::Amounts used = used_on(node, capacity, status.places());
    for (const auto& [pool, mib] : amounts) {
      if (!pool.starts_with("xvm-")) continue;
      report.nodes.push_back({node, status.is_member(node), pool,
                              mib == placement::unlimited ? std::nullopt : std::optional(mib),
                              placement::amount_in(used, pool)});
    }
  }
  return report;
}

}  // namespace xvm::agent
