#include "agent/command/cli/commands/leave.hpp"

#include "agent/cluster/access/guest_access.hpp"
#include "agent/cluster/node/cluster_peers.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/host/hold_release.hpp"
#include "agent/command/host/node_shutdown.hpp"
#include "agent/command/lifecycle/host_guests.hpp"
#include "agent/command/operations/node_operations.hpp"
#include "agent/guest/history/history_log.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

struct LeaveRequest {
  Options locations{};
  std::int64_t timeout_s = 1'800;
  bool only_holds = false;
};

void prepare_shutdown(const LeaveRequest& request) {
  const std::string& state_folder = request.locations.state_folder;
  const std::string self = find_peers(state_folder).self;
  if (!self.empty())
    HistoryLog::of(state_folder).append({.type = EventType::shutdown, .node = self});
  const bool is_stopping = pacemaker_stops({});
  if (!self.empty() && is_stopping) {
    const node::HostShutdown shutdown = host_shutdown({}).value_or(node::HostShutdown{});
    tell_journal(fmt::format("{} s are left for this node's guests, and {} s for migrations",
                             shutdown.left_s, std::max<std::int64_t>(shutdown.copy_s(), 0)));
    const std::string error = drain_before_shutdown(self, {.crm = CrmClient{}.with_live_cib(),
                                                           .timeout_s = shutdown.drain_s(),
                                                           .tell = tell_journal});
    if (!error.empty()) tell_journal("Pacemaker moves the remaining guests itself: " + error);
  }
  release_holds({{CrmClient{}.with_live_cib()}, libvirt_access(), tell_journal, request.locations},
                request.timeout_s);
  if (is_stopping) stop_guests_before_storage(state_folder, tell_journal);
}

void end_service(const LeaveRequest& request) {
  leave(request.locations, {}, request.timeout_s, tell_journal, ask_all_guests_to_shut_down);
  if (CrmClient{}.status()) ServicePresence(CrmClient{}).withdraw();
}

}  // namespace

Subcommand add_leave_command(CLI::App& app) {
  auto request = std::make_shared<LeaveRequest>();
  CLI::App* command = add_command(
      app, "leave",
      "Keep blocked guests from delaying Pacemaker's shutdown. The service ha-xvm runs\n"
      "this when it stops.",
      "xvm leave --timeout 600");
  command->add_flag(
      "--holds", request->only_holds,
      "Only prepare for Pacemaker's stop: drain this\nnode, and end the agent's holds here");
  add_timeout_option(*command, request->timeout_s, "Time for all guests");
  add_location_options(*command, request->locations);
  return {command, [request] {
            (request->only_holds ? prepare_shutdown : end_service)(*request);
            return all_is_well;
          }};
}

}  // namespace xvm::agent
