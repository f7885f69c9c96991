#include "agent/command/cli/commands/records.hpp"

#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/cli/commands/text_command.hpp"
#include "agent/command/lifecycle/record_place.hpp"
#include "agent/system/terminal/terminal.hpp"

namespace xvm::agent {
namespace {

struct RecordsRequest {
  Options resource{};
  std::string place{};
  bool resets = false;
};

int move_or_reset_records(RecordsRequest& request, bool is_dry_run) {
  if (!find_resource_or_complain(request.resource)) return refused_or_failed;
  if (request.resets != request.place.empty()) {
    return complain("records: specify either --in or --reset");
  }
  return report(request.resets ? reset_records(request.resource, is_dry_run)
                               : move_records(request.resource, request.place, {}, is_dry_run));
}

}  // namespace

Subcommand add_records_command(CLI::App& app) {
  auto request = std::make_shared<RecordsRequest>();
  CLI::App* command = add_command(
      app, "records", "Move a guest's ownership records to another store. The guest keeps running.",
      "xvm records web --in cluster");
  add_resource_option(*command, request->resource);
  command->add_option("--in", request->place, "cluster, or a directory that all nodes share")
      ->type_name("PLACE");
  command->add_flag("--reset", request->resets, "Remove the claim of a guest that was deleted");
  add_location_options(*command, request->resource);
  return text_command(command, [request](const TextRun& run) {
    return move_or_reset_records(*request, run.is_dry_run);
  });
}

}  // namespace xvm::agent
