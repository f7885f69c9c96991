#include "agent/command/lifecycle/capacity_command.hpp"

#include "agent/cluster/controller/capacity_view.hpp"
#include "agent/cluster/placement/free_room.hpp"
#include "agent/cluster/placement/node_memory.hpp"
#include "agent/cluster/placement/priority_edits.hpp"
#include "agent/cluster/survey/known_resources.hpp"
#include "agent/command/lifecycle/definition_command.hpp"
#include "agent/command/status/guest_places.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/placement_edits.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>

#include <cmath>

namespace xvm::agent {
namespace {

using CapacityEdits = Checked<placement::Edits, std::string>;
using DefinedNeeds = std::map<std::string, placement::Amounts>;

constexpr const char* default_strategy =
    "with placement-strategy=default Pacemaker ignores capacity; to remove that: crm_attribute "
    "--name placement-strategy --delete";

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
  if (capacity.strategy == "default") return std::string(default_strategy);
  if (!is_qemu(default_uri())) return std::string("capacity is counted only for QEMU");
  auto settings = capacity.settings.value_or(placement::CapacitySettings{});
  settings.overcommit = wanted.overcommit.value_or(settings.overcommit);
  if (wanted.reserve_mib) settings.reserve = wanted.reserve_mib;
  capacity.settings = settings;
  for (const auto& [name, node] : facts.reports) {
    if (settings.reserve >= node.total)
      return fmt::format("that reserve leaves nothing of the {} MiB of {}", node.total, name);
  }
  if (const auto most = overcommitment_of(capacity, facts); most.factor > settings.overcommit) {
    return fmt::format(
        "the guests on {0} have {1} times its usable memory; if that is on purpose, give xvm "
        "capacity on the option --overcommit {1}, or more to leave room for a failover",
        most.node, std::ceil(most.factor * 10) / 10);
  }
  placement::Edits edits = update_capacity(capacity, facts);
  edits.attributes.push_back({placement::Section::option, "", placement::overcommit_option,
                              fmt::format("{}", settings.overcommit)});
  edits.attributes.push_back({placement::Section::option, "", placement::reserve_option,
                              settings.reserve ? std::to_string(*settings.reserve) : ""});
  return edits;
}

// `s` has the nodes and the guests' places, `after` the amounts.
std::vector<std::string> capacity_warnings(const CrmClient& crm, const CibSnapshot& s,
                                           const Schedule& after) {
  std::vector<std::string> warnings = warnings_of_node_loss(crm, after);
  pugi::xml_document document;
  (void)pacemaker::load_cib(document, after.cib);
  const placement::Capacity capacity =
      pacemaker::read_capacity(pacemaker::configuration_of(document));
  if (!capacity.settings) return warnings;
  if (capacity.strategy == "default") warnings.emplace_back(default_strategy);
  const placement::MemoryFacts facts = facts_for(s, crm, {});
  for (const auto& [node, pools] : shortfalls(capacity, facts)) {
    for (const auto& [pool, mib] : pools)
      warnings.insert(warnings.begin(),
                      fmt::format("the guests on {} need {} MiB more than it has", node, mib));
  }
  for (const CrmNode& node : after.status.nodes) {
    const auto is_hosted = [&](const std::string& guest) {
      return after.status.can_run(guest, node);
    };
    if (node.is_member() && !facts.reports.contains(node.name) &&
        std::ranges::any_of(capacity.guests, is_hosted))
      warnings.push_back(node.name +
                         " does not report its memory: upgrade or start the service ha-xvm there");
  }
  return warnings;
}

// Once capacity is on, more room may let a guest start, and others make way for it.
std::string objection_to_switching_on(const CibSnapshot& s, const jobs::Plan& plan) {
  for (jobs::Resource r = 0; r < plan.size() && !s.has_capacity; ++r) {
    if (plan[r].stops_on == 0 || s.plan[r].stops_on != 0) continue;
    return fmt::format(
        "Pacemaker would {} {} for the new capacity; nothing was changed. Migrate a guest away "
        "from its node, or add --overcommit; xvm capacity shows the amounts",
        plan[r].starts_on == 0 ? "stop" : "move", s.id_of(r));
  }
  return {};
}

void configure_capacity(ClusterOperation& operation, const CrmClient& crm,
                        const ClusterOperation::Editor& editor) {
  Schedule goal;
  const bool is_done = operation.configure(editor, [&] {
    const CibSnapshot& s = operation.snapshot();
    goal = s.schedule_of(operation.plan().goal);
    return objection_to_switching_on(s, s.forecast(operation.plan().goal));
  });
  if (!operation.outcome.error.empty()) return;
  const CibSnapshot& s = operation.snapshot();
  operation.outcome.warnings = capacity_warnings(crm, s, is_done ? s.schedule() : goal);
}

}  // namespace

