#include "agent/pacemaker/held_guest.hpp"

#include "agent/process/command_run.hpp"

#include <sys/stat.h>
#include <ctime>
#include <sstream>

namespace xvm::agent::pacemaker {

namespace {

constexpr const char* held_file = "held";  // only earlier versions write it

}  // namespace

bool is_held(const LocalFolder& local) {
  const OpenedFolder opened = open_folder(local.path());
  return opened.status && opened.folder.read(held_file).status;
}

void forget_hold(const LocalFolder& local) {
  const OpenedFolder opened = open_folder(local.path());
  if (opened.status) (void)opened.folder.remove(held_file);
}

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
