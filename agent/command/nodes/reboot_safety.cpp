#include "agent/command/nodes/reboot_safety.hpp"

#include "agent/command/check/quorum_votes.hpp"
#include "agent/pacemaker/agent_members.hpp"
#include "agent/pacemaker/job_mark.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

namespace xvm::agent {
namespace {

// Not those that only vote, which are often in standby for good.
std::set<std::string> members_for_guests(const pugi::xml_document& cib) {
  std::set<std::string> names;
  for (const pugi::xpath_node& one :
       cib.select_nodes(fmt::format("/cib{}", agent_members_path).c_str()))
    names.insert(one.node().attribute("uname").value());
  return names;
}

// Whoever has drained another host may have been told that it is safe, and reboot it at any moment.
std::string loss_of_quorum(const std::string& node, const CrmStatus& status,
                           const pugi::xml_document& cib, const std::string& votes) {
  const auto drains = pacemaker::drains_in(cib.child("cib").child("configuration"));
  const std::set<std::string> hosts = members_for_guests(cib);
  std::vector<std::string> drained;
  bool is_any_left = false;
  for (const CrmNode& other : status.nodes) {
    if (other.name == node || !other.is_member()) continue;
    const bool leaves = other.standby || other.shutdown || drains.contains(other.name);
    if (leaves && hosts.contains(other.name)) drained.push_back(other.name);
    is_any_left |= !leaves || drains.contains(other.name);
  }
  if (!is_any_left || status.node(node) == nullptr || status.node(node)->online != true) return {};
  if (votes_in(votes).members.empty())
    return "corosync-quorumtool does not tell whether the quorum needs " + node +
           ": run this on a cluster node";
  if (!quorum_may_need(votes, node, drained)) return {};
  if (quorum_may_need(votes, node))
    return "without " + node + " the cluster loses quorum, and may stop all guests";
  return fmt::format(
      "without {1} and the drained {0} the cluster loses quorum, and may stop all guests: undrain "
      "{0} first",
      fmt::join(drained, ", "), node);
}

}  // namespace

std::vector<RebootObstacle> reboot_obstacles(const NodeGuests& there, const Schedule& cluster,
                                             const std::string& votes) {
  pugi::xml_document cib;
  (void)cib.load_string(cluster.cib.c_str());
  std::vector<RebootObstacle> all;
  if (std::string loss = loss_of_quorum(there.node, cluster.status, cib, votes); !loss.empty())
    all.push_back({std::move(loss)});
  std::vector<std::string> unprotected;
  for (const GuestOnNode& one : there.guests) {
    if (one.resource.empty()) unprotected.push_back(one.guest.name);
    if (one.resource.empty() || one.place == KnownPlace::here) continue;
    all.push_back(
        {fmt::format("{0} runs on {1}, where Pacemaker does not have it: see xvm status {0}",
                     one.resource, there.node)});
  }
  // Any of those guests may belong to such a resource, which has yet to leave.
  if (!there.unidentified.empty()) unprotected.clear();
  for (const std::string& name : unprotected) {
    all.push_back(
        {fmt::format("guest {} is not protected, and stays on {}", name, there.node), true});
  }
  // Guests can run on a host whose Pacemaker has stopped.
  const bool only_votes =
      cluster.status.is_member(there.node) && !members_for_guests(cib).contains(there.node);
  if (!only_votes && !there.is_asked) {
    all.push_back(
        {fmt::format("with peer_uri=none, only {0} knows whether it runs guests: run this on {0}",
                     there.node),
         true});
  } else if (!only_votes && !there.is_complete) {
    all.push_back(
        {fmt::format("libvirt on {} does not answer, so guests may be running there", there.node),
         true});
  }
  return all;
}

}  // namespace xvm::agent
