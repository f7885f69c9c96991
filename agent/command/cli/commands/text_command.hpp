// --json and --dry-run for the commands that change something and tell of it in sentences. With
// --json those become the `summary` of an Outcome, so that all commands have the same keys. Its
// `changed` is true once anything has called note_change().
#pragma once

#include "agent/command/cli/subcommand.hpp"
#include "agent/guest/control/options.hpp"

namespace xvm::agent {

struct TextRun {
  bool as_json = false;
  bool is_dry_run = false;
};

// `run` returns the exit code.
Subcommand text_command(CLI::App* words, std::function<int(const TextRun&)> run);

// For an action that does not know whether it has changed anything: `look` is compared before and
// after it. Only JSON tells of that, so no other run spends the time.
int observing(const TextRun& run, const std::function<std::string()>& look,
              const std::function<int()>& action);

// These guests' claims and saved definitions, and their state on this node.
std::string state_on_this_node(const std::vector<Options>& resources);

}  // namespace xvm::agent
