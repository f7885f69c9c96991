#include "agent/command/cli/commands/text_command.hpp"

#include "agent/cluster/survey/survey.hpp"
#include "agent/command/cli/commands/resource_options.hpp"
#include "agent/command/operations/outcome.hpp"
#include "agent/system/process/descriptor.hpp"
#include "agent/system/terminal/terminal.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <unistd.h>

#include <fstream>
#include <memory>

namespace xvm::agent {
namespace {

// The lines that `run` and its child processes write to that descriptor.
std::vector<std::string> lines_written_to(int descriptor, const std::function<void()>& run) {
  const Descriptor original(::fcntl(descriptor, F_DUPFD_CLOEXEC, 3));
  const Descriptor file(::memfd_create("output", MFD_CLOEXEC));
  ::dup2(file.get(), descriptor);
  run();
  (void)std::fflush(nullptr);
  ::dup2(original.get(), descriptor);
  std::ifstream written(fmt::format("/proc/self/fd/{}", file.get()));
  std::vector<std::string> lines;
  for (std::string line; std::getline(written, line);) lines.push_back(line);
  return lines;
}

int run_for_json(const std::function<int()>& run, bool is_dry_run) {
  int code = refused_or_failed;
  std::vector<std::string> complaints;
  const std::vector<std::string> said = lines_written_to(
      STDOUT_FILENO, [&] { complaints = lines_written_to(STDERR_FILENO, [&] { code = run(); }); });
  for (std::string& line : complaints) {
    if (line.starts_with("xvm: ")) line.erase(0, line.find(' ') + 1);
  }
  Outcome outcome{.has_changed = has_noted_change() && !is_dry_run,
                  .summary = fmt::format("{}", fmt::join(said, "\n")),
                  .needs_attention = code == somebody_should_look};
  if (code == all_is_well || outcome.needs_attention) {
    outcome.warnings = complaints;
  } else if (!complaints.empty()) {
    outcome.error = fmt::format("{}", fmt::join(complaints, "\n"));
  } else {
    outcome.error =
        said.empty() ? fmt::format("it has ended with exit code {}", code) : said.back();
  }
  print_json(outcome);
  if (!outcome.error.empty()) complain(outcome.error);
  return code;
}

}  // namespace

Subcommand text_command(CLI::App* words, std::function<int(const TextRun&)> run) {
  const auto state = std::make_shared<TextRun>();
  words->add_flag("--dry-run", state->is_dry_run, "Make every check, but change nothing");
  add_json_option(*words, state->as_json);
  return {words, [state, run = std::move(run)] {
            const auto command = [&] { return run(*state); };
            return state->as_json ? run_for_json(command, state->is_dry_run) : command();
          }};
}

int observing(const TextRun& run, const std::function<std::string()>& look,
              const std::function<int()>& action) {
  if (!run.as_json || run.is_dry_run) return action();
  const std::string before = look();
  const int code = action();
  if (look() != before) note_change();
  return code;
}

std::string state_on_this_node(const std::vector<Options>& resources) {
  std::string state;
  for (const Situation& s : survey(resources, 3'000)) {
    state += fmt::format("{} {} {};", s.claim.claim.epoch, s.exported.written, s.owed.size());
    for (const NodeSituation& n : s.nodes) {
      if (n.node == s.asked_on)
        state += fmt::format("{} {};", to_text(classify(n.seen)), n.seen.defined);
    }
  }
  return state;
}

}  // namespace xvm::agent
