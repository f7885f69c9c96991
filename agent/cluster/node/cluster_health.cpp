#include "agent/cluster/node/cluster_health.hpp"

#include "agent/guest/store/cluster_record.hpp"
#include "agent/system/config/node_names.hpp"
#include "model/text/json_parse.hpp"

#include <algorithm>
#include <filesystem>
#include <set>

template <>
struct xvm::json::Shape<xvm::agent::ReportedNetwork> {
  using T = agent::ReportedNetwork;
  static constexpr std::tuple fields{Field{"name"sv, &T::name}, Field{"uplink"sv, &T::uplink},
                                     LaterField{"users"sv, &T::users}};
};
template <>
struct xvm::json::Shape<xvm::agent::HealthReport> {
  using T = agent::HealthReport;
  static constexpr std::tuple fields{Field{"faults"sv, &T::faults},
                                     Field{"networks"sv, &T::networks}};
};

namespace xvm::agent {
namespace {

const HealthReport* report_of(const std::map<std::string, HealthReport>& all,
                              const std::string& node) {
  auto found = all.find(node);
  if (found == all.end())
    found = std::ranges::find_if(all, [&](const auto& one) { return same_node(one.first, node); });
  return found == all.end() ? nullptr : &found->second;
}

}  // namespace

PrivateAttribute health_attribute(const CrmClient& crm) {
  return PrivateAttribute("ha-xvm-health",
                          crm.directory / std::filesystem::path(attrd_updater).filename());
}

std::string to_attribute(const HealthReport& report) { return in_one_line(json::dump(report)); }

ClusterHealth::ClusterHealth(const std::vector<NodeValue>& values) {
  std::set<std::string> down;
  std::map<std::string, std::set<std::string>> users;
  for (const NodeValue& one : values) {
    auto report = json::parse<HealthReport>(one.value);
    if (!report) continue;
    for (const ReportedNetwork& network : (reports_[one.node] = std::move(*report)).networks) {
      if (network.uplink == node::Uplink::down) down.insert(network.name);
      users[network.name].insert(network.users.begin(), network.users.end());
    }
  }
  for (const std::string& network : down) {
    for (const std::string& resource : users[network]) broken_[resource].push_back(network);
  }
}

const std::vector<std::string>& ClusterHealth::broken_networks_of(
    const std::string& resource) const {
  static const std::vector<std::string> none;
  const auto found = broken_.find(resource);
  return found == broken_.end() ? none : found->second;
}

node::Uplink ClusterHealth::uplink_on(const std::string& node, const std::string& network) const {
  const HealthReport* report = report_of(reports_, node);
  if (report == nullptr) return node::Uplink::none;
  const auto found = std::ranges::find(report->networks, network, &ReportedNetwork::name);
  return found == report->networks.end() ? node::Uplink::none : found->uplink;
}

std::vector<ReportedFault> ClusterHealth::faults_of(const std::string& node,
                                                    const std::string& resource) const {
  const HealthReport* report = report_of(reports_, node);
  if (report == nullptr) return {};
  std::vector<ReportedFault> faults = report->faults;
  std::erase_if(faults, [&](const ReportedFault& one) {
    return !one.resource.empty() && one.resource != resource;
  });
  for (const std::string& network : broken_networks_of(resource)) {
    const node::Uplink uplink = uplink_on(node, network);
    if (uplink == node::Uplink::up) continue;
    faults.push_back({node::NodeFault::uplink,
                      uplink == node::Uplink::none
                          ? network + " is missing, or has no uplink"
                          : "the uplink of " + network +
                                " is down: check its cable and switch port (ip -br link)"});
  }
  return faults;
}

node::FaultSet ClusterHealth::fault_set(const std::string& node,
                                        const std::string& resource) const {
  const HealthReport* report = report_of(reports_, node);
  if (report == nullptr) return 0;
  node::FaultSet faults = 0;
  for (const ReportedFault& one : report->faults) {
    if (resource.empty() || one.resource.empty() || one.resource == resource)
      faults |= as_set(one.fault);
  }
  const std::vector<std::string>& networks = broken_networks_of(resource);
  for (unsigned i = 0; i < networks.size(); ++i) {
    if (uplink_on(node, networks[i]) != node::Uplink::up)
      faults |= as_set(node::NodeFault::uplink, i);
  }
  return faults;
}

bool ClusterHealth::is_sick(const std::string& node) const {
  return fault_set(node, "") != 0 || std::ranges::any_of(broken_, [&](const auto& guest) {
           return fault_set(node, guest.first) != 0;
         });
}

}  // namespace xvm::agent
