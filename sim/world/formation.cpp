#include "sim/world/formation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>

namespace xvm::sim {
namespace {

static_assert(pacemaker::max_colocations >= rgm::max_affinities);

using What = FormationFault::What;

bool names_unknown_node(const DomainForm& form, unsigned node_count) {
  const NodeSet known = NodeSet::first(node_count);
  for (unsigned i = 0; i < form.group.node_count && i < max_nodes; ++i) {
    if (!known.contains(form.group.node_list[i])) return true;
  }
  return !form.defined.value_or(NodeSet{}).without(known).empty() ||
         !form.executing.without(known).empty();
}

// A wish counts more than the order of a node list.
constexpr pacemaker::Score score_of(rgm::Affinity kind) {
  constexpr pacemaker::Score wish = 2 * max_nodes;
  switch (kind) {
    case rgm::Affinity::weak_positive: return wish;
    case rgm::Affinity::weak_negative: return -wish;
    case rgm::Affinity::strong_negative: return -pacemaker::infinity;
    case rgm::Affinity::strong_positive:
    case rgm::Affinity::strong_positive_delegating: break;
  }
  return pacemaker::infinity;
}

bool has_odd_order(const DomainForm& form, unsigned domain) {
  const auto& after = form.pacemaker.after;
  return after.size() > pacemaker::max_orders ||
         std::find(after.begin(), after.end(), domain) != after.end();
}

}  // namespace

Formation alike(ClusterSize size, const DomainForm& form) {
  Formation f;
  f.node_count = static_cast<std::uint8_t>(size.nodes);
  f.domains.assign(size.domains, form);
  return f;
}

void let_last_node_vote(Formation& f) {
  const unsigned hosts = f.node_count - 1u;
  for (unsigned d = 0; d < f.domains.size(); ++d) {
    rgm::GroupConfig& c = f.domains[d].group;
    c.node_count = static_cast<std::uint8_t>(hosts);
    for (unsigned i = 0; i < hosts; ++i) c.node_list[i] = node_at((d + i) % hosts);
  }
}

rgm::GroupConfig group_config(const Formation& f, unsigned domain) {
  rgm::GroupConfig c = f.domains[domain].group;
  if (c.node_count != 0) return c;
  c.node_count = f.node_count;
  for (unsigned i = 0; i < c.node_count; ++i) c.node_list[i] = node_at((domain + i) % c.node_count);
  return c;
}

pacemaker::ClusterConfig cluster_config(const Formation& f) {
  pacemaker::ClusterConfig c = f.pacemaker.cluster;
  c.node_count = f.node_count;
  c.two_node = NodeSet::first(f.node_count).without(c.remote).size() == 2;
  return c;
}

pacemaker::ResourceConfig resource_config(const Formation& f, unsigned domain) {
  const rgm::GroupConfig group = group_config(f, domain);
  pacemaker::ResourceConfig c;
  c.exists = true;
  c.allow_migrate = f.domains[domain].policy.failover != FailoverType::normal;
  c.stickiness = f.pacemaker.stickiness;
  c.migration_threshold = f.pacemaker.migration_threshold;
  c.failure_timeout_s = f.pacemaker.failure_timeout_s;
  c.multiple_active = f.pacemaker.multiple_active;
  c.location.fill(-pacemaker::infinity);
  for (unsigned i = 0; i < group.node_count; ++i) {
    c.location[index(group.node_list[i])] =
        f.pacemaker.has_location_scores ? static_cast<pacemaker::Score>(group.node_count - i) : 0;
  }
  c.start_timeout_s = c.migrate_from_timeout_s = group.start_timeout_s;
  c.stop_timeout_s = c.migrate_to_timeout_s = group.stop_timeout_s;
  if (group.failover_mode == rgm::FailoverMode::none) c.on_stop_fail = pacemaker::OnFail::block;
  c.monitor_timeout_s = group.probe_timeout_s;
  c.monitor_interval_s = group.thorough_probe_interval_s;
  c.memory = f.domains[domain].pacemaker.memory;
  c.priority = f.domains[domain].pacemaker.priority;
  c.needs_storage = f.domains[domain].pacemaker.needs_storage;
  c.has_address = f.domains[domain].pacemaker.has_address;
  c.has_optional_orders = f.domains[domain].pacemaker.has_optional_orders;
  for (const std::uint8_t first : f.domains[domain].pacemaker.after) {
    if (c.order_count == pacemaker::max_orders) break;
    c.after[c.order_count++] = static_cast<pacemaker::ResourceId>(first);
  }
  for (unsigned i = 0; i < group.affinity_count; ++i) {
    c.colocations[c.colocation_count++] = {
        score_of(group.affinities[i].kind),
        static_cast<pacemaker::ResourceId>(rgm::index(group.affinities[i].target))};
  }
  return c;
}

FormationFault check(const Formation& f) {
  if (f.node_count < 1 || f.node_count > max_nodes) return {What::node_count};
  if (f.domains.empty() || f.domains.size() > rgm::max_groups) return {What::domain_count};
  const auto trial = std::make_unique<rgm::State>();
  for (const bool with_affinities : {false, true}) {
    for (unsigned d = 0; d < f.domains.size(); ++d) {
      if (names_unknown_node(f.domains[d], f.node_count)) return {What::unknown_node, d};
      if (has_odd_order(f.domains[d], d)) return {What::order, d};
      rgm::GroupConfig c = group_config(f, d);
      if (!with_affinities) c.affinity_count = 0;
      const auto id = static_cast<rgm::GroupId>(d);
      const rgm::ConfigError error = rgm::configure(*trial, id, c);
      if (error != rgm::ConfigError::none) return {What::group, d, error};
    }
  }
  return {};
}

std::string text_of(const FormationFault& fault) {
  switch (fault.what) {
    case What::none: break;
    case What::node_count: return "a cluster has 1 to 16 nodes";
    case What::domain_count: return "a cluster has 1 to 64 domains";
    case What::unknown_node: return "it names a node that the cluster has not";
    case What::order:
      return fmt::format("it can start after {} others at most, and not after itself",
                         pacemaker::max_orders);
    case What::group: return std::string(to_text(fault.group));
  }
  return "nothing is wrong";
}

}  // namespace xvm::sim
