#include "model/node/permission.hpp"

namespace xvm::node {

std::optional<Event> refusal_in_adoption(const Action& action) {
  const Act* act = std::get_if<Act>(&action);
  if (act != nullptr && act->verb != Verb::undefine) {
    return Acted{act->verb, act->node, CallOutcome::refused};
  }
  if (const auto* request = std::get_if<SendShutdown>(&action)) {
    return ShutdownSent{request->node, CallOutcome::refused};
  }
  if (std::holds_alternative<StartMigration>(action)) return Migrated{CallOutcome::refused};
  return std::nullopt;
}

bool may_start_with_host(bool is_protected) { return !is_protected; }

}  // namespace xvm::node
