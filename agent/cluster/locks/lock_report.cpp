#include "agent/cluster/locks/lock_report.hpp"

#include "agent/cluster/ocf/fencing_review.hpp"
#include "agent/hypervisor/rbd_image.hpp"
#include "agent/system/files/wall_time.hpp"
#include "agent/system/process/deadline.hpp"
#include "model/text/json_parse.hpp"

#include <algorithm>
#include <thread>

namespace xvm::agent {
namespace {

PrivateAttribute rehearsal_attribute() { return PrivateAttribute("ha-xvm-lock-rehearsal"); }

}  // namespace

storage::Sessions LockReport::sessions() const {
  storage::Sessions all;
  for (const StoreReport& one : stores) {
    if (!one.sessions.empty()) all[one.store] = {one.sessions.begin(), one.sessions.end()};
  }
  return all;
}

PrivateAttribute lock_attribute() { return PrivateAttribute("ha-xvm-lock-sessions"); }

LockReports read_lock_reports() {
  LockReports all;
  for (const NodeValue& one : lock_attribute().read().all) {
    if (auto report = json::parse<LockReport>(one.value)) all[one.node] = std::move(*report);
  }
  return all;
}

std::set<std::string> hosts_in(const CrmStatus& status) {
  std::set<std::string> hosts;
  for (const CrmNode& node : status.nodes) {
    if (node.is_member() && node.can_be_hypervisor) hosts.insert(node.name);
  }
  return hosts;
}

std::vector<std::string> requested_rehearsals() {
  std::vector<std::string> requests;
  for (NodeValue& one : rehearsal_attribute().read().all) requests.push_back(std::move(one.value));
  std::ranges::sort(requests);
  return requests;
}

LockReports rehearse_lock_release(const std::set<std::string>& nodes, Deadline end) {
  const std::string request = std::to_string(unix_time_ms());
  (void)rehearsal_attribute().write(request);
  for (;;) {
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
    LockReports reports = read_lock_reports();
    std::erase_if(reports, [&](const auto& one) {
      return std::ranges::count(one.second.rehearsals, request) == 0;
    });
    const auto has_answered = [&](const std::string& node) { return reports.contains(node); };
    if (std::ranges::all_of(nodes, has_answered) || has_passed(end)) return reports;
  }
}

std::string doubt_of_fencing(pugi::xml_node configuration, const LockReports& reports,
                             const std::string& node) {
  for (const auto& [name, report] : reports) {
    if (report.unlisted_device.empty()) continue;
    return fmt::format("{} has the fence device {}, which is not in the CIB: configure it there",
                       name, report.unlisted_device);
  }
  return pacemaker::doubt_of_power_off(configuration, node,
                                       read_lock_settings(configuration).power_agents);
}

std::vector<LockTrouble> lock_troubles(pugi::xml_node configuration, const LockReports& reports,
                                       const std::set<std::string>& nodes) {
  const LockSettings settings = read_lock_settings(configuration);
  std::vector<LockTrouble> troubles;
  for (const std::string& node : settings.is_on() ? nodes : std::set<std::string>()) {
    const std::string doubt = doubt_of_fencing(configuration, reports, node);
    if (!doubt.empty()) troubles.push_back({node, "its locks are not released: " + doubt});
    const auto report = reports.find(node);
    if (report == reports.end()) {
      troubles.push_back(
          {node, "it takes no part in the release of locks: upgrade or start its service ha-xvm"});
      continue;
    }
    for (const StoreReport& one : report->second.stores) {
      if (one.trouble.empty()) continue;
      troubles.push_back({node, fmt::format("the release of locks on {} does not work: {}",
                                            name_of_image(one.store), one.trouble)});
    }
  }
  return troubles;
}

bool would_release(pugi::xml_node configuration, const LockReports& reports,
                   const std::string& host, const std::string& store) {
  const LockSettings settings = read_lock_settings(configuration);
  const auto can_release = [&](const auto& other) {
    return other.first != host && std::ranges::any_of(other.second.stores, [&](const auto& one) {
             return one.store == store && one.trouble.empty();
           });
  };
  return settings.is_on() && reports.contains(host) &&
         reports.at(host).sessions().contains(store) && std::ranges::any_of(reports, can_release) &&
         doubt_of_fencing(configuration, reports, host).empty();
}

}  // namespace xvm::agent
