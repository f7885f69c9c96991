#include "agent/cluster/ocf/held_guest.hpp"

#include "agent/system/process/command_run.hpp"

#include <sys/stat.h>
#include <ctime>
#include <sstream>

namespace xvm::agent::pacemaker {

bool pacemaker_stops(const std::string& systemctl) {
  for (const char* unit : {"pacemaker.service", "pacemaker_remote.service"}) {
    std::istringstream lines(
        run_command({.program = systemctl, .words = {"show", "--property=ActiveState,Job", unit}})
            .output);
    bool is_up = false;
    bool has_job = false;
    for (std::string line; std::getline(lines, line);) {
      if (line == "ActiveState=deactivating") return true;
      if (line == "ActiveState=active") is_up = true;
      if (line.rfind("Job=", 0) == 0 && line != "Job=0" && line != "Job=") has_job = true;
    }
    if (is_up && has_job) return true;
  }
  return false;
}

}  // namespace xvm::agent::pacemaker
