#include "agent/guest/storage/evacuation_lock.hpp"

namespace xvm::agent {
namespace {

constexpr const char* finished_line = "finished";

std::string path_in(const std::string& state_base) { return state_base + "/.evacuation.lock"; }

}  // namespace

void EvacuationLock::tell(const std::string& state_base, bool has_finished) {
  if (!lock_.held()) lock_ = NodeLock::take(path_in(state_base), 0);
  if (has_finished_ != has_finished && lock_.sign(has_finished ? finished_line : "ready"))
    has_finished_ = has_finished;
}

node::EvacuatingService ask_evacuating_service(const std::string& state_base) {
  using enum node::EvacuatingService;
  if (NodeLock::take(path_in(state_base), 0).status().fault != FileFault::silent) return absent;
  return NodeLock::signature(path_in(state_base)) == finished_line ? finished : at_work;
}

}  // namespace xvm::agent
