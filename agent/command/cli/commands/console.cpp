#include "agent/command/cli/commands/console.hpp"

#include "agent/cluster/survey/survey.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/lifecycle/foreground_program.hpp"
#include "agent/guest/control/resource_setup.hpp"
#include "agent/guest/driver/production_jobs.hpp"
#include "agent/hypervisor/xen/toolstack_hypervisor.hpp"
#include "agent/system/config/node_names.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace xvm::agent {
namespace {

int open_console(Options& o, bool forces) {
  if (!find_resource_or_complain(o)) return refused_or_failed;
  const Prepared p = prepare_for_reading(o);
  if (!p.errors.empty()) return complain(p.errors.front());
  const Situation s = survey({o}, 5'000).front();
  const auto there = std::ranges::find_if(
      s.nodes, [](const NodeSituation& n) { return is_active(classify(n.seen)); });
  if (there == s.nodes.end()) {
    return complain(fmt::format("no node that answers runs {0}; see xvm status {0}", o.resource));
  }
  const std::string uri =
      Hypervisors(*p.resource, nullptr).uri_of(node_called(there->node, p.resource->nodes));
  if (is_toolstack(uri))
    return complain(
        fmt::format("run xl console {} on {}", text::shell_word(s.domain), there->node));
  std::vector<std::string> words{"/usr/bin/virsh", "--connect", uri,
                                 "console",        "--domain",  s.uuid.empty() ? s.domain : s.uuid};
  if (forces) words.emplace_back("--force");
  const int code = run_in_foreground(words);
  if (code < 0) return complain("cannot run /usr/bin/virsh: install libvirt's client");
  return code == 0 ? all_is_well : refused_or_failed;
}

}  // namespace

Subcommand add_console_command(CLI::App& app) {
  auto resource = std::make_shared<Options>();
  auto forces = std::make_shared<bool>(false);
  CLI::App* command =
      add_command(app, "console", "Connect to a guest's serial console, on whichever node it runs.",
                  "xvm console web");
  add_resource_option(*command, *resource);
  command->add_flag("--force", *forces, "Disconnect another session");
  add_location_options(*command, *resource);
  return {command, [resource, forces] { return open_console(*resource, *forces); }};
}

}  // namespace xvm::agent
