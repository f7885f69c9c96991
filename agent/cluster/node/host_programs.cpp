#include "agent/cluster/node/host_programs.hpp"

#include "agent/cluster/ocf/held_guest.hpp"
#include "agent/guest/control/cluster.hpp"
#include "agent/guest/control/shutdown_deadline.hpp"
#include "agent/system/process/command_run.hpp"

#include <sstream>

namespace xvm::agent {

namespace {

void tell_lines(const std::string& text, const Tell& tell) {
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (!line.empty()) tell(line);
  }
}

}  // namespace

bool host_goes_down(const HostPrograms& programs) { return host_goes_down(programs.systemctl); }

bool pacemaker_stops(const HostPrograms& programs) {
  return pacemaker::pacemaker_stops(programs.systemctl);
}

std::optional<node::HostShutdown> host_shutdown(const HostPrograms& programs) {
  return read_host_shutdown(programs.systemctl, programs.crm);
}

int run_and_tell_output(const std::string& program, const std::vector<std::string>& words,
                        std::int64_t bound_ms, const Tell& tell) {
  auto environment = own_environment();
  environment.push_back(std::string(run_by_xvm) + "=1");
  const CommandRun run = run_command({.program = program,
                                      .words = words,
                                      .timeout_ms = static_cast<std::uint32_t>(bound_ms),
                                      .environment = environment});
  tell_lines(run.output, tell);
  tell_lines(run.errors, tell);
  if (run.end == CommandEnd::exited) return run.number;
  tell(run.note);
  return -1;
}

}  // namespace xvm::agent
