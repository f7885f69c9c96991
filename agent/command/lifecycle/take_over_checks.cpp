#include "agent/command/lifecycle/take_over_checks.hpp"

#include "agent/cluster/ocf/guest_nodes.hpp"
#include "agent/cluster/ocf/meta_data.hpp"
#include "agent/guest/control/libvirt_file.hpp"
#include "agent/hypervisor/libvirt_connection.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"
#include "agent/system/config/config.hpp"
#include "agent/system/config/config_file.hpp"
#include "agent/system/process/background_call.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

using pacemaker::Examination;
using pacemaker::PlannedGuest;

using pacemaker::installed_agent;
constexpr std::int64_t visit_ms = 10'000;

std::string parameter_of(const PlannedGuest& guest, const char* name) {
  const auto found = guest.after.find(name);
  return found == guest.after.end() ? std::string() : found->second;
}

NodeFindings visit_node(const std::string& uri, bool is_peer, const std::string& name,
                        const std::string& admin, const std::string& definition) {
  NodeFindings found{.uri = uri};
  const auto hypervisor = make_hypervisor(uri, is_peer);
  // Any answer will do, so a guest whose name is not known is asked for by one that none has.
  const Resolved known = hypervisor->resolve(name.empty() ? "ha-xvm-take-over" : name);
  if (known.outcome == CallOutcome::unknown) return {uri, without_numbers(known.detail)};
  if (known.outcome == CallOutcome::ok) {
    const PolicyAnswer policy = hypervisor->inspect_policy(known.key);
    found.autostarts = policy.autostart;
    found.has_saved_memory = policy.managed_save;
  }
  if (is_toolstack(uri)) return found;
  const LibvirtConnection::Opened opened = LibvirtConnection({uri}).open();
  const auto lacks = [&](const std::string& path) {
    return opened.lease && file_there(opened.lease.get(), path, !is_peer) == There::no;
  };
  found.lacks_agent = lacks(installed_agent);
  found.lacks_admin = !admin.empty() && lacks(admin);
  found.lacks = lacks_here(uri, {definition}).value_or(std::vector<std::string>());
  return found;
}

void examine_node(const std::string& node, const NodeFindings& there, const GuestFindings& found,
                  Examination& result) {
  if (there.lacks_agent) {
    result.obstacles.push_back(
        {"", fmt::format("{} may run it and has no {}: install the package there, or ban the "
                         "guest from that node",
                         node, installed_agent)});
  }
  if (there.lacks_admin) {
    result.obstacles.push_back(
        {"--admin", fmt::format("{} does not have that directory: mount it there", node)});
  }
  // No obstacle: VirtualDomain could not start it there either.
  if (!there.lacks.empty()) {
    result.remarks.push_back(
        {"", fmt::format("it cannot run on {} now: {}", node, fmt::join(there.lacks, "; "))});
  }
  if (there.autostarts) {
    result.obstacles.push_back(
        {"autostart", fmt::format("libvirt on {} starts the guest by itself, where only the "
                                  "cluster may: virsh autostart --disable {}",
                                  node, found.name)});
  }
  if (there.has_saved_memory) {
    result.obstacles.push_back(
        {"", fmt::format("{} has a managed save of it, so the agent would refuse to start it: "
                         "virsh managedsave-remove {}",
                         node, found.name)});
  }
}

