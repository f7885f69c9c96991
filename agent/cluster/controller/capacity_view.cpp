#include "agent/cluster/controller/capacity_view.hpp"

#include "agent/pacemaker/cib_edit.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/pacemaker/derived_meta.hpp"
#include "agent/pacemaker/placement_edits.hpp"
#include "agent/pacemaker/rule_influence.hpp"
#include "agent/pacemaker/rule_members.hpp"
#include "agent/pacemaker/rules.hpp"
#include "agent/pacemaker/transient_amounts.hpp"

#include <boost/container_hash/hash.hpp>

namespace xvm::agent {
namespace {

// What decides who makes way for whom.
void add_choices(const CibSnapshot& s, placement::MemoryFacts& facts) {
  const pugi::xml_node configuration = s.cib().child("configuration");
  facts.rules = pacemaker::read_rules(configuration);
  for (jobs::Resource r = 0; r < s.resources.size(); ++r) {
    if (s.resources[r].kind != jobs::ResourceKind::guest) continue;
    facts.priorities[s.id_of(r)] = s.resources[r].priority;
    if (!s.resources[r].is_managed) facts.unmanaged_guests.insert(s.id_of(r));
    const pacemaker::CibValues values(configuration, s.primitive(r));
    if (pacemaker::parse_score(values.meta("resource-stickiness")) > placement::partner_score)
      facts.sticky_guests.insert(s.id_of(r));
  }
  // In an opt-in cluster, a preference would also be a permission.
  const std::string symmetry = pacemaker::cluster_option(configuration, "symmetric-cluster");
  if (!symmetry.empty() && !pacemaker::is_true(symmetry)) return;
  for (const auto& [name, report] : facts.reports) {
    if (s.is_open(s.node_called(name))) facts.open_nodes.insert(name);
  }
}

jobs::CapacityView capacity_view(const CibSnapshot& s, const std::vector<NodeValue>& reports) {
  const pugi::xml_node configuration = s.cib().child("configuration");
  std::set<std::string> nodes;
  for (const NodeValue& one : reports) nodes.insert(one.node);
  jobs::CapacityView view{.present = pacemaker::read_capacity(configuration),
                          .copies = pacemaker::read_transient_amounts(s.cib(), nodes)};
  for (jobs::Resource r = 0; r < s.resources.size(); ++r) view.names.push_back(s.id_of(r));
  if (view.present.settings || configuration.child("constraints").child("rsc_colocation"))
    view.facts = memory_facts(s, reports);
  if (view.present.settings) view.corrections = pacemaker::misplaced_options(configuration);
  std::ranges::move(pacemaker::influence_edits(configuration),
                    std::back_inserter(view.corrections));
  std::ranges::move(derive_stickiness(pacemaker::read_stickinesses(configuration), false),
                    std::back_inserter(view.corrections));
  if (view.present.settings || s.text().find(pacemaker::derived_priority_mark) != std::string::npos)
    view.ranks = pacemaker::read_ranks(configuration);
  return view;
}

}  // namespace

placement::MemoryFacts memory_facts(const CibSnapshot& s, const std::vector<NodeValue>& reports) {
  placement::MemoryFacts facts{.reports = read_memory_reports(reports),
                               .places = s.schedule().status.places()};
  // A guest that has just arrived is on no watch list yet.
  std::map<std::string, std::string> by_domain;
  for (const auto& [resource, guest] : s.guests()) {
    if (guest.values.contains("domain")) by_domain[guest.values.at("domain")] = resource;
  }
  for (auto& [name, node] : facts.reports) {
    for (placement::DomainMemory& domain : node.domains) {
      if (!s.guests().contains(domain.resource)) domain.resource = by_domain[domain.uuid];
      if (domain.resource.empty()) domain.resource = by_domain[domain.name];
    }
  }
  add_choices(s, facts);
  return facts;
}

void set_balance_facts(CibSnapshot& s, const std::vector<NodeValue>& reports) {
  const pugi::xml_node configuration = s.cib().child("configuration");
  jobs::CapacityView view{pacemaker::read_capacity(configuration), memory_facts(s, reports)};
  for (jobs::Resource r = 0; r < s.resources.size(); ++r) view.names.push_back(s.id_of(r));
  for (jobs::Node n = 0; n < s.node_count(); ++n) view.node_names.push_back(s.name_of(n));
  view.member_rules = RuleMembers(configuration).expand(view.facts.rules);
  s.balance_facts = std::move(view);
}

void set_memory_reports(CibSnapshot& s, std::vector<NodeValue> reports) {
  std::size_t digest = 1;
  for (jobs::Node n = 0; n < s.node_count(); ++n) {
    const auto report = std::ranges::find(reports, s.name_of(n), &NodeValue::node);
    s.nodes[n].reports_memory = report != reports.end();
    boost::hash_combine(digest, report == reports.end() ? std::string() : report->value);
  }
  s.memory_reports = digest;
  s.capacity = [&s, reports = std::move(reports)] { return capacity_view(s, reports); };
}

}  // namespace xvm::agent