Outcome switch_capacity_on(const CapacityOrder& wanted, const OperationOrder& order) {
  ClusterOperation operation(order);
  if (!operation.read()) return operation.outcome;
  ResourceNames unreported = operation.guests();
  for (const auto& [name, node] : facts_for(operation.snapshot(), order.crm, {}).reports) {
    for (const placement::DomainMemory& domain : node.domains)
      std::erase(unreported, domain.resource);
  }
  const DefinedNeeds defined = defined_needs(unreported);
  configure_capacity(operation, order.crm, [&](const CibSnapshot& s) {
    const CapacityEdits edits =
        edits_to_switch_on(capacity_in(s), facts_for(s, order.crm, defined), wanted);
    return edits ? CapacityEdits(with_derived_priorities(s, *edits)) : edits;
  });
  for (const placement::Attribute& a : operation.plan().goal.edits.attributes) {
    if (order.is_dry_run && a.section == placement::Section::capacity &&
        a.name == placement::memory_name)
      order.tell(fmt::format("{} would hold {} MiB", a.owner, a.value));
  }
  if (operation.outcome.error.empty() && !order.is_dry_run)
    operation.outcome.summary = "Capacity is on: no node gets more guests than its memory holds.";
  return operation.outcome;
}

Outcome switch_capacity_off(const OperationOrder& order) {
  ClusterOperation operation(order);
  const auto editor = [](const CibSnapshot& s) {
    return with_derived_priorities(s, remove_capacity(capacity_in(s)));
  };
  if (operation.configure(editor))
    operation.outcome.summary = "Capacity is off: a failover can overfill a node.";
  return operation.outcome;
}

Outcome update_needs(const ResourceNames& guests, const OperationOrder& order,
                     const std::string& draft) {
  const CommandRun options = order.crm.within(5'000).cib().query("crm_config");
  if (options.output.find(placement::overcommit_option) == std::string::npos) return {};
  ClusterOperation operation(order);
  const DefinedNeeds defined =
      draft.empty() ? defined_needs(guests) : DefinedNeeds{{guests.front(), memory_need_of(draft)}};
  configure_capacity(operation, order.crm, [&](const CibSnapshot& s) {
    return update_capacity(capacity_in(s), facts_for(s, order.crm, defined));
  });
  return operation.outcome;
}

void update_need_and_warn(const std::string& guest, const std::string& draft) {
  const Outcome outcome =
      update_needs({guest}, {.timeout_s = 60, .is_dry_run = !draft.empty()}, draft);
  print(to_text(outcome));
  if (!outcome.error.empty())
    print("warning: run xvm capacity on, because the capacity is not updated: " + outcome.error +
          "\n");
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
                        .waiting = FreeRoom(s.cib().child("configuration")).waiting(s.schedule()),
                        .warnings = capacity_warnings(crm, s, s.schedule())};
  if (!report.is_on) {
    capacity.settings = settings;
    pugi::xml_document copy;
    const pugi::xml_node configuration = copy.append_copy(s.cib().child("configuration"));
    pacemaker::write_edits(configuration, update_capacity(capacity, facts_for(s, crm, {})));
    capacity = pacemaker::read_capacity(configuration);
  }
  for (const auto& [node, pools] : shortfalls(capacity, facts_for(s, crm, {}))) {
    placement::Amounts used = used_on(node, capacity, status.places());
    for (const auto& [pool, mib] : pools)
      capacity.nodes[node][pool] = std::max<std::int64_t>(0, used[pool] - mib);
  }
  if (settings.reserve) report.reserve_mib = static_cast<std::uint64_t>(*settings.reserve);
  for (const auto& [node, amounts] : capacity.nodes) {
    const placement::Amounts used = used_on(node, capacity, status.places());
    for (const auto& [pool, mib] : amounts) {
      if (!pool.starts_with("xvm-")) continue;
      report.nodes.push_back({node, status.is_member(node), pool,
                              mib == placement::unlimited
                                  ? std::nullopt
                                  : std::optional(static_cast<std::uint64_t>(mib)),
                              static_cast<std::uint64_t>(placement::amount_in(used, pool))});
    }
  }
  return report;
}

}  // namespace xvm::agent
