#include "agent/crm/cibadmin.hpp"

#include <utility>

namespace xvm::agent {

CommandRun Cibadmin::run(std::vector<std::string> words, int input) const {
  return run_command({.program = program,
                      .words = std::move(words),
                      .timeout_ms = bound_ms,
                      .environment = own_environment(),
                      .kept_bytes = std::size_t{64} * 1024 * 1024,
                      .input = input});
}

CommandRun Cibadmin::query(const std::string& scope) const {
  return scope.empty() ? run({"--query"}) : run({"--query", "--scope", scope});
}

}  // namespace xvm::agent
