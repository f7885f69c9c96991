#include "agent/lifecycle/host_guests.hpp"

#include "agent/history/history_log.hpp"
#include "agent/hypervisor/node_lacks.hpp"
#include "agent/lifecycle/guests_on_storage.hpp"
#include "agent/operations/cluster_operation.hpp"
#include "agent/operations/guest_access.hpp"
#include "agent/pacemaker/own_name.hpp"
#include "agent/process/background_call.hpp"
#include "agent/xen/domain0_hypervisor.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

// A standby stops the same resources as Pacemaker's shutdown does.
std::vector<StorageLoss> losses_by_leaving(const std::string& self,
                                           const std::string& state_folder) {
  ClusterOperation operation({.timeout_s = 1,
                              .is_dry_run = true,
                              .find_storage_losses = storage_loss_finder(state_folder)});
  if (!operation.read()) return {};
  const jobs::Node n = operation.snapshot().node_called(self);
  if (n == jobs::no_node) return {};
  jobs::Configuration standby = operation.snapshot().configuration;
  standby.nodes[n].is_in_standby = true;
  return operation.storage_losses(standby);
}

}  // namespace

void stop_guests_before_storage(const std::string& state_folder, const Tell& tell) {
  // The node may never have had a protected guest.
  const std::string self = pacemaker::own_name({}, 5'000);
  const std::vector<StorageLoss> losses = losses_by_leaving(self, state_folder);
  if (losses.empty()) return;
  const node::HostShutdown shutdown = host_shutdown({}).value_or(node::HostShutdown{});
  const std::int64_t grace_s = shutdown.grace_s(node::default_grace_s);
  // A destroy of QEMU takes up to 15 s.
  const Deadline end = in_seconds(grace_s + 20);
  std::vector<std::pair<StorageLoss, std::future<PowerOff>>> stops;
  for (const StorageLoss& loss : losses) {
    if (loss.node != self) continue;
    if (loss.guest.empty()) {
      tell(fmt::format("libvirt does not tell which guests use {}: its stop may kill them",
                       loss.storage));
    } else if (node::stops_before_storage(loss.is_certain(), shutdown)) {
      tell(fmt::format("{}: shutting it down, because Pacemaker would stop {} under it", loss.guest,
                       loss.storage));
      stops.emplace_back(loss, in_background([name = loss.guest, until = in_seconds(grace_s)] {
                           return power_off_here(name, until);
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
