#include "agent/cli/pacemaker_sight.hpp"

#include "agent/crm/crm_mon.hpp"
#include "agent/pacemaker/cluster_picture.hpp"

#include <algorithm>

namespace xvm::agent {

std::optional<PacemakerSight> read_sight(std::string_view crm_mon_xml) {
  const auto status = read_crm_status(crm_mon_xml);
  if (!status || status->nodes.empty()) return std::nullopt;
  PacemakerSight sight;
  for (const CrmNode& node : status->nodes) {
    if (node.online == true && node.unclean != true && node.pending != true) {
      sight.members.insert(node.name);
    }
    if (node.shutdown) sight.leaving.insert(node.name);
    if (node.unclean == true) sight.unclean.insert(node.name);
    if (node.shutdown || node.standby || node.maintenance) sight.closed.insert(node.name);
  }
  for (const CrmResource& resource : status->resources) {
    sight.guests[resource.id] = {.nodes = {resource.nodes.begin(), resource.nodes.end()},
                                 .managed = resource.managed,
                                 .blocked = resource.blocked,
                                 .failed = resource.failed,
                                 .pending = pacemaker::is_under_way(resource.role),
                                 .given_back = resource.agent.ends_with(":VirtualDomain")};
  }
  for (const CrmHistory& history : status->history) {
    const auto guest = sight.guests.find(history.resource);
    if (guest != sight.guests.end() && history.is_banned) guest->second.banned.insert(history.node);
  }
  return sight;
}

attendance::Place place_of(const GuestSight& guest, const PacemakerSight& sight) {
  const auto is_on = [&](const std::set<std::string>& nodes) {
    return std::ranges::any_of(guest.nodes, [&](const auto& n) { return nodes.contains(n); });
  };
  if (is_on(sight.members)) return attendance::Place::member;
  if (is_on(sight.unclean)) return attendance::Place::lost;
  return guest.nodes.empty() ? attendance::Place::nowhere : attendance::Place::left;
}

std::optional<PacemakerSight> look_at_pacemaker(const HostPrograms& programs) {
  return read_sight(ask_crm_mon(crm_mon_bound_ms, programs.crm_mon).xml);
}

}  // namespace xvm::agent
