// What the commands that change a running cluster share: options, progress and the result.
#pragma once

#include "agent/command/cli/subcommand.hpp"
#include "agent/command/operations/cluster_operation.hpp"
#include "agent/guest/control/options.hpp"
#include "agent/system/files/wall_time.hpp"

namespace xvm::agent {

struct OperationRequest {
  Options locations{};
  OperationOrder order{};
  bool as_json = false;
  std::uint64_t began_ms = unix_time_ms();
};

// --no-wait, --dry-run, --json, --timeout and --state-dir.
void add_operation_options(CLI::App& command, OperationRequest& request);

void add_consent_options(CLI::App& command, node::Consent& consent);
void add_abort_backup_option(CLI::App& command, bool& aborts_backup);

// Replaces guests' names by their resources', and sets the order's callbacks. Returns what is
// wrong.
std::string prepare_operation(OperationRequest& request, ResourceNames& names);

// Prints it with the power cuts that it has led to, and returns its exit code.
int report(const OperationRequest& request, Outcome outcome);

// A terminal gets one line that changes, a file or a pipe one every ten seconds.
void show_progress(const std::string& progress);
void end_progress();

}  // namespace xvm::agent
