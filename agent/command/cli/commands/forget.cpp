#include "agent/command/cli/commands/forget.hpp"

#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/cli/commands/text_command.hpp"
#include "agent/command/lifecycle/forget_command.hpp"
#include "agent/guest/history/causes.hpp"
#include "agent/guest/history/history_log.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <algorithm>

namespace xvm::agent {

namespace {

// A repeated command succeeds, a mistyped name does not.
bool was_forgotten(Options o) {
  const std::string name = o.resource;
  if (complete(o).empty()) return false;
  const std::vector<HistoryRecord> records = HistoryLog::of(default_state_folder).read();
  const auto has_succeeded = [&](const HistoryRecord& command) {
    const HistoryRecord* end = end_of(command, records);
    return end != nullptr && end->type == EventType::command_succeeded;
  };
  return std::ranges::any_of(records, [&](const HistoryRecord& r) {
    return std::ranges::count(r.words, name) > 0 && r.words.front() == "forget" && has_succeeded(r);
  });
}

}  // namespace

Subcommand add_forget_command(CLI::App& app) {
  auto resource = std::make_shared<Options>();
  auto timeout = std::make_shared<AnswerTimeout>();
  CLI::App* command =
      add_command(app, "forget",
                  "Remove the stored definitions and records of a deleted resource. They can\n"
                  "contain passwords.",
                  "xvm forget web");
  add_resource_option(*command, *resource);
  add_timeout_option(*command, *timeout);
  add_location_options(*command, *resource);
  return text_command(command, [resource, timeout](const TextRun& run) {
    if (was_forgotten(*resource))
      return report({all_is_well, resource->resource + ": nothing is stored of it\n"});
    if (!find_resource_or_complain(*resource)) return refused_or_failed;
    return report(forget_resource(*resource, timeout->ms(), run.is_dry_run));
  });
}

}  // namespace xvm::agent
