#include "agent/command/lifecycle/host_guests.hpp"

#include "agent/cluster/access/guest_access.hpp"
#include "agent/cluster/ocf/own_name.hpp"
#include "agent/cluster/storage/guests_on_storage.hpp"
#include "agent/command/check/quorum_votes.hpp"
#include "agent/command/operations/cluster_operation.hpp"
#include "agent/guest/history/history_log.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/hypervisor/xen/domain0_hypervisor.hpp"
#include "agent/pacemaker/cib_values.hpp"
#include "agent/system/process/background_call.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

std::vector<node::Voter> voters_in(const CibSnapshot& s, jobs::Node self) {
  std::vector<node::Voter> members;
  for (std::size_t i = 0; i < s.nodes.size(); ++i) {
    const auto n = static_cast<jobs::Node>(i);
    if (!s.is_member(n)) continue;
    const pugi::xml_node state =
        s.cib().child("status").find_child_by_attribute("uname", s.name_of(n).c_str());
    members.push_back(
        {.is_self = n == self,
         .is_remote = state.attribute("remote_node").as_bool(),
         .stops_pacemaker = s.nodes[n].is_stopping || s.configuration.nodes[n].drain.node_stops()});
  }
  return members;
}

// A standby stops the same resources as Pacemaker's shutdown does, or the loss of quorum.
std::vector<StorageLoss> losses_by_leaving(const std::string& self,
                                           const node::HostShutdown& shutdown,
                                           const std::string& state_folder) {
  ClusterOperation operation({.timeout_s = 1,
                              .is_dry_run = true,
                              .find_storage_losses = storage_loss_finder(state_folder)});
  if (!operation.read()) return {};
  const CibSnapshot& s = operation.snapshot();
  const jobs::Node n = s.node_called(self);
  if (n == jobs::no_node) return {};
  const bool is_everywhere = node::stops_storage_everywhere(
      shutdown, takes_quorum_along(votes_in(ask_quorum(5'000)), voters_in(s, n)),
      pacemaker::cluster_option(s.cib().child("configuration"), "no-quorum-policy"));
  jobs::Configuration standby = s.configuration;
  for (jobs::NodeSettings& other : standby.nodes) other.is_in_standby |= is_everywhere;
  standby.nodes[n].is_in_standby = true;
  std::vector<StorageLoss> losses = operation.storage_losses(standby);
  std::erase_if(losses, [&](const auto& loss) { return loss.node != self && !is_everywhere; });
  return losses;
}

}  // namespace

void stop_guests_before_storage(const std::string& state_folder, const Tell& tell) {
  // The node may never have had a protected guest.
  const std::string self = pacemaker::own_name({}, 5'000);
  const node::HostShutdown shutdown = host_shutdown({}).value_or(node::HostShutdown{});
  const std::vector<StorageLoss> losses = losses_by_leaving(self, shutdown, state_folder);
  const std::int64_t grace_s = shutdown.grace_s(node::default_grace_s);
  // A destroy of QEMU takes up to 15 s.
  const Deadline end = in_seconds(grace_s + 20);
  std::vector<std::pair<StorageLoss, std::future<PowerOff>>> stops;
  for (const StorageLoss& loss : losses) {
    const node::GuestOnStorage guest{
        .is_here = loss.node == self,
        .is_surely_on_it = loss.is_certain(),
        .has_resource = !loss.resource.empty() || loss.cause == LossCause::unidentified};
    if (loss.guest.empty()) {
      tell(fmt::format("libvirt on {} does not tell which guests use {}: its stop may kill them",
                       loss.node, loss.storage));
    } else if (stops_before_storage(guest, shutdown)) {
      tell(fmt::format("{}: shutting it down on {}, because {}Pacemaker would stop {} under it",
                       loss.guest, loss.node, guest.is_here ? "" : "without quorum ",
                       loss.storage));
      const std::string uri =
          guest.is_here ? default_uri() : libvirt_uri_of(loss.node, state_folder);
      stops.emplace_back(
          loss, in_background([uri, name = loss.guest, guest, until = in_seconds(grace_s)] {
            return power_off(uri, name, guest, until);
          }));
    }
  }
  for (auto& [loss, stop] : stops) {
    const PowerOff how = answer_by(stop, end).value_or(PowerOff::unknown);
    if (how == PowerOff::unknown)
      tell(fmt::format("{}: libvirt does not confirm that it is off", loss.guest));
    if (how != PowerOff::cut) continue;
    const std::string why = fmt::format("it had not shut down when {} had to stop", loss.storage);
    tell(fmt::format("{}: its power was cut: {}", loss.guest, why));
    if (loss.resource.empty()) continue;
    HistoryLog::of(state_folder)
        .append(
            {.type = EventType::power_cut, .node = self, .resource = loss.resource, .text = why});
  }
}

void ask_all_guests_to_shut_down() {
  (void)in_background([] {
    const std::string uri = default_uri();
    for (const RunningGuest& guest : all_guests(uri, *make_hypervisor(uri, false)).guests) {
      // A guest agent may hold its request for a minute.
      if (guest.name != "Domain-0")
        (void)in_background([name = guest.name] { return send_shutdown_here(name); });
    }
    return true;
  });
}

}  // namespace xvm::agent