void examine_connections(const PlannedGuest& guest, const NodeRoles& roles,
                         const GuestFindings& found, Examination& result) {
  const auto in_service = std::ranges::count_if(
      found.nodes, [&](const auto& node) { return !roles.standby.contains(node.first); });
  bool is_any_reached = false;
  bool is_any_silent = false;
  for (const auto& [node, there] : found.nodes) {
    is_any_reached = is_any_reached || (node != found.self && there.silence.empty());
    if (there.silence.empty()) continue;
    if (roles.standby.contains(node) && !guest.nodes.contains(node)) {
      // Beside two others it may be there for its vote alone.
      if (in_service >= 2) result.barred.insert(node);
      result.remarks.push_back(
          {"", fmt::format("{} is in standby and was not checked: it needs the package and libvirt "
                           "before it runs the guest",
                           node)});
    } else if (node == found.self) {
      result.obstacles.push_back({"hypervisor", fmt::format("{} does not answer on {}: {}",
                                                            there.uri, node, there.silence)});
    } else if (guest.migrates) {
      result.obstacles.push_back(
          {"allow-migrate",
           fmt::format("{} does not answer ({}). Try virsh -c {} list; or ban the guest from that "
                       "node, or set allow-migrate=false",
                       node, there.silence, there.uri)});
    } else {
      is_any_silent = true;
      result.remarks.push_back(
          {"", fmt::format("{} does not answer at {} and was not checked: if it lacks the package, "
                           "the take-over is undone",
                           node, there.uri)});
    }
  }
  const bool names_a_way = !parameter_of(guest, "peer_uri").empty();
  result.is_unconnected = !guest.migrates && (is_any_silent || (!is_any_reached && !names_a_way));
  if (!result.is_unconnected) return;
  if (guest.is_fenced) {
    result.remarks.push_back({"peer_uri",
                              "no other node is asked before a start: Pacemaker's probes and "
                              "fencing prove that the guest is off there"});
  } else if (is_any_silent) {
    result.obstacles.push_back({"stonith-enabled",
                                "without fencing and without a connection between the nodes, "
                                "nothing proves that the guest is off elsewhere: configure one "
                                "of them"});
  } else {
    result.is_unconnected = false;
  }
}

}  // namespace

GuestFindings look_for_guest(const PlannedGuest& guest, const std::string& self,
                             const std::set<std::string>& nodes,
                             std::map<std::string, std::string>& silent) {
  const std::string path = parameter_of(guest, "domain");
  GuestFindings found{.self = self, .name = guest_of_libvirts_file(path)};
  const auto file = bounded(visit_ms, [path] { return read_text_file(path); });
  if (file && !file->error) {
    const DefinitionReading reading = read_any_definition(file->text);
    (reading ? found.name : found.fault) = reading ? reading->name : reading.error();
  }
  std::string address = parameter_of(guest, "peer_uri");
  if (address.empty()) address = pacemaker::peer_address(guest.uri);
  const SharedConnections one_for_each_node;
  for (const std::string& node : nodes) {
    const std::string uri = node == self ? guest.uri : uri_for_node(address, node);
    NodeFindings& there = found.nodes[node];
    if (const auto known = silent.find(uri); known != silent.end()) {
      there = {uri, known->second};
      continue;
    }
    const auto visit = [uri, is_peer = node != self, name = found.name,
                        admin = parameter_of(guest, "admin"), definition = file ? file->text : ""] {
      return visit_node(uri, is_peer, name, admin, definition);
    };
    there = bounded(visit_ms, visit).value_or(NodeFindings{uri, "no answer in 10 s"});
    if (!there.silence.empty()) silent[uri] = there.silence;
  }
  return found;
}

Examination examine(const PlannedGuest& guest, const NodeRoles& roles, const GuestFindings& found) {
  Examination result{.barred = roles.excluded};
  if (!found.fault.empty()) result.obstacles.push_back({"config", found.fault});
  if (found.name.empty() && found.fault.empty()) {
    result.remarks.push_back(
        {"config", fmt::format("cannot be read on {}, so the definition was not checked: call xvm "
                               "take-over where the guest runs for that",
                               found.self)});
  }
  for (const auto& [node, there] : found.nodes) examine_node(node, there, found, result);
  examine_connections(guest, roles, found, result);
  for (const std::string& node : roles.offline) {
    result.remarks.push_back(
        {"", fmt::format("{} is offline and was not checked: it needs the package before it runs "
                         "the guest",
                         node)});
  }
  return result;
}

}  // namespace xvm::agent
