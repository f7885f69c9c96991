#include "agent/cli/commands/leave.hpp"

#include "agent/cli/commands/resource_options.hpp"
#include "agent/cli/terminal.hpp"
#include "agent/history/history_log.hpp"
#include "agent/service/cluster_peers.hpp"
#include "agent/service/node_shutdown.hpp"
#include "agent/service/service_loop.hpp"

namespace xvm::agent {
namespace {

struct LeaveRequest {
  Options locations{};
  std::int64_t timeout_s = 1'800;
  bool only_holds = false;
};

void note_shutdown(const std::string& state_folder) {
  const std::string self = find_peers(state_folder).self;
  if (!self.empty())
    HistoryLog::of(state_folder).append({.type = EventType::shutdown, .node = self});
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
      "Only let Pacemaker manage again the guests\nthat the agent made unmanaged here");
  add_timeout_option(*command, request->timeout_s, "Time for all guests");
  add_location_options(*command, request->locations);
  return {command, [request] {
            if (request->only_holds) note_shutdown(request->locations.state_folder);
            const auto step = request->only_holds ? release_holds : leave;
            step(request->locations, {}, request->timeout_s, tell_journal);
            return all_is_well;
          }};
}

}  // namespace xvm::agent
