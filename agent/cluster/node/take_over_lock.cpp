#include "agent/cluster/node/take_over_lock.hpp"

#include <sys/stat.h>

namespace xvm::agent {
namespace {

std::string take_over_lock_in(const std::string& state_folder) {
  return state_folder + "/.take-over";
}

}  // namespace

NodeLock lock_take_over(const std::string& state_folder) {
  (void)::mkdir(state_folder.c_str(), 0700);
  NodeLock lock = NodeLock::take(take_over_lock_in(state_folder), lock_patience_ms);
  (void)lock.sign("running");
  return lock;
}

bool was_take_over_killed(const std::string& state_folder) {
  const std::string path = take_over_lock_in(state_folder);
  return !NodeLock::signature(path).empty() && NodeLock::take(path, 0).held();
}

}  // namespace xvm::agent
