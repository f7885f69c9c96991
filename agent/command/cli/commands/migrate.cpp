#include "agent/command/cli/commands/migrate.hpp"

#include "agent/cluster/storage/guests_on_storage.hpp"
#include "agent/command/cli/commands/operation_options.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/cli/commands/typed_options.hpp"
#include "agent/command/operations/guest_operations.hpp"
#include "agent/command/operations/migration_cancel.hpp"
#include "agent/command/operations/power_cuts.hpp"
#include "agent/command/operations/switch_over.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <algorithm>
#include <cstdio>

namespace xvm::agent {
namespace {

struct MigrateRequest {
  SwitchOrder order{};
  bool cancels = false;
  bool as_json = false;
  bool is_dry_run = false;
  bool does_not_wait = false;
};

Outcome outcome_of(const SwitchOrder& order, const MigrateRequest& request, const SwitchEnd& end) {
  Outcome outcome{.has_changed = end.error.empty() && end.has_changed,
                  .error = end.error,
                  .planned = end.planned,
                  .needs_attention = end.exit_code != all_is_well};
  if (end.error.empty() && !request.cancels)
    outcome.resources.push_back({order.common.resource, "running", order.target});
  std::string said = end.output.substr(0, end.output.size() - 1);
  if (request.cancels) {
    outcome.summary = std::move(said);
  } else if (!said.empty()) {
    outcome.warnings.push_back(std::move(said));
  }
  return outcome;
}

SwitchEnd cancel(const SwitchOrder& order, bool is_dry_run) {
  OperationOrder operation = operation_for(order);
  operation.is_dry_run = is_dry_run;
  const auto outcome =
      is_by_pacemaker(order) ? cancel_job(order.common.resource, operation) : std::nullopt;
  if (!outcome) return call_off(order, is_dry_run);
  if (!outcome->error.empty()) return {.error = outcome->error};
  return {.exit_code = all_is_well, .output = outcome->summary + "\n", .has_changed = !is_dry_run};
}

int migrate_or_cancel(MigrateRequest& request) {
  SwitchOrder& order = request.order;
  if (!find_resource_or_complain(order.common)) return refused_or_failed;
  if (!request.cancels && order.target.empty()) {
    complain("specify the destination node, or --cancel (see xvm migrate --help)");
    return wrong_usage;
  }
  order.crm = order.crm.with_live_cib();
  order.find_storage_losses = storage_loss_finder(order.common.state_folder);
  if (request.does_not_wait && !is_by_pacemaker(order))
    return complain("--no-wait needs Pacemaker");
  if (!request.as_json)
    order.warn = [](const std::string& line) { std::fprintf(stderr, "%s\n", line.c_str()); };
  if (!request.cancels && (request.is_dry_run || request.does_not_wait))
    return report({.as_json = request.as_json}, submit_migration(order, request.is_dry_run));
  if (!request.as_json) order.tell = show_progress;
  const OperationRequest operation{.locations = order.common, .as_json = request.as_json};
  SwitchEnd end = request.cancels ? cancel(order, request.is_dry_run) : switch_over(order);
  Outcome outcome = outcome_of(order, request, end);
  if (request.as_json) {
    std::ranges::copy(end.warnings, std::back_inserter(outcome.warnings));
    return report(operation, std::move(outcome));
  }
  const std::size_t told = outcome.warnings.size();
  add_power_cuts(order.common.state_folder, operation.began_ms, outcome);
  end_progress();
  if (!request.cancels && end.exit_code == all_is_well && end.error.empty() && end.output.empty())
    end.output = order.common.resource + " is on " + order.target + "\n";
  for (const std::string& warning : end.warnings) end.output += "warning: " + warning + "\n";
  for (std::size_t i = told; i < outcome.warnings.size(); ++i) {
    end.output += "warning: " + outcome.warnings[i] + "\n";
    end.exit_code = somebody_should_look;
  }
  std::fputs(text::many_lines(end.output).c_str(), stderr);
  return end.error.empty() ? end.exit_code : complain(end.error);
}

}  // namespace

Subcommand add_migrate_command(CLI::App& app) {
  auto request = std::make_shared<MigrateRequest>();
  SwitchOrder& order = request->order;
  CLI::App* command = add_command(
      app, "migrate",
      "Migrate a guest to another node, live if its resource allows that, and show the\n"
      "progress. Also called xvm switch.",
      "xvm migrate web node2\nxvm migrate web --cancel");
  command->alias("switch");
  add_resource_option(*command, order.common);
  CLI::Option* to = command->add_option("--to,NODE", order.target, "The destination node")
                        ->type_name("NAME")
                        ->transform(as_node_name);
  command
      ->add_flag("--cancel", request->cancels,
                 "Cancel the migration in progress; the guest\nstays on the source")
      ->excludes(to);
  command->add_flag("--allow-reboot", order.allows_reboot,
                    "If it cannot migrate, reboot the guest\non the destination");
  command->add_flag("--allow-stop", order.allows_stop, "Shut down guests that have to make way");
  add_abort_backup_option(*command, order.aborts_backup);
  command->add_flag("--dry-run", request->is_dry_run, "Only show what would happen");
  command->add_flag("--no-wait", request->does_not_wait, "Return once the cluster has the request")
      ->excludes("--cancel")
      ->excludes("--dry-run");
  add_json_option(*command, request->as_json);
  add_timeout_option(*command, order.timeout_s, "Time to wait for the cluster");
  command->add_option("-G,--group", order.common.group, "Its resource group in Open HA Cluster")
      ->type_name("NAME");
  add_location_options(*command, order.common);
  return {command, [request] { return migrate_or_cancel(*request); }};
}

}  // namespace xvm::agent
