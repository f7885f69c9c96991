// What each node's service reports of its node. It is a private node attribute, which needs neither
// libvirt nor a disk, and aborts no transition.
#pragma once

#include "agent/pacemaker/private_attribute.hpp"
#include "model/node/health.hpp"
#include "model/text/json.hpp"

#include <map>
#include <string>
#include <vector>

namespace xvm::agent {

struct ReportedFault {
  node::NodeFault fault = node::NodeFault::hypervisor;
  std::string text{};      // what has failed, and what to do
  std::string resource{};  // empty: it concerns all guests
  friend bool operator==(const ReportedFault&, const ReportedFault&) = default;
};

struct ReportedNetwork {
  std::string name{};  // "bridge br0", "network lan", "interface eth1"
  node::Uplink uplink = node::Uplink::none;
  std::vector<std::string> users{};  // resources that run there, or just did
};

struct HealthReport {
  std::vector<ReportedFault> faults{};
  std::vector<ReportedNetwork> networks{};
};

PrivateAttribute health_attribute(const CrmClient& crm);
std::string to_attribute(const HealthReport& report);

// Pure.
class ClusterHealth {
 public:
  ClusterHealth() = default;
  explicit ClusterHealth(const std::vector<NodeValue>& values);

  // What that guest meets, or would meet, on that node.
  std::vector<ReportedFault> faults_of(const std::string& node, const std::string& resource) const;
  node::FaultSet fault_set(const std::string& node, const std::string& resource) const;
  // For any guest.
  bool is_sick(const std::string& node) const;

 private:
  node::Uplink uplink_on(const std::string& node, const std::string& network) const;
  const std::vector<std::string>& broken_networks_of(const std::string& resource) const;

  std::map<std::string, HealthReport> reports_;
  std::map<std::string, std::vector<std::string>> broken_;  // by resource: down on some node
};

}  // namespace xvm::agent

template <>
struct xvm::json::Shape<xvm::agent::ReportedFault> {
  using T = agent::ReportedFault;
  static constexpr std::tuple fields{Field{"fault"sv, &T::fault}, Field{"text"sv, &T::text},
                                     LaterField{"resource"sv, &T::resource}};
};
