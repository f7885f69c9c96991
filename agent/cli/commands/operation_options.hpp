// What the commands that change a running cluster share: options, progress and the result.
#pragma once

#include "agent/cli/subcommand.hpp"
#include "agent/control/options.hpp"
#include "agent/operations/cluster_operation.hpp"

namespace xvm::agent {

struct OperationRequest {
  Options locations{};
  OperationOrder order{};
  bool as_json = false;
};

// --no-wait, --dry-run, --json, --timeout and --state-dir.
void add_operation_options(CLI::App& command, OperationRequest& request);

void add_consent_options(CLI::App& command, node::Consent& consent);

// Replaces guests' names by their resources', and sets the order's callbacks. Returns what is
// wrong.
std::string prepare_operation(OperationRequest& request, ResourceNames& names);

// Prints it, and returns its exit code.
int report(const OperationRequest& request, const Outcome& outcome);

// A terminal gets one line that changes, a file or a pipe one every ten seconds.
void show_progress(const std::string& progress);
void end_progress();

}  // namespace xvm::agent
