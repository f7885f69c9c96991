#include "agent/command/cli/commands/shutdown.hpp"

#include "agent/cluster/survey/known_resources.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/cli/commands/text_command.hpp"
#include "agent/command/host/node_shutdown.hpp"
#include "agent/command/operations/manual_actions.hpp"
#include "agent/guest/history/request.hpp"
#include "agent/system/terminal/terminal.hpp"

namespace xvm::agent {
namespace {

struct ShutdownRequest {
  Options locations{};
  std::vector<std::string> resources{};  // empty: all
  std::int64_t timeout_s = 300;
  bool with_host = false;
};

WantedResources resources_of(const ShutdownRequest& request) {
  return wanted_resources(request.locations, request.resources)
      .value_or(WantedResources{.has_unusable = true});
}

int check_shutdown(const ShutdownRequest& request) {
  const WantedResources wanted = resources_of(request);
  int code = wanted.has_unusable ? refused_or_failed : all_is_well;
  for (const Options& o : wanted.usable)
    code = std::max(code, report(shut_down_here(o, 0, {}, true)));
  return code;
}

int shut_guests_down(const ShutdownRequest& request) {
  const HostPrograms programs;
  if (request.with_host && !host_goes_down(programs)) return all_is_well;
  if (request.resources.size() == 1) {
    Options o = request.locations;
    o.resource = request.resources.front();
    if (const std::string wrong = complete(o); !wrong.empty()) return complain(wrong);
    note_requested({o.resource});
    return report(shut_down_here(o, request.timeout_s * 1000, programs));
  }
  std::vector<std::string> names = request.resources;
  if (names.empty()) names = known_resources(request.locations.state_folder);
  note_requested(names);
  const GuestsOff off =
      shut_down(names, request.locations, programs, request.timeout_s, tell_journal);
  if (off == GuestsOff::not_proven) return refused_or_failed;
  // systemd would take anything else for a failure of the unit.
  return off == GuestsOff::cleanly || request.with_host ? all_is_well : somebody_should_look;
}

}  // namespace

Subcommand add_shutdown_command(CLI::App& app) {
  auto request = std::make_shared<ShutdownRequest>();
  CLI::App* command =
      add_command(app, "shutdown",
                  "Shut down guests on this node that Pacemaker does not manage, because\n"
                  "Pacemaker is stopped, or they are unmanaged or blocked.",
                  "xvm shutdown web");
  command
      ->add_option("-R,--resource,RESOURCE", request->resources,
                   "Only these resources or guests (default: all)")
      ->type_name("NAME...");
  command->add_flag("--with-host", request->with_host, "Only if this host is shutting down");
  add_timeout_option(*command, request->timeout_s, "Time for each guest");
  add_location_options(*command, request->locations);
  return text_command(command, [request](const TextRun& run) {
    if (run.is_dry_run) return check_shutdown(*request);
    return observing(
        run, [&] { return state_on_this_node(resources_of(*request).usable); },
        [&] { return shut_guests_down(*request); });
  });
}

}  // namespace xvm::agent
