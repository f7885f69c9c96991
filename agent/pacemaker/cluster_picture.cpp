#include "agent/pacemaker/cluster_picture.hpp"

#include "agent/crm/crm_mon.hpp"
#include "agent/pacemaker/other_agents.hpp"

#include <algorithm>
#include <utility>

namespace xvm::agent::pacemaker {

namespace {

// OCF's "not installed": the agent's own word for a node without a hypervisor, and Pacemaker's for
// one without the agent. Whoever installs one there cleans the resource up, and is probed again.
bool was_found_without(const CrmStatus& status, const std::string& node,
                       std::string_view resource) {
  return std::ranges::any_of(status.history, [&](const CrmHistory& history) {
    return history.is_not_installed && history.node == node && history.resource == resource;
  });
}

PictureAnswer without(std::string note) { return {std::nullopt, false, std::move(note)}; }

}  // namespace

PictureAnswer read_picture(std::string_view crm_mon_xml, std::string_view resource) {
  const auto status = read_crm_status(crm_mon_xml);
  if (!status) return without("crm_mon did not print valid XML");
  if (status->nodes.empty()) return without("crm_mon names no nodes");
  ClusterPicture picture;
  for (const CrmNode& node : status->nodes) {
    const bool is_clean = node.unclean == false && node.pending == false;
    picture.nodes.push_back(
        {node.name, node.online == false && is_clean,
         node.can_be_hypervisor && !was_found_without(*status, node.name, resource),
         node.online == true && is_clean});
  }
  for (const CrmResource& found : status->resources) {
    picture.resources.push_back(found.id);
    if (found.deleted) picture.deleted.push_back(found.id);
    if (runs_guests(found.agent) && found.managed && !found.disabled) {
      picture.of_other_agents.push_back(found.id);
    }
    if (found.id != resource) continue;
    picture.action_runs = found.is_pending();
    picture.active_on.insert(picture.active_on.end(), found.nodes.begin(), found.nodes.end());
    picture.groups.insert(picture.groups.end(), found.groups.begin(), found.groups.end());
  }
  return {std::move(picture), false, ""};
}

PictureAnswer ask_cluster(const std::string& resource, std::uint32_t bound_ms) {
  const CrmMonAnswer answer = ask_crm_mon(bound_ms);
  if (answer.succeeded) return read_picture(answer.xml, resource);
  return {std::nullopt, answer.no_cluster, answer.note};
}

}  // namespace xvm::agent::pacemaker
