#include "agent/command/cli/commands/rebalance.hpp"

#include "agent/command/cli/commands/operation_options.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/operations/rebalance_operation.hpp"

#include <memory>

namespace xvm::agent {

Subcommand add_rebalance_command(CLI::App& app) {
  auto request = std::make_shared<OperationRequest>();
  CLI::App* command = add_command(
      app, "rebalance",
      "Even out the nodes' memory and mend \"should\" rules, with few live migrations. No guest\n"
      "is rebooted, and no rule is broken.",
      "xvm rebalance --dry-run\nxvm rebalance");
  add_operation_options(*command, *request);
  return {command, [request] {
            ResourceNames none;
            const std::string wrong = prepare_operation(*request, none);
            return report(*request,
                          wrong.empty() ? rebalance(request->order) : Outcome{.error = wrong});
          }};
}

}  // namespace xvm::agent
